"""A secured local cluster with a bucket, whose nodes can write heap profiles."""

import base64
import json
import re
import ssl
import urllib.request
from pathlib import Path

from cluster_base import SHARDS, ClusterBase, output_of, run
from heap_profile import malloc_options
from loopback import new_host

# Everything expires within a few minutes, and the caches are small. Most tables thus reach their
# final size early. README.md names the exceptions.
_LIVE_SETTINGS = [
    "offsets.retention.minutes=2", "transactional.id.expiration.ms=2m", "producer.id.expiration.ms=2m",
    "deleted.topic.retention.ms=1m", "file.delete.delay.ms=10s", "log.retention.check.interval.ms=10s",
    "bucket.upload.interval.ms=10s", "group.initial.rebalance.delay.ms=500"]
_NODE_SETTINGS = {
    "broker": {"broker.threads": SHARDS, "log.tail.bytes": "1MiB", "bucket.cache.bytes": "4MiB"},
    "controller": {"metadata.log.max.record.bytes.between.snapshots": "256KiB"}}


class MeasuredCluster(ClusterBase):
    """Keeps its nodes, its bucket and its `profiles` in the new `directory`. It runs until close().
    `profiles` is None if the nodes run without the profiler."""

    def __init__(self, programs, directory, is_profiled, controllers, brokers):
        self.conclave, self.directory = programs / "conclave", directory
        self.profiles = directory / "profiles" if is_profiled else None
        self._size = ["--controllers", controllers, "--brokers", brokers]
        (self.profiles or directory).mkdir(parents=True)

    def start(self):
        self._manage("start", "--no-console", "--secure", "--host", new_host(), *self._size,
                     "--bucket", f"file://{self.directory}/bucket")
        self._manage("stop")
        for role, settings in _NODE_SETTINGS.items():
            for file in self.directory.glob(f"nodes/{role}-*/conclave.toml"):
                _add_settings(file, settings)
        options = malloc_options(self.profiles) if self.profiles else ""
        self.description = self._manage("start", "--no-console", environment=[f"MALLOC_CONF={options}"])
        self.bootstrap, self.client_config = self.description["bootstrap"], self.description["client_config_file"]
        self.must("config", "set", *_LIVE_SETTINGS, "--allow-deletion")

    def close(self):
        # This fails if no node runs any more.
        run(self.conclave, "cluster", "kill", "--all", "--dir", self.directory / "nodes")

    def link_options(self):
        """Returns the options of 'link create' that make this cluster the source."""
        return ["--from", self.description["kafka_bootstrap"],
                "--command-config", self.description["kafka_properties_file"]]

    def read_metrics(self):
        """Requests the metrics of each node, as Prometheus does."""
        context = ssl.create_default_context(cafile=self.description["ca_file"])
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
        password = Path(self.description["admin_password_file"]).read_text(encoding="utf-8").strip()
        opener.addheaders = [("Authorization", "Basic " + base64.b64encode(f"admin:{password}".encode()).decode())]
        for node in self.description["nodes"]:
            with opener.open(f"https://{node['http']}/metrics", timeout=60) as page:
                page.read()

    def _manage(self, *arguments, environment=()):
        # The variable keeps this cluster out of the user's list of local clusters.
        return json.loads(output_of("env", f"XDG_STATE_HOME={self.directory}/state", *environment, self.conclave,
                                    "cluster", *arguments, "--dir", self.directory / "nodes", "--output", "json"))


def _add_settings(file, settings):
    text = file.read_text(encoding="utf-8")
    for key, value in settings.items():
        text = f"{key} = {json.dumps(value)}\n" + re.sub(rf"(?m)^{re.escape(key)} *=.*\n", "", text)
    file.write_text(text, encoding="utf-8")

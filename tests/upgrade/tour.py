"""Runs commands on a small secured cluster, and collects the keys of their JSON and the labels of metrics.

A command line is part of the recorded names. Add new lines, but do not change the existing ones."""

import base64
import contextlib
import json
import os
import re
import ssl
import tempfile
import urllib.request
from pathlib import Path

import names
from cluster_base import run
from loopback import new_host

# These commands run once, in this order. They leave something for each view to show.
CHANGES = """\
topic create events --partitions 1 --replicas 1 --config retention.ms=1d
topic alter events --set retention.ms=2d
produce events --key k --header h=v
produce events --atomic --transactional-id writer
consume events --group readers --from-beginning --count 1
offsets set readers events --to beginning
offsets set former events --to beginning
offsets set deleted events --to beginning
offsets delete former events
group delete deleted
topic delete-records events --partition 0 --before 0
topic elect-leader events --preferred
topic create other --partitions 1
topic delete other
config set log.retention.ms=30d log.roll.ms=1d
config unset log.roll.ms
user add alice --generate-password alice.password
user add bob --generate-password bob.password
user passwd bob --password-file alice.password
user add-role alice writers
user add-role bob writers
user remove-role bob writers
acl add --user alice --producer --topic events
acl add --user bob --producer --topic events
acl remove --user bob --producer --topic events
quota set --user alice --produce 1MiB
quota set --user bob --produce 1MiB
quota remove --user bob
user remove bob
balance throttle 50MiB
balance resume
balance pause
apply topics.toml
cert authority ca --new-cluster
cert client carol --authority ca --user carol
cluster prepare machines --controllers m1 --brokers m1
storage random-id""".splitlines()

# These commands change nothing, so they can be repeated.
VIEWS = """\
cluster status
cluster health
cluster upgrade --dry-run
broker list
broker describe 1
quorum status
quorum safe-to-stop 1
balance status
topic list
topic describe events
group list
group describe readers
offsets get readers
transaction list --all
transaction describe writer
config list
config get log.retention.ms
user list
acl list
acl explain --user alice --operation write --topic events
quota list
client list""".splitlines()

# What these keys contain depends on the timing or on the machine, so it is not recorded.
UNSTEADY = re.compile(r"json (cluster health|balance status|client list): "
                      r".*\.(findings|oldest_transaction|blocked|planned|running|topics|waste)[.\[]")


class Tour:
    def __init__(self, conclave, directory):
        self._conclave, self._directory = conclave, directory
        # The commands must not find the user's clusters and credentials.
        self._environment = {key: value for key, value in os.environ.items() if not key.startswith("CONCLAVE_")}
        self._environment.update(XDG_STATE_HOME=directory, XDG_CONFIG_HOME=directory)

    def run(self, line):
        return run(self._conclave, *line.split(), "--output", "json", "--timeout", 60,
                   cwd=self._directory, env=self._environment, stdin="value\n")

    def json(self, line):
        result = self.run(line)
        # A view may report a problem with its exit code, for example on a machine with a full disk.
        if not result.stdout or (result.returncode != 0 and line not in VIEWS):
            raise AssertionError(f"'conclave {line}' exited {result.returncode}:\n{result.stdout}{result.stderr}")
        return json.loads(result.stdout)

    def change(self):
        """Runs CHANGES, and returns their names."""
        Path(self._directory, "topics.toml").write_text('[[topic]]\nname = "new"\npartitions = 1\n', encoding="utf-8")
        keys = self._keys(CHANGES)
        # This request fails, so that the metric of errors has a series.
        self.run("quorum transfer-leader 9")
        return keys

    def view(self):
        """Returns the names that the cluster shows now. Some appear only after the next report of a broker."""
        settings = {f"setting cluster {it['key']}" for it in self.json("config list")["settings"]}
        return self._keys(VIEWS) | settings | self._labels()

    def _keys(self, lines):
        return {f"json {line}: {key}" for line in lines for key in names.json_keys(self.json(line))}

    def _labels(self):
        cluster = self.json("cluster status")
        pages = [node["http"] + "/metrics" for node in cluster["nodes"]]
        pages += [node["http"] + "/metrics/partitions?topic=events" for node in cluster["nodes"] if node["role"] == "broker"]
        return names.labels("".join(_scrape(cluster, page) for page in pages))


def _scrape(cluster, page):
    login = base64.b64encode(b"admin:" + Path(cluster["admin_password_file"]).read_bytes().strip()).decode()
    tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=cluster["ca_file"]))
    request = urllib.request.Request(f"https://{page}", headers={"Authorization": f"Basic {login}"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(request, timeout=60) as response:
        return response.read().decode()


@contextlib.contextmanager
def started(conclave):
    """Starts the cluster, and yields its Tour."""
    with tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")) as directory:
        tour = Tour(conclave, directory)
        try:
            tour.json(f"cluster start --secure --no-console --controllers 1 --brokers 2 --host {new_host()}")
            yield tour
        finally:
            tour.run("cluster kill --all")

"""A cluster as in production: TLS, racks, host names, and four shards for each broker."""

import itertools
import json
import re

from cluster_base import SHARDS, ClusterBase
from machines.node import Node
from machines.system import CommandFailed, run

RACKS = ["rack-a", "rack-b", "rack-c"]
# Periodic work runs more often than by default, and tables reach their final size within minutes.
# The timeouts that detect failures keep their defaults.
_CONTROLLER_SETTINGS = {
    "metadata.log.max.record.bytes.between.snapshots": "256KiB",
    "leader.balance.interval.ms": "20s",
    "balance.interval.ms": "3s",
    "balance.settle.ms": "5s",
    "balance.broker.gone.ms": "30s",
}
_BROKER_SETTINGS = {
    "broker.threads": SHARDS,
    "file.delete.delay.ms": "10s",
    "log.retention.check.interval.ms": "2s",
    "log.cleaner.backoff.ms": "2s",
    "log.tail.bytes": "4MiB",
    "offsets.retention.minutes": 10,
    "transactional.id.expiration.ms": "10m",
}


class Cluster(ClusterBase):
    """Starts with three controllers and four brokers. New processes and the commands of the operator
    use the directory `programs`. The names of its machines and files begin with `prefix`. The nodes
    load the libraries `preloads`, and `device_program` serves their disks."""

    def __init__(self, directory, programs, preloads, device_program, journal, network, store, prefix=""):
        self.directory, self.programs, self.prefix = directory, programs, prefix
        self.preloads, self.device_program, self.journal = preloads, device_program, journal
        self.network, self.store = network, store
        self.create_authority(directory / f"{prefix}authority", directory / f"{prefix}admin")
        self.ca_file = self.authority / "ca.crt"
        self.controllers, self.brokers = [], []
        self._broker_ids = itertools.count(1)

    def start(self):
        self.store.start()
        self.controllers = [Node(self, "controller", number) for number in (1, 2, 3)]
        voters = self.voters_at(*(node.address for node in self.controllers))
        for node in self.controllers:
            self.format_directory(node.disks[0].path, node.role, node.id, voters)
            self._install(node, {"node.id": node.id, "data.dir": node.disks[0].path,
                                 "listener": "0.0.0.0:7300", **_CONTROLLER_SETTINGS})
        for rack in [*RACKS, RACKS[0]]:
            self.brokers.append(self.start_broker(rack))

    def start_broker(self, rack):
        """Returns a new broker. The caller adds it to `brokers`."""
        number = next(self._broker_ids)
        # Only with one directory, which is the default, do shards run on network and sync threads.
        node = Node(self, "broker", number, disks=1 + number % 2)
        for disk in node.disks:
            self.format_directory(disk.path, node.role, node.id)
        self._install(node, {
            "broker.id": node.id, "rack": rack, "data.dirs": [disk.path for disk in node.disks],
            "controllers": [controller.address for controller in self.controllers],
            "listener": "0.0.0.0:7400", "kafka.listener": "0.0.0.0:9092",
            "kafka.advertised.listener": f"{node.host.name}:9092", **_BROKER_SETTINGS})
        return node

    def nodes(self):
        return self.controllers + self.brokers

    def bootstrap(self, kafka=False):
        return ",".join(f"{node.host.name}:9092" if kafka else node.address for node in self.brokers)

    @property
    def conclave(self):
        return self.programs / "conclave"

    def must(self, *arguments, stdin="", timeout=15):
        """Runs the conclave command as the administrator. Returns its output, or raises CommandFailed."""
        return run(*self.command("--timeout", timeout, *arguments), stdin=stdin, timeout=timeout + 300)

    def _addresses(self):
        return self.bootstrap()

    def _output_of(self, *command, stdin=""):
        return run(*command, stdin=stdin)

    def health(self):
        """Returns the report of `cluster health`, or None if no controller answers."""
        try:
            return self.json("cluster", "health")
        except CommandFailed as failure:
            return json.loads(failure.output) if '"findings"' in failure.output else None

    def has_undelete(self):
        """Versions before 0.3.0 lack the command."""
        return "undelete" in self.must("topic", "--help")

    def has_share_groups(self):
        """Versions before 0.4.0 lack the option."""
        return "--share-group" in self.must("consume", "--help")

    def supports_demotion(self):
        return "demote" in self.must("broker", "--help")

    def supports_bucket(self):
        """Versions before 0.3.0 lack the command, and refuse its settings."""
        return bool(re.search(r"(?m)^ +bucket ", run(self.conclave, "--help")))

    def _install(self, node, settings):
        self.create_certificate(node.directory / "tls", node.role, node.id, node.host.name)
        node.settings = {"tls.dir": node.directory / "tls", "advertised.listener": node.address,
                         "http.listener": "0.0.0.0:7480", **settings}
        node.start()

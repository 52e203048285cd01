"""A cluster as in production: TLS, racks, host names, and four shards for each broker."""

import itertools
import json
import re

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
    "broker.threads": 4,
    "file.delete.delay.ms": "10s",
    "log.retention.check.interval.ms": "2s",
    "log.cleaner.backoff.ms": "2s",
    "log.tail.bytes": "4MiB",
    "offsets.retention.minutes": 10,
    "transactional.id.expiration.ms": "10m",
}


class Cluster:
    """Starts with three controllers and four brokers. New processes and the commands of the operator
    use the directory `programs`. The names of its machines and files begin with `prefix`. The nodes
    load the libraries `preloads`, and `device_program` serves their disks."""

    def __init__(self, directory, programs, preloads, device_program, journal, network, store, prefix=""):
        self.directory, self.programs, self.prefix = directory, programs, prefix
        self.preloads, self.device_program, self.journal = preloads, device_program, journal
        self.network, self.store = network, store
        self._authority = directory / f"{prefix}authority"
        self.ca_file = self._authority / "ca.crt"
        self.controllers, self.brokers = [], []
        self._broker_ids = itertools.count(1)
        self._id = self._local("cert", "authority", self._authority,
                               "--new-cluster")["certificates"][0]["cluster_id"]
        self._credentials = directory / f"{prefix}admin/client.toml"
        self._local("cert", "client", self._credentials.parent, "--authority", self._authority,
                    "--user", "root", "--admin")

    def start(self):
        self.store.start()
        self.controllers = [Node(self, "controller", number) for number in (1, 2, 3)]
        voters = ",".join(f"{node.id}@{node.address}#{self._local('storage', 'random-id')['id']}"
                          for node in self.controllers)
        for node in self.controllers:
            self.format(node, node.disks[0], "--initial-voters", voters)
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
            self.format(node, disk)
        self._install(node, {
            "broker.id": node.id, "rack": rack, "data.dirs": [disk.path for disk in node.disks],
            "controllers": [controller.address for controller in self.controllers],
            "listener": "0.0.0.0:7400", "kafka.listener": "0.0.0.0:9092",
            "kafka.advertised.listener": f"{node.host.name}:9092", **_BROKER_SETTINGS})
        return node

    def format(self, node, disk, *options):
        """Formats an empty disk, and returns the id of its directory."""
        return self._local("storage", "format", "--role", node.role, "--node-id", node.id, "--data-dir",
                           disk.path, f"--cluster-id={self._id}", *options)["directory_id"]

    def nodes(self):
        return self.controllers + self.brokers

    def bootstrap(self, kafka=False):
        return ",".join(f"{node.host.name}:9092" if kafka else node.address for node in self.brokers)

    def command(self, *arguments, stdin="", timeout=15):
        """Runs the conclave command as the administrator, and returns its output."""
        return run(self.programs / "conclave", "--bootstrap", self.bootstrap(), "--timeout", timeout,
                   "--client-config", self._credentials, *arguments, stdin=stdin, timeout=timeout + 300)

    def health(self):
        """Returns the report of `cluster health`, or None if no controller answers."""
        try:
            return json.loads(self.command("cluster", "health", "--output", "json"))
        except CommandFailed as failure:
            return json.loads(failure.output) if '"findings"' in failure.output else None

    def _local(self, *arguments):
        return json.loads(run(self.programs / "conclave", *arguments, "--output", "json"))

    def has_undelete(self):
        """Versions before 0.3.0 lack the command."""
        return "undelete" in self.command("topic", "--help")

    def has_share_groups(self):
        """Versions before 0.4.0 lack the option."""
        return "--share-group" in self.command("consume", "--help")

    def supports_bucket(self):
        """Versions before 0.3.0 lack the command, and refuse its settings."""
        return bool(re.search(r"(?m)^ +bucket ", run(self.programs / "conclave", "--help")))

    def _install(self, node, settings):
        self._local("cert", "node", node.directory / "tls", "--authority", self._authority,
                    "--role", node.role, "--node-id", node.id, "--host", node.host.name)
        node.settings = {"tls.dir": node.directory / "tls", "advertised.listener": node.address,
                         "http.listener": "0.0.0.0:7480", **settings}
        node.start()

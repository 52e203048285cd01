"""Starts controllers and brokers one by one, as an operator does on several machines."""

import json
import os
import shutil
import subprocess
import tempfile

from cluster_base import SHARDS, ClusterBase, output_of
from conclave_cluster import BROKER, CONCLAVE, CONTROLLER
from loopback import new_addresses
from waiting import wait_until


def must(*arguments):
    """Runs a command that must succeed, and returns its JSON output."""
    return json.loads(output_of(CONCLAVE, *arguments, "--output", "json"))


class Node:
    """A data directory and the process that runs on it."""

    def __init__(self, cluster, role, node_id, settings):
        self.role, self.id, self._cluster = role, node_id, cluster
        self.dir = tempfile.mkdtemp(prefix=f"{role}-{node_id}.", dir=cluster.dir)
        self.address = next(cluster.addresses)
        self.settings = {"node.id" if role == "controller" else "broker.id": node_id,
                         "data.dir": self.dir, "http.listener": next(cluster.addresses),
                         **({"broker.threads": SHARDS} if role == "broker" else {}), **settings}
        self.process = None
        self.directory_id = None
        cluster.nodes.append(self)

    def format(self, voters=None):
        """Deletes all data of the node, and formats its directory."""
        shutil.rmtree(self.dir)
        self.directory_id = self._cluster.format_directory(self.dir, self.role, self.id, voters)
        return self

    def start(self):
        settings = {**self.settings, "listener": self.address}
        with open(self.dir + ".log", "w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [CONTROLLER if self.role == "controller" else BROKER,
                 *(f"--set={key}={value}" for key, value in settings.items())],
                stdout=subprocess.PIPE, stderr=log, text=True)
        for line in self.process.stdout:
            if line.startswith("listening on "):
                break
        return self

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None

    def log(self):
        """Returns the log of the last process."""
        with open(self.dir + ".log", encoding="utf-8") as log:
            return log.read()

    def wait_for_log(self, text):
        wait_until(lambda: text in self.log(), f"'{text}' in the log of {self.role} {self.id}")

    def snapshots(self):
        folder = os.path.join(self.dir, "snapshots")
        names = os.listdir(folder) if os.path.isdir(folder) else []
        return sorted(os.path.join(folder, n) for n in names if n.endswith(".snapshot"))


class NodeCluster(ClusterBase):
    """A cluster of Node objects. close() kills them, and removes their directories."""

    conclave = CONCLAVE

    def __init__(self):
        self.dir = tempfile.mkdtemp(prefix="cluster.", dir=os.environ.get("TEST_TMPDIR"))
        self.addresses = new_addresses()
        self.nodes, self.brokers = [], []

    def close(self):
        for node in self.nodes:
            node.kill()
        shutil.rmtree(self.dir, ignore_errors=True)

    @property
    def bootstrap(self):
        return ",".join(node.address for node in self._entry_nodes())

    def _entry_nodes(self):
        return self.brokers

    def wait_until_healthy(self):
        wait_until(lambda: len(self.json("broker", "list")["brokers"]) == len(self.brokers),
                   "all brokers are registered")
        return self.json("--timeout", 100, "cluster", "health", "--wait")


class ManualCluster(NodeCluster):
    """Starts with one controller. The brokers have only its address in their configuration."""

    def __init__(self, brokers, controller_settings):
        super().__init__()
        self.cluster_id = self.random_id()
        self.controller_settings = controller_settings
        # The controller replaces this address by its real one.
        self.initial_voters = self.voters_at(next(self.addresses))
        first = Node(self, "controller", 1, controller_settings).format(self.initial_voters).start()
        self.voters = {1: first}
        self.brokers = [Node(self, "broker", i + 1, {"controllers": first.address}).format().start()
                        for i in range(brokers)]

    def _entry_nodes(self):
        return self.brokers or self.voters.values()

    def status(self):
        """Returns the state of the quorum, once there is a leader."""
        return wait_until(lambda: (s := self.json("quorum", "status"))["leader_id"] >= 0 and s,
                          "a leader of the quorum")

    def new_controller(self, node_id):
        """Starts an observer with an empty disk and a new address. It knows only one voter."""
        known = next(voter for voter in self.voters.values() if voter.process)
        settings = {**self.controller_settings,
                    "controller.bootstrap": f"{known.id}@{known.address}"}
        return Node(self, "controller", node_id, settings).format().start()

    def add_voters(self, *node_ids):
        for node_id in node_ids:
            node = self.new_controller(node_id)
            self.json("quorum", "add-voter", node_id)
            self.voters[node_id] = node

"""Starts controllers and brokers one by one, as an operator does on several machines."""

import json
import os
import shutil
import subprocess
import tempfile

from conclave_cluster import BROKER, CONCLAVE, CONTROLLER, SHARDS, CommandFailed, run
from loopback import new_addresses
from waiting import wait_until


def must(*arguments):
    """Runs a command that must succeed, and returns its JSON output."""
    result = run(CONCLAVE, *arguments, "--output", "json")
    if result.returncode != 0:
        raise CommandFailed(arguments, result)
    return json.loads(result.stdout)


def random_id():
    return must("storage", "random-id")["id"]


class Node:
    """A data directory and the process that runs on it."""

    def __init__(self, cluster, role, node_id, settings):
        self.role, self.id, self.cluster_id = role, node_id, cluster.id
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
        self.directory_id = must(
            "storage", "format", "--role", self.role, "--node-id", self.id, "--data-dir", self.dir,
            f"--cluster-id={self.cluster_id}", *(["--initial-voters", voters] if voters else [])
        )["directory_id"]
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


class ManualCluster:
    """Starts with one controller. The brokers have only its address in their configuration."""

    def __init__(self, brokers, controller_settings):
        self.dir = tempfile.mkdtemp(prefix="cluster.", dir=os.environ.get("TEST_TMPDIR"))
        self.id = random_id()
        self.addresses = new_addresses()
        self.nodes = []
        self.controller_settings = controller_settings
        # The controller replaces this address by its real one.
        self.initial_voters = f"1@{next(self.addresses)}#{random_id()}"
        first = Node(self, "controller", 1, controller_settings).format(self.initial_voters).start()
        self.voters = {1: first}
        self.brokers = [Node(self, "broker", i + 1, {"controllers": first.address}).format().start()
                        for i in range(brokers)]

    def close(self):
        for node in self.nodes:
            node.kill()
        shutil.rmtree(self.dir, ignore_errors=True)

    def bootstrap(self):
        return ",".join(node.address for node in self.brokers or self.voters.values())

    def cli(self, *arguments):
        return run(CONCLAVE, "--bootstrap", self.bootstrap(), *arguments)

    def must(self, *arguments):
        return must("--bootstrap", self.bootstrap(), *arguments)

    def status(self):
        """Returns the state of the quorum, once there is a leader."""
        return wait_until(lambda: (s := self.must("quorum", "status"))["leader_id"] >= 0 and s,
                          "a leader of the quorum")

    def topics(self):
        return {topic["name"] for topic in self.must("topic", "list")["topics"]}

    def wait_until_healthy(self):
        wait_until(lambda: len(self.must("broker", "list")["brokers"]) == len(self.brokers),
                   "all brokers are registered")
        self.must("--timeout", 100, "cluster", "health", "--wait")

    def new_controller(self, node_id):
        """Starts an observer with an empty disk and a new address. It knows only one voter."""
        known = next(voter for voter in self.voters.values() if voter.process)
        settings = {**self.controller_settings,
                    "controller.bootstrap": f"{known.id}@{known.address}"}
        return Node(self, "controller", node_id, settings).format().start()

    def add_voters(self, *node_ids):
        for node_id in node_ids:
            node = self.new_controller(node_id)
            self.must("quorum", "add-voter", node_id)
            self.voters[node_id] = node

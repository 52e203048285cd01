"""Starts real clusters of Conclave in the same way as the integration tests."""

import contextlib
import json
import os
import sys

from context import MIB, RECORD
from processes import run_json
from waiting import wait_until

BENCH_TIMEOUT_S = 1800


def load(context):
    """Returns the module of the integration tests that starts clusters, set up for the built
    programs."""
    os.environ["TEST_SRCDIR"] = context.root
    os.environ["TEST_WORKSPACE"] = "bazel-bin"
    os.environ["TEST_TMPDIR"] = context.directory
    sys.path.insert(0, os.path.join(context.root, "tests", "integration"))
    import conclave_cluster
    conclave_cluster.CONCLAVE = context.program("tools/conclave")
    return conclave_cluster


class Running:
    """A running cluster, with functions for the benchmarks."""

    def __init__(self, context, cluster):
        self.context = context
        self._cluster = cluster
        self.bootstrap = cluster.bootstrap
        self.description = cluster.description

    def must(self, *arguments):
        return self._cluster.must(*arguments)

    def create(self, topic, partitions=6, copies=3, policy=None):
        """Creates a topic and waits until all replicas of every partition are in sync."""
        extra = ["--config", f"flush.policy={policy}"] if policy else []
        self.must("topic", "create", topic, "--partitions", partitions, "--replicas", copies,
                  *extra)
        self.wait_until_whole(topic, copies, timeout=60 + partitions)

    def partitions(self, topic):
        return self._cluster.json("topic", "describe", topic)["topics"][0]["partitions"]

    def wait_until_whole(self, topic, copies, timeout=60):
        wait_until(lambda: all(p["leader"] > 0 and p["high_watermark"] is not None and
                               len(p["isr"]) == copies for p in self.partitions(topic)),
                   f"every partition of topic {topic} has {copies} in-sync replicas",
                   timeout=timeout)

    def burst(self, what, mib, copies, *arguments):
        """Runs `conclave bench` with a large amount of data at once."""
        self.context.settle(mib * copies + 256)
        return self.bench(what, *arguments, "--bytes", mib * MIB, "--record-size", RECORD)

    def bench(self, what, *arguments):
        output = run_json(*self.bench_command(*arguments), timeout=BENCH_TIMEOUT_S)
        return self.context.keep(what, output)

    def bench_command(self, *arguments):
        login = self.description["secure"] and self.description["client_config_file"]
        return [self.context.program("tools/conclave"), "--bootstrap", self.bootstrap,
                *(["--client-config", login] if login else []),
                "--timeout", "120", "--output", "json", "bench", *map(str, arguments)]

    # --- Nodes

    def nodes(self):
        return json.loads(self.must("cluster", "status", "--dir", self._cluster.dir,
                                    "--output", "json"))["nodes"]

    def pids(self, role=None):
        return {n["name"]: n["pid"] for n in self.nodes() if role in (None, n["role"])}

    def kill(self, name):
        self._cluster.kill(name)

    def restart(self, name):
        self._cluster.restart(name)

    def restart_brokers_with(self, setting):
        """Adds a line to the configuration file of each broker, and restarts it."""
        names = list(self.pids("broker"))
        for name in names:
            self._cluster.kill(name, "TERM")
            self._cluster.configure(name, "broker.id =", f"{setting}\nbroker.id =")
            self._cluster.restart(name)
        self._cluster.wait_until_active(len(names))


@contextlib.contextmanager
def started(context, controllers=3, brokers=3, secure=False):
    # Benchmarks measure the default number of shards.
    with load(context).Cluster(controllers=controllers, brokers=brokers, secure=secure,
                               shards=None) as cluster:
        cluster.wait_until_active(brokers)
        yield Running(context, cluster)

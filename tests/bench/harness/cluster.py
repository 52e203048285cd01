"""Starts real clusters of Conclave in the same way as the integration tests."""

import contextlib
import os

from conclave_cluster import Cluster
from context import MIB, RECORD
from processes import run_json
from waiting import wait_until


class BenchCluster(Cluster):
    """A cluster of the selected version with default settings. Use it in a `with` statement."""

    def __init__(self, context, **options):
        super().__init__(shards=None, **options)
        self.context = context

    def create(self, topic, *arguments, partitions=6, copies=3, policy=None):
        """Creates a topic and waits until all replicas of every partition are in sync."""
        extra = ["--config", f"flush.policy={policy}"] if policy else []
        self.must("topic", "create", topic, "--partitions", partitions, "--replicas", copies, *extra, *arguments)
        self.wait_until_whole(topic, copies, timeout=60 + partitions)

    def wait_until_whole(self, topic, copies, timeout=60):
        wait_until(lambda: all(p["leader"] > 0 and p["high_watermark"] is not None and
                               len(p["isr"]) == copies for p in self.partitions(topic)),
                   f"every partition of topic {topic} has {copies} in-sync replicas",
                   timeout=timeout)

    def burst(self, what, mib, copies, *arguments):
        """Runs `conclave bench` with a large amount of data at once."""
        self.context.settle(mib * copies + 256)
        return self.bench(what, *arguments, "--bytes", mib * MIB, "--record-size", RECORD)

    def acks(self, topic, rate, records, *arguments):
        """Returns the p50 and the p99 of the acknowledgements at a fixed rate, in milliseconds."""
        times = self.bench(f"acknowledgements of {topic}", "latency", "--topic", topic, "--rate", rate,
                           "--records", records, *arguments)["ack_us"]
        return times["p50"] / 1000, times["p99"] / 1000

    def bench(self, what, *arguments):
        return self.context.keep(what, run_json(*self.bench_command(*arguments)))

    def bench_command(self, *arguments):
        return self.command("--timeout", 120, "--output", "json", "bench", *arguments)

    # --- Nodes

    def nodes(self, role=None):
        nodes = self.json("cluster", "status", "--dir", self.dir)["nodes"]
        return [node for node in nodes if role in (None, node["role"])]

    def pids(self, role=None):
        return {node["name"]: node["pid"] for node in self.nodes(role)}

    @contextlib.contextmanager
    def stopped(self, role):
        """Yields the nodes of a role while they are stopped, and starts them again afterwards."""
        nodes = self.nodes(role)
        names = [node["name"] for node in nodes]
        self.must("cluster", "kill", *names, "--signal", "TERM", "--dir", self.dir)
        yield nodes
        self.must("cluster", "restart", *names, "--dir", self.dir)

    def restart_with(self, role, *settings):
        """Restarts the nodes of a role with more lines in their configuration files."""
        with self.stopped(role) as nodes:
            for node in nodes:
                with open(os.path.join(self.dir, node["name"], "conclave.toml"), "a", encoding="utf-8") as file:
                    print("", *settings, sep="\n", file=file)
        self.wait_until_active(len(self.nodes("broker")))


@contextlib.contextmanager
def started(context, controllers=3, brokers=3, **options):
    with BenchCluster(context, controllers=controllers, brokers=brokers, **options) as cluster:
        cluster.wait_until_active(brokers)
        yield cluster

"""Checks 'conclave cluster rolling-restart' on a real cluster."""

import json
import shlex
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster


class RollingRestartTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=3, brokers=3, secure=True, shards=None)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.must("topic", "create", "orders", "--partitions", 3)
        node = f"$CONCLAVE_NODE_ROLE-$CONCLAVE_NODE_ID --dir {shlex.quote(cls.cluster.dir)}"
        cls.stop = (f"test $CONCLAVE_NODE_HOST = {cls.cluster.host} && "
                    f"{shlex.quote(CONCLAVE)} cluster kill --signal TERM {node}")
        cls.start = f"{shlex.quote(CONCLAVE)} cluster restart {node}"
        cls.restart = f"{cls.stop} && {cls.start}"

    def roll(self, command, *options, exit_code=0):
        """Returns the JSON output and stderr."""
        result = self.cluster.cli("cluster", "rolling-restart", "--command", command, "--output", "json", *options)
        self.assertEqual(result.returncode, exit_code, result.stdout + result.stderr)
        return json.loads(result.stdout), result.stderr

    def pids(self):
        nodes = self.cluster.json("cluster", "status", "--dir", self.cluster.dir)["nodes"]
        return {node["name"]: node["pid"] for node in nodes}

    def test_restarts_every_node_once_and_keeps_the_records(self):
        self.cluster.must("produce", "orders", stdin="a\nb\nc\n")
        before = self.pids()
        active = f"controller-{self.cluster.quorum()['leader_id']}"
        planned, _ = self.roll(self.restart, "--dry-run")
        self.assertEqual(planned["remaining"][2:], [active, "broker-1", "broker-2", "broker-3"])
        self.assertEqual(self.pids(), before)

        result, _ = self.roll(self.restart)
        self.assertCountEqual(result["restarted"], before)
        self.assertEqual(result["restarted"][3:], ["broker-1", "broker-2", "broker-3"])
        self.assertEqual(set(self.pids().items()) & set(before.items()), set())
        self.cluster.must("cluster", "health")
        records = self.cluster.must("consume", "orders", "--from-beginning", "--exit-at-end")
        self.assertCountEqual(records.split(), "abc")

    def test_notices_a_command_that_restarts_nothing(self):
        for node, reason in (("controller-1", "its old process still runs"), ("broker-1", "its old broker epoch")):
            result, _ = self.roll("true", "--nodes", node, "--timeout", 3, exit_code=3)
            self.assertIn(reason, result["error"])

    def test_stops_at_a_broker_that_nobody_can_reach(self):
        with Cluster(controllers=1, brokers=1, shards=None) as cluster:
            cluster.configure("broker-1", "broker.id =", 'advertised.listener = "127.0.0.1:1"\nbroker.id =')
            program, node = shlex.quote(CONCLAVE), f"broker-1 --dir {shlex.quote(cluster.dir)}"
            command = f"{program} cluster kill --signal TERM {node}; {program} cluster restart {node} --timeout 5; true"
            result = cluster.cli("cluster", "rolling-restart", "--command", command, "--nodes", "brokers",
                                 "--allow-unavailable", "--timeout", 15)
            self.assertEqual(result.returncode, 3, result.stderr)
            self.assertIn("cannot be reached at its address", result.stderr)

    def test_stops_at_a_failure_and_can_continue(self):
        result, stderr = self.roll(f"{self.stop} && exit 5", "--nodes", "broker-2,broker-3", exit_code=1)
        self.assertEqual(result["error"],
                         "the rolling restart has stopped at broker-2: your command has failed with the exit code 5")
        self.assertIn(f"conclave: {result['error']}\n", stderr)
        self.assertIn("--nodes broker-2,broker-3\n", stderr)

        # Broker 3 is needed while broker 2 is down, so the command must not run for it.
        result, _ = self.roll("exit 6", "--nodes", "broker-3", "--allow-unavailable", "--timeout", 3, exit_code=3)
        self.assertIn("until broker-3 can be stopped", result["error"])

        result, _ = self.roll(f"{self.stop}; {self.start}", "--nodes", "broker-2,broker-3")
        self.assertEqual(result["restarted"], ["broker-2", "broker-3"])

    def test_a_topic_with_one_replica_needs_a_flag(self):
        self.cluster.must("topic", "create", "single", "--partitions", 3, "--replicas", 1)
        self.addCleanup(self.cluster.must, "topic", "delete", "single")
        before = self.pids()
        result, _ = self.roll(self.restart, exit_code=1)
        self.assertIn("--allow-unavailable", result["error"])
        self.assertEqual(self.pids(), before)
        self.roll(self.restart, "--nodes", "broker-1", "--allow-unavailable")


if __name__ == "__main__":
    test_main.main(__name__)

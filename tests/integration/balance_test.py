"""Tests the balancer, moves and decommissions with real processes, through the command line."""

import json
import os
import signal
import subprocess
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster
from waiting import wait_until

PARTITIONS = 12
# Each partition gets about 2 MB, so a move with the limit SLOW takes longer than any test.
LINES = [f"{number}:{number:04}{'x' * 20000}" for number in range(1200)]
SLOW = "1KiB"
# The disk of the test machine may be nearly full.
SETTINGS = ("balance.interval.ms = 200\nbalance.settle.ms = 300\nbalance.broker.gone.ms = 3000\n"
            "balance.disk.max.percent = 100\n")


class BalanceTestCase(unittest.TestCase):
    """Each test has its own cluster with the topic t, and checks at its end that no record is lost."""

    def start(self, replicas, controllers=1, **options):
        self.cluster = cluster = self.enterContext(Cluster(controllers=controllers, needs_room=True, **options))
        for number in range(1, controllers + 1):
            cluster.configure(f"controller-{number}", "node.id", SETTINGS + "node.id")
        # After a kill, a broker could still seem active, and lose the leaders of the new topic when
        # it registers again.
        cluster.must("cluster", "stop", "--dir", cluster.dir)
        cluster.restart()
        cluster.must("topic", "create", "t", "--partitions", PARTITIONS, "--replicas", replicas)
        cluster.must("produce", "t", "--key-separator", ":", stdin="\n".join(LINES) + "\n")
        self.wait_until_balanced()
        return cluster

    def check_records(self):
        values = self.cluster.must("consume", "t", "--from-beginning", "--exit-at-end").split()
        self.assertTrue(sorted(values) == [line.partition(":")[2] for line in LINES], len(values))

    def status(self):
        return self.cluster.json("balance", "status")

    def wait_for_status(self, condition, what):
        try:
            return wait_until(lambda: condition(self.status()), what)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{self.cluster.must('balance', 'status')}") from None

    def wait_until_balanced(self):
        self.wait_for_status(lambda status: status["balanced"], "the cluster is balanced")

    def partitions(self):
        return self.cluster.json("topic", "describe", "t")["topics"][0]["partitions"]

    def brokers(self):
        return {broker["id"]: broker for broker in self.cluster.json("broker", "list")["brokers"]}

    def replicas_in(self, broker, directory):
        listed = self.cluster.json("broker", "describe", broker, "--replicas")["replicas"]
        return {each["partition"]: each["state"] for each in listed if each["directory"] == directory}

    def assert_refused(self, exit_code, text, *arguments):
        result = self.cluster.cli(*arguments)
        self.assertEqual(result.returncode, exit_code, (arguments, result.stderr))
        self.assertIn(text, result.stderr)

    def watch(self, broker):
        """Starts 'broker decommission', and returns its process when it has shown the progress."""
        process = self.enterContext(subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.cluster.bootstrap, "broker", "decommission", str(broker)],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
            # A test that runs in the background of a shell ignores SIGINT.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)))
        self.addCleanup(process.kill)
        self.assertTrue(any(" left" in line for line in process.stderr), "it has shown no progress")
        return process

    def assert_ends(self, process, exit_code, text):
        output = "".join(process.communicate(timeout=COMMAND_TIMEOUT_S))
        self.assertEqual(process.returncode, exit_code, output)
        self.assertIn(text, output)


class BalancerTest(BalanceTestCase):
    def test_new_brokers_get_their_share_and_a_lost_one_is_replaced(self):
        cluster = self.start(replicas=2, brokers=2, racks=2, secure=True)
        self.assertEqual(cluster.add_broker("--rack", "rack-2")["name"], "broker-3")
        self.wait_until_balanced()
        self.assertAlmostEqual(self.brokers()[3]["replicas"], PARTITIONS / 2, delta=1)

        cluster.must("balance", "pause")
        self.assertEqual(cluster.add_broker()["rack"], "rack-1")
        self.wait_for_status(lambda status: status["planned"] and not status["pause"], "a plan")
        self.assertRegex(cluster.must("balance", "plan"), r"(?s)balance resume.*\nt-\d+ +load .* -> .*4")
        self.assertEqual((self.status()["running"], self.brokers()[4]["replicas"]), ([], 0))
        cluster.must("balance", "resume")
        self.wait_until_balanced()
        self.assertIn("The cluster is balanced", cluster.must("balance", "status"))
        for broker in self.brokers().values():
            self.assertAlmostEqual(broker["replicas"], PARTITIONS / 2, delta=1)
        wait_until(lambda: all(2 <= broker["leads"] <= 4 for broker in self.brokers().values()),
                   "the leaders are even")

        cluster.kill("broker-2")
        self.wait_for_status(lambda status: status["brokers"][1]["replicas"] == 0, "a repair")
        racks = {number: broker["rack"] for number, broker in self.brokers().items()}
        wait_until(lambda: all(sorted(racks[broker] for broker in partition["isr"]) == ["rack-1", "rack-2"]
                               for partition in self.partitions()), "each rack has one replica")
        # The broker learns only during its next start that it was removed.
        self.assertEqual(cluster.json("broker", "decommission", 2)["state"], "removed")
        self.assert_refused(1, "was decommissioned", "cluster", "restart", "broker-2", "--dir", cluster.dir)
        nodes = cluster.json("cluster", "start", "--dir", cluster.dir)["nodes"]
        self.assertEqual([node["name"] for node in nodes], ["controller-1", "broker-1", "broker-3", "broker-4"])
        self.assert_refused(0, "the racks are rack-1, rack-2", "consume", "t", "--rack", "rack-9", "--exit-at-end")
        self.assert_refused(0, "last broker of rack rack-2", "broker", "decommission", 3)
        self.check_records()

    def test_decommission_outlives_its_command_and_the_controller(self):
        cluster = self.start(replicas=2, controllers=3)
        cluster.must("balance", "throttle", SLOW)
        self.assertEqual(self.status()["bytes_per_second"], 1024)
        process = self.watch(3)
        process.send_signal(signal.SIGINT)
        self.assert_ends(process, -signal.SIGINT, "To cancel it, add --cancel")
        self.assertRegex(cluster.must("broker", "list"), r"\n3 .* active,emptying ")
        self.wait_for_status(lambda status: status["running"], "moves")
        self.assertRegex(cluster.must("balance", "status"), r"(?s)\nbroker 3 +\d+ %.*\nt-\d+ +decommission")
        process = self.watch(3)
        self.assertEqual(cluster.json("broker", "decommission", 3, "--cancel")["state"], "cancelled")
        self.assert_ends(process, 1, "has cancelled the decommission of broker 3")
        self.assertEqual(cluster.json("broker", "decommission", 3, "--cancel")["state"], "none")

        self.assertEqual(cluster.json("broker", "decommission", 3, "--no-wait")["state"], "running")
        process = self.watch(3)
        cluster.kill(f"controller-{cluster.quorum()['leader_id']}")
        cluster.must("balance", "throttle", "none")
        self.assert_ends(process, 0, "Broker 3 has no replicas and was removed")
        self.assertEqual(list(self.brokers()), [1, 2])
        wait_until(lambda: "broker-3" not in cluster.must("cluster", "status", "--dir", cluster.dir),
                   "the broker has stopped")
        cluster.restart()
        self.assert_refused(1, "was decommissioned", "cluster", "restart", "broker-3", "--dir", cluster.dir)
        self.assert_refused(1, "Start another broker", "broker", "decommission", 2)
        self.assertEqual(self.status()["decommissions"], [])
        self.assertEqual(cluster.add_broker()["name"], "broker-4")
        self.check_records()


class MovesTest(BalanceTestCase):
    def test_operator_moves_replicas_between_brokers_and_directories(self):
        self.start(replicas=2, data_dirs=2).must("balance", "pause")
        self.check_throttled_move_and_its_cancellation()
        self.check_move_between_directories()
        self.check_decommission_of_a_directory()
        self.check_slips()
        self.check_records()

    def check_throttled_move_and_its_cancellation(self):
        reassign = ["topic", "reassign", "t", "--partition", 0]
        before = self.partitions()[0]["replicas"]
        after = [before[0], *({1, 2, 3} - set(before))]
        move = [*reassign, "--to", ",".join(map(str, after)), "--throttle", SLOW]
        self.cluster.must(*move)
        running, = self.status()["running"]
        self.assertEqual([running[key] for key in ("reason", "from", "to", "bytes_per_second")],
                         ["operator", before, after, 1024])
        self.assertLess(running["copied_bytes"], running["total_bytes"])
        self.assertIn("limited to 1.0 KiB/s; placed by hand", self.cluster.must("topic", "describe", "t"))
        self.assertEqual(len(self.cluster.json("topic", "reassign", "--all", "--cancel")["partitions"]), 1)
        self.assertEqual(self.partitions()[0]["replicas"], before)
        self.assertNotIn("placed_by_hand", self.partitions()[0])

        self.cluster.must(*move)
        self.cluster.must(*reassign, "--throttle", "none")
        wait_until(lambda: self.partitions()[0]["replicas"] == after, "the move has ended")
        self.assertTrue(self.partitions()[0]["placed_by_hand"])
        self.cluster.must(*reassign, "--automatic")
        self.assertNotIn("placed_by_hand", self.partitions()[0])

    def check_move_between_directories(self):
        first, second = self.cluster.node("broker-1")["data_dirs"]
        moving = set(self.replicas_in(1, first))
        self.assertTrue(moving)
        self.cluster.must("topic", "reassign", "t", "--directory", f"1:{second}", "--throttle", SLOW)
        self.assertEqual({number for number, state in self.replicas_in(1, second).items() if state == "future"},
                         moving)
        self.assertIn(f"broker 1 -> {second}", self.cluster.must("balance", "status"))
        self.assertEqual({len(partition["isr"]) for partition in self.partitions()}, {2})
        self.cluster.must("topic", "reassign", "t", "--throttle", "none")
        wait_until(lambda: not self.replicas_in(1, first), "the replicas have moved")
        self.assertLessEqual(moving, set(self.replicas_in(1, second)))
        wait_until(lambda: not any(name.startswith("t-") for name in os.listdir(first)),
                   "the old logs are deleted")

    def check_decommission_of_a_directory(self):
        first, second = self.cluster.node("broker-1")["data_dirs"]
        result = self.cluster.must("broker", "decommission", 1, "--directory", second + "/", "--output", "json")
        self.assertEqual(json.loads(result)["state"], "empty")
        self.assertEqual(self.replicas_in(1, second), {})
        self.assertIn("online,emptied", self.cluster.must("broker", "describe", 1))
        self.assert_refused(1, f"--directory {second} --cancel", "broker", "decommission", 1, "--cancel")
        self.assert_refused(1, "last usable directory", "broker", "decommission", 1, "--directory", first)
        self.cluster.configure("broker-1", ', "data-2"', "")
        self.cluster.kill("broker-1", "TERM")
        self.cluster.restart("broker-1")
        self.wait_for_status(lambda status: not status["decommissions"], "the decommission has ended")

    def check_slips(self):
        here = ["--dir", self.cluster.dir]
        for exit_code, text, *arguments in (
                (2, "such as 50MiB", "balance", "throttle", 50),
                (2, "rate", "balance", "throttle"),
                (1, "there is no broker 9", "broker", "decommission", 9),
                (1, "no such data directory", "broker", "decommission", 1, "--directory", "/none"),
                (2, "empty", "broker", "decommission", 1, "--directory", ""),
                (2, "--cancel", "broker", "decommission", 1, "--cancel", "--no-wait"),
                (1, "conclave broker decommission 1", "broker", "unregister", 1),
                (2, "2:/mnt/disk2", "topic", "reassign", "t", "--directory", "/disk"),
                (2, "a command of their own", "topic", "reassign", "t", "--cancel", "--to", 1),
                (0, "nothing was cancelled", "topic", "reassign", "t", "--cancel"),
                (2, "letters", "cluster", "add-broker", "--rack", 'a"b', *here),
                (1, "add-broker", "cluster", "start", "--racks", 2, *here),
                (2, "--brokers 4", "cluster", "start", "--racks", 4, "--dir", self.cluster.dir + "/new"),
                (1, "no local cluster", "cluster", "add-broker", "--dir", self.cluster.dir + "/none")):
            self.assert_refused(exit_code, text, *arguments)


if __name__ == "__main__":
    test_main.main(__name__)

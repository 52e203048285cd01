"""Tests 'conclave produce --atomic', 'conclave transaction', and what consumers see of both."""

import contextlib
import signal
import subprocess
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster
from waiting import wait_until


class TransactionsCliTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        # These tests keep one shard, to cover a broker without a router.
        cls.cluster = Cluster(controllers=1, brokers=1, shards=1)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self):
        self.topic = self.id().rsplit(".", 1)[1]
        self.cluster.must("topic", "create", self.topic)

    def read(self, *options):
        return self.cluster.must("consume", self.topic, "--from-beginning", "--exit-at-end", *options).split()

    def state(self):
        return self.cluster.json("transaction", "describe", self.topic)["state"]

    @contextlib.contextmanager
    def open_transaction(self, *options):
        """Yields a 'produce --atomic' that has stored the record 'open', and waits for more."""
        command = [CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", self.topic, "--atomic",
                   "--transactional-id", self.topic, *options]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as process:
            try:
                process.stdin.write("open\n")
                process.stdin.flush()
                wait_until(lambda: self.read("--uncommitted") == ["open"], "the record is stored")
                yield process
            finally:
                process.kill()

    def test_a_commit_is_visible_at_once_and_its_marker_is_no_lag(self):
        self.cluster.must("produce", self.topic, "--atomic", stdin="a\nb\n")
        self.assertEqual(self.read("--group", "readers", "--count", 2), ["a", "b"])
        self.assertEqual(self.cluster.json("group", "describe", "readers")["groups"][0]["lag"], 0)
        self.assertEqual(self.read("--group", "readers"), [])
        self.assertEqual(self.cluster.must("consume", self.topic, "--tail", 1), "b\n")

    def test_an_invalid_line_stores_nothing(self):
        result = self.cluster.cli("produce", self.topic, "--atomic", "--format", "json",
                                  stdin='{"value": "a"}\n' * 50_000 + "{\n")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, "line 50001: .*Nothing was stored")
        self.assertEqual(self.read(), [])

    def test_a_signal_aborts(self):
        with self.open_transaction() as process:
            process.send_signal(signal.SIGTERM)
            self.assertIn("nothing was stored", process.communicate(timeout=60)[1])
        wait_until(lambda: self.state() == "aborted", "the abort")
        self.assertEqual(self.read(), [])

    def test_an_operator_sees_and_aborts_an_open_transaction(self):
        with self.open_transaction() as process:
            self.cluster.must("produce", self.topic, stdin="later\n")
            for options in (["--exit-at-end"], ["--exit-at-end", "--group", self.topic], ["--until", "1s"]):
                waiting = self.cluster.cli("consume", self.topic, "--from-beginning", *options)
                self.assertEqual((waiting.returncode, waiting.stdout), (0, ""))
                self.assertIn("from offset 0, but they wait for an open transaction", waiting.stderr)
            listed = self.cluster.json("transaction", "list")["transactions"]
            self.assertIn((self.topic, "open"), [(each["transactional_id"], each["state"]) for each in listed])
            self.assertIn(f"Partitions: {self.topic}-0", self.cluster.must("transaction", "describe", self.topic))
            self.assertIn("The oldest open transaction", self.cluster.must("cluster", "health"))
            self.assertTrue(self.cluster.json("transaction", "abort", self.topic)["was_open"])
            self.assertIn("an operator has aborted", process.communicate(timeout=60)[1])
            self.assertEqual(process.returncode, 1)
        wait_until(lambda: self.read() == ["later"], "the later record")

    def test_the_transaction_of_a_killed_command_times_out(self):
        with self.open_transaction("--transaction-timeout", "3s"):
            pass
        wait_until(lambda: self.state() == "aborted", "the timeout")
        self.assertEqual(self.read(), [])

    def test_a_new_instance_fences_the_old_one(self):
        with self.open_transaction() as process:
            self.cluster.must("produce", self.topic, "--atomic", "--transactional-id", self.topic, stdin="new\n")
            self.assertIn("PRODUCER_FENCED", process.communicate(timeout=60)[1])
        self.assertEqual(self.read(), ["new"])

    def test_wrong_usage(self):
        for options in (["--atomic", "--acks", 1], ["--transactional-id", "a"]):
            self.assertEqual(self.cluster.cli("produce", self.topic, *options).returncode, 2)
        result = self.cluster.cli("produce", self.topic, "--atomic", "--transaction-timeout", "1h")
        self.assertIn("transaction.max.timeout.ms", result.stderr)
        self.assertIn("TRANSACTIONAL_ID_NOT_FOUND", self.cluster.cli("transaction", "abort", "unknown").stderr)


if __name__ == "__main__":
    test_main.main(__name__)

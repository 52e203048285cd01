"""Tests `conclave consume` with several topics and with patterns on a real cluster."""

import subprocess
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster, wait_until
from consuming import Consuming


class ConsumeTopicsTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=1)

    @classmethod
    def tearDownClass(cls):
        cls.cluster.close()

    def start(self, *arguments):
        consuming = Consuming(self.cluster, *arguments)
        self.addCleanup(consuming.abandon)
        return consuming

    def create(self, topic):
        self.cluster.must("topic", "create", topic, "--partitions", 2)

    def produce(self, topic, value):
        subprocess.run([CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", topic],
                       input=value, stdout=subprocess.DEVNULL, timeout=COMMAND_TIMEOUT_S,
                       check=True)

    def test_a_pattern_finds_topics_that_are_created_later(self):
        for topic in ("orders-1", "orders-2", "other"):
            self.create(topic)
            self.produce(topic, b"old")
        consumers = [self.start("--pattern", "orders-.*", "--from-beginning", *group)
                     for group in ([], ["--group", "g"])]
        expected = {b"orders-1\told", b"orders-2\told"}
        wait_until(lambda: all(set(c.lines) == expected for c in consumers), "old records")
        self.create("orders-3")
        self.produce("orders-3", b"new")
        expected.add(b"orders-3\tnew")
        wait_until(lambda: all(set(c.lines) == expected for c in consumers), "the new topic")
        for consumer in consumers:
            self.assertEqual(consumer.end(), 0, consumer.error_text())
            self.assertEqual(len(consumer.lines), 3)
        result = self.cluster.cli("consume", "--pattern", "orders")
        self.assertEqual(result.returncode, 1)
        self.assertIn('no topic matches "orders"', result.stderr)

    def test_a_pattern_waits_for_new_topics_after_its_last_one_was_deleted(self):
        self.create("only-1")
        self.produce("only-1", b"old")
        consumer = self.start("--pattern", "only-.*", "--from-beginning")
        wait_until(lambda: consumer.lines, "the first topic is read")
        self.cluster.must("topic", "delete", "only-1")
        wait_until(lambda: "was deleted" in consumer.error_text(), "the deletion is reported")
        # The command looks for topics every 5 seconds. It must survive a look that finds none.
        self.assertRaises(subprocess.TimeoutExpired, consumer.process.wait, 7)
        self.create("only-2")
        self.produce("only-2", b"new")
        wait_until(lambda: consumer.lines[1:] == [b"only-2\tnew"], "the next topic is read")

    def test_a_deleted_topic_does_not_end_the_others(self):
        for topic in ("deleted", "kept"):
            self.create(topic)
            self.produce(topic, b"1")
        consumer = self.start("deleted", "kept", "--from-beginning")
        member = self.start("deleted", "kept", "--from-beginning", "--group", "h")
        wait_until(lambda: len(consumer.lines) == len(member.lines) == 2, "both topics are read")
        self.cluster.must("topic", "delete", "deleted")
        wait_until(lambda: "was deleted" in consumer.error_text(), "the deletion is reported")
        self.produce("kept", b"2")
        wait_until(lambda: consumer.lines[2:] == member.lines[2:] == [b"kept\t2"], "the other one")
        self.assertEqual(member.end(), 0, member.error_text())
        self.assertEqual(consumer.end(), 1)
        self.assertEqual(consumer.error_text().count("was deleted"), 1, consumer.error_text())


if __name__ == "__main__":
    test_main.main(__name__)

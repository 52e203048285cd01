"""Checks compacted topics on a real cluster."""

import json
import os
import unittest
import urllib.request

import test_main
from compacting import CODECS, check_logs_often, consume, create_compacted, log_directory, produce
from conclave_cluster import Cluster
from waiting import wait_until


class CompactionTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=1)
        cls.addClassCleanup(cls.cluster.close)
        check_logs_often(cls.cluster, brokers=1)

    def wait_for(self, topic, records):
        wait_until(lambda: consume(self.cluster, topic) == records, f"{topic} has {records}")

    def test_the_latest_records_stay_with_every_codec(self):
        for codec in CODECS:
            create_compacted(self.cluster, codec)
            produce(self.cluster, codec, [("a", "1"), ("b", "1"), ("a", "2"), ("b", None)], codec)
        for codec in CODECS:
            self.wait_for(codec, [(2, "a", "2"), (3, "b", None)])

    def test_a_group_reaches_the_end_although_the_last_records_are_removed(self):
        create_compacted(self.cluster, "deleted", "delete.retention.ms=0")
        produce(self.cluster, "deleted", [("a", "1"), ("b", "1"), ("b", None)])
        self.wait_for("deleted", [(0, "a", "1")])
        self.assertEqual(consume(self.cluster, "deleted", "--group", "g"), [(0, "a", "1")])
        self.assertEqual(self.cluster.json("group", "list")["groups"][0]["lag"], 0)

    def test_commands_count_the_records_between_gaps(self):
        create_compacted(self.cluster, "gaps", "delete.retention.ms=0")
        produce(self.cluster, "gaps", [("a", "1"), ("b", "1"), *[("c", "1")] * 100, ("d", "1"),
                                       *[("e", "1")] * 100, ("e", None)])
        self.wait_for("gaps", [(0, "a", "1"), (1, "b", "1"), (101, "c", "1"), (102, "d", "1")])

        def keys(*options):
            return self.cluster.must("consume", "gaps", "--template", "{key}", *options)
        self.assertEqual([keys("--tail", n) for n in (1, 3, 5)], ["d", "bcd", "abcd"])
        self.assertEqual(keys("--offset", 50, "--exit-at-end"), "cd")
        self.assertEqual(keys("--since", "1h", "--count", 3), "abc")
        self.assertRegex(self.cluster.must("topic", "list"), r"\ngaps .* <=204 ")
        self.cluster.must("offsets", "set", "in-gap", "gaps", "--to", 50)
        self.assertRegex(self.cluster.must("group", "list"), r"\nin-gap .* <=154 .*compaction")
        self.assertEqual(keys("--group", "in-gap", "--exit-at-end"), "cd")
        self.assertRegex(self.cluster.must("offsets", "get", "in-gap"), r" 204 +0\n")

    def test_commands_warn_of_changes_that_do_not_fit_a_compacted_topic(self):
        create_compacted(self.cluster, "warned")
        for change, warning in ((["--set", "retention.ms=1h"], "no effect"),
                                (["--partitions", 2], "old values stay behind")):
            result = self.cluster.cli("topic", "alter", "warned", *change)
            self.assertEqual(result.returncode, 0)
            self.assertIn(warning, result.stderr)

    def test_health_and_metrics_name_a_failing_partition_until_it_works_again(self):
        create_compacted(self.cluster, "failing")
        obstacle = os.path.join(log_directory(self.cluster, "broker-1", "failing"),
                                f"{0:020}.log.cleaned")
        os.mkdir(obstacle)
        produce(self.cluster, "failing", [("a", "1"), ("a", "2")])

        def findings():
            result = self.cluster.cli("cluster", "health", "--bootstrap", self.cluster.bootstrap,
                                      "--output", "json")
            return [finding for finding in json.loads(result.stdout)["findings"]
                    if finding["problem"] == "compaction_fails"]
        [finding] = wait_until(findings, "health reports the failure")
        self.assertEqual(finding["partitions"], [{"topic": "failing", "partitions": [0]}])
        self.assertRegex(finding["cause"], r"failing-0 has been failing for \d+ s: .*log\.cleaned")
        address = self.cluster.node("broker-1")["http"]
        with urllib.request.urlopen(f"http://{address}/metrics", timeout=30) as response:
            self.assertIn('conclave_compaction_failing_seconds{topic="failing",partition="0",'
                          'code="STORAGE_ERROR"}', response.read().decode())

        os.rmdir(obstacle)
        self.wait_for("failing", [(1, "a", "2")])
        wait_until(lambda: not findings(), "the failure has ended")


if __name__ == "__main__":
    test_main.main(__name__)

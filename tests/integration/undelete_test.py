"""Tests the commands that take a deletion or a change of offsets back, on a real cluster."""

import json
import shlex
import subprocess
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster, wait_until


class UndeleteTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=1)
        # The disk of the test may have less free space than the default asks for.
        cls.cluster.must("config", "set", "deleted.topic.free.bytes.min=0")

    @classmethod
    def tearDownClass(cls):
        cls.cluster.close()

    def run_command(self, *arguments, stdin=""):
        return subprocess.run([CONCLAVE, "--bootstrap", self.cluster.bootstrap, *map(str, arguments)], input=stdin,
                              capture_output=True, text=True, timeout=COMMAND_TIMEOUT_S, check=False)

    def ask(self, *arguments):
        return json.loads(self.cluster.must(*arguments, "--output", "json"))

    def create(self, topic, values, *options):
        self.cluster.must("topic", "create", topic, *options)
        self.assertEqual(self.run_command("produce", topic, "--partition", 0, stdin="\n".join(values)).returncode, 0)

    def read(self, topic, *options):
        return self.cluster.must("consume", topic, "--from-beginning", "--exit-at-end", *options).split()

    def offsets(self, group):
        [described] = self.ask("group", "describe", group)["groups"]
        return {(it["topic"], it["partition"]): it["committed"] for it in described["offsets"] if it["committed"] is not None}

    def deleted(self, name):
        return [it for it in self.ask("topic", "list", "--deleted")["topics"] if it["name"] == name]

    def test_a_topic_comes_back_beside_its_successor(self):
        self.create("orders", ["a", "b", "c"], "--config", "retention.ms=30d")
        self.cluster.must("offsets", "set", "billing", "orders", "--to", 2)
        self.assertNotIn("hidden", self.cluster.must("group", "describe", "billing"))
        hint = self.run_command("topic", "delete", "orders").stderr
        self.assertIn(f"conclave topic undelete orders --id={self.deleted('orders')[0]['topic_id']}\n", hint)
        self.assertIn("offsets of deleted topics are hidden", self.cluster.must("group", "describe", "billing"))
        self.create("orders", ["new"])
        self.assertEqual(self.offsets("billing"), {})
        self.assertEqual(self.read("orders"), ["new"])
        self.assertIn("--as NEW", self.run_command("topic", "undelete", "orders").stderr)
        self.cluster.must("topic", "undelete", "orders", "--as", "old-orders")
        self.assertEqual(self.read("old-orders", "--group", "billing"), ["c"])
        self.assertIn("2592000000", self.cluster.must("topic", "describe", "old-orders", "--output", "json"))
        self.assertEqual(self.read("orders"), ["new"])

    def test_the_command_warns_if_retention_can_delete_the_records(self):
        for topic, setting, warns in (("short", "retention.ms=5s", True), ("endless", "retention.ms=-1", False),
                                      ("table", "cleanup.policy=compact", False)):
            self.cluster.must("topic", "create", topic, "--config", setting)
            self.cluster.must("topic", "delete", topic)
            result = self.run_command("topic", "undelete", topic)
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertEqual(f"conclave topic alter {topic} --set retention.ms=-1" in result.stderr, warns, result.stderr)

    def test_a_purge_never_hits_the_wrong_one_of_two_topics(self):
        self.create("twin", ["old"])
        self.cluster.must("topic", "delete", "twin")
        self.create("twin", ["new"])
        self.assertIn("--id", self.run_command("topic", "delete", "twin", "--purge").stderr)
        self.cluster.must("topic", "delete", "twin", "--purge", "--id=" + self.deleted("twin")[0]["topic_id"])
        self.assertEqual(self.deleted("twin"), [])
        self.assertEqual(self.read("twin"), ["new"])

    def test_the_wait_ends_with_its_time_or_when_the_disk_needs_room(self):
        for key, value, usual in (("deleted.topic.retention.ms", "1", "1h"), ("deleted.topic.free.bytes.min", 2**62, 0)):
            self.create("brief", ["a"])
            self.cluster.must("topic", "delete", "brief")
            self.assertEqual(len(self.deleted("brief")), 1)
            self.cluster.must("config", "set", f"{key}={value}", "--allow-deletion")
            wait_until(lambda: not self.deleted("brief"), "the cluster has purged the topic")
            self.cluster.must("config", "set", f"{key}={usual}")
            self.assertIn("purged", self.run_command("topic", "undelete", "brief").stderr)

        def is_kept():
            self.cluster.must("topic", "create", "later")
            return self.ask("topic", "delete", "later")["topics"][0]["undeletable_for_ms"] > 0
        wait_until(is_kept, "the disk needs no room any more")

    def test_a_reserve_that_would_purge_needs_the_flag(self):
        self.create("reserved", ["a"])
        self.cluster.must("topic", "delete", "reserved")
        self.assertIn("--allow-deletion", self.cluster.cli("config", "set", "log.dir.free.bytes.min=1000TiB").stderr)

    def test_a_protected_topic_stays(self):
        self.create("precious", ["a"], "--config", "deletion.protection=true")
        refused = self.run_command("topic", "delete", "precious", "--purge")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("deletion.protection=false", refused.stderr)
        self.assertEqual(self.read("precious"), ["a"])

    def test_the_printed_commands_restore_the_offsets(self):
        self.create("rewound", ["a", "b", "c"], "--partitions", 2)
        self.cluster.must("offsets", "set", "it's mine", "rewound", "--to", "0:2")
        changed = self.run_command("offsets", "set", "it's mine", "rewound", "--to", "beginning")
        self.assertEqual(self.offsets("it's mine"), {("rewound", 0): 0, ("rewound", 1): 0})
        for line in changed.stderr.splitlines()[1:]:
            self.cluster.must(*shlex.split(line)[1:])
        self.assertEqual(self.offsets("it's mine"), {("rewound", 0): 2})


if __name__ == "__main__":
    test_main.main(__name__)

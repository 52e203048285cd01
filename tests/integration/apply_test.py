"""Checks 'conclave export' and 'conclave apply' on a real cluster."""

import json
import os
import tomllib
import unittest

import test_main
from conclave_cluster import Cluster


class ApplyTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=2, secure=True, shards=None, needs_room=True)
        cls.addClassCleanup(cls.cluster.close)
        cls.empty = cls.cluster.must("export")

    def tearDown(self):
        self.apply(self.empty, "--delete-topics")
        for topic in self.cluster.json("topic", "list", "--deleted")["topics"]:
            self.cluster.must("topic", "delete", topic["name"], "--purge", "--id=" + topic["topic_id"])

    def apply(self, text, *options, exit_code=0):
        result = self.cluster.cli("apply", "-", *options, stdin=text)
        self.assertEqual(result.returncode, exit_code, result.stdout + result.stderr)
        return result

    def test_a_protected_topic_stays_and_a_deleted_one_is_mentioned(self):
        self.cluster.must("topic", "create", "t", "--config", "deletion.protection=true")
        with_topic = self.cluster.must("export")
        self.assertIn("protected", self.apply(self.empty, "--delete-topics", exit_code=1).stderr)
        self.cluster.must("topic", "alter", "t", "--unset", "deletion.protection")
        self.apply(self.empty, "--delete-topics")
        self.assertIn("conclave topic undelete", self.apply(with_topic, "--dry-run", exit_code=1).stdout)

    def exported(self, section):
        return self.cluster.json("export")[section]

    def test_an_export_has_no_difference_and_restores_everything(self):
        self.cluster.must("topic", "create", "orders", "--partitions", 2, "--config", "retention.ms=30d",
                          "--config", "min.cleanable.dirty.ratio=0.25")
        self.cluster.must("acl", "add", "--user", "shop", "--consumer", "--topic", "orders",
                          "--group-prefix", "shop-")
        self.cluster.must("quota", "set", "--default-user", "--client-id", "ü", "--fetch", "10MiB")
        text = self.cluster.must("export")
        self.assertEqual(tomllib.loads(text), self.cluster.json("export"))
        self.assertEqual(self.exported("topic"), [
            {"name": "orders", "partitions": 2, "replicas": 2,
             "config": {"retention.ms": "30d", "min.cleanable.dirty.ratio": "0.25"}}])
        path = os.path.join(self.cluster.dir, "cluster.toml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        self.assertEqual(self.cluster.must("apply", path, "--dry-run"), "There is no difference.\n")

        self.apply(self.empty, "--delete-topics")
        self.assertIn("+ topic orders", self.apply(text, "--dry-run", exit_code=1).stdout)
        self.assertEqual(self.cluster.must("export"), self.empty)
        changes = json.loads(self.apply(text, "--output", "json").stdout)["changes"]
        self.assertEqual([(change["kind"], change["applied"]) for change in changes],
                         [("topic", True), ("quota", True)] + 3 * [("acl", True)])
        self.assertEqual(self.cluster.must("export"), text)

    def test_fewer_replicas_and_less_protection_need_the_flag(self):
        topic = "topic = [{name = 't', replicas = %d, config = {%s}}]"
        for safe, risky in ((topic % (2, "deletion.protection = true"), topic % (2, "")),
                            (topic % (2, ""), topic % (1, "")),
                            ("[settings]\ntopic.deletion.protection = true", "[settings]")):
            self.apply(safe)
            self.assertIn("--allow-deletion", self.apply(risky, exit_code=1).stderr)
            self.apply(safe, "--dry-run")
            self.apply(risky, "--allow-deletion")

    def test_topics_are_checked_with_the_defaults_of_the_file(self):
        self.cluster.must("topic", "create", "old")
        before = self.cluster.must("export")
        for setting, error in (("topic.deletion.protection = true", "also protects this topic"),
                               ("default.replication.factor = 3", "must be between 1 and 2")):
            text = "topic = [{name = 'new'}]\n[settings]\n" + setting
            self.assertIn(error, self.apply(text, "--delete-topics", "--allow-deletion", exit_code=1).stderr)
            self.assertEqual(self.cluster.must("export"), before)

    def test_changes_partitions_replicas_and_settings(self):
        self.apply("topic = [{name = 't', replicas = 1, config = {segment.ms = '1h'}}]")
        wanted = "topic = [{name = 't', partitions = 3, replicas = 2, config = {retention.ms = -1}}]"
        self.assertIn("segment.ms: 1h -> (default)", self.apply(wanted).stdout)
        self.assertEqual(self.exported("topic"),
                         [{"name": "t", "partitions": 3, "replicas": 2, "config": {"retention.ms": -1}}])
        self.apply(wanted, "--dry-run")

    def test_deletes_nothing_without_a_flag(self):
        self.apply("topic = [{name = 'long', config = {retention.ms = '30d'}}, {name = 'other'}]")
        before = self.cluster.must("export")
        # Without its own retention, the topic would keep records for only seven days.
        shorter = "topic = [{name = 'long'}, {name = 'new'}]"
        self.assertIn("--allow-deletion", self.apply(shorter, exit_code=1).stderr)
        self.assertIn("--allow-admin-removal", self.apply("acl = []", exit_code=1).stderr)
        self.assertIn("topic = []", self.apply("quota = []", "--delete-topics", exit_code=1).stderr)
        self.apply("topic = []", "--delete-topics", "--dry-run", exit_code=1)
        self.assertEqual(self.cluster.must("export"), before)

        self.assertIn("are kept: other.", self.apply(shorter, "--allow-deletion").stdout)
        self.assertEqual(set(self.cluster.topics()), {"long", "new", "other"})
        self.apply(shorter, "--delete-topics")
        self.assertEqual(set(self.cluster.topics()), {"long", "new"})

    def test_settings_of_the_cluster(self):
        def apply(text, *options):
            return self.cluster.cli("apply", "-", *options, stdin=text)

        topic = '[[topic]]\nname = "t"\n'
        self.assertEqual(apply('[settings]\nlog.retention.ms = "30d"\nnum.partitions = 2\n' + topic).returncode, 0)
        self.assertEqual(self.exported("settings"), {"log.retention.ms": "30d", "num.partitions": 2})
        self.assertEqual(self.exported("topic")[0]["partitions"], 2)
        shorter = apply("[settings]\n")
        self.assertEqual(shorter.returncode, 1)
        self.assertRegex(shorter.stdout, r"older than 7d.*\n +t\n")
        both = apply("[settings]\n" + topic + '[topic.config]\n"retention.ms" = "30d"\n', "--allow-deletion")
        self.assertIn("one after the other", both.stderr)
        unclean = apply('[settings]\nlog.retention.ms = "30d"\nunclean.leader.election.enable = true\n' + topic +
                        "[topic.config]\nunclean.leader.election.enable = false\n")
        self.assertIn("one after the other", unclean.stderr)
        self.assertEqual(apply("[settings]\n", "--allow-deletion").returncode, 0)
        self.assertEqual(self.exported("settings"), {})

    def test_one_mistake_prevents_all_changes(self):
        self.assertIn("stdin:3: ", self.apply("[[topic]]\nname = 'a'\nreplica = 1\n", exit_code=1).stderr)
        refused = self.apply("topic = [{name = 'a'}, {name = 'b', replicas = 9}]", exit_code=1)
        self.assertIn("cannot add topic b", refused.stderr)
        self.assertEqual(self.cluster.must("export"), self.empty)

    def test_a_missing_permission_is_found_before_the_first_change(self):
        login = ("--client-config", self.cluster.add_user("team", "--topic", "*", "--operation", "all"))
        denied = self.cluster.cli("export", *login)
        self.assertEqual((denied.returncode, denied.stdout), (1, ""))
        self.assertEqual(tomllib.loads(self.cluster.must("export", "--only", "topic", *login)), {"topic": []})

        self.cluster.must("acl", "add", "--user", "team", "--cluster", "--operation", "describe")
        text = self.cluster.must("export", "--only", "acl") + (
            "[[acl]]\nuser = 'x'\ntopic = 'a'\nproducer = true\n[[topic]]\nname = 'a'\n")
        self.assertIn("cannot add acl", self.apply(text, *login, exit_code=1).stderr)
        self.assertEqual(self.cluster.topics(), {})


if __name__ == "__main__":
    test_main.main(__name__)

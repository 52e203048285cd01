"""Links two real clusters with 'conclave link'. tests/compat has the tests with Kafka as the source."""

import json
import os
import shlex
import stat
import subprocess
import tarfile
import unittest
from pathlib import Path

import test_main
from conclave_cluster import CONCLAVE, Cluster
from manual_cluster import ManualCluster, Node
from waiting import wait_until


def records(cluster, topic):
    """Returns all records with their partitions, offsets and timestamps."""
    return sorted(cluster.must("consume", topic, "--from-beginning", "--exit-at-end", "--format", "json").splitlines())


def write(cluster, topic, count, text="record"):
    cluster.must("produce", topic, stdin="".join(f"{text}-{i}\n" for i in range(count)))


def origin(cluster):
    return "--from", cluster.description["kafka_bootstrap"]


def status(cluster, link):
    return json.loads(cluster.cli("link", "status", link, "--output", "json").stdout)["links"][0]


class LinkCase(unittest.TestCase):
    def refused(self, cluster, text, *arguments, code=1, **options):
        result = cluster.cli(*arguments, **options)
        self.assertIn(text, result.stdout + result.stderr)
        self.assertEqual(result.returncode, code)
        return result.stdout + result.stderr

    def expect_copy(self, source, copy, link, topic):
        expected = records(source, topic)
        copy.must("link", "status", link, "--wait", "--timeout", 60)
        wait_until(lambda: records(copy, topic) == expected, f"both sides have the same records in {topic}")


class PlainLinkTest(LinkCase):
    """Each test has its own topic, and a link with the same name."""

    @classmethod
    def setUpClass(cls):
        cls.old = cls.enterClassContext(Cluster(controllers=1, brokers=1, shards=None))
        cls.new = cls.enterClassContext(Cluster(controllers=1, brokers=2))

    def link(self, name, *topic_options):
        self.old.must("topic", "create", name, *topic_options)
        write(self.old, name, 20)
        self.assertIn("copies 1 topic", self.new.must("link", "create", name, *origin(self.old), "--topics", name))
        self.addCleanup(self.new.cli, "link", "delete", name, "--yes")
        self.expect_copy(self.old, self.new, name, name)

    def test_a_topic_and_its_group_move(self):
        self.link("orders", "--partitions", 3, "--config", "retention.ms=123456789")
        self.assertIn("123456789", self.new.must("topic", "describe", "orders", "--output", "json"))
        self.refused(self.new, "link", "produce", "orders", stdin="early\n")
        self.assertRegex(self.new.must("link", "status", "--partitions"), r"orders +3 +copying +\[#+\] 100%")
        self.assertEqual(self.new.json("link", "verify", "orders")["equal_records"], 20)

        self.old.must("offsets", "set", "billing", "orders", "--to", "end")
        write(self.old, "orders", 1, "unread")
        self.new.must("link", "move-group", "orders", "billing", "--quiet-seconds", 1)
        self.assertEqual(self.new.must("consume", "orders", "--group", "billing", "--count", 1), "unread-0\n")

        write(self.old, "orders", 5)
        self.assertEqual(self.new.json("link", "promote", "orders", "--quiet-seconds", 1)["topics"], ["orders"])
        self.assertEqual(records(self.new, "orders"), records(self.old, "orders"))
        write(self.new, "orders", 1)
        self.assertEqual(self.new.json("link", "verify", "orders")["equal_records"], 26)
        write(self.old, "orders", 1, "late")
        wait_until(lambda: "orders" in self.new.cli("cluster", "health").stdout, "health reports the late write")
        self.assertRegex(self.new.cli("link", "verify", "orders").stdout, r"orders-\d has the offsets (\d+) to \1, the last from producer")
        self.new.must("link", "delete", "orders")

    def test_a_share_group_moves(self):
        def work(cluster, count):
            return cluster.must("consume", "jobs", "--share-group", "workers", "--count", count).split()

        self.link("jobs", "--partitions", 1)
        done = work(self.old, 8)
        self.new.must("link", "move-group", "jobs", "workers")
        done += work(self.new, 5)
        self.new.must("link", "promote", "jobs")
        self.assertCountEqual(done + work(self.new, 7), [f"record-{i}" for i in range(20)])

    def test_a_share_group_repeats_jobs_only_with_consent(self):
        work = ("consume", "retries", "--share-group", "retriers", "--count")
        self.link("retries", "--partitions", 1)
        self.old.must("config", "set", "--group", "retriers", "share.retry.backoff.ms=1m")
        self.old.must(*work, 20, "--exec", "grep -qv record-17")
        wait_until(lambda: "(up to 2)" in self.refused(self.new, "", "link", "promote", "retries", "--timeout", 1, code=3),
                   "the promotion waits for the share group")
        self.refused(self.new, "(up to 2)", "link", "promote", "retries", "--accept-repeats", code=0)
        self.assertCountEqual(self.new.must(*work, 3).split(), ["record-17", "record-18", "record-19"])

    def test_a_promotion_waits_for_the_dead_letters_of_rejected_jobs(self):
        self.old.must("queue", "create", "fax", "--partitions", 1)
        self.old.must("topic", "alter", "fax-dead", "--set", "max.message.bytes=1024")
        write(self.old, "fax", 1, os.urandom(4000).hex())
        self.old.must("consume", "fax", "--share-group", "fax", "--count", 1, "--exec", "exit 65")
        self.new.must("link", "create", "fax", *origin(self.old), "--topics", "fax.*")
        self.addCleanup(self.new.cli, "link", "delete", "fax", "--yes")
        self.expect_copy(self.old, self.new, "fax", "fax")
        self.refused(self.new, "dead letters that still wait", "link", "promote", "fax", "--timeout", 1, code=3)
        self.old.must("topic", "alter", "fax-dead", "--set", "max.message.bytes=1000000")
        self.new.must("link", "promote", "fax", "--quiet-seconds", 1, "--timeout", 60)
        self.assertEqual(len(records(self.new, "fax-dead")), 1)

    def test_a_failover_repeats_the_work_whose_results_are_not_copied(self):
        self.old.must("topic", "create", "work-out", "--partitions", 1)
        self.link("work", "--partitions", 1)
        self.new.must("link", "alter", "work", "--topics", "work.*")
        self.old.must("offsets", "set", "service", "work", "--to", 5)
        self.new.must("link", "status", "work", "--wait")
        command = [CONCLAVE, "--bootstrap", self.old.bootstrap, "produce", "work-out", "--atomic"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as transaction:
            print("open", file=transaction.stdin, flush=True)
            wait_until(lambda: status(self.new, "work")["progress"]["lag_ms"] > 2000, "the lag shows the transaction")
            self.old.must("offsets", "set", "service", "work", "--to", 20)
            self.old.must("topic", "delete-records", "work", "--partition", 0, "--before", 20)
            self.assertNotEqual(self.new.cli("link", "status", "work", "--wait", "--timeout", 4).returncode, 0)
            self.assertIn("waits for work-out-0", self.new.cli("link", "promote", "work", "--force", "--yes").stderr)
        self.assertEqual(len(self.new.must("consume", "work", "--group", "service", "--exit-at-end").split()), 15)

    def test_a_group_does_not_move_without_its_offsets_in_a_promoted_topic(self):
        self.link("promoted", "--partitions", 1)
        self.old.must("offsets", "set", "late", "promoted", "--to", 5)
        self.new.must("link", "promote", "promoted", "promoted", "--quiet-seconds", 1)
        self.old.must("offsets", "set", "late", "promoted", "--to", 20)
        self.refused(self.new, "up to offset 20", "link", "move-group", "promoted", "late", "--timeout", 1, code=3)
        self.new.must("offsets", "set", "late", "promoted", "--to", 20)
        self.new.must("link", "move-group", "promoted", "late")

    def test_a_move_waits_for_a_consumer_that_assigns_its_own_partitions(self):
        self.link("manual", "--partitions", 1)
        self.old.must("offsets", "set", "slow", "manual", "--to", 5)
        for move in ("move-group", "manual", "slow"), ("promote", "manual"):
            self.refused(self.new, "may still run", "link", *move, "--quiet-seconds", 600, "--timeout", 1, code=3)
        self.new.must("link", "move-group", "manual", "slow", "--quiet-seconds", 2)
        self.old.must("offsets", "set", "slow", "manual", "--to", "end")
        self.new.must("link", "promote", "manual", "--quiet-seconds", 600)

    def test_health_names_a_group_that_continues_at_the_source(self):
        self.link("assigned", "--partitions", 1)
        self.old.must("offsets", "set", "loner", "assigned", "--to", 5)
        promoted = self.new.must("link", "promote", "assigned", "--quiet-seconds", 1)
        self.assertIn("group loner commits without members", promoted)
        self.old.must("offsets", "set", "loner", "assigned", "--to", 20)
        wait_until(lambda: "group loner has read further" in self.new.cli("cluster", "health").stdout,
                   "health names the group")

    def test_a_share_group_gets_its_settings_but_no_foreign_topic(self):
        self.link("tasks", "--partitions", 1)
        self.old.must("consume", "tasks", "--share-group", "crew", "--count", 1)
        self.old.must("config", "set", "--group", "crew", "share.record.lock.duration.ms=23456")
        wait_until(lambda: "23456" in self.new.must("config", "list", "--group", "crew", "--output", "json"),
                   "the setting is copied")
        self.old.must("config", "set", "--group", "crew", "errors.deadletterqueue.topic.name=foreign")
        wait_until(lambda: 'has no topic "foreign"' in self.new.cli("link", "status", "tasks").stdout,
                   "the link refuses the topic")
        self.refused(self.new, "would discard failed jobs", "link", "promote", "tasks", "--timeout", 1, code=3)
        self.new.must("offsets", "set", "crew", "tasks", "--to", 3)
        self.refused(self.new, "would discard failed jobs", "link", "promote", "tasks", "--timeout", 1, code=3)

    def test_a_redrive_on_the_copy_changes_nothing(self):
        self.old.must("queue", "create", "mail", "--partitions", 1)
        write(self.old, "mail", 1)
        self.old.must("consume", "mail", "--share-group", "mail", "--count", 1, "--exec", "exit 65")
        wait_until(lambda: records(self.old, "mail-dead"), "the dead letter is written")
        self.new.must("link", "create", "mail", *origin(self.old), "--topics", "mail.*")
        self.addCleanup(self.new.cli, "link", "delete", "mail", "--yes")
        self.expect_copy(self.old, self.new, "mail", "mail-dead")

        def is_refused():
            return "Run the redrive at the source" in self.new.cli("queue", "redrive", "mail").stderr

        wait_until(is_refused, "the redrive is refused")
        self.assertNotIn("mail.redrive", self.new.must("group", "list"))
        for topic in "mail", "mail-dead":
            self.refused(self.new, "move only together", "link", "promote", "mail", topic, "--timeout", 1, code=3)
        self.new.must("link", "promote", "mail", "mail", "--force", "--yes")
        self.refused(self.new, "could lose the jobs", "queue", "redrive", "mail")

    def test_deleting_a_queue_keeps_the_copies_of_a_link(self):
        self.old.must("queue", "create", "post", "--partitions", 1)
        self.new.must("link", "create", "post", *origin(self.old), "--topics", "post.*")
        self.addCleanup(self.new.cli, "link", "delete", "post", "--yes")
        wait_until(lambda: "post-dead" in self.new.cli("queue", "describe", "post").stdout, "the queue is copied")
        deleted = self.new.must("queue", "delete", "post", "--allow-deletion")
        self.assertIn("kept topic post;", deleted)
        self.assertIn("kept topic post-dead;", deleted)

    def test_the_link_names_each_topic_of_the_source_that_it_leaves_behind(self):
        self.link("reused", "--partitions", 1)
        self.new.must("link", "promote", "reused", "reused")
        self.new.must("topic", "delete", "reused")
        self.old.must("topic", "create", "reused-2", "--partitions", 1)
        self.new.must("link", "alter", "reused", "--topics", "reused.*")
        for topic in "reused", "reused-2":
            self.old.must("offsets", "set", "both", topic, "--to", "end")
        self.refused(self.new, "never copies that name", "link", "promote", "reused", "--timeout", 1, code=3)
        self.refused(self.new, "also has offsets in topic reused,", "link", "move-group", "reused", "both",
                     "--timeout", 1, code=3)
        self.new.must("link", "promote", "reused", "--force", "--yes")
        self.old.must("topic", "create", "reused-3", "--partitions", 1)
        write(self.old, "reused-3", 1)
        wait_until(lambda: "reused-3" in self.new.cli("cluster", "health").stdout, "health names the late write")

    def test_a_take_over_aborts_the_transaction_whose_records_it_sets_aside(self):
        for cluster in self.old, self.new:
            cluster.must("topic", "create", "taken", "--partitions", 1)
        command = [CONCLAVE, "--bootstrap", self.new.bootstrap, "produce", "taken", "--atomic"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as transaction:
            print("open", file=transaction.stdin, flush=True)
            wait_until(lambda: self.new.must("consume", "taken", "--from-beginning", "--exit-at-end", "--uncommitted"),
                       "the record is stored")
            self.new.must("link", "create", "taken", *origin(self.old), "--topics", "taken", "--take-over", "--yes")
            self.addCleanup(self.new.cli, "link", "delete", "taken", "--yes")
            self.new.must("link", "promote", "taken")
        self.assertNotEqual(transaction.returncode, 0)

    def test_verify_names_a_topic_that_the_source_has_deleted(self):
        self.link("gone", "--partitions", 1)
        self.old.must("topic", "delete", "gone")
        self.assertIn("gone", self.refused(self.new, "unknown", "link", "verify", "gone", "--timeout", 5))

    def test_an_overtaken_copy_stops_until_its_repair(self):
        self.link("logs")
        self.new.must("link", "pause", "logs")
        self.refused(self.new, "is paused", "link", "status", "logs", "--wait")
        # The restart ends the fetch that waits at the source.
        self.old.kill("broker-1")
        self.old.restart("broker-1")
        write(self.old, "logs", 20)
        self.old.must("topic", "delete-records", "logs", "--partition", 0, "--before", 30)
        self.new.must("link", "resume", "logs")
        wait_until(lambda: status(self.new, "logs")["topics"][0]["state"] == "stopped", "the copy stops")
        self.refused(self.new, "logs", "link", "promote", "logs", "--timeout", 1, code=3)
        self.refused(self.new, "logs-0: ", "link", "repair", "logs")
        self.new.must("link", "repair", "logs", stdin="yes\n")
        self.expect_copy(self.old, self.new, "logs", "logs")
        self.refused(self.new, "were not promoted", "link", "delete", "logs")

    def test_the_old_cluster_becomes_the_copy_after_a_disaster(self):
        self.link("ledger")
        self.refused(self.new, "Nothing was changed", "link", "promote", "ledger", "--force")
        self.old.kill("broker-1")
        self.new.must("link", "promote", "ledger", "--force", "--yes")
        self.old.restart("broker-1")
        write(self.old, "ledger", 3, "lost")
        self.old.must("consume", "ledger", "--share-group", "jobs", "--count", 23)
        write(self.new, "ledger", 5, "kept")
        back = ("link", "create", "back", *origin(self.new), "--topics", "ledger", "--take-over")
        self.refused(self.old, "  ledger\n", *back)
        self.old.must(*back, "--yes")
        self.expect_copy(self.new, self.old, "back", "ledger")
        # The share group has finished other records at three of these offsets.
        self.assertCountEqual(self.old.must("consume", "ledger", "--share-group", "jobs", "--count", 5).split(),
                              [f"kept-{i}" for i in range(5)])

    def test_a_topic_is_not_taken_over_from_its_own_copy(self):
        self.link("circle")
        self.refused(self.old, "only a read-only copy", "link", "create", "circle", *origin(self.new),
                     "--topics", "circle", "--take-over", "--yes")
        write(self.old, "circle", 1)

    def test_the_way_back_names_the_records_that_the_old_cluster_has_deleted(self):
        self.link("trail")
        self.new.must("link", "promote", "trail")
        self.old.must("topic", "delete-records", "trail", "--partition", 0, "--before", 4)
        self.old.must("link", "create", "trail", *origin(self.new), "--topics", "trail", "--take-over", "--yes")
        self.addCleanup(self.old.cli, "link", "delete", "trail", "--yes")
        wait_until(lambda: "trail-0 lacks the offsets 0 to 3" in str(status(self.old, "trail")), "the link names them")

    def test_settings_change_and_mistakes_are_explained(self):
        self.link("first")
        self.old.must("topic", "create", "second")
        self.new.must("link", "alter", "first", "--topics", "first|second", "--rate", "1MiB")
        wait_until(lambda: len(status(self.new, "first")["topics"]) == 2, "the link has both topics")
        self.assertEqual(status(self.new, "first")["link"]["settings"]["bytes_per_second"], 1 << 20)
        self.refused(self.new, "name a change", "link", "alter", "first", code=2)
        self.refused(self.new, "RESOURCE_NOT_FOUND", "link", "status", "none")
        self.refused(self.new, "has no topic", "link", "verify", "first", "none")
        self.refused(self.new, "a Kafka listener", "link", "check", "--from", self.old.bootstrap)
        self.refused(self.new, "not a regular expression", "link", "check", *origin(self.old), "--topics", "(")
        self.refused(self.new, "INVALID_CONFIG", "link", "create", "loop", *origin(self.new))


class ExposedSecretTest(LinkCase):
    def test_a_secret_does_not_leave_the_machine_without_tls(self):
        cluster = ManualCluster(0, {})
        self.addCleanup(cluster.close)
        # No machine has this address (RFC 5737).
        Node(cluster, "broker", 1, {"controllers": cluster.bootstrap, "advertised.listener": "192.0.2.1:7400",
                                    "security.insecure": "true"}).format().start()
        wait_until(lambda: cluster.json("broker", "list")["brokers"], "the broker is registered")
        login = Path(cluster.dir, "login.properties")
        login.write_text("security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=a\nsasl.password=b\n")
        self.refused(cluster, "--allow-plaintext-secret", "link", "check", "--from", "kafka:9092", "--command-config", login)


class SecuredLinkTest(LinkCase):
    def setUp(self):
        self.old = self.enterContext(Cluster(controllers=1, brokers=1, secure=True, shards=None))
        self.new = self.enterContext(Cluster(controllers=1, brokers=2, secure=True, shards=None))
        self.login = (*origin(self.old), "--command-config", self.old.description["kafka_properties_file"])
        self.password = Path(self.old.description["admin_password_file"]).read_text(encoding="utf-8").strip()

    def expect_refusals(self):
        self.refused(self.new, "SASL_SSL", "link", "check", *origin(self.old))
        wrong = Path(self.old.dir, "wrong.properties")
        wrong.write_text(Path(self.login[-1]).read_text().replace(self.password, self.password + "x"))
        self.assertNotIn(self.password, self.refused(self.new, "refused the login", "link", "check", *self.login[:-1], wrong))
        watcher = self.new.add_user("watcher", "--operation", "describe", "--cluster")
        wait_until(lambda: self.new.cli("link", "status", "--client-config", watcher).returncode == 0, "the user exists")
        wait_until(lambda: "CLUSTER_AUTHORIZATION_FAILED" in self.new.cli(
            "link", "create", "old", *self.login, "--client-config", watcher).stderr, "the user is refused")
        self.assertEqual(self.new.json("link", "status")["links"], [])

    def files_with(self, text):
        def contains(path):
            try:
                return path.is_file() and text.encode() in path.read_bytes()
            except FileNotFoundError:
                return False

        return list(filter(contains, Path(self.new.dir).rglob("*")))

    def expect_secret_only_in_its_files(self):
        wait_until(lambda: "audit.jsonl" in [it.name for it in self.files_with("CreateLink")], "the creation is audited")
        self.assertEqual([(it.name, stat.S_IMODE(it.stat().st_mode)) for it in self.files_with(self.password)],
                         [("link-logins", 0o600)] * 2)
        bundle = os.path.join(self.old.dir, "bundle.tar.gz")
        self.new.must("cluster", "bundle", "--file", bundle)
        with tarfile.open(bundle) as archive:
            files = {it.name.partition("/")[2]: archive.extractfile(it).read().decode() for it in archive}
        self.assertEqual(json.loads(files["cluster/links.json"])["links"][0]["link"]["name"], "old")
        self.assertEqual([name for name, text in files.items() if self.password in text], [])

    def may(self, operation, *resource):
        return self.new.cli("acl", "explain", "--user", "shop", "--operation", operation, *resource).returncode == 0

    def test_a_denial_is_copied_although_a_prefix_allows_the_group_here(self):
        self.old.must("topic", "create", "orders")
        self.old.must("offsets", "set", "shop-billing", "orders", "--to", "end")
        acl = "acl", "add", "--user", "shop", "--operation", "read"
        self.old.must(*acl, "--group", "shop-billing", "--deny")
        self.new.must(*acl, "--group-prefix", "shop-")
        self.new.must("link", "create", "old", *self.login)
        self.new.must("link", "promote", "old", "--timeout", 60)
        self.assertEqual([self.may("read", "--group", it) for it in ("shop-cart", "shop-billing")], [True, False])

    def test_denials_come_before_a_topic_and_outlast_it(self):
        acl = "acl", "add", "--user", "shop", "--operation"
        self.new.must(*acl, "all", "--topic-prefix", "secret")
        self.old.must(*acl, "read", "--topic-prefix", "secret", "--deny")
        self.old.must("topic", "create", "secret")
        self.new.must("link", "create", "old", *self.login)
        wait_until(lambda: "secret" in self.new.must("topic", "list"), "the copy exists")
        self.assertFalse(self.may("read", "--topic", "secret"))
        self.old.must("topic", "delete", "secret")
        self.old.must(*acl, "write", "--topic", "secret", "--deny")
        wait_until(lambda: not self.may("write", "--topic", "secret"), "a later denial applies")
        self.new.must("topic", "delete", "secret")
        self.old.must(*acl, "delete", "--topic", "secret", "--deny")
        wait_until(lambda: not self.may("delete", "--topic", "secret"), "the ACLs follow without the copy, too")

    def test_a_take_over_removes_or_names_what_the_source_has_revoked(self):
        acl = "--user", "shop", "--topic", "orders", "--operation"
        for cluster in self.old, self.new:
            cluster.must("topic", "create", "orders", "--partitions", 1)
            cluster.must("acl", "add", *acl, "read")
        self.new.must("acl", "add", *acl, "write")
        self.new.must("acl", "add", "--user", "mallory", "--operation", "read", "--topic-prefix", "ord")
        self.new.must("link", "create", "old", *self.login, "--take-over", "--yes")
        wait_until(lambda: not self.may("write", "--topic", "orders"), "the earlier revocation applies")
        self.assertTrue(self.may("read", "--topic", "orders"))
        self.old.must("acl", "remove", *acl, "read")
        wait_until(lambda: not self.may("read", "--topic", "orders"), "a later revocation applies")
        wait_until(lambda: "mallory" in str(status(self.new, "old")), "the link names the prefix")

    def test_a_source_cannot_allow_anything_in_a_group_of_this_cluster(self):
        self.old.must("topic", "create", "orders")
        self.new.must("acl", "add", "--user", "accountant", "--operation", "read", "--group", "ours")
        for group in ("ours", "theirs"):
            self.old.must("offsets", "set", group, "orders", "--to", "end")
            self.old.must("acl", "add", "--user", "shop", "--operation", "read", "--group", group)
        self.new.must("link", "create", "old", *self.login)
        wait_until(lambda: self.may("read", "--group", "theirs"), "the other group's ACL is copied")
        wait_until(lambda: "it has ACLs of its own here" in str(status(self.new, "old")), "the link names the group")
        self.assertFalse(self.may("read", "--group", "ours"))

    def test_a_link_logs_in_copies_acls_and_keeps_its_secret(self):
        self.old.must("topic", "create", "orders", "--partitions", 4)
        write(self.old, "orders", 20)
        self.old.add_user("shop", "--operation", "read", "--topic", "orders", "--topic", "unlinked")
        self.old.must("acl", "add", "--user", "shop", "--operation", "write", "--topic-prefix", "ord", "--transactional-id", "a b")
        self.expect_refusals()
        check = self.new.must("link", "check", *self.login)
        self.assertIn("conclave user create shop\n", check)
        self.new.must(*shlex.split(next(line for line in check.splitlines() if "'a b'" in line))[1:])
        self.assertTrue(self.may("write", "--transactional-id", "a b"))

        self.new.must("link", "create", "old", *self.login)
        self.expect_copy(self.old, self.new, "old", "orders")
        wait_until(lambda: self.may("read", "--topic", "orders"), "the ACL is copied")
        self.assertFalse(self.may("read", "--topic", "unlinked") or self.may("write", "--topic", "orders"))
        self.expect_secret_only_in_its_files()

        self.new.must("link", "alter", "old", *self.login, "--acls", "wildcards")
        wait_until(lambda: self.may("write", "--topic", "orders"), "the prefix applies to the linked topic")
        self.assertFalse(self.may("write", "--topic", "ordinary"))
        self.new.kill_nodes()
        self.new.restart("--all")
        write(self.old, "orders", 20)
        self.expect_copy(self.old, self.new, "old", "orders")


if __name__ == "__main__":
    test_main.main(__name__)

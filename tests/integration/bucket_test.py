"""Tests tiered topics, the backup and the restore on real clusters with a directory as the bucket."""

import glob
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, files_of, run, wait_until

TIERED = ("remote.storage.enable=true", "local.retention.bytes=0", "segment.bytes=4096")


def values(first, end):
    return [f"{number:06}-{'x' * 100}" for number in range(first, end)]


class BucketTest(unittest.TestCase):

    def setUp(self):
        root = tempfile.mkdtemp(prefix="bucket.", dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(shutil.rmtree, root, ignore_errors=True)
        self.directory = os.path.join(root, "bucket")
        self.url = "file://" + self.directory

    def start(self, brokers=1, restore=()):
        cluster = Cluster(controllers=1, brokers=brokers, options=("--bucket", self.url, *restore), needs_room=True)
        self.addCleanup(cluster.close)
        cluster.must("config", "set", "bucket.upload.interval.ms=1000", "log.retention.check.interval.ms=100",
                     "log.cleaner.backoff.ms=100")
        return cluster

    def create(self, cluster, topic, configs=TIERED, replicas=1):
        cluster.must("topic", "create", topic, "--partitions", 1, "--replicas", replicas,
                     *(word for config in configs for word in ("--config", config)))

    def produce(self, cluster, topic, first, end):
        for at in range(first, end, 50):
            cluster.must("produce", topic, stdin="\n".join(values(at, min(at + 50, end))))

    def read(self, cluster, topic):
        return cluster.must("consume", topic, "--from-beginning", "--exit-at-end").split()

    def first_on_disk(self, cluster, topic, broker=1):
        """Returns the base offset of the oldest segment."""
        names = glob.glob(f"{cluster.dir}/broker-{broker}/**/{topic}-0/*.log", recursive=True)
        return min((int(os.path.basename(name)[:-4]) for name in names), default=None)

    def wait_until_only_in_bucket(self, cluster, topic, end, broker=1):
        wait_until(lambda: (self.first_on_disk(cluster, topic, broker) or 0) >= end, "the disk has given up the records")

    def move(self, cluster, topic, brokers):
        cluster.must("topic", "reassign", topic, "--to", ",".join(map(str, brokers)), "--replicas", len(brokers))

        def has_moved():
            [partition] = cluster.json("topic", "describe", topic)["topics"][0]["partitions"]
            return sorted(partition["replicas"]) == sorted(partition["isr"]) == sorted(brokers)
        wait_until(has_moved, "the move has ended")

    def record_objects(self):
        return glob.glob(f"{self.directory}/topics/*/0/records/*")

    def test_a_time_search_finds_the_uploaded_records_of_many_partitions(self):
        cluster = self.start()
        cluster.must("topic", "create", "t", "--partitions", 20, "--replicas", 1,
                     *(word for config in TIERED for word in ("--config", config)))
        for partition in range(20):
            cluster.must("produce", "t", "--partition", partition,
                         stdin="\n".join(values(partition * 50, partition * 50 + 50)))
        cluster.must("bucket", "flush")
        self.wait_until_only_in_bucket(cluster, "t", 50)
        found = cluster.must("consume", "t", "--since", "1h", "--exit-at-end").split()
        self.assertEqual(sorted(found), values(0, 1000))

    def test_consumers_read_across_the_border(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 200)
        self.wait_until_only_in_bucket(cluster, "t", 200)
        cluster.must("topic", "alter", "t", "--set", "remote.storage.enable=false")
        self.produce(cluster, "t", 200, 300)
        self.assertIn("in the bucket below offset 200", cluster.must("topic", "describe", "t"))
        self.assertEqual(self.read(cluster, "t"), values(0, 300))
        kafka = ("kcat", "-b", cluster.description["kafka_bootstrap"], "-t", "t", "-C", "-e", "-q")
        self.assertEqual(run(*kafka).stdout.split(), values(0, 300))
        self.assertEqual(run(*kafka, "-o", "s@1000").stdout.split(), values(0, 300))
        self.assertEqual({it["name"]: it["use"] for it in cluster.json("bucket", "status")["topics"]}["t"], "draining")
        self.assertIn("only in the bucket", cluster.cli("bucket", "unset").stderr)
        self.assertIn("link pause", cluster.cli("bucket", "unset").stderr)
        self.assertIn("cannot be compacted", cluster.cli("topic", "alter", "t", "--set", "cleanup.policy=compact").stderr)
        self.assertIn("cannot be compacted", cluster.cli("config", "set", "log.cleanup.policy=compact", "--allow-deletion").stderr)

    def test_deleted_records_and_topics_free_their_objects(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 100)
        self.wait_until_only_in_bucket(cluster, "t", 100)
        cluster.must("topic", "delete-records", "t", "--partition", 0, "--before", 75)
        self.assertEqual(self.read(cluster, "t"), values(75, 100))
        self.assertTrue(self.record_objects())
        cluster.must("topic", "alter", "t", "--set", "retention.ms=1ms", "--allow-deletion")
        wait_until(lambda: not self.record_objects(), "the sweep has deleted the expired records")
        self.assertEqual(self.read(cluster, "t"), [])
        cluster.must("topic", "delete", "t", "--purge")
        wait_until(lambda: not files_of(self.directory + "/topics"), "the objects of the topic are gone")
        wait_until(lambda: cluster.json("bucket", "status")["topics_to_purge"] == 0, "the purge has ended")

    def test_producers_go_on_while_the_bucket_fails(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 100)
        self.wait_until_only_in_bucket(cluster, "t", 100)
        os.rename(self.directory, self.directory + ".away")
        self.produce(cluster, "t", 100, 200)
        wait_until(lambda: "cannot use the bucket" in cluster.cli("cluster", "health").stdout, "a health finding")
        self.assertEqual(self.first_on_disk(cluster, "t"), 100)
        self.assertNotEqual(cluster.cli("bucket", "flush", "--timeout", 1).returncode, 0)
        os.rename(self.directory + ".away", self.directory)
        cluster.must("bucket", "flush")
        self.assertEqual(self.read(cluster, "t"), values(0, 200))

        cluster.must("bucket", "verify")
        with open(min(self.record_objects()), "r+b") as file:
            file.seek(70)
            file.write(b"damage")
        verified = cluster.cli("bucket", "verify")
        self.assertEqual(verified.returncode, 1)
        self.assertIn("t-0, offsets 0 to", verified.stdout)

    def test_a_new_replica_copies_nothing_and_leaves_the_other_disks_alone(self):
        cluster = self.start(brokers=2)
        self.create(cluster, "t", ["remote.storage.enable=true"])
        self.move(cluster, "t", [1])
        self.produce(cluster, "t", 0, 100)
        cluster.must("bucket", "flush")
        self.move(cluster, "t", [2, 1])
        self.assertEqual(self.first_on_disk(cluster, "t", 2), 100)
        cluster.kill("broker-1", "TERM")
        self.assertEqual(self.read(cluster, "t"), values(0, 100))
        cluster.restart("broker-1")
        self.produce(cluster, "t", 100, 150)
        wait_until(lambda: cluster.cli("cluster", "health").returncode == 0, "a healthy cluster")
        self.assertEqual(self.read(cluster, "t"), values(0, 150))
        self.assertEqual(self.first_on_disk(cluster, "t", 1), 0)

    def test_the_tier_wins_an_unclean_election(self):
        cluster = self.start(brokers=2)
        self.create(cluster, "t", [*TIERED, "min.insync.replicas=1", "unclean.leader.election.enable=true"], replicas=2)
        self.produce(cluster, "t", 0, 50)
        cluster.kill("broker-2", "TERM")
        self.produce(cluster, "t", 50, 100)
        cluster.must("bucket", "flush")
        cluster.kill("broker-1")
        cluster.restart("broker-2")
        self.produce(cluster, "t", 100, 150)
        self.assertEqual(self.read(cluster, "t"), values(0, 150))

    def fill_for_restore(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.create(cluster, "plain", [])
        self.create(cluster, "table", ["cleanup.policy=compact"])
        self.produce(cluster, "t", 0, 100)
        self.produce(cluster, "plain", 0, 10)
        cluster.must("produce", "table", "--key-separator", "=", stdin="a=1\nb=2\na=3")
        for topic in ("t", "plain"):
            cluster.must("consume", topic, "--group", "g", "--from-beginning", "--exit-at-end")
        cluster.must("acl", "add", "--user", "ann", "--operation", "read", "--topic", "t")
        cluster.must("user", "add", "ann", stdin="correct horse")
        cluster.must("user", "add-role", "ann", "readers")
        cluster.must("cert", "revoke", "--id", "a" * 48)
        cluster.must("bucket", "flush")
        return cluster

    def check_restored(self, cluster):
        self.assertEqual(self.read(cluster, "t"), values(0, 100))
        self.assertEqual(self.read(cluster, "table"), ["1", "2", "3"])
        self.assertEqual(self.read(cluster, "plain"), [])
        [group] = cluster.json("group", "describe", "g")["groups"]
        self.assertEqual({it["topic"]: it["committed"] for it in group["offsets"]}, {"t": 100, "plain": 0})
        self.assertIn("ann", json.dumps(cluster.json("acl", "list")))
        self.assertEqual(cluster.json("user", "list")["users"][0]["roles"], ["readers"])
        self.assertIn("a" * 48, cluster.must("cert", "revoked"))

    def test_a_restore_takes_the_bucket_from_a_running_cluster(self):
        old = self.fill_for_restore()
        new = self.start(brokers=2, restore=("--restore", "--yes"))
        self.check_restored(new)
        old.must("topic", "alter", "t", "--set", "retention.ms=1ms", "--allow-deletion")
        wait_until(lambda: old.json("bucket", "status")["problems"], "the old cluster has lost the bucket")
        self.produce(new, "t", 100, 150)
        new.must("bucket", "flush")
        new.must("bucket", "verify")
        new.close()
        self.assertEqual(self.read(self.start(restore=("--restore", "--yes")), "t"), values(0, 150))

    def test_groups_skip_no_new_records_after_a_restore(self):
        old = self.fill_for_restore()
        old.must("topic", "delete", "plain")
        old.must("bucket", "flush")
        new = self.start(restore=("--restore", "--yes"))
        new.must("topic", "undelete", "plain")
        self.produce(new, "plain", 0, 15)
        self.produce(new, "t", 100, 105)
        self.assertEqual(new.must("consume", "t", "--group", "g", "--exit-at-end").split(), values(100, 105))
        self.assertEqual(new.must("consume", "plain", "--group", "g", "--exit-at-end").split(), values(0, 15))
        for node in ("controller-1", "broker-1"):
            new.kill(node)
            new.restart(node)
        self.produce(new, "plain", 15, 20)
        self.assertEqual(new.must("consume", "plain", "--group", "g", "--exit-at-end").split(), values(15, 20))
        repeated = new.cli("bucket", "restore", self.url, "--yes")
        self.assertIn("restored from this bucket already", repeated.stdout)
        self.assertIn("the ACLs of this cluster have no effect", repeated.stderr)

    def test_share_groups_continue_after_a_restore(self):
        def take(cluster, topic, count):
            return sorted(cluster.must("consume", topic, "--share-group", "q", "--count", count).split())

        old = self.fill_for_restore()
        self.wait_until_only_in_bucket(old, "t", 100)
        taken = take(old, "t", 40)
        take(old, "plain", 5)
        old.must("bucket", "flush")
        new = self.start(restore=("--restore", "--yes"))
        self.produce(new, "plain", 100, 115)
        self.assertEqual(sorted(taken + take(new, "t", 60)), values(0, 100))
        # The backup has the group's progress in this topic, but not its records.
        self.assertEqual(take(new, "plain", 15), values(100, 115))

    def test_a_restore_removes_the_members_that_are_beyond_its_end(self):
        old = self.start()
        self.create(old, "plain", [])
        self.produce(old, "plain", 0, 10)
        kcat = ["kcat", "-b", old.description["kafka_bootstrap"], "-q", "-X", "auto.offset.reset=earliest",
                "-X", "auto.commit.interval.ms=100", "-X", "session.timeout.ms=300000", "-G", "g", "plain"]

        def group(cluster):
            found = json.loads(cluster.cli("--output", "json", "group", "describe", "g").stdout or "{}").get("groups")
            return found and (len(found[0]["members"]), [it["committed"] for it in found[0]["offsets"]])

        with subprocess.Popen(kcat, stdout=subprocess.DEVNULL) as consumer:
            try:
                wait_until(lambda: group(old) == (1, [10]), "the member has committed")
            finally:
                consumer.kill()
        old.must("bucket", "flush")
        self.assertEqual(group(self.start(restore=("--restore", "--yes"))), (0, [0]))

    def test_a_flush_waits_for_the_records_behind_an_open_transaction(self):
        cluster = self.start()
        self.create(cluster, "t")
        command = [CONCLAVE, "--bootstrap", cluster.bootstrap, "produce", "t", "--atomic"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as transaction:
            print("open", file=transaction.stdin, flush=True)
            wait_until(lambda: cluster.must("consume", "t", "--from-beginning", "--exit-at-end", "--uncommitted"),
                       "the record is stored")
            cluster.must("produce", "t", stdin="later")
            self.assertNotEqual(cluster.cli("bucket", "flush", "--timeout", 3).returncode, 0)
        self.assertEqual(transaction.returncode, 0)
        cluster.must("bucket", "flush")
        self.assertEqual(self.read(self.start(restore=("--restore", "--yes")), "t"), ["open", "later"])

    def test_a_restored_group_repeats_the_work_whose_results_are_lost(self):
        old = self.start()
        for topic in "in", "out":
            self.create(old, topic)
        self.produce(old, "in", 0, 30)
        old.must("offsets", "set", "g", "in", "--to", 10)
        old.must("bucket", "flush")
        old.must("config", "set", "bucket.upload.interval.ms=600000")
        command = [CONCLAVE, "--bootstrap", old.bootstrap, "produce", "out", "--atomic"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, text=True) as transaction:
            print("open", file=transaction.stdin, flush=True)
            wait_until(lambda: old.must("consume", "out", "--from-beginning", "--exit-at-end", "--uncommitted"),
                       "the record is stored")
            old.must("offsets", "set", "g", "in", "--to", 30)
            old.must("topic", "delete-records", "in", "--partition", 0, "--before", 30)
            self.assertNotEqual(old.cli("bucket", "flush", "--timeout", 5).returncode, 0)
            wait_until(lambda: "waits for out-0" in old.cli("bucket", "status").stdout, "the status names the partition")
            old.kill("broker-1")
            transaction.kill()
        new = self.start(restore=("--restore", "--yes"))
        self.assertEqual(new.must("consume", "in", "--group", "g", "--exit-at-end").split(), values(10, 30))

    def test_stray_clients_do_not_prevent_a_restore(self):
        self.fill_for_restore().must("bucket", "flush")
        new = self.enterContext(Cluster(controllers=1, brokers=1, needs_room=True,
                                        options=("--bucket", "file://" + os.path.dirname(self.directory))))
        new.must("bucket", "unset", "--allow-deletion")
        self.create(new, "t", configs=())
        new.must("config", "set", "log.retention.ms=7654321", "--allow-deletion")
        new.must("produce", "t", "--atomic", stdin="stray")
        new.must("offsets", "set", "g", "t", "--to", 1)
        self.assertIn("--allow-deletion", new.cli("bucket", "restore", self.url, "--yes").stderr)
        new.must("bucket", "restore", self.url, "--yes", "--allow-deletion")
        self.assertNotIn("7654321", new.must("config", "list", "--output", "json"))
        new.must("produce", "t", "--atomic", stdin="new")
        self.assertEqual(new.must("consume", "t", "--group", "g", "--exit-at-end").split(), ["new"])

    def test_verify_finds_and_repairs_each_lost_kind_of_object(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.create(cluster, "whole", configs=TIERED[:1])
        self.produce(cluster, "whole", 0, 100)
        wait_until(self.record_objects, "the first topic is uploaded")
        whole = self.record_objects()[0].split("/")[-4]
        self.produce(cluster, "t", 0, 100)
        self.wait_until_only_in_bucket(cluster, "t", 100)
        cluster.must("config", "set", "bucket.upload.interval.ms=600000")
        for lost in "owners", "metadata", "topics/*/0/roots", f"topics/{whole}/0/records":
            cluster.must("bucket", "flush")
            for folder in glob.glob(f"{self.directory}/{lost}"):
                shutil.rmtree(folder)
            self.assertEqual(cluster.cli("bucket", "verify").returncode, 1, lost)
            cluster.must("bucket", "verify", "--repair")
        cluster.must("cluster", "health", "--wait", "--timeout", 120)
        new = self.start(restore=("--restore", "--yes"))
        self.assertEqual([self.read(new, topic) for topic in ("t", "whole")], [values(0, 100)] * 2)

    def test_the_disks_keep_what_an_emptied_bucket_has_lost(self):
        cluster = self.start()
        self.create(cluster, "t", configs=TIERED[:1])
        self.produce(cluster, "t", 0, 100)
        cluster.must("bucket", "flush")
        for folder in "owners", "topics":
            os.rename(f"{self.directory}/{folder}", f"{self.directory}.{folder}")
        self.assertEqual(cluster.cli("bucket", "verify").returncode, 1)
        cluster.must("topic", "alter", "t", *(word for config in TIERED for word in ("--set", config)))
        self.produce(cluster, "t", 100, 200)
        wait_until(lambda: "owners/1" in cluster.cli("cluster", "health").stdout, "health names the loss")
        cluster.must("bucket", "verify", "--repair")
        self.wait_until_only_in_bucket(cluster, "t", 100)
        self.assertEqual(self.read(cluster, "t"), values(0, 200))

    def test_health_notices_the_lost_objects_of_an_idle_topic(self):
        cluster = self.start()
        self.create(cluster, "t", configs=TIERED[:1])
        self.produce(cluster, "t", 0, 100)
        cluster.must("bucket", "flush")
        os.remove(self.record_objects()[0])
        wait_until(lambda: "is missing" in cluster.cli("cluster", "health").stdout, "health names the loss")
        cluster.must("bucket", "verify", "--repair")

    def test_a_recovered_quorum_serves_a_partition_whose_root_is_lost(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 100)
        self.wait_until_only_in_bucket(cluster, "t", 100)
        cluster.kill_nodes()
        for folder in glob.glob(f"{self.directory}/topics/*/0/roots"):
            shutil.rmtree(folder)
        unconfirmed = run(CONCLAVE, "quorum", "recover", "--data-dir", f"{cluster.dir}/controller-1/data",
                          "--broker-disks", "snapshots")
        self.assertEqual(unconfirmed.returncode, 1, unconfirmed.stderr)
        self.assertIn("link pause", unconfirmed.stdout)
        recovery = run(CONCLAVE, "quorum", "recover", "--data-dir", f"{cluster.dir}/controller-1/data",
                       "--broker-disks", "current", "--yes")
        self.assertEqual(recovery.returncode, 0, recovery.stderr)
        cluster.restart()
        self.produce(cluster, "t", 100, 150)
        cluster.must("bucket", "flush", "--timeout", 120)
        cluster.must("bucket", "verify")
        self.assertEqual(self.read(cluster, "t"), values(0, 150))

    def test_the_cut_replaces_a_lost_backup_of_the_offsets(self):
        old = self.fill_for_restore()
        taken = old.must("consume", "t", "--share-group", "q", "--count", 40).split()
        old.must("bucket", "flush")
        [offsets] = old.json("topic", "describe", "__consumer_offsets")["topics"]
        old.close()
        shutil.rmtree(f"{self.directory}/topics/{offsets['topic_id']}")
        new = self.enterContext(Cluster(controllers=1, brokers=1, needs_room=True,
                                        options=("--bucket", "file://" + os.path.dirname(self.directory))))
        new.must("bucket", "unset", "--allow-deletion")
        new.must("bucket", "restore", self.url, "--yes", "--exclude-from-cut", "__consumer_offsets")
        self.check_restored(new)
        rest = new.must("consume", "t", "--share-group", "q", "--count", 60).split()
        self.assertEqual(sorted(taken + rest), values(0, 100))

    def test_stopped_groups_skip_nothing_after_an_unclean_election_and_a_restore(self):
        old = self.start(brokers=3)
        old.must("config", "set", "bucket.upload.interval.ms=1h")
        self.create(old, "t", ["remote.storage.enable=true", "min.insync.replicas=1",
                               "unclean.leader.election.enable=true"], replicas=2)
        self.move(old, "t", [1, 2])
        self.produce(old, "t", 0, 5)
        old.must("bucket", "flush")
        self.read_in_groups(old, 0, 5)
        old.kill("broker-2", "TERM")
        self.produce(old, "t", 100, 120)
        self.read_in_groups(old, 100, 120)
        old.kill("broker-1")
        old.restart("broker-2")
        self.produce(old, "t", 5, 15)
        old.restart("broker-1")
        old.must("bucket", "flush")
        old.close()
        self.read_in_groups(self.start(restore=("--restore", "--yes")), 5, 15)

    def read_in_groups(self, cluster, first, end):
        """Checks that a consumer group and a share group get exactly these records of "t"."""
        read = cluster.must("consume", "t", "--group", "g", "--from-beginning", "--exit-at-end")
        self.assertEqual(read.split(), values(first, end))
        taken = cluster.must("consume", "t", "--share-group", "q", "--count", end - first)
        self.assertEqual(sorted(taken.split()), values(first, end))

    def test_jobs_in_a_lost_object_hold_up_no_other_job(self):
        cluster = self.start()
        cluster.must("queue", "create", "q", "--attempts", 5, "--retry-delay", "1h")
        cluster.must("topic", "alter", "q", *(word for config in TIERED for word in ("--set", config)))
        worker = subprocess.Popen(cluster.command("queue", "work", "q", "--exec",
                                                  "read job; case $job in retry) exit 1;; bad*) exit 65;; esac"))
        self.addCleanup(worker.wait)
        self.addCleanup(worker.kill)

        def queue():
            return cluster.json("group", "describe", "q")["groups"][0]["queue"]

        def expect(**numbers):
            wait_until(lambda: numbers.items() <= queue().items(), f"the queue has {numbers}")
        cluster.must("produce", "q", stdin="bad1")
        expect(dead_letters=1)
        # The letter of the next bad job waits, because its topic refuses it.
        cluster.must("topic", "alter", "q-dead", "--set", "errors.deadletterqueue.group.enable=false")
        cluster.must("produce", "q", stdin="retry\nbad2")
        expect(delayed=1, archiving=1)
        cluster.must("bucket", "flush")
        lost = [path for path in map(pathlib.Path, self.record_objects())
                if any(job in path.read_bytes() for job in (b"bad1", b"retry", b"bad2"))]
        self.produce(cluster, "q", 0, 50)
        expect(accepted=50)
        self.wait_until_only_in_bucket(cluster, "q", 3)
        for path in lost:
            os.remove(path)
        cluster.kill_nodes()
        cluster.restart("--all")
        cluster.must("topic", "alter", "q-dead", "--set", "errors.deadletterqueue.group.enable=true")
        # A shorter delay applies to waiting retries only in a partition that its leader has loaded.
        cluster.must("produce", "q", stdin="first")
        expect(accepted=51)
        cluster.must("config", "set", "--group", "q", "share.retry.backoff.ms=0", "share.retry.backoff.max.ms=1")
        wait_until(lambda: "offset 1 of q-0 waits" in cluster.must("queue", "describe", "q"), "the reason is shown")
        wait_until(lambda: "link pause" in cluster.must("queue", "describe", "q"), "the advice warns of links")
        cluster.must("produce", "q", stdin="new\nbad3")
        expect(accepted=52, dead_letters=2, waiting=1, archiving=1)
        wait_until(lambda: "offset 2 of q-0 waits" in queue()["dead_letter_problem"], "the letter's reason is shown")
        worker.terminate()
        worker.wait()
        self.assertIn("--trust-copies", cluster.cli("queue", "redrive", "q", "--timeout", 5).stderr)
        cluster.must("queue", "redrive", "q", "--trust-copies", "--timeout", 5)
        self.assertEqual(cluster.must("consume", "q", "--partition", 0, "--offset", 56, "--exit-at-end").split(),
                         ["bad1", "bad3"])
        cluster.must("topic", "delete-records", "q", "--partition", 0, "--before", 3)
        expect(waiting=2, deleted_unread=1, read_problem="")

    def test_damage_stays_known_until_its_records_are_given_up(self):
        cluster = self.start(brokers=2)
        self.create(cluster, "t", replicas=2)
        self.produce(cluster, "t", 0, 100)
        for broker in 1, 2:
            self.wait_until_only_in_bucket(cluster, "t", 100, broker)
        with open(min(self.record_objects()), "r+b") as file:
            file.write(b"damage")
        self.assertEqual(cluster.cli("bucket", "verify").returncode, 1)
        cluster.kill_nodes()
        cluster.restart("--all")
        wait_until(lambda: "disks keep their uploaded" in cluster.cli("cluster", "health").stdout, "health knows it")
        wait_until(lambda: "link pause" in " ".join(cluster.cli("bucket", "status").stdout.split()),
                   "the advice warns of links")
        wait_until(lambda: len(cluster.json("topic", "describe", "t")["topics"][0]["partitions"][0]["isr"]) == 2,
                   "both replicas are in sync")
        self.assertNotEqual(cluster.cli("bucket", "flush", "--timeout", 5).returncode, 0)
        self.assertIn("last copy", cluster.cli("topic", "reassign", "t", "--to", 1, "--replicas", 1).stderr)
        cluster.must("topic", "delete-records", "t", "--partition", 0, "--before", 100)
        cluster.must("cluster", "health", "--wait", "--timeout", 120)

    def test_a_bucket_moves_only_with_all_its_objects(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 100)
        self.wait_until_only_in_bucket(cluster, "t", 100)
        # The brokers allow only this directory and those below it.
        moved = os.path.join(self.directory, "moved")
        cluster.must("config", "set", "bucket.upload.interval.ms=600000")
        cluster.must("bucket", "flush")
        shutil.copytree(self.directory, moved, ignore=shutil.ignore_patterns("moved", "records", "cuts"))
        self.assertIn("is missing", cluster.cli("bucket", "move", "file://" + moved).stderr)
        shutil.rmtree(f"{moved}/topics")
        os.rename(f"{self.directory}/topics", f"{moved}/topics")
        cluster.must("bucket", "move", "file://" + moved)
        self.assertEqual([os.path.exists(f"{it}/moved-to") for it in (self.directory, moved)], [True, False])
        self.assertEqual(self.read(cluster, "t"), values(0, 100))

    def test_a_move_to_a_damaged_copy_fails(self):
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 100)
        self.wait_until_only_in_bucket(cluster, "t", 100)
        moved = os.path.join(self.directory, "moved")
        cluster.must("config", "set", "bucket.upload.interval.ms=600000")
        cluster.must("bucket", "flush")
        shutil.copytree(self.directory, moved, ignore=shutil.ignore_patterns("moved", "topics", "cuts"))
        os.rename(f"{self.directory}/topics", f"{moved}/topics")
        for name in glob.glob(f"{moved}/topics/*/0/records/*"):
            with open(name, "r+b") as file:
                file.write(b"damage")
        self.assertIn("Keep the old copy", cluster.cli("bucket", "move", "file://" + moved).stderr)

    def test_an_erased_value_leaves_the_backup(self):
        def is_stored():
            return subprocess.run(["grep", "-rqs", "ERASE-ME", self.directory], check=False).returncode == 0

        cluster = self.start()
        self.create(cluster, "users", configs=("cleanup.policy=compact", "max.compaction.lag.ms=1000"))
        cluster.must("produce", "users", "--key", "ann", "--compression", "none", stdin="ERASE-ME")
        wait_until(is_stored, "the bucket has the value")
        cluster.must("produce", "users", "--key", "ann", stdin="other")
        wait_until(lambda: not is_stored(), "the value has left the bucket")

    def test_other_accounts_cannot_read_the_bucket(self):
        def open_to_others(pattern):
            return [path for path in glob.glob(f"{self.directory}/{pattern}") if os.stat(path).st_mode & 0o7]
        self.addCleanup(os.umask, os.umask(0o022))
        cluster = self.start()
        self.create(cluster, "t")
        self.produce(cluster, "t", 0, 50)
        cluster.must("bucket", "flush")
        cluster.kill("broker-1")
        self.assertEqual(open_to_others("*") + open_to_others("*/*"), [])
        for folder in ("metadata", "topics"):
            os.chmod(f"{self.directory}/{folder}", 0o755)
        cluster.restart("broker-1")
        wait_until(lambda: not open_to_others("*"), "the folders of an earlier version are closed")

    def test_dropping_a_backup_needs_the_flag(self):
        cluster = self.start()
        self.create(cluster, "t", ("cleanup.policy=compact", "retention.ms=-1"))
        cluster.must("produce", "t", "--key-separator", "=", stdin="a=b\n")
        cluster.must("bucket", "flush")
        change = "topic", "alter", "t", "--set", "cleanup.policy=delete"
        self.assertIn("delete the backup", cluster.cli(*change).stderr)
        cluster.must(*change, "--allow-deletion")

    def test_a_rehearsal_changes_nothing(self):
        self.fill_for_restore().close()
        before = files_of(self.directory)
        cluster = self.start(restore=("--restore", "--rehearse"))
        self.check_restored(cluster)
        self.produce(cluster, "t", 100, 150)
        self.assertEqual(self.read(cluster, "t"), values(0, 150))
        self.assertIn("rehearses", cluster.cli("bucket", "flush").stderr)
        self.assertEqual(files_of(self.directory), before)

    def test_refuses_a_bucket_that_is_used_or_not_allowed(self):
        cluster = self.start()
        cluster.must("bucket", "flush")
        cluster.must("bucket", "unset")
        self.assertIn("needs a bucket", cluster.cli("topic", "create", "t", "--config", TIERED[0]).stderr)
        self.assertIn("has been used", cluster.cli("bucket", "set", self.url).stderr)
        self.assertIn("bucket.allowed", cluster.cli("bucket", "set", self.url + "2").stderr)
        self.assertFalse(os.path.exists(self.directory + "2"))
        self.assertIn("no bucket", cluster.must("bucket", "status"))


if __name__ == "__main__":
    test_main.main(__name__)

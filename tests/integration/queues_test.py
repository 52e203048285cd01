"""Share groups with the command and the Python package, on secured brokers with several shards."""

import asyncio
import concurrent.futures
import json
import os
import signal
import subprocess
import sys
import threading
import time
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, runfile
from waiting import wait_until

sys.path.insert(0, runfile("client/python/tests"))
import installed_package  # noqa: E402

from conclave import Admin, AuthorizationError, Release, TopicPartition, Worker, aio  # noqa: E402

ENABLE = "errors.deadletterqueue.group.enable=true"
TIMEOUT_S = 60


class QueuesTest(unittest.TestCase):
    """Each test has a topic and a group with the name `self.name`."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=2, secure=True, needs_room=True)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.wait_until_active(2)
        os.environ["CONCLAVE_CLIENT_CONFIG"] = cls.cluster.description["client_config_file"]
        cls.admin = Admin(cls.cluster.bootstrap)
        cls.addClassCleanup(cls.admin.close)

    def setUp(self):
        self.name = self._testMethodName
        self.dead = self.name + "-dead"
        self.must = self.cluster.must

    def create(self, values, *settings, partitions=1):
        self.must("topic", "create", self.dead, "--config", ENABLE)
        self.must("config", "set", "--group", self.name, f"errors.deadletterqueue.topic.name={self.dead}", *settings)
        self.must("topic", "create", self.name, "--partitions", partitions)
        self.produce(self.name, [{"value": value, "partition": i % partitions} for i, value in enumerate(values)])

    def produce(self, topic, records):
        self.must("produce", topic, "--format", "json", "--keep-partitions",
                  stdin="".join(json.dumps(record) + "\n" for record in records))

    def values(self, topic):
        return self.must("consume", topic, "--from-beginning", "--exit-at-end").split()

    def consume(self, *options):
        return self.cluster.cli("consume", self.name, "--share-group", self.name, *options)

    def described(self):
        return self.cluster.json("group", "describe", self.name)["groups"][0]

    def expect(self, **numbers):
        try:
            wait_until(lambda: numbers.items() <= self.described()["queue"].items(), f"the queue has {numbers}")
        except AssertionError as error:
            self.fail(f"{error}; it has {self.described()}")

    def assert_fails(self, result, text, code=1):
        self.assertEqual(result.returncode, code, result.stderr)
        self.assertIn(text, result.stderr)

    def start_worker(self, handler, **options):
        """Returns a list that gets the results."""
        results = []
        worker = Worker(self.cluster.bootstrap, self.name, [self.name], on_result=results.append, **options)
        running = concurrent.futures.ThreadPoolExecutor(1).submit(worker.run, handler)
        self.addCleanup(running.result, TIMEOUT_S)
        self.addCleanup(worker.stop)
        return results

    def start_process(self, *command, **options):
        process = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True, **options))
        self.addCleanup(process.kill)
        return process

    # --- The command

    def test_health_warns_of_the_first_discarded_job(self):
        self.must("topic", "create", self.name)
        self.must("produce", self.name, stdin="bad\n")
        self.consume("--count", 1, "--exec", "exit 65")
        wait_until(lambda: f"{self.name} has discarded records" in self.cluster.cli("cluster", "health", "--output", "json").stdout,
                   "health warns")

    def test_the_queue_commands(self):
        def queue(verb, *options):
            return self.cluster.json("queue", verb, self.name, *options)

        self.assertEqual(queue("create", "--attempts", 1)["created_topics"], [self.name, self.dead])
        self.assertEqual(queue("create")["created_topics"], [])
        self.must("produce", self.name, stdin="a\nb\nc\n")
        self.expect(waiting=3)
        self.consume("--count", 3, "--exec", "echo no $(cat) >&2; kill 0")
        self.expect(dead_letters=3)
        self.assertEqual(queue("redrive", "--error", "no b")["sent"], {self.name: 1})
        self.assertEqual([(it["id"], it["error"]) for it in queue("dead-letters")["dead_letters"]],
                         [("0:0", "exit code 143: no a"), ("0:2", "exit code 143: no c")])
        self.assert_fails(self.cluster.cli("queue", "redrive", self.name, "--id", "0:1"), "no dead letter")
        self.assertRegex(self.cluster.cli("queue", "list").stdout, rf"{self.name} +0 +1 +0 +0 +2")
        queue("redrive")
        self.assertEqual((self.values(self.name), queue("describe")["dead_letters_left"]), (list("abcbac"), 0))
        self.must("topic", "alter", self.name, "--partitions", 2)
        self.produce(self.name, [{"value": "d", "partition": 1}])
        self.expect(waiting=4)
        exported = self.must("export", "--only", "group")
        self.assert_fails(self.cluster.cli("queue", "delete", self.name), "unfinished jobs")
        self.must("topic", "alter", self.dead, "--set", "deletion.protection=true")
        self.assert_fails(self.cluster.cli("queue", "delete", self.name, "--allow-deletion"), "nothing was deleted")
        self.expect(waiting=4)
        self.must("topic", "alter", self.dead, "--set", "deletion.protection=false")
        self.assertEqual([it["deleted"] for it in queue("delete", "--allow-deletion")["topics"]], [True, True])
        self.assertIn(self.dead, self.must("apply", "/dev/stdin", stdin=exported))
        wait_until(lambda: self.must("export", "--only", "group") == exported, "the settings are back")

    def test_the_deletion_of_a_queue_can_be_undone(self):
        self.must("queue", "create", self.name)
        self.must("produce", self.name, stdin="a\nb\nc\n")
        self.assertEqual(self.consume("--count", 2, "--prefetch", 10).stdout, "a\nb\n")
        self.expect(waiting=1, locked=0)
        [undo] = self.cluster.json("queue", "delete", self.name, "--allow-deletion")["undo"]
        for topic in (self.name, self.dead):
            self.must("topic", "undelete", topic)
        wait_until(lambda: self.cluster.cli(*undo.split()[1:]).returncode == 0, "the offsets are back")
        self.must("queue", "create", self.name)
        self.assertEqual(self.consume("--count", 1).stdout, "c\n")

    def test_the_undo_of_a_reset_keeps_the_leader_epoch(self):
        self.create("ab")
        self.assertEqual(self.consume("--count", 1, "--prefetch", 10).stdout, "a\n")
        self.expect(waiting=1, locked=0)
        [undo] = self.cluster.json("offsets", "set", self.name, self.name, "--to", 0)["undo"]
        self.assertRegex(undo, r" --to 0:1@\d+$")

    def test_the_jobs_in_a_topic_that_was_created_again_do_not_count_as_none(self):
        self.must("queue", "create", self.name)
        self.must("topic", "delete", self.name)
        self.must("topic", "create", self.name)
        self.must("produce", self.name, stdin="a\n")
        wait_until(lambda: self.cluster.cli("queue", "describe", self.name).returncode == 1, "describe fails")
        self.must("queue", "create", self.name)
        self.expect(waiting=1)

    def test_a_job_keeps_its_lock_at_a_new_leader(self):
        self.create("a")
        runs, may_end = [], threading.Event()
        results = self.start_worker(lambda job: (runs.append(job), may_end.wait(TIMEOUT_S)), concurrency=2)
        wait_until(lambda: runs, "the job runs")
        locks = self.cluster.json("queue", "describe", self.name)["locks"]
        self.assertEqual([it["member_id"] for it in locks], [it["member_id"] for it in self.described()["members"]])
        other = 3 - self.admin.describe_topic(self.name).partitions[0].leader
        self.must("topic", "reassign", self.name, "--to", other, "--replicas", 1)
        wait_until(lambda: self.admin.describe_topic(self.name).partitions[0].leader == other, "the leader moves")
        self.expect(locked=1)
        self.assertEqual([job.lock_is_lost for job in runs], [False])
        may_end.set()
        wait_until(lambda: results, "the job is done")
        self.assertEqual([(it.outcome, it.error) for it in results], [("accept", None)])

    def test_printing_and_administration(self):
        self.create("abcde")
        self.assertEqual(self.consume("--count", 2, "--prefetch", 10).stdout, "a\nb\n")
        self.expect(accepted=2, waiting=3, locked=0)
        self.assertEqual([self.described()[key] for key in ("type", "members", "lag")], ["share", [], 3])
        self.assertRegex(self.must("group", "list"), rf"{self.name} +empty +0 +1 +3 +share +3 waiting, oldest \d+s")
        self.assertRegex(self.must("offsets", "get", self.name), rf"{self.name} +0 +2 +3 +0 +0 +\d+s +2 +0 +0 +0")
        self.must("offsets", "set", self.name, self.name, "--to", 1)
        self.assertEqual(self.consume("--count", 1).stdout, "b\n")
        partition = TopicPartition(self.name, 0)
        self.admin.reset_share_offsets(self.name, {partition: 4})
        self.assertEqual(self.admin.describe_share_offsets(self.name)[partition].start_offset, 4)
        self.assertEqual(self.admin.group_lag(self.name), {partition: 1})
        self.must("offsets", "delete", self.name, self.name)
        self.assertEqual(self.consume("--count", 1).stdout, "a\n")
        self.must("group", "delete", self.name)
        self.must("offsets", "set", self.name, self.name, "--to", 3, "--share")
        self.assertEqual(self.consume("--count", 1).stdout, "d\n")

    def test_the_jobs_behind_an_open_transaction_count_as_waiting(self):
        self.create("a", "share.isolation.level=read_committed")
        producer = self.start_process(CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", self.name, "--atomic",
                                      stdin=subprocess.PIPE)
        print("open", file=producer.stdin, flush=True)
        wait_until(lambda: "open" in self.must("consume", self.name, "--from-beginning", "--exit-at-end", "--uncommitted"),
                   "the transaction has stored its record")
        self.produce(self.name, [{"value": "b", "partition": 0}])
        self.assertEqual(self.consume("--count", 1).stdout, "a\n")
        self.expect(accepted=1, waiting=2)

    def test_exit_codes(self):
        self.create(["0", "65", "1"], "share.delivery.count.limit=2", partitions=3)
        # None of these failures uses an attempt.
        self.assert_fails(self.consume("--exec", "echo 'open"), "cannot parse")
        self.assert_fails(self.consume("--key", "k"), "cannot filter", code=2)
        with open("/dev/full", "wb") as full:
            self.assertEqual(subprocess.call([CONCLAVE, "consume", self.name, "--share-group", self.name],
                                             stdout=full, timeout=TIMEOUT_S), 1)
        result = self.consume("--count", 4, "--concurrency", 2,
                              "--exec", "code=$(cat); echo $code/$CONCLAVE_JOB_DELIVERY_COUNT; exit $code")
        self.assertEqual((result.returncode, sorted(result.stdout.split())), (0, ["0/1", "1/1", "1/2", "65/1"]))
        self.expect(accepted=1, dead_letters=2)
        self.assertCountEqual(self.values(self.dead), ["65", "1"])

    def test_a_job_with_a_missing_program_does_not_stop_the_queue(self):
        self.create(["/no/such/program", "true"], "share.delivery.count.limit=1")
        self.assert_fails(self.consume("--exec", "sh"), "a program is missing")
        self.assertEqual(self.consume("--count", 1, "--exec", "sh").returncode, 0)
        self.expect(accepted=1, dead_letters=1)
        self.must("topic", "alter", self.name, "--set", "max.message.bytes=1")
        self.must("topic", "create", self.name + "-barrier", "--partitions", 2)
        self.assert_fails(self.cluster.cli(*self.redrive()), "--skip-invalid")
        self.must(*self.redrive(), "--skip-invalid")
        self.assertEqual(self.cluster.json("queue", "describe", self.name)["dead_letters_left"], 1)

    def test_a_quota_delays_deliveries_but_no_acknowledgement(self):
        config = self.cluster.add_user("slow")
        self.must("acl", "add", "--user", "slow", "--consumer", "--topic", self.name, "--group", self.name)
        self.must("acl", "add", "--user", "slow", "--operation", "write", "--topic", self.dead)
        self.must("quota", "set", "--user", "slow", "--fetch", "1KiB")
        self.create(["x" * 900_000, "y"], "share.record.lock.duration.ms=3s")
        self.start_process(CONCLAVE, "consume", self.name, "--share-group", self.name, "--client-config", config,
                           "--exec", "echo; sleep 2").stdout.readline()
        self.expect(accepted=1, waiting=1)
        self.must("quota", "set", "--user", "slow", "--fetch", "1GiB")
        self.expect(accepted=2)

    def test_sigterm_lets_the_command_finish(self):
        self.create("ab")
        os.mkfifo(gate := os.path.join(self.cluster.dir, "gate"))
        process = self.start_process(CONCLAVE, "consume", self.name, "--share-group", self.name,
                                     "--exec", f"echo begun; cat {gate}")
        self.assertEqual(process.stdout.readline(), "begun\n")
        process.terminate()
        self.expect(locked=1)
        open(gate, "wb").close()
        self.assertEqual(process.wait(TIMEOUT_S), 0)
        self.expect(accepted=1, waiting=1)

    def redrive(self):
        return "group", "redrive", self.name, "--to", self.name

    def test_redrive_writes_only_to_the_topics_that_the_operator_names(self):
        self.create("a")
        other = self.name + "-other"
        self.must("topic", "create", other, "--partitions", 1)
        self.must("produce", other, stdin="old\n")
        self.consume("--count", 1)
        self.must("consume", other, "--share-group", self.name, "--count", 1, "--exec", "exit 65")
        wait_until(lambda: self.values(self.dead), "the dead letter is written")
        unnamed = "group", "redrive", self.name
        self.assertEqual(self.cluster.json(*unnamed, "--dry-run")["sent"], {other: 1})
        self.assert_fails(self.cluster.cli(*unnamed), "not in --to")
        self.assert_fails(self.cluster.cli(*unnamed, "--to", "typo", "--skip-invalid"), "check --to")
        self.assert_fails(self.cluster.cli(*self.redrive()), "not in --to")
        self.assertEqual(self.values(other), ["old"])

    def test_redrive(self):
        def redrive(*options):
            return self.cluster.json(*self.redrive(), *options)["sent"].get(self.name, 0)

        def letter(value, **headers):
            headers = {"group": self.name, "topic": self.name, "partition": "0", "offset": "0", **headers}
            return {"value": value, "partition": 0,
                    "headers": {f"__dlq.errors.{name}": text for name, text in headers.items()}}
        self.create("ab")
        self.consume("--count", 2, "--exec", "exit 65")
        self.expect(dead_letters=2)
        self.assertEqual([redrive("--dry-run"), redrive(), redrive()], [2, 2, 0])
        self.produce(self.dead, [letter(None), letter("a"), letter("x", group="other"), letter("forged"),
                                 letter("a", topic=self.dead)])
        self.assert_fails(self.cluster.cli(*self.redrive()), "differs from the original")
        self.assertEqual(self.values(self.name), list("ababa"))
        self.assert_fails(self.cluster.cli(*self.redrive(), "--trust-copies"), "not in --to")
        self.assertEqual(redrive("--skip-invalid"), 0)
        self.assertEqual(len(self.cluster.json("queue", "dead-letters", self.name)["dead_letters"]), 1)
        self.assertEqual(self.values(self.name), [*"ababa", "forged"])

    def test_redrive_skips_no_letter_after_an_unclean_election(self):
        def partition():
            return self.cluster.json("topic", "describe", self.dead)["topics"][0]["partitions"][0]

        def add_letters_and_redrive(*offsets):
            origin = {"group": self.name, "topic": self.name, "partition": "0"}
            self.produce(self.dead, [{"value": None, "partition": 0, "headers": {
                f"__dlq.errors.{name}": text for name, text in {**origin, "offset": str(offset)}.items()}}
                for offset in offsets])
            return self.cluster.json(*self.redrive())["sent"].get(self.name, 0)
        self.cluster = Cluster(controllers=1, brokers=2, secure=True)
        self.addCleanup(self.cluster.close)
        self.cluster.wait_until_active(2)
        self.must = self.cluster.must
        self.create("abcde")
        self.consume("--count", 5)
        for topic in self.name, self.dead, "__consumer_offsets":
            self.must("topic", "alter", topic, "--set", "min.insync.replicas=1")
        self.cluster.kill("broker-2", "TERM")
        self.assertEqual(add_letters_and_redrive(0, 1), 2)
        self.must("topic", "alter", self.dead, "--set", "unclean.leader.election.enable=true")
        self.cluster.kill("broker-1")
        self.cluster.restart("broker-2")
        wait_until(lambda: partition()["leader"] == 2, "the replica without letters leads")
        self.cluster.restart("broker-1")
        self.assertEqual(add_letters_and_redrive(2, 3, 4), 3)

    def test_giving_up_dead_letters_needs_the_flag(self):
        self.create("a")
        key, group = "errors.deadletterqueue.topic.name", ("--group", self.name)
        for change in (("unset", key), ("set", key + "="), ("set", "errors.deadletterqueue.copy.record.enable=false")):
            self.assert_fails(self.cluster.cli("config", *change, *group), "--allow-deletion")
        self.must("config", "set", key + "=other", *group)
        self.must("config", "unset", key, *group, "--allow-deletion")

    def test_an_unusable_topic_for_dead_letters(self):
        setting = "config", "set", "--group", self.name, f"errors.deadletterqueue.topic.name={self.dead}"
        self.assertRegex(self.cluster.cli(*setting).stderr, "topic .* does not exist.*\n.*exactly this name")
        self.assert_fails(self.cluster.cli("config", "set", setting[-1]), "--group NAME")
        self.must("topic", "create", self.name, self.dead)
        advice = self.cluster.cli(*setting).stderr.partition("Run: conclave ")[2].splitlines()[0].split()
        self.must("produce", self.name, stdin="a\n")
        self.consume("--count", 1, "--exec", "exit 65")
        wait_until(lambda: "cannot be written (1 waiting)" in self.must("group", "describe", self.name), "the problem shows")
        self.must(*advice)
        self.assertEqual(self.cluster.cli(*setting).stderr, "")
        self.expect(dead_letters=1, dead_letter_problem="")

    def test_dead_letters_at_a_new_leader_wait_for_a_worker(self):
        self.create("a")
        self.must("topic", "delete", self.dead)
        self.must("topic", "create", self.name + "-barrier", "--partitions", 2)
        self.consume("--count", 1, "--exec", "exit 65")
        other = 3 - self.admin.describe_topic(self.name).partitions[0].leader
        self.must("topic", "reassign", self.name, "--to", other, "--replicas", 1)
        wait_until(lambda: "Start a worker" in self.cluster.cli("group", "describe", self.name).stdout, "the advice")
        self.must("topic", "undelete", self.dead)
        self.start_worker(print)
        self.expect(dead_letters=1, dead_letter_problem="")

    def test_permissions(self):
        config = self.cluster.add_user("ada")
        self.create("a")
        for text, acl in (("GROUP_AUTHORIZATION", ("read", "--group", self.name)),
                          ("TOPIC_AUTHORIZATION", ("read", "--topic", self.name)),
                          ("dead letters", ("write", "--topic", self.dead))):
            with self.assertRaisesRegex(AuthorizationError, text):
                Worker(None, self.name, [self.name], config=config).run(print)
            self.assert_fails(self.consume("--client-config", config), "AUTHORIZATION_FAILED")
            self.must("acl", "add", "--user", "ada", "--operation", *acl)
            # The creation of a topic waits until both brokers have the ACL.
            self.must("topic", "create", f"barrier-{time.monotonic_ns()}", "--partitions", 2)
        self.assertEqual(self.consume("--client-config", config, "--count", 1, "--exec", "exit 65").returncode, 0)
        self.expect(dead_letters=1)

    def test_a_consumer_group_has_the_name(self):
        self.create("a")
        self.must("consume", self.name, "--group", self.name, "--from-beginning", "--count", 1)
        self.assert_fails(self.consume(), "cannot join share group")

    def test_a_worker_needs_only_the_name_of_an_existing_queue(self):
        self.cluster.must("topic", "create", "letters")
        self.cluster.must("queue", "create", "post", "--topic", "letters")
        self.cluster.must("produce", "letters", stdin="hello\n")
        self.assertIn("there is no queue", self.cluster.cli("queue", "work", "psot", "--exec", "cat").stderr)
        self.assertEqual(self.cluster.must("queue", "work", "post", "--exec", "cat", "--count", 1), "hello")

    def test_waiting_dead_letters_prevent_the_deletion_of_the_progress(self):
        self.cluster.must("queue", "create", "bills")
        self.cluster.must("topic", "delete", "bills-dead")
        self.cluster.must("produce", "bills", stdin="job\n")
        self.cluster.must("queue", "work", "bills", "--exec", "exit 65", "--count", 1)
        for command in ("group", "delete", "bills"), ("offsets", "delete", "bills", "bills"):
            self.assert_fails(self.cluster.cli(*command), "wait for their dead letters")
        self.assert_fails(self.cluster.cli("group", "delete", "bills"), "offsets set --to earliest")
        self.cluster.must("offsets", "set", "bills", "bills", "--to", "earliest")
        self.cluster.must("group", "delete", "bills")

    def test_a_worker_does_not_run_a_topic_that_another_member_has_added(self):
        self.cluster.must("queue", "create", "parcels")
        self.cluster.must("topic", "create", "foreign")
        self.cluster.must("produce", "foreign", stdin="first\n")
        self.cluster.must("consume", "foreign", "--share-group", "parcels", "--count", 1)
        self.cluster.must("produce", "foreign", stdin="injected\n")
        self.cluster.must("produce", "parcels", stdin="a\nb\n")
        work = ("queue", "work", "parcels", "--exec", "cat")
        self.assertEqual(self.cluster.must(*work, "--count", 2), "ab")
        self.assertEqual(self.cluster.must(*work, "--topic", "foreign", "--count", 1), "injected")

    # --- Python

    def test_the_example_of_the_documentation(self):
        with open(runfile("docs/queues.md"), encoding="utf-8") as page:
            commands = page.read().partition("```sh\n")[2].partition("```")[0]
        environment = {**os.environ, "PYTHONPATH": installed_package.PACKAGE,
                       "PATH": f"{os.path.dirname(CONCLAVE)}:{os.environ['PATH']}"}
        subprocess.run(["sh", "-ec", commands], env=environment, check=True, timeout=TIMEOUT_S)
        process = self.start_process(sys.executable, runfile("docs/examples/worker.py"), self.cluster.bootstrap,
                                     env=environment, stderr=subprocess.PIPE)
        self.assertEqual(process.stdout.readline(), "sent to ada@example.com\n")
        self.name = "mail"
        self.expect(accepted=1, dead_letters=2)
        process.send_signal(signal.SIGINT)
        self.assertIn("attempt 3 at offset 2 of mail-0 has failed", process.communicate(timeout=TIMEOUT_S)[1])
        self.assertEqual(self.described()["members"], [])

    def test_a_slow_job_keeps_its_lock_and_holds_back_no_other(self):
        self.create("abcdefgh", "share.record.lock.duration.ms=3s", partitions=4)
        begun, may_end, times = threading.Event(), threading.Event(), []

        def retry_once(job):
            times.append(time.monotonic())
            if len(times) == 1:
                raise Release(delay=4)
        slow = self.start_worker(lambda _: (begun.set(), may_end.wait(TIMEOUT_S)), prefetch=10)
        self.assertTrue(begun.wait(TIMEOUT_S))
        fast = self.start_worker(retry_once)
        wait_until(lambda: len(fast) == 8, "the other jobs are done")
        self.assertGreaterEqual(times[-1] - times[0], 4)
        may_end.set()
        wait_until(lambda: slow, "the slow job is done")
        self.assertCountEqual([(it.outcome, it.job.delivery_count, it.error) for it in slow + fast],
                              [("accept", 1, None)] * 7 + [("release", 1, None), ("accept", 2, None)])

    def test_a_new_password_does_not_end_a_lock(self):
        config = self.cluster.add_user("bob", "--operation", "all", "--topic-prefix", self.name, "--group", self.name)
        self.create("a")

        def set_password(_):
            # The same password gets a new salt, which ends the logins of open streams.
            with open(os.path.join(self.cluster.dir, "bob.password"), encoding="utf-8") as file:
                self.must("user", "passwd", "bob", stdin=file.read())
            wait_until(lambda: "LOGIN_EXPIRED" in str(logs.output), "the stream has ended")
        with self.assertLogs("conclave", "DEBUG") as logs:
            results = self.start_worker(set_password, config=config)
            wait_until(lambda: results, "the job is done")
        self.assertEqual([(it.outcome, it.error) for it in results], [("accept", None)])

    def test_new_topics_and_partitions(self):
        with self.assertLogs("conclave") as logs:
            both = threading.Barrier(2, timeout=TIMEOUT_S)
            results = self.start_worker(lambda _: both.wait(), concurrency=2)
            wait_until(lambda: "does not exist" in str(logs.output), "the worker warns")
        self.create("a")
        wait_until(lambda: both.n_waiting, "the first job runs")
        self.admin.create_partitions(self.name, 2)
        self.produce(self.name, [{"value": "b", "partition": 1}])
        wait_until(lambda: len(results) == 2, "both jobs are done")
        self.expect(accepted=2)

    def test_cancelled_coroutines_return_their_jobs(self):
        self.create("abc")

        async def main():
            everybody = asyncio.Barrier(4)

            async def handle(job):
                await everybody.wait()
                if job.value == b"a":
                    await asyncio.Event().wait()
            results = asyncio.Queue()
            worker = aio.Worker(None, self.name, [self.name], concurrency=3, on_result=results.put)
            running = asyncio.create_task(worker.run(handle))
            await everybody.wait()
            self.assertEqual([(await results.get()).error for _ in "bc"], [None, None])
            running.cancel()
            with self.assertRaises(asyncio.CancelledError):
                await running
        asyncio.run(asyncio.wait_for(main(), TIMEOUT_S))
        self.assertEqual(self.consume("--count", 1, "--exec", "cat; echo $CONCLAVE_JOB_DELIVERY_COUNT").stdout, "a1\n")

    def test_a_handler_that_awaits_a_cancelled_task_only_fails_its_attempt(self):
        self.create("a")

        async def handle(job):
            if job.delivery_count == 1:
                task = asyncio.create_task(asyncio.Event().wait())
                task.cancel()
                await task

        async def main():
            results = asyncio.Queue()
            worker = aio.Worker(None, self.name, [self.name], on_result=results.put)
            running = asyncio.create_task(worker.run(handle))
            self.assertEqual([(await results.get()).outcome for _ in range(2)], ["release", "accept"])
            worker.stop()
            await running
        asyncio.run(asyncio.wait_for(main(), TIMEOUT_S))


if __name__ == "__main__":
    test_main.main(__name__)

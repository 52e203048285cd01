"""Checks that a slip on the command line, or a hostile name, does no harm."""

import glob
import json
import os
import subprocess
import time
import unittest

import test_main
from compacting import consume
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster
from consuming import Consuming
from terminal import open_terminal
from waiting import wait_until


class SlipsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=1)
        cls.addClassCleanup(cls.cluster.close)

    def command(self, *arguments):
        return [CONCLAVE, "--bootstrap", self.cluster.bootstrap, *map(str, arguments)]

    def produce(self, topic, lines, *options):
        return subprocess.run(self.command("produce", topic, *options), capture_output=True,
                              input="".join(f"{line}\n" for line in lines), text=True,
                              timeout=COMMAND_TIMEOUT_S)

    def create(self, topic, lines=()):
        self.cluster.must("topic", "create", topic)
        self.assertEqual(self.produce(topic, lines).returncode, 0)

    def start(self, *arguments, stdout=subprocess.PIPE):
        process = subprocess.Popen(self.command(*arguments), stdout=stdout, stderr=subprocess.PIPE)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        return process

    def refused(self, code, text, *arguments):
        result = self.cluster.cli(*arguments)
        self.assertEqual(result.returncode, code, (arguments, result.stderr))
        self.assertIn(text, result.stderr)

    def setting(self, topic, key):
        return self.cluster.json("topic", "describe", topic)["topics"][0]["config"][key]["value"]

    def committed(self, group):
        return {o["topic"]: o["committed"]
                for o in self.cluster.json("offsets", "get", group)["offsets"]}

    def test_a_time_in_another_unit_does_not_move_a_group(self):
        self.create("times", range(5))
        self.cluster.must("offsets", "set", "timed", "times", "--to", 3)
        now = int(time.time())
        for wrong in (now, now * 10**6, time.strftime("%Y%m%d"), "2999-01-01", (now + 600) * 1000):
            self.refused(2, "--timestamp", "offsets", "set", "timed", "times", "--timestamp", wrong)
        self.refused(2, "milliseconds", "consume", "times", "--since", now)
        self.assertEqual(self.committed("timed"), {"times": 3})

    def test_a_change_that_deletes_records_needs_a_flag(self):
        self.cluster.must("topic", "create", "table", "--config", "cleanup.policy=compact")
        self.cluster.must("topic", "create", "events", "--config", "retention.ms=30d")
        for change in (["table", "--unset", "cleanup.policy"],
                       ["table", "--set", "cleanup.policy=compact,delete"],
                       ["table", "--set", "delete.retention.ms=1h"],
                       ["events", "--unset", "retention.ms"],
                       ["events", "--set", "retention.bytes=1GiB"],
                       ["events", "--set", "cleanup.policy=compact"]):
            for mode in ([], ["--dry-run"]):
                self.refused(1, "--allow-deletion", "topic", "alter", *change, *mode)
        self.assertEqual(self.setting("table", "cleanup.policy"), "compact")
        self.cluster.must("topic", "alter", "table", "--unset", "cleanup.policy",
                          "--set", "retention.ms=-1")
        self.cluster.must("--timeout", "1m", "topic", "alter", "events", "--set", "retention.ms=1d",
                          "--allow-deletion")
        self.assertEqual(self.setting("events", "retention.ms"), "86400000")

    def test_numbers_and_empty_values_are_not_misread(self):
        self.create("numbers", range(20))
        self.assertEqual(self.cluster.must("consume", "numbers", "--offset", "010", "--count", 1),
                         "10\n")
        self.refused(2, "Add a unit", "topic", "create", "brief", "--config", "retention.ms=7")
        self.refused(1, "GiB", "topic", "create", "brief", "--config", "retention.bytes=1G")
        self.refused(2, "empty", "--bootstrap", "", "topic", "delete", "numbers")
        self.refused(2, "whole number", "topic", "elect-leader", "numbers", "--unclean",
                     "--partition", "")
        # 'offsets describe' shows -1 for a missing offset, and scripts pass that on.
        self.refused(2, "not an offset", "topic", "delete-records", "numbers", "--partition", 0,
                     "--before=-1")

    def test_reassign_drops_replicas_only_if_their_number_is_confirmed(self):
        with Cluster(controllers=1, brokers=2) as cluster:
            cluster.wait_until_active(2)
            cluster.must("topic", "create", "t")
            result = cluster.cli("topic", "reassign", "t", "--to", 2)
            self.assertEqual(result.returncode, 1)
            self.assertIn("would keep 1 of its 2 replicas", result.stderr)
            moved = cluster.json("topic", "reassign", "t", "--to", 2, "--replicas", 1)
            self.assertEqual(moved["partitions"][0]["removing"], [1])
            # The new replica of an unfinished move does not count.
            cluster.must("produce", "t", stdin=("x" * 1000 + "\n") * 5000)
            cluster.must("topic", "reassign", "t", "--to", 1, "--throttle", "1KiB")
            cluster.must("topic", "reassign", "t", "--to", 2)

    def test_create_if_not_exists_keeps_the_topic_and_names_differences(self):
        self.create("kept", ["record"])
        result = self.cluster.cli("topic", "create", "kept", "added", "--partitions", 2,
                                  "--if-not-exists", "--output", "json")
        self.assertEqual(result.returncode, 0, result.stderr)
        answer = json.loads(result.stdout)
        self.assertEqual(([t["name"] for t in answer["topics"]], answer["existing"]),
                         (["added"], ["kept"]))
        self.assertIn("currently has: --partitions 1", result.stderr)
        self.assertEqual(consume(self.cluster, "kept"), [(0, None, "record")])
        self.refused(1, "TOPIC_ALREADY_EXISTS", "topic", "create", "kept")

    def test_offsets_of_an_abandoned_topic_are_deleted_while_the_group_runs(self):
        self.create("new", range(2))
        self.create("old", range(3))
        self.cluster.must("consume", "new", "old", "--group", "moved", "--from-beginning",
                          "--exit-at-end")
        member = Consuming(self.cluster, "new", "--group", "moved")
        self.addCleanup(member.abandon)
        wait_until(lambda: self.cluster.json("group", "describe", "moved")["groups"][0]["members"],
                   "the member has joined")
        self.refused(1, "NON_EMPTY_GROUP", "offsets", "delete", "moved", "old", "new")
        self.refused(1, "no committed offset", "offsets", "delete", "moved", "old", "odl")
        self.assertEqual(self.cluster.json("offsets", "delete", "moved", "old")["offsets"],
                         [{"topic": "old", "partition": 0, "before": 3}])
        self.assertEqual(self.committed("moved"), {"new": 2})

    def test_consume_ends_when_its_reader_is_gone(self):
        self.create("piped", range(30))
        for group in ([], ["--group", "piped"]):
            process = self.start("consume", "piped", "--from-beginning", *group)
            self.assertEqual(os.read(process.stdout.fileno(), 2), b"0\n")
            process.stdout.close()
            self.assertEqual(process.wait(COMMAND_TIMEOUT_S), 0)

    def test_records_that_were_not_written_are_not_committed(self):
        self.create("unwritten", ["x" * 200_000])
        process = self.start("consume", "unwritten", "--from-beginning", "--group", "unwritten")
        os.read(process.stdout.fileno(), 1)
        process.stdout.close()
        self.assertEqual(process.wait(COMMAND_TIMEOUT_S), 0)
        self.assertEqual(self.committed("unwritten"), {"unwritten": 0})

    def test_records_that_are_still_in_the_pipe_are_not_committed(self):
        self.create("unread", range(30))
        for group, options in (("endless", []), ("ending", ["--exit-at-end"])):
            process = self.start("consume", "unread", "--from-beginning", "--group", group, *options)
            self.assertEqual(os.read(process.stdout.fileno(), 2), b"0\n")
            # The member commits every 5 seconds, and at its end.
            self.assertRaises(subprocess.TimeoutExpired, process.wait, 1 if options else 7)
            process.stdout.close()
            self.assertEqual(process.wait(COMMAND_TIMEOUT_S), 0)
            self.assertEqual(self.committed(group), {"unread": 0})

    def test_a_signal_ends_the_wait_for_the_reader_of_the_pipe(self):
        self.create("stalled", ["job"])
        for option in ("--group", "--share-group"):
            arguments = ["consume", "stalled", option, option.strip("-"),
                         *(["--from-beginning"] if option == "--group" else [])]
            process = self.start(*arguments)
            self.assertEqual(os.read(process.stdout.fileno(), 1), b"j")
            process.terminate()
            self.assertEqual(process.wait(COMMAND_TIMEOUT_S), 3)
            self.assertIn(b"will deliver the last records again", process.stderr.read())
            self.assertEqual(self.cluster.must(*arguments, "--count", 1), "job\n")

    def test_a_member_with_a_blocked_reader_reaches_the_end(self):
        self.create("blocked", [f"{i:01000}" for i in range(200)])
        process = self.start("consume", "blocked", "--from-beginning", "--group", "blocked",
                             "--exit-at-end", "--max-poll-interval-ms", "1s")
        self.assertIn(b"max_poll_interval", process.stderr.readline())
        output, _ = process.communicate(timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(process.returncode, 0)
        self.assertEqual(set(map(int, output.split())), set(range(200)))
        self.assertEqual(self.committed("blocked"), {"blocked": 200})

    def test_records_without_a_key_fail_alone(self):
        self.cluster.must("topic", "create", "keyed", "--config", "cleanup.policy=compact")
        lines = (json.dumps({"key": str(i) if i % 10 else None, "value": "v"})
                 for i in range(50_000))
        result = self.produce("keyed", lines, "--format", "json")
        self.assertIn("5000 of 50000 records failed:\n  lines 1, 11, 21,", result.stderr)
        self.assertEqual([int(key) for _, key, _ in consume(self.cluster, "keyed")],
                         [i for i in range(50_000) if i % 10])

    def test_records_without_a_key_fail_alone_without_acknowledgements(self):
        self.cluster.must("topic", "create", "silent", "--config", "cleanup.policy=compact")
        lines = (json.dumps({"key": key, "value": "v"}) for key in ("a", None, "b"))
        self.produce("silent", lines, "--format", "json", "--acks", 0)
        wait_until(lambda: consume(self.cluster, "silent") == [(0, "a", "v"), (1, "b", "v")],
                   "the records with a key are stored")

    def test_a_large_batch_without_acknowledgements_is_split(self):
        self.cluster.must("topic", "create", "narrow", "--config", "max.message.bytes=10kB")
        self.produce("narrow", range(20_000), "--acks", 0)
        wait_until(lambda: [int(value) for _, _, value in consume(self.cluster, "narrow")]
                   == list(range(20_000)), "all records are stored in order")

    def test_names_cannot_control_the_terminal(self):
        name = "a\x1b[2J\r\x9b\u202e\nforged"
        self.create("named")
        self.produce("named", ["v"], "--header", f"{name}=1")
        member = Consuming(self.cluster, "named", "--group", name, "--instance-id", name,
                           "--from-beginning", "--session-timeout-ms", "1s")
        self.addCleanup(member.abandon)
        wait_until(lambda: member.lines, "the member reads")
        texts = [self.cluster.cli(*command) for command in (
            ["group", "list"], ["group", "describe", "--all"], ["group", "delete", name],
            ["group", "list", "--output", "json"],
            ["consume", "named", "--tail", 1, "--format", "json"])]
        self.assertIn(name, [g["group"] for g in json.loads(texts[3].stdout)["groups"]])
        texts = [result.stdout + result.stderr for result in texts]
        terminal, side = open_terminal()
        self.start("consume", "named", "--tail", 1, "--template", "{headers}", stdout=side).wait()
        texts.append(os.read(terminal, 1000).decode().replace("\r\n", "\n"))
        os.close(side)
        os.close(terminal)
        member.abandon()

        def logged():
            [path] = glob.glob(os.path.join(self.cluster.dir, "broker-1", "*log"))
            with open(path, encoding="utf-8", newline="") as file:
                return [line for line in file if "group a" in line]
        texts += wait_until(logged, "the broker logs the end of the member")
        self.assertIn("\\x0aforged", texts[-1])
        for text in texts:
            self.assertIn("[2J", text)
            self.assertNotRegex(text, "[\x1b\r\x9b\u202e]")


if __name__ == "__main__":
    test_main.main(__name__)

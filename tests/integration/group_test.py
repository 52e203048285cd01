"""Tests consumer groups on a real cluster with the command line: committed offsets match the
printed records, members share partitions, coordinators are killed, and removed members cannot
commit."""

import collections
import json
import signal
import subprocess
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster, wait_until
from consuming import Consuming
from waiting import pause


class GroupTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster()
        cls.cluster.wait_until_active()

    @classmethod
    def tearDownClass(cls):
        cls.cluster.close()

    def run(self, result=None):
        before = len(result.failures) + len(result.errors)
        super().run(result)
        if len(result.failures) + len(result.errors) > before:
            self.show_nodes()

    def show_nodes(self):
        """Shows the state of the nodes and the ends of their logs, after a failure."""
        for node in self.cluster.json("cluster", "status", "--dir", self.cluster.dir)["nodes"]:
            with open(node["log_file"], encoding="utf-8", errors="replace") as log:
                last = log.readlines()[-12:]
            print(f"--- {node['name']}: {node['state']}\n{''.join(last)}")

    def setUp(self):
        # Each test has its own topic and group.
        self.topic = self._testMethodName.replace("test_", "t_")[:60]
        self.group = "g_" + self.topic

    def create(self, partitions):
        self.cluster.must("topic", "create", self.topic, "--partitions", partitions,
                          "--replication-factor", 3)
        wait_until(lambda: all(p["leader"] > 0 and p["high_watermark"] is not None
                               for p in self.partitions()), "every partition is led")

    def partitions(self):
        return self.cluster.json("topic", "describe", self.topic)["topics"][0]["partitions"]

    def produce(self, lines, *arguments):
        result = subprocess.run(
            [CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", self.topic,
             "--key-separator", ":", "--output", "json", *map(str, arguments)],
            input=b"".join(line + b"\n" for line in lines), stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(json.loads(result.stdout)["acknowledged"], len(lines))

    def test_the_offset_where_a_group_begins_is_committed_at_once(self):
        self.create(2)
        member = self.start()

        def offsets():
            result = self.cluster.cli("group", "describe", self.group, "--output", "json")
            groups = json.loads(result.stdout)["groups"] if result.returncode == 0 else []
            return groups and groups[0]["offsets"]

        wait_until(lambda: offsets() == [
            {"topic": self.topic, "partition": p, "committed": 0, "log_start_offset": 0,
             "high_watermark": 0, "lag": 0} for p in (0, 1)], "both partitions are committed")
        self.assertEqual(member.end(), 0)

    def keyed(self, start, count):
        """Returns lines for `produce`, and the values in them."""
        values = [b"v%06d \xff\r" % i for i in range(start, start + count)]
        return [b"k%d:" % (i % 97) + v for i, v in enumerate(values)], values

    def consume(self, *arguments):
        return self.cluster.must("consume", self.topic, "--group", self.group, *arguments)

    def start(self, *arguments):
        return self.start_consumer("--group", self.group, "--from-beginning", *arguments)

    def start_consumer(self, *arguments):
        consuming = Consuming(self.cluster, self.topic, *arguments)
        self.addCleanup(consuming.abandon)
        return consuming

    def describe(self):
        return self.cluster.json("group", "describe", self.group)["groups"][0]

    def set_offsets(self, *arguments):
        return self.cluster.json("offsets", "set", self.group, self.topic, *arguments)

    def held(self):
        """Returns the partitions of each member, once the group exists."""
        result = self.cluster.cli("group", "describe", self.group, "--output", "json")
        if result.returncode != 0:
            return []
        members = json.loads(result.stdout)["groups"][0]["members"]
        return [{(p["topic"], p["partition"]) for p in m["partitions"]} for m in members]

    def committed(self):
        return {o["partition"]: o["committed"] for o in self.describe()["offsets"]
                if o["committed"] is not None}

    def ends(self):
        return {p["partition"]: p["log_end_offset"] for p in self.partitions()
                if p["log_end_offset"] > 0}

    def check_all_is_committed(self):
        offsets = self.describe()["offsets"]
        self.assertEqual({o["partition"]: o["committed"] for o in offsets if o["committed"]},
                         self.ends())
        self.assertEqual({o["lag"] for o in offsets}, {0})

    def test_printed_records_are_committed_and_not_printed_again(self):
        self.create(4)
        lines, values = self.keyed(0, 3000)
        self.produce(lines)
        out = self.consume("--from-beginning", "--exit-at-end", "--format", "json")
        records = [json.loads(line) for line in out.splitlines()]
        by_partition = collections.defaultdict(list)
        for record in records:
            by_partition[record["partition"]].append(record["offset"])
        for partition, offsets in by_partition.items():
            self.assertEqual(offsets, list(range(len(offsets))), partition)
        self.assertEqual(len(records), 3000)
        group = self.describe()
        self.assertEqual(list(group), ["group", "state", "epoch", "coordinator", "members", "lag",
                                       "offsets", "type", "protocol_type", "protocol"])
        self.assertEqual((group["group"], group["state"], group["members"]),
                         (self.group, "empty", []))
        self.assertEqual(set(group["offsets"][0]),
                         {"topic", "partition", "committed", "log_start_offset",
                          "high_watermark", "lag"})
        self.check_all_is_committed()
        self.assertEqual(self.consume("--from-beginning", "--exit-at-end"), "")
        # Reads the topic again with another group.
        self.group += "_2"
        bytes_of = self.start("--exit-at-end")
        self.assertEqual(bytes_of.wait(), 0)
        self.assertEqual(collections.Counter(bytes_of.lines), collections.Counter(values))
        self.assertEqual(bytes_of.error_text(), "")
        listed = {g["group"]: g for g in self.cluster.json("group", "list")["groups"]}
        for name in (self.group, self.group[:-2]):
            self.assertEqual(listed[name], {"group": name, "state": "empty", "members": 0,
                                            "type": "consumer", "protocol_type": "consumer",
                                            "committed_partitions": 4, "lag": 0, "note": ""})
        got = self.cluster.json("offsets", "get", self.group)
        self.assertEqual(list(got), ["group", "offsets"])
        self.assertEqual(sum(o["committed"] for o in got["offsets"]), 3000)
        committed = sum(o["committed"] is not None for o in got["offsets"])
        self.assertEqual(self.cluster.json("group", "delete", self.group),
                         {"groups": [{"group": self.group, "offsets": committed}]})
        listed = [g["group"] for g in self.cluster.json("group", "list")["groups"]]
        self.assertNotIn(self.group, listed)
        self.assertIn(self.group[:-2], listed)

    def test_new_records_in_empty_partitions_are_read_next_time(self):
        self.create(6)
        self.produce([b"k:first"], "--partition", 0)
        self.assertEqual(self.consume("--from-beginning", "--exit-at-end"), "first\n")
        for partition in range(6):
            self.produce([b"k:%d" % partition], "--partition", partition)
        again = self.cluster.must("consume", self.topic, "--group", self.group, "--exit-at-end")
        self.assertEqual(sorted(again.split()), list("012345"))

    def test_exit_at_end_commits_the_positions_in_an_empty_topic(self):
        self.create(2)
        self.assertEqual(self.consume("--exit-at-end"), "")
        self.assertEqual(self.committed(), {0: 0, 1: 0})

    def test_count_and_signals_commit_exactly_the_printed_records(self):
        self.create(1)
        self.produce([b"k:%d" % i for i in range(50)])
        self.assertEqual(self.consume("--from-beginning", "--count", 7).split(),
                         [str(i) for i in range(7)])
        self.assertEqual(self.committed(), {0: 7})
        # Committed offsets take precedence over --from-beginning.
        self.assertEqual(self.consume("--from-beginning", "--count", 3).split(), ["7", "8", "9"])
        for number, last in ((signal.SIGTERM, 50), (signal.SIGINT, 60)):
            consuming = self.start()
            wait_until(lambda: consuming.lines and consuming.lines[-1] == b"%d" % (last - 1),
                       f"all is printed, up to {last}")
            self.assertEqual(len(self.held()), 1)
            consuming.signal(number)
            self.assertEqual(consuming.wait(), 0)
            self.assertEqual(consuming.error_text(), "")
            self.assertEqual(self.committed(), {0: last})
            self.assertEqual(self.describe()["state"], "empty")
            if last == 50:
                self.produce([b"k:%d" % i for i in range(50, 60)])
        self.assertEqual(consuming.lines, [b"%d" % i for i in range(50, 60)])

    def test_controllers_in_the_bootstrap_list_are_skipped(self):
        self.create(1)
        self.produce([b"a:1"])
        self.consume("--from-beginning", "--exit-at-end")
        for names in (("controller-1", "broker-1"), ("broker-1", "controller-1")):
            both = ",".join(self.cluster.node(name)["endpoint"] for name in names)
            for command in (["group", "describe"], ["offsets", "get"]):
                self.cluster.must(*command, self.group, "--bootstrap", both)

    def test_offsets_are_set_back_and_forth_while_the_group_is_empty(self):
        self.create(2)
        self.produce([b"%d:%d" % (i, i) for i in range(40)])
        ends = self.ends()
        self.assertEqual(set(ends), {0, 1})
        # Setting offsets creates the group, although it never had a member.
        result = self.set_offsets("--to", "end", "--dry-run")
        self.assertTrue(result["dry_run"])
        self.assertEqual({o["partition"]: o["committed"] for o in result["offsets"]}, ends)
        self.assertEqual(self.cluster.cli("group", "describe", self.group).returncode, 1)
        # The group has read nothing of a partition without an offset.
        self.set_offsets("--to", 3, "--partition", 0)
        self.set_offsets("--to", "end", "--no-skip")
        self.assertEqual(self.committed(), {0: 3, 1: 0})
        self.set_offsets("--to", "end")
        self.assertEqual(self.committed(), ends)
        self.assertEqual(self.consume("--from-beginning", "--exit-at-end"), "")
        result = self.set_offsets("--to", "beginning", "--partition", 1)
        self.assertEqual(result["offsets"], [
            {"topic": self.topic, "partition": 1, "before": ends[1], "committed": 0}])
        self.assertEqual(self.committed(), {0: ends[0], 1: 0})
        self.assertEqual(len(self.consume("--exit-at-end").split()), ends[1])
        self.set_offsets("--timestamp", 0)
        self.assertEqual(self.committed(), {0: 0, 1: 0})
        self.set_offsets("--timestamp", "0s")
        self.assertEqual(self.committed(), ends)
        self.set_offsets("--to", 1)
        self.assertEqual(self.committed(), {0: 1, 1: 1})
        # A refused request changes no offset.
        for code, error, wrong in (
                (1, "OFFSET_OUT_OF_RANGE", ["--to", 1000]),
                (1, "INVALID_PARTITIONS", ["--to", "end", "--partition", 2]),
                (2, "not an offset", ["--to", "soon"]), (2, "--to", []),
                (2, "--to", ["--to", "end", "--timestamp", 0])):
            result = self.cluster.cli("offsets", "set", self.group, self.topic, *wrong)
            self.assertEqual(result.returncode, code, result.stderr)
            self.assertIn(error, result.stderr)
        member = self.start()
        wait_until(lambda: len(member.lines) == 38, "all records from offset 1 on are printed")
        for dry_run in ([], ["--dry-run"]):
            result = self.cluster.cli("offsets", "set", self.group, self.topic, "--to", "beginning",
                                      *dry_run)
            self.assertEqual(result.returncode, 1, result.stderr)
            self.assertIn("NON_EMPTY_GROUP", result.stderr)
        self.assertEqual(member.end(), 0)
        self.assertEqual(self.committed(), ends)

    def test_records_after_deleted_ones_are_not_skipped(self):
        self.create(1)
        self.produce([b"k:%d" % i for i in range(100)])
        self.consume("--from-beginning", "--count", 10)
        self.cluster.must("topic", "delete-records", self.topic, "--partition", "0",
                          "--before", "50")
        self.assertEqual([(o["committed"], o["log_start_offset"], o["lag"])
                          for o in self.describe()["offsets"]], [(10, 50, 50)])
        # The reset policy (latest, without --from-beginning) must not apply here.
        reading = self.start_consumer("--group", self.group, "--exit-at-end")
        self.assertEqual(reading.wait(), 1, "the output lacks the deleted records")
        self.assertEqual(reading.lines, [b"%d" % i for i in range(50, 100)])
        self.assertIn(f"40 offsets of {self.topic}-0, starting at offset 10, were deleted", reading.error_text())
        self.assertEqual(self.committed(), {0: 100})

    def test_the_list_shows_the_lag_of_each_group(self):
        self.create(2)
        self.set_offsets("--to", "beginning")
        self.produce([b"%d:%d" % (i, i) for i in range(40)])
        listed = {g["group"]: g for g in self.cluster.json("group", "list")["groups"]}
        self.assertEqual(listed[self.group], {
            "group": self.group, "state": "empty", "members": 0, "committed_partitions": 2,
            "lag": 40, "note": "", "type": "", "protocol_type": ""})
        table = self.cluster.must("group", "list")
        self.assertRegex(table, rf"(?m)^{self.group} +empty +0 +2 +40 +-$")
        described = {g["group"]: g for g in self.cluster.json("group", "describe", "--all")["groups"]}
        self.assertEqual(set(described), set(listed))
        self.assertEqual(described[self.group]["lag"], 40)
        self.assertIn(f"group {self.group}: empty", self.cluster.must("group", "describe", "--all"))

    def test_records_that_a_filter_leaves_out_are_committed(self):
        self.create(2)
        self.produce([b"%s:%d" % (key, i) for i in range(50) for key in (b"a", b"b")])
        self.assertEqual(self.consume("--from-beginning", "--key", "a", "--count", 7).split(),
                         [str(i) for i in range(7)])
        self.assertEqual(self.consume("--exit-at-end", "--key", "a", "--template",
                                      "{key}{value} ").split(), [f"a{i}" for i in range(7, 50)])
        self.check_all_is_committed()

    def test_an_unknown_group_is_refused(self):
        self.create(1)
        for command in (["group", "describe"], ["group", "delete"], ["offsets", "get"]):
            result = self.cluster.cli(*command, "no-such-group")
            self.assertEqual(result.returncode, 1, result.stderr)
            self.assertIn("GROUP_ID_NOT_FOUND", result.stderr)
            self.assertEqual(result.stdout, "")
        for wrong in (["--partition", "0"], ["--offset", "0"], ["--timestamp", "0"], ["--tail", "1"],
                      ["--until", "1h"]):
            result = self.cluster.cli("consume", self.topic, "--group", "g", *wrong)
            self.assertEqual(result.returncode, 2, result.stderr)
        self.assertEqual(
            self.cluster.cli("consume", self.topic, "--session-timeout-ms", 5000).returncode, 2)

    def test_members_end_when_their_topic_is_deleted(self):
        self.create(2)
        self.produce([b"a:1"])
        members = [self.start(), self.start()]
        wait_until(lambda: sorted(map(len, self.held())) == [1, 1], "each member owns a partition")
        self.cluster.must("topic", "delete", self.topic)
        for member in members:
            self.assertEqual(member.wait(), 1)
            self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", member.error_text())

    def test_members_read_partitions_that_are_added(self):
        self.create(1)
        self.produce([b"a:1"])
        member = self.start()
        wait_until(lambda: member.lines == [b"1"], "the first record is printed")
        self.assertEqual(self.cluster.json("topic", "alter", self.topic, "--partitions", 4),
                         {"name": self.topic, "partitions": 4, "replication_factor": 3})
        wait_until(lambda: self.held() == [{(self.topic, p) for p in range(4)}],
                   "it holds the new partitions, too")
        self.produce([b"k%d:v%d" % (i, i) for i in range(40)])
        wait_until(lambda: len(member.lines) == 41, "all records are printed")
        self.assertEqual(set(self.ends()), {0, 1, 2, 3})
        self.assertEqual(member.end(), 0)
        for code, wrong in ((1, ["--partitions", 3]), (2, ["--partitions", 0]),
                            (2, ["--partitions", 5, "--set", "retention.ms=1d"])):
            result = self.cluster.cli("topic", "alter", self.topic, *wrong)
            self.assertEqual(result.returncode, code, result.stderr)

    def test_partitions_that_are_added_are_read_from_their_beginning(self):
        self.create(1)
        # Without --from-beginning, members read only new records. All records of a new partition
        # are new.
        consumers = [self.start_consumer("--group", self.group), self.start_consumer()]

        def all_have_begun():
            self.produce([b"a:begun"])
            return all(c.lines for c in consumers)

        wait_until(all_have_begun, "both print new records")
        self.cluster.must("topic", "alter", self.topic, "--partitions", 4)
        lines, values = self.keyed(0, 100)
        self.produce(lines)
        wait_until(lambda: all(set(c.lines) == {b"begun", *values} for c in consumers),
                   "both print all records")
        for consumer in consumers:
            self.assertEqual(len(consumer.lines), len(set(consumer.lines)) - 1 +
                             consumer.lines.count(b"begun"))
            consumer.end()

    def test_two_members_share_partitions_until_one_is_killed(self):
        self.create(6)
        lines, values = self.keyed(0, 4000)
        self.produce(lines)
        members = [self.start(), self.start()]
        wait_until(lambda: sorted(map(len, self.held())) == [3, 3], "both members own three partitions")
        held = self.held()
        self.assertEqual(held[0] | held[1], {(self.topic, p) for p in range(6)})
        self.assertEqual(held[0] & held[1], set())
        more, more_values = self.keyed(4000, 4000)
        self.produce(more[:2000])
        wait_until(lambda: all(m.lines for m in members), "both members have printed records")
        members[0].signal(signal.SIGKILL)
        self.produce(more[2000:])
        expected = set(values + more_values)
        wait_until(lambda: set(members[0].lines) | set(members[1].lines) >= expected,
                   "every line is printed at least once")
        wait_until(lambda: list(map(len, self.held())) == [6], "the other member owns all partitions")
        self.assertEqual(members[1].end(), 0)
        members[0].wait()
        printed = members[0].lines + members[1].lines
        self.assertEqual(set(printed), expected)
        self.check_all_is_committed()

    def test_R34_the_coordinator_is_killed_while_members_consume(self):
        self.create(3)
        lines, values = self.keyed(0, 2000)
        self.produce(lines)
        consuming = self.start()
        wait_until(lambda: len(consuming.lines) >= 2000, "all is printed")
        wait_until(lambda: sum(self.committed().values()) == 2000, "all is committed")
        before = self.describe()
        coordinator = f"broker-{before['coordinator']}"
        self.cluster.kill(coordinator)
        self.addCleanup(self.cluster.cli, "cluster", "restart", coordinator,
                        "--dir", self.cluster.dir)
        # Each read returns the correct offset or a retriable error.
        while True:
            result = self.cluster.cli("--timeout", 5, "group", "describe", self.group,
                                      "--output", "json")
            if result.returncode == 0:
                group = json.loads(result.stdout)["groups"][0]
                self.assertEqual(
                    {o["partition"]: o["committed"] for o in group["offsets"]},
                    {o["partition"]: o["committed"] for o in before["offsets"]})
                break
            self.assertNotIn("GROUP_ID_NOT_FOUND", result.stderr)
        self.assertNotEqual(group["coordinator"], before["coordinator"])
        more, more_values = self.keyed(2000, 2000)
        self.produce(more)
        wait_until(lambda: len(set(consuming.lines)) >= 4000, "the member prints new records")
        self.cluster.restart(coordinator)
        self.cluster.wait_until_active()
        self.assertEqual(consuming.end(), 0, consuming.error_text())
        self.assertEqual(collections.Counter(consuming.lines),
                         collections.Counter(values + more_values))
        self.check_all_is_committed()

    def test_R33_a_zombies_commit_is_refused_and_the_offset_stays(self):
        self.create(1)
        self.produce([b"k:%d" % i for i in range(100)])
        zombie = self.start("--session-timeout-ms", 2000)
        wait_until(lambda: len(zombie.lines) == 100, "the first member has printed all records")
        pause(zombie.process.pid)
        self.addCleanup(lambda: zombie.process.poll() is None and zombie.signal(signal.SIGCONT))
        self.produce([b"k:%d" % i for i in range(100, 200)])
        successor = self.start("--exit-at-end")
        self.assertEqual(successor.wait(), 0, successor.error_text())
        self.assertEqual(successor.lines[-1], b"199")
        self.assertEqual(self.committed(), {0: 200})
        zombie.signal(signal.SIGCONT)
        wait_until(lambda: "UNKNOWN_MEMBER_ID" in zombie.error_text(), "the removed member reports the error")
        self.assertIn("session timeout of 2000 ms", zombie.error_text())
        self.assertEqual(self.committed(), {0: 200})
        # The process joins again as a new member and continues at the committed offset.
        self.produce([b"k:200"])
        wait_until(lambda: zombie.lines[-1] == b"200", "the consumer continues")
        # Before it learned that it was removed, it may have printed records that the next owner
        # also printed.
        self.assertEqual(zombie.lines[:100], [b"%d" % i for i in range(100)])
        self.assertLessEqual(set(zombie.lines), {b"%d" % i for i in range(201)})
        self.assertEqual(zombie.end(), 0)
        self.assertEqual(self.committed(), {0: 201})

    def test_records_of_the_offsets_topic_are_printed_as_json(self):
        self.create(1)
        self.produce([b"k:%d" % i for i in range(10)])
        self.consume("--from-beginning", "--count", 10)
        out = self.cluster.must("consume", "__consumer_offsets", "--from-beginning",
                                "--exit-at-end", "--format", "json")
        records = [json.loads(line) for line in out.splitlines()]
        mine = [r for r in records if r["key"]["group"] == self.group]
        self.assertEqual({r["key"]["kind"] for r in mine},
                         {"group", "member", "target", "holding", "offset"})
        offsets = [r for r in mine if r["key"]["kind"] == "offset"]
        topic_id = self.cluster.json("topic", "describe", self.topic)["topics"][0]["topic_id"]
        self.assertEqual(offsets[-1]["key"], {"kind": "offset", "group": self.group,
                                              "topic_id": topic_id, "partition": 0})
        self.assertEqual((offsets[-1]["value"]["offset"], offsets[-1]["value"]["topic"]),
                         (10, self.topic))


class CoordinatorAwayTest(unittest.TestCase):

    def test_a_member_that_cannot_join_reports_why_and_joins_later(self):
        with Cluster(controllers=1, brokers=2) as cluster:
            cluster.wait_until_active(2)
            cluster.must("topic", "create", "t", "--replicas", 2)
            cluster.must("offsets", "set", "g", "t", "--to", "beginning")
            cluster.must("topic", "reassign", "__consumer_offsets", "--to", 2, "--replicas", 1)
            coordinating = lambda: {b["id"]: b["replicas"] for b in cluster.json(
                "broker", "list")["brokers"]}
            wait_until(lambda: coordinating()[1] == 1, "only broker 1 has replicas of topic t")
            cluster.kill("broker-2")
            member = Consuming(cluster, "t", "--group", "g")
            self.addCleanup(member.abandon)
            wait_until(lambda: "cannot join group" in member.error_text(), "the member reports the error")
            self.assertIn("__consumer_offsets", member.error_text())
            cluster.restart("broker-2")
            wait_until(lambda: cluster.json("group", "describe", "g")["groups"][0]["members"],
                       "it has joined")
            self.assertEqual(member.end(), 0)

    def test_a_group_that_never_committed_is_listed_without_lag(self):
        with Cluster(controllers=1, brokers=2) as cluster:
            cluster.wait_until_active(2)
            cluster.must("topic", "create", "t", "--replicas", 1)
            cluster.must("offsets", "set", "other", "t", "--to", "beginning")
            cluster.must("topic", "reassign", "t", "--to", 2)
            cluster.must("topic", "reassign", "__consumer_offsets", "--to", 1, "--replicas", 1)
            replicas = lambda: {b["id"]: b["replicas"] for b in cluster.json(
                "broker", "list")["brokers"]}
            wait_until(lambda: replicas()[2] == 1, "only topic t is on broker 2")
            cluster.kill("broker-2")
            # The member cannot find out where the log starts or ends, so it commits nothing.
            member = Consuming(cluster, "t", "--group", "new")
            self.addCleanup(member.abandon)
            groups = lambda: {g["group"]: g for g in cluster.json("group", "list")["groups"]}
            wait_until(lambda: groups().get("new", {}).get("state") == "stable", "it has joined")
            self.assertEqual(groups()["new"], {
                "group": "new", "state": "stable", "members": 1, "committed_partitions": 0,
                "lag": None, "note": "no committed offsets", "type": "consumer",
                "protocol_type": "consumer"})
            self.assertEqual(groups()["other"], {
                "group": "other", "state": "empty", "members": 0, "committed_partitions": 1,
                "lag": None, "note": "1 partition whose leader does not answer", "type": "",
                "protocol_type": ""})
            self.assertRegex(cluster.must("group", "list"),
                             r"(?m)^new +stable +1 +0 +- +consumer +no committed offsets$")
            cluster.restart("broker-2")
            wait_until(lambda: groups()["new"]["lag"] == 0, "it has committed its first offset")
            self.assertEqual(member.end(), 0)


if __name__ == "__main__":
    test_main.main(__name__)

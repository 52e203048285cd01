"""Kills real processes with -9 while records are sent. All acknowledged records must be stored once
and in order."""

import collections
import json
import os
import shutil
import subprocess
import threading
import time
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, wait_until

PARTITIONS = 6


class Feeder:
    """A process `produce` that gets lines with keys at a fixed rate."""

    def __init__(self, cluster, topic, count, per_second, keys):
        self.count = count
        self.fed = 0
        self._period = 1.0 / per_second
        self._keys = keys
        self.process = subprocess.Popen(
            [CONCLAVE, "--bootstrap", cluster.bootstrap, "--timeout", "120", "produce", topic,
             "--key-separator", ":", "--output", "json"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self._thread = threading.Thread(target=self._feed)
        self._thread.start()

    def _feed(self):
        begun = time.monotonic()
        for i in range(self.count):
            # Waits until the next record is due.
            due = begun + i * self._period
            if time.monotonic() < due:
                wait_until(lambda due=due: time.monotonic() >= due, "the record is due")
            self.process.stdin.write(f"key-{i % self._keys}:{i}\n")
            self.process.stdin.flush()
            self.fed = i + 1
        self.process.stdin.close()

    def finish(self):
        self._thread.join(timeout=300)
        out = self.process.stdout.read()
        err = self.process.stderr.read()
        self.process.wait(timeout=300)
        return json.loads(out), err


def consume(cluster, topic):
    out = cluster.must("consume", topic, "--from-beginning", "--exit-at-end", "--format", "json")
    return [json.loads(line) for line in out.splitlines()]


def check_all_once_in_order(test, cluster, count, keys):
    by_key = collections.defaultdict(list)
    for record in consume(cluster, "t"):
        by_key[record["key"]].append(int(record["value"]))
    values = sorted(v for values in by_key.values() for v in values)
    test.assertEqual(values, list(range(count)))
    test.assertEqual(len(by_key), keys)
    for key, values in by_key.items():
        test.assertEqual(values, sorted(values), f"out of order: {key}")


class FailoverTest(unittest.TestCase):

    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        self.cluster.wait_until_active()
        self.cluster.must("topic", "create", "t", "--partitions", PARTITIONS,
                          "--replication-factor", "3")
        wait_until(lambda: all(p["leader"] > 0 and p["high_watermark"] is not None
                               for p in self.partitions()), "every partition is led")

    def partitions(self):
        return self.cluster.json("topic", "describe", "t")["topics"][0]["partitions"]

    def wait_until_in_sync(self):
        wait_until(lambda: all(len(p["isr"]) == 3 for p in self.partitions()),
                   "every ISR has three members", timeout=30)

    def check_all_once_in_order(self, count, keys):
        check_all_once_in_order(self, self.cluster, count, keys)

    def test_a_partition_without_a_leader_does_not_hide_the_others(self):
        self.cluster.must("topic", "create", "single", "--partitions", 3,
                          "--replication-factor", 1)
        lines = "".join(f"{json.dumps({'key': f'k{i}', 'value': f'v{i}'})}\n" for i in range(60))
        path = os.path.join(self.cluster.dir, "lines")
        with open(path, "w", encoding="utf-8") as file:
            file.write(lines)
        self.cluster.must("produce", "single", "--format", "json", "--file", path)
        records = consume(self.cluster, "single")
        self.assertEqual({r["partition"] for r in records}, {0, 1, 2})
        leaders = {p["partition"]: p["leader"] for p in
                   self.cluster.json("topic", "describe", "single")["topics"][0]["partitions"]}
        self.cluster.kill(f"broker-{leaders[1]}")
        lost = {p for p, leader in leaders.items() if leader == leaders[1]}
        left = sorted(r["value"] for r in records if r["partition"] not in lost)
        for member in ([], ["--group", "readers"]):
            result = self.cluster.cli("consume", "single", "--from-beginning", "--exit-at-end",
                                      "--timeout", 5, *member)
            self.assertEqual(sorted(result.stdout.split()), left, result.stderr)
            self.assertEqual(result.returncode, 1, result.stderr)
            self.assertIn("LEADER_NOT_AVAILABLE: single-1 cannot be read", result.stderr)
            self.assertIn(f"broker {leaders[1]}", result.stderr)

    def test_a_leader_then_the_active_controller_are_killed_under_load(self):
        count, keys = 20_000, 100
        before = self.partitions()
        term = self.cluster.quorum()["term"]
        feeder = Feeder(self.cluster, "t", count, per_second=2000, keys=keys)
        wait_until(lambda: feeder.fed >= 4000, "records are in flight")
        leader = f"broker-{before[0]['leader']}"
        self.cluster.kill(leader)
        killed_at = feeder.fed
        wait_until(lambda: feeder.fed >= killed_at + 6000, "three seconds of sends")
        self.cluster.restart(leader)
        active = f"controller-{self.cluster.quorum()['leader_id']}"
        self.cluster.kill(active)
        killed_at = feeder.fed
        wait_until(lambda: feeder.fed >= min(count, killed_at + 3000), "records are acknowledged again")
        self.cluster.restart(active)
        result, err = feeder.finish()
        self.assertEqual((result["acknowledged"], result["failed"]), (count, 0), err)
        print(f"longest gap of acknowledgements: {result['longest_gap_seconds']:.3f} s")
        self.check_all_once_in_order(count, keys)
        self.assertGreater(self.cluster.quorum()["term"], term)
        for old, new in zip(before, self.partitions()):
            if old["leader"] == before[0]["leader"]:
                self.assertGreater(new["leader_epoch"], old["leader_epoch"])
        self.wait_until_in_sync()

    def test_all_are_killed_at_once_under_load(self):
        count, keys = 6_000, 60
        before = self.partitions()
        term = self.cluster.quorum()["term"]
        feeder = Feeder(self.cluster, "t", count, per_second=2000, keys=keys)
        wait_until(lambda: feeder.fed >= 3000, "records are in flight")
        self.cluster.kill()
        self.cluster.restart()
        result, err = feeder.finish()
        self.assertEqual((result["acknowledged"], result["failed"]), (count, 0), err)
        self.check_all_once_in_order(count, keys)
        self.assertGreaterEqual(self.cluster.quorum()["term"], term)
        for old, new in zip(before, self.partitions()):
            self.assertGreater(new["leader_epoch"], old["leader_epoch"])
        self.wait_until_in_sync()

    def test_deleted_records_stay_deleted_when_all_are_killed(self):
        self.cluster.must("topic", "create", "d")
        lines = os.path.join(self.cluster.dir, "lines")
        with open(lines, "w", encoding="utf-8") as file:
            file.write("".join(f"{i}\n" for i in range(10)))
        self.cluster.must("produce", "d", "--file", lines)
        arguments = ("topic", "delete-records", "d", "--partition", "0", "--before")
        self.assertEqual(self.cluster.json(*arguments, "4"), {"partitions": [
            {"topic": "d", "partition": 0, "log_start_offset": 4}]})
        refused = self.cluster.cli(*arguments, "11")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("OFFSET_OUT_OF_RANGE", refused.stderr)
        for wrong in ("-2", "x", "", "9" * 20):
            self.assertEqual(self.cluster.cli(*arguments, wrong).returncode, 2, wrong)
        self.cluster.kill()
        self.cluster.restart()
        self.assertEqual(self.cluster.must("consume", "d", "--from-beginning", "--exit-at-end"),
                         "4\n5\n6\n7\n8\n9\n")
        self.assertRegex(self.cluster.must(*arguments, "end"), r"\nd +0 +10\n")
        self.assertEqual(self.cluster.json(*arguments, "end")["partitions"][0]["log_start_offset"],
                         10)

    def test_a_broker_is_stopped_cleanly_under_load(self):
        count, keys = 6_000, 60
        feeder = Feeder(self.cluster, "t", count, per_second=2000, keys=keys)
        wait_until(lambda: feeder.fed >= 1000, "records are in flight")
        self.cluster.kill("broker-2", signal="TERM")
        wait_until(lambda: self.cluster.node("broker-2")["pid"] is None, "the process has ended")
        self.cluster.restart("broker-2")
        result, err = feeder.finish()
        self.assertEqual((result["acknowledged"], result["failed"]), (count, 0), err)
        print(f"longest gap of acknowledgements: {result['longest_gap_seconds']:.3f} s")
        self.check_all_once_in_order(count, keys)
        self.wait_until_in_sync()


class BalanceTest(unittest.TestCase):

    def test_a_restarted_broker_leads_again_and_no_record_is_lost(self):
        with Cluster() as cluster:
            for name in ("controller-1", "controller-2", "controller-3"):
                config = os.path.join(os.path.dirname(cluster.node(name)["data_dir"]),
                                      "conclave.toml")
                with open(config, "a", encoding="utf-8") as settings:
                    settings.write("leader.balance.interval.ms = 1000\n")
            cluster.kill()
            cluster.restart()
            cluster.wait_until_active()
            cluster.must("topic", "create", "t", "--partitions", PARTITIONS)
            count, keys = 6_000, 60
            feeder = Feeder(cluster, "t", count, per_second=1000, keys=keys)
            wait_until(lambda: feeder.fed >= 1000, "records are in flight")
            leads = lambda: {b["id"]: b["leads"] for b in cluster.json("broker", "list")["brokers"]}
            wait_until(lambda: leads() == {1: 2, 2: 2, 3: 2}, "each broker leads two")
            cluster.kill("broker-1")
            wait_until(lambda: leads()[1] == 0, "other brokers lead all partitions")
            cluster.restart("broker-1")
            wait_until(lambda: leads() == {1: 2, 2: 2, 3: 2}, "each broker leads two again")
            result, err = feeder.finish()
            self.assertEqual((result["acknowledged"], result["failed"]), (count, 0), err)
            check_all_once_in_order(self, cluster, count, keys)


class MovingTest(unittest.TestCase):

    def test_all_replicas_are_moved_from_a_broker_under_load_before_it_fails(self):
        with Cluster(brokers=4) as cluster:
            cluster.wait_until_active(4)
            cluster.must("topic", "create", "t", "--partitions", PARTITIONS, "--replicas", 3)
            cluster.must("topic", "create", "single", "--replicas", 1)
            cluster.must("offsets", "set", "g", "t", "--to", "beginning")
            count, keys = 10_000, 60
            feeder = Feeder(cluster, "t", count, per_second=2000, keys=keys)
            wait_until(lambda: feeder.fed >= 1000, "records are in flight")

            def partitions():
                topics = cluster.json("topic", "describe", "t", "single",
                                      "__consumer_offsets")["topics"]
                return [p for t in topics for p in t["partitions"]]

            self.assertIn(2, [b for p in partitions() for b in p["replicas"]])
            cluster.must("topic", "reassign", "--all", "--without", 2)
            cluster.must("topic", "reassign", "single", "--without", 2, "--replicas", 3)
            wait_until(lambda: not any("adding" in p or "removing" in p for p in partitions()),
                       "all replicas have been moved")
            for partition in partitions():
                self.assertEqual(sorted(partition["replicas"]), [1, 3, 4])
                self.assertEqual(sorted(partition["isr"]), [1, 3, 4])
            directory = cluster.node("broker-2")["data_dir"]
            held = lambda: [n for n in os.listdir(directory) if n.startswith(("t-", "__"))]
            wait_until(lambda: not held(), "the broker holds no partition")
            cluster.kill("broker-2")
            shutil.rmtree(directory)
            result, err = feeder.finish()
            self.assertEqual((result["acknowledged"], result["failed"]), (count, 0), err)
            check_all_once_in_order(self, cluster, count, keys)
            self.assertEqual(len(cluster.json("offsets", "get", "g")["offsets"]), PARTITIONS)
            brokers = lambda: {b["id"]: b["state"] for b in cluster.json("broker", "list")["brokers"]}
            wait_until(lambda: brokers()[2] == "fenced", "the controller has fenced the broker")
            cluster.must("broker", "unregister", 2)
            self.assertEqual(list(brokers()), [1, 3, 4])


if __name__ == "__main__":
    test_main.main(__name__)

"""Runs the example with transactions from the Python package's README, while brokers, controllers
and the example itself are killed. Each input record must be in the output exactly once.

Two instances of the example share the input, so that every death also causes a rebalance. With the
environment variable CONCLAVE_FULL_SIZE=1, the test copies 200,000 records and kills 30 times.
"""

import collections
import os
import random
import re
import signal
import subprocess
import sys
import time
import unittest

import test_main
from conclave_cluster import Cluster, runfile
from waiting import wait_until

sys.path.insert(0, runfile("client/python/tests"))
import installed_package  # noqa: E402  (makes the package importable)

from conclave import Admin, Consumer, Producer, TopicPartition  # noqa: E402

RECORDS, KILLS = (200_000, 30) if os.environ.get("CONCLAVE_FULL_SIZE") == "1" else (30_000, 5)
PARTITIONS = 6
TIMEOUT_S = 120
# The example has these names.
INPUT, OUTPUT, GROUP = "greetings", "shouts", "shouters"


class Job:
    """An instance of the example."""

    def __init__(self, bootstrap, transactional_id):
        self.transactional_id = transactional_id
        with open(runfile("client/python/README.md"), encoding="utf-8") as file:
            examples = re.findall(r"```python\n(.*?)```", file.read(), re.DOTALL)
        self._source, = (example for example in examples if "TransactionalProducer" in example)
        # The short session lets the group replace a dead member sooner.
        for old, new in (("127.0.0.1:7401", bootstrap), ("shouter-1", transactional_id),
                         ("transactional=True", "transactional=True, session_timeout=2")):
            if old not in self._source:
                raise AssertionError(f"the example does not contain {old}")
            self._source = self._source.replace(old, new)
        self.start()

    def start(self):
        self.process = subprocess.Popen(
            [sys.executable, "-c", self._source], cwd=installed_package.PACKAGE,
            env={**os.environ, "PYTHONPATH": installed_package.PACKAGE})

    def kill(self):
        self.process.kill()
        self.process.wait()


class TransactionsKillTest(unittest.TestCase):

    def setUp(self):
        self.cluster = self.enterContext(Cluster())
        self.cluster.wait_until_active()
        bootstrap = self.cluster.bootstrap
        self.admin = self.enterContext(Admin(bootstrap, timeout=TIMEOUT_S))
        for topic in (INPUT, OUTPUT):
            self.admin.create_topic(topic, partitions=PARTITIONS, replication_factor=3)
        self.feeder = self.enterContext(Producer(bootstrap))
        self.watcher = self.enterContext(Consumer(bootstrap, [OUTPUT], start="earliest"))
        self.jobs = []
        for transactional_id in ("shouter-1", "shouter-2"):
            self.jobs.append(Job(bootstrap, transactional_id))
            self.addCleanup(self.jobs[-1].kill)
        self.sent = []
        self.copied = []

    def feed(self, total):
        """Sends input records until there are `total` of them."""
        for number in range(len(self.sent), total):
            self.sent.append(self.feeder.send(INPUT, b"record %d" % number, key=b"%d" % number))

    def wait_for_output(self, count):
        def has_enough():
            self.copied += self.watcher.poll(0.05, RECORDS)
            for job in self.jobs:
                self.assertIsNone(job.process.poll(), f"{job.transactional_id} has ended")
            return len(self.copied) >= count

        wait_until(has_enough, f"the output has {count} records", TIMEOUT_S)

    def choose_node(self, victim):
        if victim == "controller":
            return f"controller-{self.cluster.quorum()['leader_id']}"
        if victim == "group coordinator":
            return f"broker-{self.admin.describe_group(GROUP).coordinator}"
        transactional_id = random.choice(self.jobs).transactional_id
        return f"broker-{self.admin.describe_transaction(transactional_id).coordinator}"

    def kill_during_work(self, victim, total):
        """Sends more input, kills a process while the jobs copy it, and starts the process again.
        Returns true if some input was not in the output yet."""
        node = None if victim == "job" else self.cluster.node(self.choose_node(victim))
        before = len(self.sent)
        self.feed(total)
        self.wait_for_output(random.randint(before + 1, (before + total) // 2))
        had_work = len(self.copied) < total
        if node is None:
            job = random.choice(self.jobs)
            job.kill()
            job.start()
        else:
            os.kill(node["pid"], signal.SIGKILL)
            wait_until(lambda: not self.cluster.node(node["name"])["pid"], "the node has ended")
            self.cluster.restart(node["name"])
            self.cluster.wait_until_active()
        return had_work

    def read_output(self, read_committed):
        """Reads the whole output with a new consumer."""
        names = [TopicPartition(OUTPUT, partition) for partition in range(PARTITIONS)]
        ends = self.admin.list_offsets(names, read_committed=False)
        records = []
        with Consumer(self.cluster.bootstrap, names, start="earliest",
                      read_committed=read_committed) as consumer:
            wait_until(lambda: records.extend(consumer.poll(0.05, RECORDS))
                       or all(consumer.position(name) == end for name, end in ends.items()),
                       "the consumer is at the end of the output", TIMEOUT_S)
        return records

    def check(self, records):
        """Checks that the records are the whole input, once, and in its order in each partition."""
        counts = collections.Counter(record.value for record in records)
        expected = collections.Counter(b"RECORD %d" % number for number in range(RECORDS))
        missing, surplus = list(expected - counts), list(counts - expected)
        self.assertFalse(missing or surplus, f"{len(missing)} records are missing: {missing[:5]}; "
                         f"{len(surplus)} are repeated: {surplus[:5]}")
        for partition in range(PARTITIONS):
            keys = [int(record.key) for record in records if record.partition == partition]
            self.assertTrue(keys == sorted(keys), f"partition {partition} has another order")

    def test_each_input_is_in_the_output_exactly_once(self):
        began = time.monotonic()
        self.feed(100)
        self.wait_for_output(100)
        wait_until(lambda: len(self.admin.list_transactions(only_open=False)) == len(self.jobs),
                   "both jobs have begun")
        victims = ["job", "transaction coordinator", "job", "group coordinator", "controller"]
        victims *= KILLS // len(victims)
        random.shuffle(victims)
        during_work = sum(self.kill_during_work(victim, RECORDS * (index + 1) // KILLS)
                          for index, victim in enumerate(victims))
        self.assertEqual([result for result in self.sent if result.exception()], [])
        self.wait_for_output(RECORDS)
        wait_until(lambda: list(self.admin.group_lag(GROUP).values()) == [0] * PARTITIONS,
                   "the group has committed all offsets")
        wait_until(lambda: not self.admin.list_transactions(), "all transactions have ended")
        self.check(self.copied)
        self.check(self.read_output(read_committed=True))
        aborted = len(self.read_output(read_committed=False)) - RECORDS
        print(f"{RECORDS} records in {time.monotonic() - began:.0f} s; kills: "
              f"{dict(collections.Counter(victims))}, {during_work} of them during the work; "
              f"{aborted} aborted records")


if __name__ == "__main__":
    test_main.main(__name__)

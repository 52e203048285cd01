"""Tests the Python client with a real cluster."""

import collections
import os
import re
import signal
import subprocess
import sys
import threading

import installed_package
import test_main
from cluster_case import TIMEOUT_S, ClusterCase
from loopback import unused_address
from waiting import wait_until

from conclave import (Admin, ConclaveError, Consumer, ErrorCode, GroupConsumer, Producer,
                      TopicPartition)

# Longer than any test. A member that joined its group anew would stop the group for this time.
SESSION_TIMEOUT_S = 300


class Member:
    """A group consumer in a thread of its own."""

    def __init__(self, bootstrap, group, topic):
        self.records = []
        self.events = []
        self.error = None
        self.consumer = GroupConsumer(bootstrap, group, [topic], reset="earliest",
                                      session_timeout=SESSION_TIMEOUT_S, auto_commit_interval=0.2,
                                      on_event=self.events.append)
        self._ended = threading.Event()
        self._thread = threading.Thread(target=self._read)
        self._thread.start()

    def _read(self):
        try:
            while not self._ended.is_set():
                self.records += self.consumer.poll(timeout=0.1)
        except ConclaveError as error:
            self.error = error

    def owned(self):
        """Returns the partitions that the member has been assigned and has not given up."""
        owned = set()
        for event in list(self.events):
            if event.kind == "assigned":
                owned |= set(event.partitions)
            elif event.kind != "trouble":
                owned -= set(event.partitions)
        return owned

    def close(self):
        self._ended.set()
        self._thread.join()
        self.consumer.close()


class ClusterTest(ClusterCase):

    def test_records_are_read_in_order(self):
        topic = self.create(4)
        count = 3000
        with Producer(self.bootstrap) as producer:
            results = [producer.send(topic, b"%d" % number, key=b"k%d" % (number % 50),
                                     headers=[("n", b"%d" % number), ("null", None)])
                       for number in range(count)]
            producer.flush()
            self.assertTrue(all(result.done() for result in results))
        stored = {(r.result().partition, r.result().offset): n for n, r in enumerate(results)}
        self.assertEqual(len(stored), count)
        with Consumer(self.bootstrap, [topic], start="earliest") as consumer:
            records = []
            wait_until(lambda: records.extend(consumer.poll()) or len(records) >= count,
                       "all records are read", TIMEOUT_S)
            self.assertEqual({(r.partition, r.offset): int(r.value) for r in records}, stored)
            by_key = collections.defaultdict(list)
            for record in records:
                by_key[record.key].append(int(record.value))
                self.assertEqual(record.headers, (("n", record.value), ("null", None)))
            self.assertEqual(len(by_key), 50)
            for numbers in by_key.values():
                self.assertEqual(numbers, sorted(numbers))
            self.check_positions(consumer, topic, records)
        # `conclave produce` uses the C++ client, which must choose the same partitions.
        self.assertEqual({r.partition for r in records if r.key == b"k7"},
                         {self.partition_of_the_command(topic, "k7")})

    def partition_of_the_command(self, topic, key):
        ends = self.admin.list_offsets([TopicPartition(topic, p) for p in range(4)])
        subprocess.run([installed_package.ROOT + "/tools/conclave", "--bootstrap", self.bootstrap,
                        "produce", topic, "--key-separator", ":"], input=f"{key}:v\n".encode(),
                       check=True, timeout=TIMEOUT_S, stderr=subprocess.DEVNULL)
        after = self.admin.list_offsets(list(ends))
        changed, = (name.partition for name in ends if after[name] != ends[name])
        return changed

    def check_positions(self, consumer, topic, records):
        partition = TopicPartition(topic, records[0].partition)
        end = sum(record.partition == partition.partition for record in records)
        self.assertEqual(consumer.position(partition), end)
        consumer.seek(partition, end - 2)
        # An iteration reads ahead. Records that the program did not receive count as not read.
        for record in consumer:
            self.assertEqual((record.partition, record.offset), (partition.partition, end - 2))
            break
        self.assertEqual(consumer.position(partition), end - 1)
        self.assertEqual([r.offset for r in consumer.poll(TIMEOUT_S)], [end - 1])

    def test_a_group_survives_the_death_of_its_coordinator(self):
        topic = self.create(6)
        group = "group"
        members = [Member(self.bootstrap, group, topic) for _ in range(2)]
        for member in members:
            self.addCleanup(member.close)
        wait_until(lambda: [len(m.owned()) for m in members] == [3, 3],
                   "each member owns three partitions", TIMEOUT_S)
        before = self.admin.describe_group(group)
        self.assertEqual({m.member_id for m in before.members},
                         {m.consumer.member_id for m in members})
        sent = []
        with Producer(self.bootstrap) as producer:
            def send(count):
                for number in range(len(sent), len(sent) + count):
                    sent.append(producer.send(topic, b"%d" % number, partition=number % 6))

            def all_are_read():
                return sum(len(m.records) for m in members) >= len(sent)

            send(600)
            wait_until(all_are_read, "the first records are read", TIMEOUT_S)
            self.addCleanup(self.cluster.wait_until_active)
            self.addCleanup(self.cluster.restart, f"broker-{before.coordinator}")
            self.cluster.kill(f"broker-{before.coordinator}")
            send(600)
            wait_until(all_are_read, "the group goes on", TIMEOUT_S)
            # Commits reach the next coordinator.
            wait_until(lambda: sum(members[0].consumer.committed().values()) == len(sent),
                       "all is committed", TIMEOUT_S)
        after = self.admin.describe_group(group)
        self.assertNotEqual(after.coordinator, before.coordinator)
        self.assertEqual(after.members, before.members)
        self.assertEqual([[e.kind for e in m.events if e.kind == "lost"] for m in members],
                         [[], []])
        # Nothing is lost, and nothing is read twice.
        stored = collections.Counter((r.result().partition, r.result().offset) for r in sent)
        read = collections.Counter((r.partition, r.offset) for m in members for r in m.records)
        self.assertEqual(read, stored)
        self.assertEqual([m.error for m in members], [None, None])

    def test_positions_outside_of_the_log(self):
        topic = self.create(1)
        partition = TopicPartition(topic, 0)
        with Producer(self.bootstrap) as producer:
            for number in range(10):
                producer.send(topic, b"%d" % number)
        self.cluster.must("topic", "delete-records", topic, "--partition", 0, "--before", 5)
        first = 5
        for start, reset, kind in ((2, "latest", "skipped"), (99, "earliest", "reset")):
            events = []
            with self.subTest(start=start), Consumer(
                    self.bootstrap, [partition], start=start, reset=reset,
                    on_event=events.append) as consumer:
                self.assertEqual(consumer.poll(TIMEOUT_S)[0].offset, first)
                self.assertEqual([(e.kind, e.from_offset, e.to_offset) for e in events],
                                 [(kind, start, first)])
        with Consumer(self.bootstrap, [partition], start=99, reset="none") as consumer:
            with self.assertRaises(ConclaveError) as raised:
                consumer.poll(TIMEOUT_S)
            self.assertEqual(raised.exception.code, ErrorCode.OFFSET_OUT_OF_RANGE)
            consumer.seek(partition, 8)
            self.assertEqual(consumer.poll(TIMEOUT_S)[0].value, b"8")

    def test_the_latest_position_is_known_when_the_call_returns(self):
        topic = self.create(records=3)
        partition = TopicPartition(topic, 0)
        for names in ([topic], [partition]):
            with self.subTest(names=names), Consumer(self.bootstrap, names) as consumer:
                self.assertEqual(consumer.position(partition), 3)
                consumer.seek(partition, 0)
                consumer.seek(partition, "latest")
                self.assertEqual(consumer.position(partition), 3)
                consumer.assign([])
                consumer.assign(names)
                self.assertEqual(consumer.position(partition), 3)

    def test_a_consumer_of_a_topic_soon_reads_an_added_partition(self):
        topic = self.create(records=1)
        with Consumer(self.bootstrap, [topic], start="earliest") as consumer:
            self.read(consumer, 1)
            self.admin.create_partitions(topic, 2)
            with Producer(self.bootstrap) as producer:
                producer.send(topic, b"new", partition=1).result()
            self.assertEqual(self.read(consumer, 1)[0].value, b"new")

    def test_a_second_assign_reads_an_added_partition_from_its_beginning(self):
        topic, other = self.create(), self.create(suffix="-other")
        with Consumer(self.bootstrap, [topic]) as consumer:
            self.admin.create_partitions(topic, 2)
            with Producer(self.bootstrap) as producer:
                producer.send(topic, b"new", partition=1).result()
            consumer.assign([other, topic])
            self.assertEqual(self.read(consumer, 1)[0].value, b"new")

    def test_wrong_addresses_are_clear_errors(self):
        wrong = unused_address()

        def produce(address):
            with Producer(address, delivery_timeout=1.0) as producer:
                producer.send("t", b"v").result()

        def consume(address):
            with Consumer(address, ["t"], timeout=1.0):
                self.fail("the consumer has found the topic")

        def consume_partition(address):
            with Consumer(address, [("t", 0)], timeout=1.0):
                self.fail("the consumer has found the end of the partition")

        def join(address):
            with GroupConsumer(address, "g", ["t"]) as consumer:
                consumer.poll(timeout=1.0)

        def administer(address):
            with Admin(address, timeout=1.0) as admin:
                admin.describe_cluster()

        for action in (produce, consume, consume_partition, join, administer):
            with self.subTest(action=action.__name__):
                with self.assertRaises(ConclaveError) as raised:
                    action(wrong)
                self.assertIn(wrong, str(raised.exception))
                self.assertIn("failed to connect", str(raised.exception))
        controller = self.cluster.node("controller-1")["endpoint"]
        for action in (produce, consume, join):
            with self.subTest(action=action.__name__, address="controller"):
                with self.assertRaises(ConclaveError) as raised:
                    action(controller)
                self.assertIn("the address may belong to a controller",
                              str(raised.exception).lower())

    def test_administration(self):
        topic = self.create(2)
        partitions = [TopicPartition(topic, 0), TopicPartition(topic, 1)]
        self.assertIn(topic, [found.name for found in self.admin.describe_topics()])
        self.assertEqual([len(p.replicas) for p in self.admin.describe_topic(topic).partitions],
                         [3, 3])
        with self.assertCode(ErrorCode.POLICY_VIOLATION):
            self.admin.alter_configs(topic, {"retention.ms": "3600000"})
        self.admin.alter_configs(topic, {"retention.ms": "3600000"}, allow_deletion=True)
        self.assertEqual(self.admin.describe_topic(topic).configs["retention.ms"], "3600000")
        self.admin.create_partitions(topic, 3)
        self.assertEqual(len(self.admin.describe_topic(topic).partitions), 3)
        self.assertEqual(len(self.admin.describe_cluster().brokers), 3)
        with Producer(self.bootstrap) as producer:
            producer.send(topic, b"v", partition=1)
            with self.assertRaises(ConclaveError) as raised:
                producer.send(topic, b"v", partition=9).result()
            self.assertEqual(raised.exception.code, ErrorCode.INVALID_PARTITIONS)
        self.assertEqual(self.admin.list_offsets(partitions), dict(zip(partitions, (0, 1))))
        self.admin.set_offsets("administered", {partitions[1]: 1})
        with self.assertCode(ErrorCode.OFFSET_OUT_OF_RANGE):
            self.admin.set_offsets("administered", {partitions[0]: 0, partitions[1]: 2})
        self.assertEqual(self.admin.describe_group("administered").offsets, {partitions[1]: 1})
        self.assertIn("administered", [found.group for found in self.admin.list_groups()])
        with Consumer(self.bootstrap, partitions) as consumer:
            self.assertEqual(consumer.committed("administered"), {partitions[1]: 1})
        self.admin.set_offsets("administered", {partitions[0]: 0})
        self.assertEqual(self.admin.delete_offsets("administered", partitions[1:]),
                         {partitions[1]: 1})
        self.assertEqual(self.admin.describe_group("administered").offsets, {partitions[0]: 0})
        self.admin.delete_group("administered")
        self.admin.delete_topic(topic)
        for action, code in (
                (lambda: self.admin.describe_group("administered"), ErrorCode.GROUP_ID_NOT_FOUND),
                (lambda: self.admin.delete_topic(topic), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)):
            with self.assertRaises(ConclaveError) as raised:
                action()
            self.assertEqual(raised.exception.code, code)

    def test_the_examples_of_the_readme(self):
        with open(os.path.join(installed_package.ROOT, "client/python/README.md"),
                  encoding="utf-8") as file:
            examples = re.findall(r"```python\n(.*?)```", file.read(), re.DOTALL)
        # tests/integration/transactions_kill_test.py runs the example with transactions.
        examples = [example for example in examples if "TransactionalProducer" not in example]
        self.assertEqual(len(examples), 4)
        self.admin.create_topic("greetings")
        for example in examples:
            with self.subTest(example=example):
                # An example with another address would connect to the user's cluster.
                self.assertEqual(set(re.findall(r"[\w.]+:\d{4,5}\b", example)), {"127.0.0.1:7401"})
                program = subprocess.Popen(
                    [sys.executable, "-c", example.replace("127.0.0.1:7401", self.bootstrap)],
                    stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                    cwd=installed_package.PACKAGE,
                    env={**os.environ, "PYTHONPATH": installed_package.PACKAGE})
                lines = [program.stdout.readline() for _ in range(3)]
                program.send_signal(signal.SIGINT)
                errors = program.communicate(timeout=TIMEOUT_S)[1]
                self.assertIn("2", lines[2], errors)


if __name__ == "__main__":
    test_main.main(__name__)

"""Tests that every public call refuses wrong arguments at once. No broker is needed for that."""

import datetime
import pickle
import sys
import threading
import time
import unittest
from unittest import mock

import installed_package  # noqa: F401  (makes the following modules importable)
import test_main
from loopback import unused_address

from conclave import (Admin, ConclaveError, Consumer, ErrorCode, GroupConsumer, Producer,
                      TopicPartition, TransactionalProducer, aio)

PARTITION = TopicPartition("t", 0)
SECONDS = [-1, float("nan"), float("inf"), 10**400, "5", True, datetime.timedelta(seconds=1)]
TIMEOUTS = [*SECONDS, 0, None]
COUNTS = [0, -1, 1.0, "1", True, 2**70]
FLAGS = ["false", 0, None]
TOPICS = ["", "a b", "..", "x" * 250, "t\n", b"t", None, ["t"]]
TEXTS = [b"x", None, 1, "\udc80"]
PARTITIONS = ["t", 0, ("t",), ("t", -1), ("t", "0"), (0, "t"), ("t", 2**31), None]
TIMES = [datetime.datetime.fromtimestamp(time.time() / 1000), datetime.date.today(), time.time(),
         "lastest", None]
STARTS = [*TIMES, -1, True, 2**63]
RESETS = ["lastest", "", None, 5, datetime.timedelta(days=-1), datetime.timedelta.max]
OFFSETS = [[PARTITION], {"t": 1}, {PARTITION: -1}, {PARTITION: 1.0}, {PARTITION: None}, True]
CONFIGS = ["a=b", {"a": 1}, {1: "a"}, [("a", "b")]]


async def coroutine_function(event):
    pass


CALLBACKS = ["print", coroutine_function]


class ArgumentsTest(unittest.TestCase):

    def setUp(self):
        self.address = unused_address()

    def refuses(self, function, good, **wrong):
        """Calls the function with each wrong value in turn, and good values for the rest."""
        for name, values in wrong.items():
            for value in values:
                with self.subTest(function=function.__qualname__, name=name, value=value):
                    self.assertRaises((TypeError, ValueError), function, **{**good, name: value})

    def test_constructors_start_no_thread_for_wrong_arguments(self):
        good = {"bootstrap": self.address}
        bootstrap = ["", [], None, 7401, b"a:1", "localhost", "a:0", "a:x", "http://a:1",
                     [("a", 1)]]
        with mock.patch.object(threading.Thread, "start", side_effect=AssertionError):
            for kind in (Admin, aio.Admin):
                self.refuses(kind, good, bootstrap=bootstrap, timeout=TIMEOUTS)
            for kind in (Producer, aio.Producer):
                self.refuses(kind, good, bootstrap=bootstrap, acks=["1", -1, 2, True, 1.0, []],
                             idempotent=FLAGS, compression=["zip", "GZIP", 1],
                             linger=[*SECONDS, 120], batch_bytes=COUNTS, buffer_bytes=COUNTS,
                             delivery_timeout=TIMEOUTS, request_timeout=TIMEOUTS)
            self.refuses(Consumer, good, bootstrap=bootstrap, start=STARTS, reset=RESETS,
                         partitions=["t", PARTITION, None, [0], [""], [("t", -1)]],
                         timeout=TIMEOUTS, on_event=CALLBACKS, read_committed=FLAGS, rack=TEXTS)
            self.refuses(GroupConsumer, {**good, "group": "g", "topics": ["t"]},
                         bootstrap=bootstrap, group=[*TEXTS, ""], reset=RESETS, auto_commit=FLAGS,
                         topics=["t", None, *([topic] for topic in TOPICS)],
                         auto_commit_interval=TIMEOUTS, client_id=TEXTS, instance_id=TEXTS,
                         assignor=["roundrobin", None], session_timeout=[*TIMEOUTS, 10000],
                         rebalance_timeout=[*SECONDS, 60000], max_poll_interval=TIMEOUTS,
                         commit_timeout=TIMEOUTS, on_event=CALLBACKS, on_position=CALLBACKS,
                         read_committed=FLAGS, transactional=FLAGS, rack=TEXTS)

    def test_arguments_of_the_transactional_producer(self):
        good = {"bootstrap": self.address, "transactional_id": "id"}
        with GroupConsumer(self.address, "g", ["t"]) as commits_itself:
            for kind in (TransactionalProducer, aio.TransactionalProducer):
                self.refuses(kind, good, transactional_id=[*TEXTS, "", "\u00e4" * 128],
                             consumer=["g", commits_itself], transaction_timeout=TIMEOUTS,
                             retry_timeout=TIMEOUTS, delivery_timeout=TIMEOUTS)
        with TransactionalProducer(**good) as producer:
            self.refuses(producer.close, {}, timeout=SECONDS)

    def test_methods_of_the_producer(self):
        with Producer(self.address) as producer:
            self.refuses(
                producer.send, {"topic": "t", "value": b"v"}, topic=TOPICS, value=["v", 5, [1]],
                key=["k", 5], partition=[-1, 1.0, "0", True, 2**31],
                headers=["ab", ["ab"], ("a", b"b"), [("a", "b")], [(b"a", b"b")], [("a",)],
                         {"a": 1}, [("\udc80", b"")], 5],
                timestamp=[time.time() * 1000, int(time.time()), time.time_ns() // 1000, -2, "1",
                           True, 2**63, datetime.datetime(1960, 1, 1)])
            self.refuses(producer.flush, {}, timeout=SECONDS)
            self.refuses(producer.close, {}, timeout=SECONDS)
            self.assertRaises(TypeError, pickle.dumps, producer)

    def test_records_that_no_topic_accepts(self):
        for buffer_bytes, size in ((1000, 1000), (1 << 30, 33 << 20)):
            with Producer(self.address, buffer_bytes=buffer_bytes) as producer:
                with self.assertRaises(ConclaveError) as raised:
                    producer.send("t", bytes(size))
                self.assertEqual(raised.exception.code, ErrorCode.MESSAGE_TOO_LARGE)

    def test_a_missing_codec_names_its_package(self):
        with mock.patch.dict(sys.modules, {"zstandard": None}):
            self.assertRaisesRegex(ImportError, "pip install zstandard", Producer, self.address,
                                   compression="zstd")

    def test_methods_of_consumers(self):
        with Consumer(self.address) as plain, GroupConsumer(self.address, "g", ["t"]) as member:
            for consumer in (plain, member):
                self.refuses(consumer.poll, {}, timeout=[*SECONDS, None], max_records=COUNTS)
                self.refuses(consumer.seek, {"partition": PARTITION, "start": 0},
                             partition=PARTITIONS, start=STARTS)
                for method in (consumer.pause, consumer.resume, consumer.position):
                    self.refuses(method, {}, partition=PARTITIONS)
                self.assertRaisesRegex(ConclaveError, "not assigned", consumer.pause, PARTITION)
                self.assertRaisesRegex(ConclaveError, "not assigned", consumer.seek, PARTITION, 0)
            self.refuses(plain.assign, {"partitions": []}, partitions=["t", PARTITION],
                         start=STARTS)
            self.refuses(plain.committed, {}, group=TEXTS)
            self.refuses(member.subscribe, {}, topics=["t", [b"t"], None])
            self.refuses(member.commit, {}, offsets=OFFSETS)

    def test_methods_of_admin(self):
        with Admin(self.address) as admin:
            self.refuses(admin.create_topic, {"name": "t"}, name=TOPICS, partitions=COUNTS,
                         replication_factor=COUNTS, configs=CONFIGS, validate_only=FLAGS)
            for method in (admin.delete_topic, admin.describe_topic):
                self.refuses(method, {}, name=TOPICS)
            self.refuses(admin.create_partitions, {"topic": "t", "partitions": 2}, topic=TOPICS,
                         partitions=[*COUNTS, None])
            self.refuses(admin.alter_configs, {"topic": "t"}, topic=TOPICS, set=CONFIGS,
                         unset=["retention.ms", [1], None], allow_deletion=FLAGS)
            self.refuses(admin.delete_offsets, {"group": "g"}, partitions=["t", [], PARTITION])
            self.refuses(admin.list_offsets, {"partitions": [PARTITION]},
                         partitions=[PARTITION, ["t"]], start=[*TIMES, int(time.time() * 1000)],
                         read_committed=FLAGS)
            self.refuses(admin.list_transactions, {}, only_open=FLAGS)
            for method in (admin.describe_transaction, admin.abort_transaction):
                self.refuses(method, {}, transactional_id=[*TEXTS, ""])
            for method in (admin.describe_group, admin.delete_group, admin.group_lag):
                self.refuses(method, {}, group=[*TEXTS, ""])
            self.refuses(admin.set_offsets, {"group": "g", "offsets": {}}, group=TEXTS,
                         offsets=[*OFFSETS, None])


if __name__ == "__main__":
    test_main.main(__name__)

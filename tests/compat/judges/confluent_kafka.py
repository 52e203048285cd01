"""Uses the Python client confluent-kafka, which contains a recent librdkafka."""

import contextlib
import functools
import sys

import install
import topics
from session import expect_equal
from waiting import wait_until

# Debian's older version may be installed, too.
sys.path.insert(0, str(install.protocol_packages()))

import confluent_kafka as client  # noqa: E402
from confluent_kafka import admin  # noqa: E402

_TIMEOUT_S = 60
_PROTOCOLS = {
    "range": {"partition.assignment.strategy": "range"},
    "cooperative": {"partition.assignment.strategy": "cooperative-sticky"},
    "848": {"group.protocol": "consumer"},
}


def _produce(cluster, topic, records, **settings):
    """Each record is a dictionary with arguments of produce()."""
    producer = client.Producer({"bootstrap.servers": cluster.bootstrap, "log_level": 3,
                                "enable.idempotence": True, **settings})
    errors = []
    for record in records:
        producer.produce(topic, on_delivery=lambda error, _: errors.append(error), **record)
    producer.flush(_TIMEOUT_S)
    expect_equal(errors, [None] * len(records), "the results of the records")


def _numbered(first, last, partitions):
    return [{"value": str(i), "partition": i % partitions} for i in range(first, last)]


class _Reader(contextlib.AbstractContextManager):
    def __init__(self, cluster, group, subscription, settings):
        self.consumer = client.Consumer({
            "bootstrap.servers": cluster.bootstrap, "group.id": group, "log_level": 3,
            "auto.offset.reset": "earliest", **settings})
        self.consumer.subscribe([subscription])
        self.messages = []

    def __exit__(self, *exception):
        self.consumer.close()

    def poll(self):
        for message in self.consumer.consume(100, 0.05):
            assert message.error() is None, f"the consumer reports {message.error()}"
            self.messages.append(message)
        return self

    def read(self, count):
        wait_until(lambda: len(self.poll().messages) >= count, f"{count} records arrive",
                   _TIMEOUT_S)
        return self

    def numbers(self):
        return sorted(int(message.value()) for message in self.messages)

    def partitions(self):
        return {it.partition for it in self.consumer.assignment()}


def _round_trip(codec, cluster):
    topic = topics.create(cluster, f"codec-{codec}")
    sent = [{"key": None if i % 3 else b"k", "value": None if i == 7 else b"%d " % i * 50,
             "headers": [("h", b"%d" % i)]} for i in range(500)]
    _produce(cluster, topic, sent, **{"compression.type": codec})
    with _Reader(cluster, topic, topic, _PROTOCOLS["848"]) as reader:
        expect_equal([{"key": it.key(), "value": it.value(), "headers": it.headers()}
                      for it in reader.read(500).messages], sent, "the records")


def _two_members(protocol, cluster):
    topic = topics.create(cluster, f"members-{protocol}", 4)
    _produce(cluster, topic, _numbered(0, 100, 4))
    with _Reader(cluster, topic, topic, _PROTOCOLS[protocol]) as a:
        a.read(100).consumer.commit(asynchronous=False)
        with _Reader(cluster, topic, topic, _PROTOCOLS[protocol]) as b:
            wait_until(lambda: (len(a.poll().partitions()), len(b.poll().partitions())) == (2, 2),
                       "each member has two partitions", _TIMEOUT_S)
            expect_equal(a.partitions() | b.partitions(), {0, 1, 2, 3}, "the assigned partitions")
            _produce(cluster, topic, _numbered(100, 200, 4))
            a.read(150)
            b.read(50)
        _produce(cluster, topic, _numbered(200, 300, 4))
        expect_equal(sorted(a.read(250).numbers() + b.numbers()), list(range(300)), "the records")
    expect_equal(topics.committed(cluster, topic, topic), dict.fromkeys(range(4), 75),
                 "the offsets")


def _static_member(protocol, cluster):
    topic = topics.create(cluster, f"static-{protocol}", 2)
    for first in (0, 10):
        _produce(cluster, topic, _numbered(first, first + 10, 2))
        with _Reader(cluster, topic, topic,
                     {**_PROTOCOLS[protocol], "group.instance.id": "i"}) as it:
            expect_equal(it.read(10).numbers(), list(range(first, first + 10)), "the records")


def change_of_protocol(cluster):
    topic = topics.create(cluster, "change")
    for i, protocol in enumerate(["range", "848", "cooperative"]):
        _produce(cluster, topic, _numbered(i, i + 1, 1))
        with _Reader(cluster, topic, topic, _PROTOCOLS[protocol]) as reader:
            expect_equal(reader.read(1).numbers(), [i], f"the records read with {protocol}")


def pattern_848(cluster):
    _produce(cluster, topics.create(cluster, "pattern-1"), _numbered(1, 2, 1))
    with _Reader(cluster, "pattern", r"^pattern-\d", _PROTOCOLS["848"]) as reader:
        reader.read(1)
        _produce(cluster, topics.create(cluster, "pattern-2"), _numbered(2, 3, 1))
        expect_equal(reader.read(2).numbers(), [1, 2], "the records")


def _result(futures):
    future, = futures.values()
    return future.result(_TIMEOUT_S)


def administration(cluster):
    it = admin.AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 3})
    topic = topics.create(cluster, "administered")
    _result(it.create_partitions([admin.NewPartitions(topic, 2)]))
    wait_until(lambda: len(topics.partitions(cluster, topic)) == 2, "the new partition is known")
    setting = admin.ConfigEntry("retention.ms", "-1",
                                incremental_operation=admin.AlterConfigOpType.SET)
    _result(it.incremental_alter_configs(
        [admin.ConfigResource("topic", topic, incremental_configs=[setting])]))
    wait_until(lambda: _result(it.describe_configs([admin.ConfigResource("topic", topic)]))[
        "retention.ms"].value == "-1", "the new setting is described")
    _produce(cluster, topic,
             [{"value": "0", "partition": 0, "timestamp": at} for at in (10, 30, 20)])
    for spec, offset in ((admin.OffsetSpec.latest(), 3), (admin.OffsetSpec.max_timestamp(), 1),
                         (admin.OffsetSpec.for_timestamp(15), 1)):
        expect_equal(
            _result(it.list_offsets({client.TopicPartition(topic, 0): spec})).offset, offset,
            "the offset")
    expect_equal(_result(it.delete_records([client.TopicPartition(topic, 0, 1)])).low_watermark, 1,
                 "the start of the log")
    with _Reader(cluster, topic, topic, _PROTOCOLS["848"]) as reader:
        reader.read(2)
        group = _result(it.describe_consumer_groups([topic]))
        expect_equal((group.type, len(group.members)), (client.ConsumerGroupType.CONSUMER, 1),
                     "the type and size of the group")
    assert topic in [group.group_id for group in it.list_consumer_groups().result(_TIMEOUT_S).valid]
    _result(it.delete_consumer_groups([topic]))
    _result(it.delete_topics([topic]))
    wait_until(lambda: not topics.partitions(cluster, topic), "the topic is gone")


def judge(session):
    families = {"codec": (_round_trip, ["none", "gzip", "snappy", "lz4", "zstd"]),
                "two-members": (_two_members, _PROTOCOLS),
                "static-member": (_static_member, ["range", "848"])}
    tests = {f"{name}-{variant}": functools.partial(function, variant)
             for name, (function, variants) in families.items() for variant in variants
             if session.admit(f"{name}-{variant}")}
    tests.update(session.admitted([change_of_protocol, pattern_848, administration]))
    if tests:
        with session.cluster() as cluster:
            session.run(tests, cluster, jobs=4)

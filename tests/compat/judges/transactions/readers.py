"""Reads a partition with aborted transactions, with each client and both isolation levels.

Clients have had bugs here. After an abort marker without records, librdkafka delivered later
aborted records (librdkafka#3369). franz-go hid aborted records from read_uncommitted consumers if
the broker listed them (redpanda#18852)."""

import functools
import sys
import time
from pathlib import Path

import install
import topics
from programs import java
from session import expect_equal
from transactional_producer import TransactionalProducer
from waiting import wait_until

# Debian's older version may be installed, too.
sys.path.insert(0, str(install.protocol_packages()))

import confluent_kafka  # noqa: E402

_HERE = Path(__file__).parent
_MIB = 1 << 20
_ALL = [b"aborted-1", b"committed-1", b"aborted-2", b"aborted-3", b"plain", b"committed-2",
        b"aborted-4", b"committed-3", b"last"]
_EXPECTED = {"read_uncommitted": _ALL,
             "read_committed": [value for value in _ALL if not value.startswith(b"aborted")]}


def _fill(cluster, topic):
    def write_plain(value):
        topics.write(cluster, topic, 0, [value], round(time.time() * 1000))

    a, b = (TransactionalProducer(cluster, f"{topic}-{name}") for name in "ab")
    a.add(topic).end(commit=False)
    a.write(topic, b"aborted-1").end(commit=False)
    a.write(topic, b"committed-1").end(commit=True)
    a.add(topic).end(commit=False)
    a.write(topic, b"aborted-2", b"aborted-3")
    write_plain(b"plain")
    b.write(topic, b"committed-2")
    a.write(topic, b"aborted-4")
    b.end(commit=True)
    a.end(commit=False)
    a.add(topic).end(commit=True)
    a.write(topic, b"committed-3").end(commit=True)
    write_plain(b"last")


def read_with_librdkafka(cluster, topic, partition, isolation, fetch_bytes=_MIB):
    """Returns all values of a partition."""
    def is_at_end():
        for message in consumer.consume(10000, 0.05):
            if message.error():
                assert message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, (
                    f"the consumer reports {message.error()}")
                return True
            values.append(message.value())
        return False

    values = []
    consumer = confluent_kafka.Consumer({
        "bootstrap.servers": cluster.bootstrap, "group.id": "unused", "enable.auto.commit": False,
        "enable.partition.eof": True, "isolation.level": isolation, "log_level": 3,
        "max.partition.fetch.bytes": fetch_bytes})
    try:
        consumer.assign([confluent_kafka.TopicPartition(topic, partition, 0)])
        wait_until(is_at_end, f"librdkafka reaches the end of {topic}-{partition}")
    finally:
        consumer.close()
    return values


def _read(client, session, cluster, topic, isolation, fetch_bytes):
    if client == "librdkafka":
        return read_with_librdkafka(cluster, topic, 0, isolation, fetch_bytes)
    count, env = len(_EXPECTED[isolation]), {}
    arguments = [cluster.bootstrap, topic, isolation, fetch_bytes, count]
    if client == "java":
        command = java("org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server",
                       cluster.bootstrap, "--topic", topic, "--partition", 0, "--offset", 0,
                       "--isolation-level", isolation, "--max-messages", count,
                       "--command-property", f"max.partition.fetch.bytes={fetch_bytes}")
    elif client == "franz-go":
        command = [install.franz_go_program(_HERE / "read.go"), *arguments]
    else:
        command = [sys.executable, "-B", _HERE / "read.py", *arguments]
        env = {"PYTHONPATH": ":".join(map(str, install.kafka_python()))}
    return session.programs.output(command, timeout=60, env=env).encode().split()


def _aborted_records(client, session, cluster):
    topic = topics.create(cluster, f"aborted-{client}")
    _fill(cluster, topic)
    for isolation, expected in _EXPECTED.items():
        # With a limit of one byte, each fetch returns a single batch.
        for fetch_bytes in (_MIB, 1):
            expect_equal(_read(client, session, cluster, topic, isolation, fetch_bytes), expected,
                         f"the records with {isolation} and fetches of {fetch_bytes} bytes")


TESTS = {f"aborted-records-{client}": functools.partial(_aborted_records, client)
         for client in ("java", "librdkafka", "franz-go", "kafka-python")}

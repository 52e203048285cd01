"""Moves a consumer group, a Flink job and a Streams application from Kafka to their copy."""

import concurrent.futures
import contextlib
import itertools
import subprocess
import threading
import time
from pathlib import Path

import install
import topics
from confluent_kafka import Consumer, Producer
from judges.flink import SumJob
from processes import check_alive
from programs import java
from session import expect_equal
from topic_reader import TopicReader, client_settings, expect_records
from waiting import wait_until

from .link import Link, expect_in

_PARTITIONS = 3
_PROMOTION_LIMIT_S = 5


@contextlib.contextmanager
def _load(cluster, topic):
    """Writes about 1,000 records a second while the block runs."""
    def write():
        while not ended.wait(0.003):
            for partition in range(_PARTITIONS):
                producer.produce(topic, b"record", partition=partition)
            producer.poll(0)

    producer = Producer({**client_settings(cluster), "enable.idempotence": True})
    ended, thread = threading.Event(), threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
    expect_equal(producer.flush(60), 0, "the number of unsent records")


def _group_under_load(session, source, copy, stack):
    def join(cluster, reset):
        consumer = Consumer({**client_settings(cluster), "group.id": "shipping",
                             "auto.offset.reset": reset, "auto.commit.interval.ms": 200})
        consumer.subscribe([topic])
        return contextlib.closing(consumer)

    def read(consumer, goals):
        def poll():
            for message in consumer.consume(500, 0.1):
                assert not message.error(), message.error()
                offsets[message.partition()].append(message.offset())
            return all(len(it) >= goal for it, goal in zip(offsets, goals))

        wait_until(poll, f"the group has read {goals} records")

    topic = topics.create(source, "parcels", _PARTITIONS)
    offsets = [[] for _ in range(_PARTITIONS)]
    with _load(source, topic):
        link = Link(session, source, copy, topic)
        with join(source, "earliest") as consumer:
            read(consumer, [500] * _PARTITIONS)
            expect_in("shipping", link.obstacles("move-group", "shipping"))
            read(consumer, [topics.end_offset(source, topic)] * _PARTITIONS)
        stopped = time.monotonic()
        link.run("move-group", "shipping")
        seconds = time.monotonic() - stopped
        consumer = stack.enter_context(join(copy, "error"))
        read(consumer, [len(it) + 1000 for it in offsets])
        expect_in(topic, link.obstacles("promote"))
    link.run("promote")
    ends = [topics.end_offset(source, topic, it) + 10 for it in range(_PARTITIONS)]
    _write_numbers(copy, topic, range(10))
    read(consumer, ends)
    for partition, end in enumerate(ends):
        expect_records(offsets[partition], range(end), f"{topic}-{partition}")
    return f"{sum(ends)} records, move-group took {seconds:.1f} s"


def _write_numbers(cluster, topic, numbers):
    producer = Producer({**client_settings(cluster), "enable.idempotence": True})
    errors = []
    for number, partition in itertools.product(numbers, range(len(topics.partitions(cluster, topic)))):
        producer.produce(topic, f"{partition} {number}", str(partition), partition,
                         on_delivery=lambda error, _: error and errors.append(error))
    expect_equal((producer.flush(60), errors), (0, []), "the unsent records and the errors")


def _promote_100_partitions(session, source, copy, _):
    topic = topics.create(source, "wide", 100)
    _write_numbers(source, topic, range(10))
    topics.ask_coordinator(source, topic, "offset_commit", 8, topics=[{
        "name": topic,
        "partitions": [{"partition_index": it, "committed_offset": 5} for it in range(100)]}])
    link = Link(session, source, copy, topic)
    begun = time.monotonic()
    # The group has committed without members. By default, the promotion would watch it for 15 s.
    link.run("promote", "--quiet-seconds", "1")
    seconds = time.monotonic() - begun
    _write_numbers(copy, topic, [10])
    expect_equal(topics.committed(copy, topic, topic), dict.fromkeys(range(100), 5), "the offsets")
    assert seconds < _PROMOTION_LIMIT_S, f"the promotion took {seconds:.1f} s"
    return f"the promotion took {seconds:.1f} s"


def _expect_sums(cluster, topic, count, wait):
    """Checks that the topic has the running sums of the first `count` numbers, each of them once."""
    with contextlib.ExitStack() as stack:
        reader = TopicReader(cluster, stack, topic)
        wait(lambda: min(map(len, reader.messages())) >= count, f"{topic} has {count} sums")
        for partition, messages in enumerate(reader.read_to_end()):
            expect_records([it.value().decode() for it in messages],
                           [f"{partition} {it} {it * (it + 1) // 2}" for it in range(count)],
                           f"{topic}-{partition}")


def _create_input(source, topic):
    """Creates a topic that does not begin at offset 0, so that a copy with new offsets fails."""
    topics.create(source, topic, _PARTITIONS)
    _write_numbers(source, topic, range(30))
    topics.call(source, 1, "delete_records", 2, timeout=30000, topics=[{
        "name": topic,
        "partitions": [{"partition_index": it, "offset": 30} for it in range(_PARTITIONS)]}])
    _write_numbers(source, topic, range(100))


@contextlib.contextmanager
def _flowing_input(cluster, topic):
    """Writes the numbers from 100 on while the block runs. Yields the list of all numbers."""
    def write():
        while not ended.wait(0.05):
            _write_numbers(cluster, topic, [len(numbers)])
            numbers.append(len(numbers))

    numbers, ended = list(range(100)), threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            yield numbers
        finally:
            ended.set()
        writer.result()


def _await_results(cluster, topic, count, wait):
    with contextlib.ExitStack() as stack:
        reader = TopicReader(cluster, stack, topic)
        wait(lambda: min(map(len, reader.messages())) >= count, f"{topic} has {count} results")


def _flink_savepoint(session, source, copy, stack):
    _create_input(source, "input")
    topics.create(source, "output", _PARTITIONS)
    link = Link(session, source, copy, "flink", "input|output")
    job = SumJob(session, source, stack)
    _expect_sums(source, "output", 100, job.wait_until)
    with _flowing_input(source, "input") as numbers:
        _await_results(source, "output", 120, job.wait_until)
        savepoint = job.stop_with_savepoint()
    link.run("promote")
    _write_numbers(copy, "input", range(len(numbers), len(numbers) + 100))
    job = SumJob(session, copy, stack, {"execution.state-recovery.path": savepoint.as_uri()})
    _expect_sums(copy, "output", len(numbers) + 100, job.wait_until)


def flink_after_failover(session, source, copy, stack):
    """Follows "Flink after a disaster" in docs/migration.md."""
    _create_input(source, "input")
    topics.create(source, "output", _PARTITIONS)
    link = Link(session, source, copy, "flink", "input|output")
    job = SumJob(session, source, stack)
    with _flowing_input(source, "input") as numbers:
        _await_results(source, "output", 120, job.wait_until)
        savepoint = job.stop_with_savepoint()
    link.run("status", "--wait")
    link.run("promote", "--force", "--yes")
    _write_numbers(copy, "input", [len(numbers)])
    job = SumJob(session, copy, stack, {"execution.state-recovery.path": savepoint.as_uri(), "sink.uid": "second",
                                        "execution.state-recovery.ignore-unclaimed-state": "true"})
    _expect_sums(copy, "output", len(numbers) + 1, job.wait_until)


def _run_streams(session, cluster, state, count, check=_expect_sums):
    log = session.new_directory("streams") / "log"
    command = java(Path(__file__).with_name("Sums.java"), cluster.bootstrap, state,
                   jars=install.new_streams_jars())
    with session.programs.running(command, log, stdin=subprocess.PIPE) as process:
        check(cluster, "sums-output", count, lambda condition, what: wait_until(
            lambda: check_alive(process, log) or condition(), f"{what}; see {log}", 180))
        process.communicate(timeout=120)


def _streams_state(session, source, copy, _):
    _create_input(source, "sums-input")
    topics.create(source, "sums-output", _PARTITIONS)
    # The link must find the changelog, which the application creates later.
    link = Link(session, source, copy, "streams", "sums-.*")
    state = session.new_directory("state")
    with _flowing_input(source, "sums-input") as numbers:
        _run_streams(session, source, state, 120, _await_results)
    expect_in("sums-totals-changelog", link.run("promote")["topics"])
    _run_streams(session, copy, state, len(numbers))
    # Without its directory, the application restores its state from the changelog.
    _write_numbers(copy, "sums-input", [len(numbers)])
    _run_streams(session, copy, session.new_directory("state"), len(numbers) + 1)


TESTS = {"group-under-load": _group_under_load, "promote-100-partitions": _promote_100_partitions,
         "flink-savepoint": _flink_savepoint, "streams-state": _streams_state}

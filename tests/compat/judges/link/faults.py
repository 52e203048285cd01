"""Copies topics with all kinds of batches while leaders are killed on both sides."""

import contextlib
import itertools

import kafka_format
import topics
from confluent_kafka import Producer
from session import expect_equal
from topic_reader import TopicReader, client_settings, expect_records
from waiting import wait_until

from .link import Link, expect_in

_PARTITIONS = 3
_TOPICS = {"events": {}, "stamped": {"message.timestamp.type": "LogAppendTime"},
           "table": {"cleanup.policy": "compact", "segment.ms": "1000",
                     "min.cleanable.dirty.ratio": "0"}}


class _Load:
    """Writes to all partitions of all topics."""

    def __init__(self, source):
        settings = {**client_settings(source), "enable.idempotence": True}
        self._plain = [Producer({**settings, "compression.type": it}) for it in kafka_format.CODECS]
        self._numbers = itertools.count()
        self.transactional = Producer({**settings, "transactional.id": "ledger",
                                       "compression.type": "lz4", "transaction.timeout.ms": 600000})
        self.transactional.init_transactions(120)

    def _send(self, producer):
        for topic, partition, _ in itertools.product(_TOPICS, range(_PARTITIONS), range(5)):
            number = next(self._numbers)
            producer.produce(topic, f"{number} " * 20 if number % 11 else None,
                             str(number % 7 if number % 13 else number), partition,
                             headers=[("number", str(number)), ("empty", None)])

    def begin(self):
        """Writes a transaction and leaves it open. Batches with each codec follow it."""
        self.transactional.begin_transaction()
        for producer in (self.transactional, *self._plain):
            self._send(producer)
            expect_equal(producer.flush(120), 0, "the number of unsent records")

    def write(self):
        for end in (self.transactional.commit_transaction, self.transactional.abort_transaction):
            self.begin()
            end(120)


def _delete_records(source, offset):
    leader = topics.partitions(source, "events")[0]["leader_id"]
    response = topics.call(source, leader, "delete_records", 2, timeout=30000, topics=[
        {"name": "events", "partitions": [{"partition_index": 0, "offset": offset}]}])
    expect_equal(response["topics"][0]["partitions"][0]["low_watermark"], offset, "the log start")


def _contents(cluster, topic):
    with contextlib.ExitStack() as stack:
        return [[(it.offset(), it.timestamp(), it.key(), it.value(), it.headers()) for it in messages]
                for messages in TopicReader(cluster, stack, topic).read_to_end()]


def _prepare(source):
    for topic, settings in _TOPICS.items():
        topics.create(source, topic, _PARTITIONS, settings=settings)
    load = _Load(source)
    wait_until(lambda: load.write() or all(
        len(table) < len(events) / 2 for table, events
        in zip(_contents(source, "table"), _contents(source, "events"))), "Kafka compacts", 180)
    _delete_records(source, 7)
    return load


def _kill_leader(cluster, load):
    """Kills a leader during a transaction. The harness asks broker 1, so that one stays."""
    broker = max(it["leader_id"] for it in topics.partitions(cluster, "events"))
    assert broker != 1, "broker 1 leads all partitions"
    load.begin()
    cluster.kill(broker)
    load.transactional.commit_transaction(120)
    load.write()
    return broker


def _latest(records):
    """Returns the records that no compaction may remove."""
    return sorted({record[2]: record for record in records}.values())


def _compare(source, copy):
    count = 0
    for topic in _TOPICS:
        for partition, sides in enumerate(zip(_contents(copy, topic), _contents(source, topic))):
            expect_records(*map(_latest if topic == "table" else list, sides), f"{topic}-{partition}")
            count += len(sides[0])
    return count


def killed_leaders(session, source, copy, _):
    load = _prepare(source)
    session.programs.output([*copy.command(), "link", "check", "--from", source.bootstrap])
    link = Link(session, source, copy, "faults", "|".join(_TOPICS))
    for victims in ([copy], [source], [copy, source]):
        dead = [(cluster, _kill_leader(cluster, load)) for cluster in victims]
        link.wait_for("events")
        for cluster, broker in dead:
            cluster.restart(broker)
            topics.wait_until_in_sync(cluster)
            topics.call(cluster, 1, "elect_leaders", 2, topic_partitions=None, timeout=30000)
            wait_until(lambda at=cluster, it=broker: topics.led_by(at, "events", it),
                       f"broker {broker} leads again")
        load.write()

    _delete_records(source, 52)
    wait_until(lambda: _contents(copy, "events")[0][0][0] >= 52, "the log start follows the source")
    topics.ask_coordinator(source, "billing", "offset_commit", 8, topics=[
        {"name": "events", "partitions": [{"partition_index": 0, "committed_offset": 60}]}])
    stable = topics.end_offset(source, "events")
    load.begin()
    expect_in("transaction", link.obstacles("promote"))
    expect_equal(topics.end_offset(copy, "events"), stable, "the end during an open transaction")
    load.transactional.commit_transaction(120)
    link.run("verify")
    link.run("promote")
    expect_equal(topics.committed(copy, "billing", "events"), {0: 60}, "the offsets of the group")
    return f"{_compare(source, copy)} records"

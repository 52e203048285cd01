"""Questions about Produce and InitProducerId."""

import struct
import zlib

from kafka_format import CODECS, crc32c, encode_batch, encode_record
from waiting import wait_until

from .interview import T0, batch, fetch_request, now_ms, offsets_request, produce_request, record

# Positions in the header of a record batch.
_MAGIC, _CRC, _ATTRIBUTES, _LAST_DELTA = 16, 17, 21, 23
_MAX_TIMESTAMP, _COUNT, _RECORDS = 35, 57, 61


def _sealed(data):
    """Corrects the length and the checksum of a batch."""
    return (data[:8] + struct.pack(">i", len(data) - 12) + data[12:_CRC]
            + struct.pack(">I", crc32c(data[_ATTRIBUTES:])) + data[_ATTRIBUTES:])


def _patched(data, at, layout, value):
    return _sealed(data[:at] + struct.pack(layout, value) + data[at + struct.calcsize(layout):])


def _old_message(magic):
    body = struct.pack(">bb", magic, 0) + (struct.pack(">q", T0) if magic else b"")
    body += struct.pack(">ii", -1, 100) + bytes(100)
    return struct.pack(">qiI", 0, len(body) + 4, zlib.crc32(body)) + body


def requests(it):
    topic = it.topic()
    for version in (3, 5, 7, 8, 9, 10, 12, 13):
        it.ask(f"v{version}", "produce", version, **produce_request(it, topic, batch(0, 1)))
        it.ask(f"v{version} unknown topic", "produce", version,
               **produce_request(it, it.name("none"), batch()))
    for question, partition in (("unknown partition", 1), ("negative partition", -1)):
        it.ask(question, "produce", 12, **produce_request(it, topic, batch(), partition))
    for name in ("", "a b"):
        it.ask(f"topic named '{name}'", "produce", 12, **produce_request(it, name, batch()))
    for acks in (1, 2, -2):
        it.ask(f"acks {acks}", "produce", 12, **produce_request(it, topic, batch(), acks=acks))
    for timeout in (0, -1):
        it.ask(f"timeout {timeout}", "produce", 12,
               **produce_request(it, topic, batch(), timeout=timeout, acks=1))
    it.ask("no topics", "produce", 12, acks=1)
    it.ask("no partitions", "produce", 12, acks=1, topic_data=[{"name": topic}])
    it.ask("good and unknown partition", "produce", 12, acks=1, timeout=30000, topic_data=[
        {"name": topic, "partition_data": [{"index": i, "records": batch()} for i in (0, 5)]}])
    for question, partition in (("acks 0", 0), ("acks 0 with an error", 9)):
        connection = it.connect()
        connection.send("produce", 12, **produce_request(it, topic, batch(), partition, acks=0))
        it.note(question, connection.call("list_offsets", 7, **offsets_request(topic, -2)))
    connection = it.connect()
    pending = [connection.send("produce", 12, **produce_request(it, topic, batch()))
               for _ in range(3)]
    pending.append(connection.send("list_offsets", 7, **offsets_request(topic, -1)))
    it.note("pipelined", {str(i): receive() for i, receive in enumerate(pending)})


def batches(it):
    good = batch(0, 1, 2)

    def with_deltas(*deltas):
        return _sealed(good[:_RECORDS] + b"".join(encode_record(record(), d, T0) for d in deltas))

    cases = {
        **{f"codec {codec}": batch(0, 5, 2, codec=codec) for codec in CODECS},
        **{f"damaged {codec}": batch(codec=codec, packed=b"not compressed" * 3)
           for codec in CODECS if codec != "none"},
        "empty": b"",
        "short header": good[:30],
        "truncated": good[:-1],
        "bytes after the batch": good + b"xyz",
        "two batches": good + good,
        "wrong checksum": good[:-1] + b"\1",
        "format 0": _old_message(0),
        "format 1": _old_message(1),
        "format 3": _patched(good, _MAGIC, ">b", 3),
        "negative length": good[:8] + struct.pack(">i", -1) + good[12:],
        "unknown codec": _patched(good, _ATTRIBUTES, ">h", 5),
        "append time flag": _patched(good, _ATTRIBUTES, ">h", 8),
        "transactional flag": _patched(good, _ATTRIBUTES, ">h", 16),
        "control flag": _patched(good, _ATTRIBUTES, ">h", 32),
        "unused flag": _patched(good, _ATTRIBUTES, ">h", 256),
        "base offset 7": batch(base_offset=7),
        "leader epoch 9": batch(leader_epoch=9),
        "count too high": _patched(good, _COUNT, ">i", 4),
        "count too low": _patched(good, _COUNT, ">i", 2),
        "no records": _patched(_patched(good[:_RECORDS], _COUNT, ">i", 0), _LAST_DELTA, ">i", -1),
        "wrong last offset": _patched(good, _LAST_DELTA, ">i", 7),
        "record missing": with_deltas(0, 1),
        "gap in offsets": with_deltas(0, 2, 3),
        "greatest timestamp too low": _patched(good, _MAX_TIMESTAMP, ">q", -1),
        "greatest timestamp too high": _patched(good, _MAX_TIMESTAMP, ">q", T0 + 99),
        "no timestamp": encode_batch([record(-1)]),
        "negative timestamp": encode_batch([record(-5)]),
        "far future": encode_batch([record(), record(4_000_000_000_000)]),
        "null value and headers": encode_batch([record(value=None, headers=[(b"", None)])]),
        "null header key": encode_batch([record(headers=[(None, b"v")])]),
        "producer without sequence": batch(producer=(5, 0, -1)),
        "producer without epoch": batch(producer=(5, -1, 0)),
    }
    topic = it.topic(partitions=len(cases) + 1)
    for partition, (question, records) in enumerate(cases.items()):
        it.note(question, {
            "produce": it.call("produce", 12, **produce_request(it, topic, records, partition)),
            "stored": it.call("fetch", 12, **fetch_request(it, topic, {partition: 0}))[
                "responses"][0]["partitions"][0]})
    it.ask("zstd in v6", "produce", 6,
           **produce_request(it, topic, batch(codec="zstd"), len(cases)))


def rules_of_topics(it):
    def case(question, settings, *sent):
        topic = it.topic(question.replace(" ", "-"), settings=settings)
        it.note(question, {
            **{str(i): it.call("produce", 12, **produce_request(it, topic, records))
               for i, records in enumerate(sent)},
            "stored": it.call("fetch", 12, **fetch_request(it, topic, {0: 0}))})

    large = encode_batch([record(value=bytes(100))])
    case("size limit", {"max.message.bytes": str(len(large))}, large,
         encode_batch([record(value=bytes(101))]),
         encode_batch([record(value=bytes(5000))], codec="gzip"))
    case("compacted without key", {"cleanup.policy": "compact"},
         encode_batch([record(key=b"k"), record(), record()]), encode_batch([record(key=b"")]))
    case("append time", {"message.timestamp.type": "LogAppendTime"}, batch(0, 1),
         batch(0, 1, codec="gzip"))
    case("too old", {"message.timestamp.before.max.ms": "3600000"},
         encode_batch([record(now_ms()), record()]), encode_batch([record(now_ms())]))
    case("compression of the topic", {"compression.type": "producer"}, batch(codec="lz4"))
    case("too few replicas", {"min.insync.replicas": "2"}, batch())


def idempotence(it):
    def new_producer(question, version=4, **fields):
        response = it.call("init_producer_id", version, transactional_id=None, **fields)
        it.note(question, {**response, "producer_id": response["producer_id"] >= 0})
        return response["producer_id"]

    def send(question, epoch, sequence, count=1):
        it.ask(question, "produce", 12, **produce_request(
            it, topic, batch(*range(count), producer=(producer, epoch, sequence))))

    topic = it.topic()
    wait_until(
        lambda: it.call("init_producer_id", 4, transactional_id=None)["error_code"] == "NONE",
        "the broker has producer ids")
    new_producer("v0", 0)
    producer = new_producer("new producer")
    new_producer("next epoch", producer_id=producer, producer_epoch=0)
    new_producer("id without epoch", producer_id=producer)
    it.ask("empty transactional id", "init_producer_id", 4, transactional_id="")
    for question, *arguments in (
            ("first", 0, 0, 2), ("repeated", 0, 0, 2), ("overlapping", 0, 1, 2),
            ("repeated but shorter", 0, 0), ("gap", 0, 3),
            *((f"sequence {i}", 0, i) for i in range(2, 8)), ("fifth last repeated", 0, 3),
            ("sixth last repeated", 0, 2), ("new epoch not from 0", 1, 8), ("new epoch", 1, 0),
            ("old epoch", 0, 8), ("old epoch repeated", 0, 7), ("epoch skipped", 5, 0)):
        send(question, *arguments)
    it.call("delete_records", 2, timeout=30000,
            topics=[{"name": topic, "partitions": [{"partition_index": 0, "offset": -1}]}])
    send("repeated after deletion", 5, 0)
    send("next after deletion", 5, 1)
    # Conclave is strict for a while on a connection on which it has refused a first batch.
    it.use_broker(1)
    producer += 1_000_000
    send("unknown producer not from 0", 0, 2**31 - 2)
    send("sequence wraps", 0, 2**31 - 1, 2)
    send("after the wrap", 0, 1)
    producer += 1
    topic = it.topic("empty")
    send("empty partition not from 0", 0, 7)


SCRIPTS = [requests, batches, rules_of_topics, idempotence]

"""Records that are sent together."""

from __future__ import annotations

import struct
from concurrent.futures import Future
from dataclasses import dataclass, field

from conclave._produce.crc32c import crc32c
from conclave.errors import ConclaveError
from conclave.records import RecordMetadata, TopicPartition

# The header of a record batch in Kafka's v2 format; common/record/batch_header.h describes it.
_BEFORE_CRC = struct.Struct(">qiib")
_AFTER_CRC = struct.Struct(">hiqqqhii")
# `length` does not include the base offset and itself.
_OVERHEAD = 12
_MAGIC = 2
_SEQUENCES = 1 << 31


@dataclass(frozen=True)
class ProducerIdentity:
    """The identity of an idempotent producer (KIP-98). Sequence numbers start at 0 in each
    epoch."""
    id: int
    epoch: int


NO_IDENTITY = ProducerIdentity(-1, -1)


class PendingRecord:
    """A record that the producer has accepted, and the future for its result."""
    __slots__ = ("partition", "key", "value", "headers", "timestamp", "sent_at", "generation",
                 "size", "future")

    def __init__(self, partition: int | None, key: bytes | None, value: bytes | None,
                 headers: tuple[tuple[str, bytes | None], ...], timestamp: int,
                 sent_at: float) -> None:
        self.partition = partition
        self.key = key
        self.value = value
        self.headers = headers
        self.timestamp = timestamp
        self.sent_at = sent_at
        self.generation = 0
        # The size in the producer's buffer, with the overhead of this object.
        self.size = 96 + len(key or b"") + len(value or b"") + sum(
            len(name) + len(text or b"") + 16 for name, text in headers)
        self.future: Future[RecordMetadata] = Future()
        # The program cannot take the record back, so Future.cancel() must return False.
        self.future.set_running_or_notify_cancel()


@dataclass(eq=False)
class Batch:
    """Records of one partition that are sent together."""
    created: float
    deadline: float
    records: list[PendingRecord] = field(default_factory=list)
    size: int = 0
    identity: ProducerIdentity | None = None
    """The identity with which the batch is sent; None before the first attempt."""
    base_sequence: int = -1
    uncertain: bool = False
    """True if the outcome of an attempt is unknown, so the batch may be stored."""
    leader_epoch: int = -1
    """The epoch of the leader to which the batch was last sent."""
    last_error: ConclaveError | None = None
    """The error of the last attempt with an unknown outcome. If there was none, the error of the
    last attempt."""

    def add(self, record: PendingRecord) -> None:
        self.records.append(record)
        self.size += record.size

    def split(self) -> tuple[Batch, Batch]:
        """Returns two batches with half of the records each."""
        halves = Batch(self.created, self.deadline), Batch(self.created, self.deadline)
        middle = len(self.records) // 2
        for index, record in enumerate(self.records):
            halves[index >= middle].add(record)
        return halves

    def next_sequence(self) -> int:
        """Returns the sequence number after the last record. 0 follows the greatest number."""
        return (self.base_sequence + len(self.records)) % _SEQUENCES

    def encode(self) -> bytes:
        """Returns the batch in Kafka's v2 format."""
        identity = self.identity or NO_IDENTITY
        first = self.records[0].timestamp
        count = len(self.records)
        body = bytearray(_AFTER_CRC.pack(
            0, count - 1, first, max(record.timestamp for record in self.records), identity.id,
            identity.epoch, self.base_sequence, count))
        for index, record in enumerate(self.records):
            encoded = _encode_record(record, index, record.timestamp - first)
            body += _varint(len(encoded))
            body += encoded
        length = _BEFORE_CRC.size + 4 + len(body) - _OVERHEAD
        return b"".join((_BEFORE_CRC.pack(0, length, -1, _MAGIC),
                         crc32c(body).to_bytes(4, "big"), body))

    def succeed(self, partition: TopicPartition, base_offset: int, duplicate: bool,
                log_append_time: int = 0) -> None:
        """Sets the results of all records, in their order. `log_append_time` is 0 unless the leader
        has replaced their timestamps."""
        for index, record in enumerate(self.records):
            offset = base_offset + index if base_offset >= 0 else -1
            record.future.set_result(
                RecordMetadata(*partition, offset, log_append_time or record.timestamp, duplicate))

    def fail(self, error: ConclaveError) -> None:
        for record in self.records:
            record.future.set_exception(error)


def _varint(value: int) -> bytes:
    """Encodes a signed integer like protobuf's sint64."""
    value = value << 1 if value >= 0 else (-value << 1) - 1
    if value < 0x80:
        return _ONE_BYTE[value]
    encoded = bytearray()
    while value >= 0x80:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


_ONE_BYTE = [bytes((value,)) for value in range(0x80)]
_NULL = _varint(-1)


def _encode_bytes(data: bytes | None) -> bytes:
    return _NULL if data is None else _varint(len(data)) + data


def _encode_record(record: PendingRecord, index: int, timestamp_delta: int) -> bytes:
    parts = [b"\0", _varint(timestamp_delta), _varint(index), _encode_bytes(record.key),
             _encode_bytes(record.value), _varint(len(record.headers))]
    for name, value in record.headers:
        parts += _encode_bytes(name.encode()), _encode_bytes(value)
    return b"".join(parts)

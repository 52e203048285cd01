"""Records that are sent together."""

from __future__ import annotations

import struct
from dataclasses import dataclass, field
from typing import Any, Sequence

from crc32c import crc32c

from conclave._produce.compression import NO_COMPRESSION, Codec
from conclave._produce.encoding import VARINT
from conclave._produce.pending_record import PendingRecord
from conclave.errors import ConclaveError

# The header of a record batch in Kafka's v2 format; common/data/record/batch_header.h describes it.
_UP_TO_CRC = struct.Struct(">qiibI")
_AFTER_CRC = struct.Struct(">hiqqqhii")
# `length` does not include the base offset and itself.
_OVERHEAD = 12
_MAGIC = 2
_TRANSACTIONAL = 0x10
_SEQUENCES = 1 << 31


@dataclass(frozen=True)
class ProducerIdentity:
    """The identity of an idempotent producer (KIP-98). Sequence numbers start at 0 in each
    epoch."""
    id: int
    epoch: int


NO_IDENTITY = ProducerIdentity(-1, -1)


@dataclass
class Remainder:
    """What becomes of a batch that a broker has refused."""
    batches: list[Batch]
    """The records to send again, in their order."""
    refused: list[tuple[list[PendingRecord], ConclaveError]]


@dataclass(eq=False)
class Batch:
    """Records of one partition that are sent together."""
    created: float
    deadline: float
    records: list[PendingRecord] = field(default_factory=list)
    size: int = 0
    sealed: bool = False
    """True if the batch takes no more records."""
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
    refused_records: Sequence[Any] = ()
    """The RefusedRecords messages in the answer to the last attempt."""
    held_back: list[Remainder] = field(default_factory=list)
    """The other records of the larger batches of which this one is the first part, if one of those
    may be stored. They wait for the outcome of this batch."""

    def add(self, record: PendingRecord) -> None:
        self.records.append(record)
        self.size += record.size

    def with_records(self, records: list[PendingRecord]) -> Batch:
        """Returns a sealed batch with these records and the deadline of this batch."""
        return Batch(self.created, self.deadline, records, sum(record.size for record in records),
                     sealed=True)

    def next_sequence(self) -> int:
        """Returns the sequence number after the last record. 0 follows the greatest number."""
        return (self.base_sequence + len(self.records)) % _SEQUENCES

    def encode(self, codec: Codec = NO_COMPRESSION, transactional: bool = False) -> bytes:
        """Returns the batch in Kafka's v2 format."""
        first = greatest = last = self.records[0].timestamp
        front = b"\0\0"  # The attributes and the timestamp delta of a record.
        parts: list[bytes] = []
        for index, record in enumerate(self.records):
            if record.timestamp != last:
                last = record.timestamp
                greatest = max(greatest, last)
                front = b"\0" + VARINT[last - first]
            head = front + VARINT[index]
            parts += VARINT[len(head) + len(record.content)], head, record.content
        body = codec.compress(b"".join(parts))
        identity = self.identity or NO_IDENTITY
        count = len(self.records)
        attributes = codec.number | (_TRANSACTIONAL if transactional else 0)
        header = _AFTER_CRC.pack(attributes, count - 1, first, greatest, identity.id,
                                 identity.epoch, self.base_sequence, count)
        length = _UP_TO_CRC.size + len(header) + len(body) - _OVERHEAD
        crc = crc32c(body, crc32c(header))
        return b"".join((_UP_TO_CRC.pack(0, length, -1, _MAGIC, crc), header, body))

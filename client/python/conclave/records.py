"""The values that programs exchange with the clients."""

from __future__ import annotations

import datetime
from dataclasses import dataclass
from typing import Literal, Mapping, NamedTuple, Sequence, Union

from conclave.errors import ConclaveError

Headers = Union[Sequence[tuple[str, Union[bytes, None]]], Mapping[str, Union[bytes, None]], None]
"""The headers of a record: names and values. A name may occur more than once."""


class TopicPartition(NamedTuple):
    """One partition of a topic. Partitions are numbered from 0."""
    topic: str
    partition: int

    def __str__(self) -> str:
        return f"{self.topic}-{self.partition}"


@dataclass(frozen=True, slots=True)
class Record:
    """A record that a consumer has read. An absent key or value (None) differs from an empty
    one."""
    topic: str
    partition: int
    offset: int
    timestamp: int
    """Milliseconds since 1970."""
    key: bytes | None
    value: bytes | None
    headers: tuple[tuple[str, bytes | None], ...] = ()


@dataclass(frozen=True, slots=True)
class RecordMetadata:
    """Where a record is stored."""
    topic: str
    partition: int
    offset: int
    """-1 if the offset is unknown, which is always so with acks=0."""
    timestamp: int
    """Milliseconds since 1970."""
    duplicate: bool = False
    """True if an earlier attempt, whose answer was lost, had already stored the record."""


Start = Union[Literal["earliest", "latest"], int, datetime.datetime]
"""Where to start reading: at the first record, after the last one, at an offset, or at the first
record that is not older than a time."""

ResetPolicy = Union[Literal["earliest", "latest", "none"], datetime.timedelta]
"""Decides where to continue if there is no position, or if the position is beyond the end of the
log. A timedelta means: at records of this age. With "none", the consumer raises an error."""


@dataclass(frozen=True)
class ConsumerEvent:
    """A change of a consumer's position that the program did not ask for."""
    kind: Literal["reset", "skipped", "truncated", "trouble"]
    """reset: the reset policy chose the position `to_offset`.
    skipped: the records from `from_offset` to `to_offset` were deleted before they were read.
    truncated: the log lost records after an unclean election. The consumer went back to
    `to_offset`, up to which the log is unchanged.
    trouble: an error; the consumer tries again."""
    partition: TopicPartition
    from_offset: int = -1
    to_offset: int = -1
    error: ConclaveError | None = None


@dataclass(frozen=True)
class GroupEvent:
    """A change of a group member's partitions."""
    kind: Literal["assigned", "revoked", "lost", "trouble"]
    """assigned: the member reads these partitions from now on.
    revoked: the member has given up these partitions, after it committed their offsets.
    lost: the member is no longer in the group and cannot commit offsets of these partitions. It
    joins again.
    trouble: a commit or the start of a partition failed, or a subscribed topic does not exist; the
    member tries again."""
    partitions: tuple[TopicPartition, ...] = ()
    reason: str = ""
    error: ConclaveError | None = None

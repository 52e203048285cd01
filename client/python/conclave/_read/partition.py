"""The state of a partition that a consumer reads."""

from __future__ import annotations

import enum
import itertools
import time
from collections import deque
from dataclasses import dataclass, field
from typing import Any

from conclave._base.backoff import Backoff
from conclave._read.replica_choice import ReplicaChoice
from conclave.errors import ConclaveError
from conclave.records import Record, Start, TopicPartition

# The memory that a record needs in addition to its key and value.
_RECORD_OVERHEAD = 200
# By default, a leader that is cut off stops serving its partition after 6 s.
_MAX_WAIT_FOR_NEWER_LEADER = 10.0


def _size(record: Record) -> int:
    size = _RECORD_OVERHEAD + len(record.key or b"") + len(record.value or b"")
    for key, value in record.headers:
        size += _RECORD_OVERHEAD + len(key) + len(value or b"")
    return size


class State(enum.Enum):
    NEEDS_POSITION = 1
    LOOKING_UP = 2
    READING = 3
    FAILED = 4


@dataclass(eq=False)
class ReadPartition:
    """The position of a partition, and the records that were fetched but not returned yet."""
    name: TopicPartition
    start: Start | None
    """Where to start; None if the reset policy decides."""
    start_epoch: int = -1
    """The leader epoch that belongs to `start` if that is an offset; -1 if it is unknown."""
    state: State = State.NEEDS_POSITION
    topic_id: bytes = b""
    """The id of the topic for which the position is valid; empty until the topic was found."""
    generation: int = 0
    """Increases when the position is set or checked, and after an error. Answers to requests of an
    older generation are ignored."""
    position: int = -1
    """The offset of the next record that poll() returns."""
    fetch_offset: int = -1
    """The offset of the next record that the consumer fetches."""
    epoch: int = -1
    """The leader epoch whose log is known to contain the position; -1 if it is unknown."""
    epoch_ahead_since: float | None = None
    """The time since which `epoch` has been newer than the leader epoch in the metadata."""
    checking: bool = False
    """True while the consumer asks the leader whether its log contains the position."""
    paused: bool = False
    high_watermark: int | None = None
    reset_from: int = -1
    reset_reason: ConclaveError | None = None
    resetting: bool = False
    """True while the reset policy determines a new position."""
    not_before: float = 0.0
    """No request may be sent before this time."""
    pause: Backoff = field(default_factory=lambda: Backoff(0.02, 1.0))
    replica: ReplicaChoice = field(default_factory=ReplicaChoice)
    refused_since: float | None = None
    """The time since which the leader has answered only with errors that retries may not solve."""
    failure: ConclaveError | None = None
    """The error that poll() raises after it has returned all fetched records."""
    records: deque[Record] = field(default_factory=deque)
    bytes: int = 0
    answered_at: float | None = field(default_factory=time.monotonic)
    """When a leader last answered a fetch, or the consumer last needed no answer. None after the
    consumer has reported that no leader answers."""

    def must_wait_for_newer_leader(self, leader_epoch: int, now: float) -> bool:
        """Returns true if a newer leader has confirmed the position, so the metadata is outdated.
        The wait has a limit, because an offset from another cluster or from an earlier topic can
        have an epoch that no leader ever reaches."""
        if self.epoch <= leader_epoch:
            self.epoch_ahead_since = None
            return False
        if self.epoch_ahead_since is None:
            self.epoch_ahead_since = now
        return now < self.epoch_ahead_since + _MAX_WAIT_FOR_NEWER_LEADER

    def set_position(self, position: int, epoch: int) -> None:
        """Continues at `position`, and drops the fetched records."""
        self.state = State.READING
        self.position = self.fetch_offset = position
        self.epoch = epoch
        self.checking = False
        self.resetting = False
        self.failure = None
        self.generation += 1
        self.drop_records()

    def lose_position(self, why: ConclaveError) -> None:
        """Removes the position. The partition gets a new one when the bounds of the log are
        known."""
        self.reset_from = self.position if self.state is State.READING else -1
        self.reset_reason = why
        self.resetting = self.resetting or self.state is State.READING
        self.state = State.NEEDS_POSITION
        self.epoch = -1
        self.checking = False
        self.generation += 1
        self.drop_records()

    def fail(self, error: ConclaveError) -> None:
        """Stops reading the partition until the program decides."""
        self.state = State.FAILED
        self.failure = error
        self.generation += 1

    def drop_records(self) -> None:
        self.records.clear()
        self.bytes = 0

    def add(self, records: Any, next_offset: int) -> None:
        """Adds fetched records. `next_offset` is the offset after them."""
        for record in records:
            if record.offset < self.fetch_offset:
                continue
            added = Record(
                self.name.topic, self.name.partition, record.offset, record.timestamp_ms,
                record.key if record.HasField("key") else None,
                record.value if record.HasField("value") else None,
                tuple((header.key, header.value if header.HasField("value") else None)
                      for header in record.headers))
            self.records.append(added)
            self.bytes += _size(added)
            self.fetch_offset = record.offset + 1
        self.fetch_offset = max(self.fetch_offset, next_offset)
        if not self.records:
            self.position = self.fetch_offset

    def peek(self, count: int) -> list[Record]:
        """Returns the next records, up to `count`."""
        return list(itertools.islice(self.records, count))

    def advance(self, count: int) -> None:
        """Removes the next `count` records, and moves the position behind them."""
        taken = [self.records.popleft() for _ in range(count)]
        self.bytes -= sum(map(_size, taken))
        self.position = taken[-1].offset + 1 if self.records else self.fetch_offset

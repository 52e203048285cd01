"""Collects records into batches."""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field
from typing import Callable, Iterable

from conclave._base.signal import Signal
from conclave._produce.batch import Batch
from conclave._produce.numbering import PartitionNumbering
from conclave._produce.partitioner import StickyPartitioner, partition_for_key
from conclave._produce.pending_record import PendingRecord
from conclave.records import TopicPartition


@dataclass(eq=False)
class Lane:
    """The records of one partition that have no result yet. New records go to the last batch."""
    partition: TopicPartition
    batches: deque[Batch] = field(default_factory=deque)
    in_flight: Batch | None = None
    """The batch that the sender delivers now. It comes before `batches`."""
    active: bool = False
    """True while the sender has a task for this partition."""
    hurry: Signal = field(default_factory=Signal)
    numbering: PartitionNumbering = field(default_factory=PartitionNumbering)


@dataclass(eq=False)
class _Topic:
    lanes: list[Lane] = field(default_factory=list)
    count: int = 0
    """The number of partitions; 0 if it is unknown. There may be more lanes, if the topic was
    deleted and created again with fewer partitions."""
    available: list[int] = field(default_factory=list)
    waiting: deque[PendingRecord] = field(default_factory=deque)
    """Records whose partition is not known to exist."""
    sticky: StickyPartitioner = field(default_factory=StickyPartitioner)


@dataclass(frozen=True)
class AccumulatorOptions:
    batch_bytes: int
    linger: float
    delivery_timeout: float


class RecordAccumulator:
    """The records that the producer has accepted. Belongs to the thread of the client's loop.

    `news` is called if the sender must do something: with a lane that has a new batch, or with the
    name of a topic whose partitions are unknown."""

    def __init__(self, options: AccumulatorOptions, news: Callable[[Lane | str], None]) -> None:
        self._options = options
        self._news = news
        self._topics: dict[str, _Topic] = {}
        self._hurrying = 0

    def append(self, record: PendingRecord) -> None:
        """Adds a record to a batch, or lets it wait for the partitions of its topic."""
        topic = self._topics.get(record.topic) or self._topic(record.topic)
        index = record.partition
        if (index or 0) >= topic.count:
            topic.waiting.append(record)
            if len(topic.waiting) == 1:
                self._news(record.topic)
            return
        limit = self._options.batch_bytes
        if index is None:
            index = (topic.sticky.choose(topic.available, record.size, limit)
                     if record.key is None else partition_for_key(record.key, topic.count))
        lane = topic.lanes[index]
        last = lane.batches[-1] if lane.batches else None
        if last is not None and last.size + record.size <= limit and not last.sealed:
            last.add(record)
        else:
            lane.batches.append(Batch(record.sent_at,
                                      record.sent_at + self._options.delivery_timeout,
                                      [record], record.size))
            self._news(lane)

    def begin_hurry(self) -> None:
        """Lets no batch wait for more records until end_hurry()."""
        self._hurrying += 1
        for lane in self.lanes():
            if lane.batches:
                self._news(lane)

    def end_hurry(self) -> None:
        self._hurrying -= 1

    def set_partitions(self, name: str, count: int, available: list[int],
                       known_at: float) -> list[PendingRecord]:
        """Sets the partitions of a topic, and routes the records that wait for them. `available`
        has the partitions with a leader. Returns the records that name a partition which did not
        exist at `known_at`, after they were sent."""
        topic = self._topic(name)
        while len(topic.lanes) < count:
            topic.lanes.append(Lane(TopicPartition(name, len(topic.lanes))))
        topic.count = count
        topic.available = available or list(range(count))
        misdirected = []
        waiting, topic.waiting = topic.waiting, deque()
        for record in waiting:
            if (record.partition or 0) < count:
                self.append(record)
            elif record.sent_at < known_at:
                misdirected.append(record)
            else:
                topic.waiting.append(record)
        return misdirected

    def oldest_waiting(self, name: str) -> float | None:
        """Returns the time of the oldest record that waits for the partitions of a topic."""
        waiting = self._topic(name).waiting
        return waiting[0].sent_at if waiting else None

    def take_waiting(self, name: str, sent_until: float) -> list[PendingRecord]:
        """Removes and returns the waiting records that were sent up to this time."""
        waiting = self._topic(name).waiting
        taken = []
        while waiting and waiting[0].sent_at <= sent_until:
            taken.append(waiting.popleft())
        return taken

    def take(self, lane: Lane, now: float) -> Batch | float | None:
        """Removes and returns the first batch if it is ready. Otherwise returns the seconds until
        then, or None if there is no batch."""
        if not lane.batches:
            return None
        first = lane.batches[0]
        left = first.created + self._options.linger - now
        full = len(lane.batches) > 1 or first.size >= self._options.batch_bytes
        if left <= 0 or full or self._hurrying > 0 or first.sealed:
            return lane.batches.popleft()
        return left

    def put_first(self, lane: Lane, batches: Iterable[Batch]) -> None:
        """Adds batches before all others."""
        lane.batches.extendleft(reversed(list(batches)))

    def clear(self) -> None:
        """Forgets all records and their sequence numbers."""
        self._topics = {}

    def topics(self) -> list[str]:
        return list(self._topics)

    def lanes(self) -> list[Lane]:
        return [lane for topic in self._topics.values() for lane in topic.lanes]

    def _topic(self, name: str) -> _Topic:
        if name not in self._topics:
            self._topics[name] = _Topic()
        return self._topics[name]

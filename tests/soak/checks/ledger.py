"""Compares the records that consumers get from a topic with those that producers have sent."""

import collections
import dataclasses
import enum
import math
import threading
from typing import Optional

Record = collections.namedtuple("Record", "partition offset key value")
Outcome = enum.Enum("Outcome", "UNKNOWN ACKNOWLEDGED UNCOMMITTED")


def name_of(key, value):
    """Returns the unique name of a record. A value begins with it, and a key has one tombstone."""
    return f"the tombstone of {key}" if value is None else value.partition(" ")[0]


@dataclasses.dataclass(slots=True, eq=False)
class Write:
    """A record that a producer has been given. Its producer sets `outcome` and `offset`."""
    producer: str
    partition: int
    key: str
    time: float = 0
    idempotent: bool = True
    # A record of a transaction is UNCOMMITTED until the producer begins to commit.
    outcome: Outcome = Outcome.UNKNOWN
    offset: Optional[int] = None
    transaction: Optional[str] = None
    name: str = ""
    digest: int = 0
    is_tombstone: bool = False


class Ledger:
    """Calls `fail(kind, text)` for the first violation of each kind. Thread-safe."""

    def __init__(self, fail, keeps_all=True):
        self._fail, self._keeps_all = fail, keeps_all
        self._lock = threading.Lock()
        self._failed_kinds = set()
        # By name, in the order in which they were sent.
        self.writes = {}
        # The write at each pair of partition and offset that anybody has read.
        self._log = {}
        self._read_by_group = collections.defaultdict(set)
        self._positions = collections.Counter()
        self._starts = collections.Counter()

    def add_write(self, write, value):
        write.name, write.is_tombstone = name_of(write.key, value), value is None
        write.digest = hash((write.partition, write.key, value))
        with self._lock:
            self.writes[write.name] = write

    def add_reads(self, consumer, group, records):
        with self._lock:
            for record in records:
                self._add_read(consumer, group, record)

    def start_group_at(self, group, offsets):
        """Expects a new group to begin at these offsets, by partition."""
        for partition, offset in offsets.items():
            self._starts[group, partition] = offset

    def position(self, group, partition):
        """Returns the offset after the highest one that the group has read."""
        return self._positions[group, partition]

    def has_read_key(self, key):
        with self._lock:
            return any(write.key == key for write in reversed(self._log.values()))

    def count_removed(self, final):
        """Returns the number of records that somebody has read, but that are not in `final`."""
        return len(self._log.keys() - {it[:2] for it in final})

    def writes_before(self, final):
        """Returns the writes that may have been before the first record of their partition in `final`."""
        starts = {it.partition: it.offset for it in reversed(final)}
        stored = {name_of(it.key, it.value) for it in final}
        before, begun = set(), set()
        for write in self.writes.values():
            if write.name in stored and write.outcome is Outcome.ACKNOWLEDGED:
                begun.add((write.producer, write.partition))
            if (write.producer, write.partition) not in begun and (
                    write.offset is None or write.offset < starts.get(write.partition, math.inf)):
                before.add(write)
        return before

    def fail_over(self, kept):
        """Continues in a copy that has the records `kept`. A forced promotion may have lost all others."""
        places = {it[:2] for it in kept}
        names = {name_of(it.key, it.value) for it in kept}
        for write in self.writes.values():
            if write.name not in names and write.outcome is not Outcome.UNCOMMITTED:
                write.outcome, write.transaction = Outcome.UNKNOWN, None
        self._log = {place: write for place, write in self._log.items() if place in places}
        self._read_by_group.pop(None, None)
        self._positions.clear()
        for group, read in self._read_by_group.items():
            read &= places
            for partition, offset in sorted(read):
                self._positions[group, partition] = offset + 1

    def check(self, final, may_be_deleted=lambda write: False):
        """`final` is the whole topic after all producers have ended."""
        self.add_reads("the final read", None, final)
        stored = {self._log[it[:2]] for it in final if it[:2] in self._log}
        offsets = collections.defaultdict(list)
        for (_, offset), write in sorted(self._log.items()):
            offsets[write].append(offset)
        committed = {write.transaction for write in offsets} - {None}
        for write in self.writes.values():
            if write not in stored and not may_be_deleted(write):
                self._check_absent(write, write in offsets, write.transaction in committed)
        self._check_offsets(offsets)
        self._check_groups(final)

    def _report(self, kind, text):
        if kind not in self._failed_kinds:
            self._failed_kinds.add(kind)
            self._fail(kind, text)

    def _add_read(self, consumer, group, record):
        name, place = name_of(record.key, record.value), record[:2]
        read = f"{consumer} got {name[:80]} at offset {record.offset} of partition {record.partition}"
        write = self.writes.get(name)
        if write is None or write.digest != hash((record.partition, record.key, record.value)):
            self._report("invented record", f"{read}, but nobody has sent such a record there.")
            return
        if write.outcome is Outcome.UNCOMMITTED:
            self._report("aborted record", f"{read}, but its transaction is open or aborted.")
        if self._log.setdefault(place, write) is not write:
            self._report("lost record", f"{read}, where {self._log[place].name} was before.")
        if record.offset < (start := self._starts[group, record.partition]):
            self._report("lost offset", f"{read}, although its group was set to offset {start}.")
        # A group may read records again. Replicas delete records at different times.
        position = self._positions[group, record.partition]
        is_new = place not in self._read_by_group[group]
        if record.offset < position and (group is None or (is_new and self._keeps_all)):
            self._report("reordered record", f"{read}, after its group had got offset {position - 1}.")
        self._read_by_group[group].add(place)
        self._positions[group, record.partition] = max(position, record.offset + 1)

    def _check_absent(self, write, was_read, has_committed_siblings):
        lacks = f"partition {write.partition} lacks {write.name}"
        if write.outcome is Outcome.ACKNOWLEDGED:
            where = "" if write.offset is None else f" at offset {write.offset}"
            self._report("lost record", f"{lacks}, which was acknowledged{where}.")
        elif was_read:
            self._report("lost record", f"{lacks}, which a consumer has read.")
        elif has_committed_siblings:
            self._report("lost record", f"{lacks}, but other records of its transaction were read.")

    def _check_offsets(self, offsets):
        previous = {}
        for write in filter(offsets.__contains__, self.writes.values()):
            found = f"{write.name} is at the offsets {offsets[write]} of partition {write.partition}"
            if write.idempotent and len(offsets[write]) > 1:
                self._report("doubled record", f"{found}.")
            elif write.offset is not None and write.offset not in offsets[write]:
                self._report("wrong offset", f"{found}, but was acknowledged at {write.offset}.")
            # A record whose producer has given up may still arrive after later ones.
            if write.outcome is Outcome.ACKNOWLEDGED and (write.idempotent or self._keeps_all):
                earlier = previous.get((write.producer, write.partition))
                if earlier and offsets[earlier][0] > offsets[write][0]:
                    self._report("reordered record", f"{found}, before {earlier.name}.")
                previous[write.producer, write.partition] = write

    def _check_groups(self, final):
        # A follower may remove a replaced record or a tombstone earlier than the leader does.
        latest = {it.key: it for it in final}
        for record in final if self._keeps_all else (it for it in latest.values() if it.value):
            for group, places in self._read_by_group.items():
                key = group, record.partition
                if self._starts[key] <= record.offset < self._positions[key] and record[:2] not in places:
                    self._report("skipped record", f"the group {group} has skipped offset "
                                                   f"{record.offset} of partition {record.partition}.")

"""Passes records from the program's threads to the producer's thread."""

from __future__ import annotations

from collections import deque
from typing import Any

from conclave._base.callbacks import CallbackThread
from conclave._base.event_loop import EventLoopThread
from conclave._produce.pending_record import PendingRecord


class Inbox:
    """A queue without locks, and the account of the producer's buffer.

    A record is accepted by one atomic append, so an interrupted send() has either sent its record
    or done nothing. The other attributes are hints, which each take_all() corrects."""

    loop: EventLoopThread[Any]

    def __init__(self, buffer_bytes: int, delivery_timeout: float) -> None:
        self.buffer_bytes = buffer_bytes
        self.delivery_timeout = delivery_timeout
        self.watchers = CallbackThread("conclave-producer-watchers")
        """Wakes threads in concurrent.futures.wait(), even while a callback blocks."""
        self.taken: dict[PendingRecord, None] = {}
        """The records that the producer's thread has taken, until they have a result."""
        self.used = 0
        """The size of these records."""
        self._records: deque[PendingRecord] = deque()
        self._queued_bytes = 0
        self._announced = False

    # --- For the program's threads

    def add(self, record: PendingRecord) -> bool:
        """Accepts a record, or returns false if the buffer is full. Raises ConclaveError if the
        producer is closed."""
        loop = self.loop
        if not loop.running:
            loop.start()
        if self.used + self._queued_bytes + record.size > self.buffer_bytes:
            return False
        self._queued_bytes += record.size
        self._records.append(record)
        if loop.refusal is not None and self._take_back(record):
            raise loop.refused()
        if not self._announced:
            self._announced = True
            loop.post(lambda: loop.core.take_records())
        return True

    def _take_back(self, record: PendingRecord) -> bool:
        """Returns false if the producer's thread has taken the record, and will set its result."""
        try:
            self._records.remove(record)
        except ValueError:
            return False
        return True

    # --- For the producer's thread

    def take_all(self) -> list[PendingRecord]:
        """Removes the records that are there now, in their order."""
        self._announced = False
        records = []
        try:
            for _ in range(len(self._records)):
                records.append(self._records.popleft())
        except IndexError:
            pass  # A sender has taken its record back, because the producer is closed.
        self.taken.update(dict.fromkeys(records))
        size = sum([record.size for record in records])
        self.used += size
        self._queued_bytes = max(self._queued_bytes - size, 0) if self._records else 0
        return records

    def release(self, records: list[PendingRecord]) -> None:
        """Frees the room of records that get their results."""
        for record in records:
            del self.taken[record]
            self.used -= record.size

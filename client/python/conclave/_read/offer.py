"""Passes records from the consumer's thread to the program."""

from __future__ import annotations

from typing import Iterator

from conclave._read.partition import ReadPartition
from conclave.errors import ConclaveError
from conclave.records import Record


class Offer:
    """The next records, or an error, which the program may take.

    The records stay in their partitions until the program has counted them in `received`. A call
    that is interrupted or cancelled therefore skips nothing, and records that an iteration has read
    ahead never count as read. The program counts with one assignment directly before it returns, so
    the offer needs no lock."""

    def __init__(self, one_by_one: bool = False) -> None:
        self.one_by_one = one_by_one
        """True for an iteration: the program has finished all received records but the last."""
        self.records: list[Record] = []
        self.size = 0
        """How many records the program may take. It becomes 0 if the offer is withdrawn."""
        self.received = 0
        self.error: ConclaveError | None = None
        self.error_received = False
        self._runs: list[tuple[ReadPartition, int]] = []
        self._settled = 0

    # --- For the program's threads

    def take_all(self) -> list[Record]:
        """Returns the records in a list that the program may change; none if the offer was
        withdrawn. Raises the error of the offer."""
        self.raise_error()
        # The copy comes first, so that an interruption while copying skips no record.
        records = self.records.copy()
        # Python may switch threads at a call, so none stands between the check and the assignment.
        count = len(records)
        if self.size == 0:
            return []
        self.received = count
        return records

    def raise_error(self) -> None:
        if self.error is not None:
            self.error_received = True
            raise self.error

    # --- For the consumer's thread

    def add(self, partition: ReadPartition, limit: int) -> None:
        """Adds records of a partition, until the offer has `limit` records."""
        records = partition.peek(limit - self.size)
        if records:
            self.records += records
            self.size += len(records)
            self._runs.append((partition, self.size))

    def withdraw(self) -> None:
        """Lets the program take no further records. Call settle() afterwards."""
        self.size = 0

    def settle(self) -> Iterator[tuple[Record, Record]]:
        """Moves the positions behind the records that the program has received since the last call.
        Yields the first and the last of these records in each partition."""
        received = self.received
        for partition, end in self._runs:
            end = min(end, received)
            if end > self._settled:
                first, self._settled = self._settled, end
                partition.advance(end - first)
                yield self.records[first], self.records[end - 1]

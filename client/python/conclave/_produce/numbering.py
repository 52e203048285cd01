"""The sequence numbers of an idempotent producer (KIP-98, KIP-360)."""

from __future__ import annotations

from conclave._produce.batch import Batch, ProducerIdentity


class PartitionNumbering:
    """Numbers the batches of one partition, of which one is sent at a time.

    A batch keeps its numbers when it is sent again, so that the broker recognizes a duplicate. A
    batch that is certainly not stored leaves its numbers to the next one.

    The producer needs a new epoch if the log may never get some numbers. This happens if it is
    unknown whether a failed batch is stored, or if the leader does not know the numbers before the
    batch. In a new epoch the numbers start at 0."""

    def __init__(self) -> None:
        self._identity: ProducerIdentity | None = None
        self._next = 0
        self._needs_identity = False

    def needs_new(self, current: ProducerIdentity) -> bool:
        """Returns true if the partition can continue only with another identity than `current`."""
        return self._needs_identity and self._identity == current

    def number(self, batch: Batch, current: ProducerIdentity) -> None:
        """Sets the numbers of a batch before an attempt to send it."""
        if batch.identity is not None and not self._needs_identity:
            return
        if self._identity != current:
            self._identity = current
            self._next = 0
        self._needs_identity = False
        batch.identity = current
        batch.base_sequence = self._next

    def stored(self, batch: Batch) -> None:
        """Reports that a batch is stored."""
        self._next = batch.next_sequence()

    def refused(self) -> None:
        """Reports that the leader does not accept the numbers."""
        self._needs_identity = True

    def gave_up(self, batch: Batch) -> None:
        """Reports that the batch will not be sent again, although it has no confirmed result."""
        if batch.uncertain:
            self._needs_identity = True

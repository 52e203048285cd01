"""Commits the offsets of a group member."""

from __future__ import annotations

import asyncio
import time
from dataclasses import dataclass
from typing import Any, Mapping

from conclave._base import messages
from conclave._base.channels import error_from_message
from conclave._group.coordinator import GroupCaller
from conclave._group.membership import LOSS_OF_MEMBERSHIP, Membership
from conclave._group.offsets import COMMIT_OFFSETS, raise_first_error
from conclave._read.reader import Reader
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import TopicPartition


@dataclass(eq=False)
class HeldPartition:
    """A partition that the member owns."""
    id: bytes
    """The id of the topic."""
    start: int | None = None
    """The offset at which the member starts to read; None if the reset policy decides."""
    epoch: int = -1
    """The leader epoch that belongs to `start`, or to `last` after the revocation; -1 if it is
    unknown."""
    committed: int | None = None
    """The group's committed offset; None if it has none, or if the outcome of a commit is
    unknown."""
    received: int | None = None
    """The offset after the last record that the program has received; None if it has received none
    since the position was set."""
    consumed: int | None = None
    """The offset that the member may commit: after the last consumed record, or the start position
    if no record was consumed yet."""
    chosen: int | None = None
    """The position that the reset policy chose; None after it or a later position was committed."""
    sought: int | None = None
    """The position that seek() chose; None after a commit that began later has succeeded."""
    seeks: int = 0
    """Counts the calls of seek(), so that a commit that began before one does not confirm it."""
    outstanding: bool = False
    """True if poll() returned records of the partition that do not count as consumed yet."""
    revoked: bool = False
    """True if the member must give up the partition."""
    last: int | None = None
    """The last position of a revoked partition."""
    checked: tuple[int, int] = (-1, -1)
    """The last offset that the program has chosen and a leader has confirmed, and that leader's
    epoch."""

    def to_commit(self, consumed: bool) -> int | None:
        """Returns the offset to commit; None if there is nothing new."""
        offset = self.consumed if consumed and self.consumed is not None else self.chosen
        return None if offset == self.committed and self.sought is None else offset

    def after_received(self, position: int | None) -> int | None:
        """Returns the offset after all received records, for the position of the reader."""
        # A position that the reset policy chose counts before any record was read.
        offset = self.last if self.revoked else position
        # Without a position, the partition has failed, or looks up a new one.
        return self.received if offset is None else offset

    def truncate(self, end: int) -> None:
        """Handles the loss of the records from offset `end` on."""
        # The next commit must store its leader epoch, even if the offset is the same.
        self.received = self.committed = None
        # A higher offset would skip the records that replace the lost ones.
        self.consumed, self.chosen, self.sought = (
            None if offset is None else min(offset, end)
            for offset in (self.consumed, self.chosen, self.sought))

    def is_covered_by(self, committed: int | None) -> bool:
        """Returns true if a committed offset contains the last seek() and all received records."""
        if self.sought is not None and self.sought != committed:
            return False
        return self.received is None or committed is not None and committed >= self.received


class Committer:
    """Commits the offsets of the partitions that the member owns. One commit runs at a time: of two
    parallel commits the older one could be applied last."""

    def __init__(self, caller: GroupCaller, reader: Reader) -> None:
        self.held: dict[TopicPartition, HeldPartition] = {}
        self.lock = asyncio.Lock()
        self.released_early: set[TopicPartition] = set()
        """The partitions that the member has given up while the program worked on their records."""
        self._caller = caller
        self._reader = reader
        self._generation = 0
        # Partitions that were taken away with received records or a seek() that were not committed.
        self._uncommitted: dict[TopicPartition, HeldPartition] = {}
        self._reported: dict[TopicPartition, HeldPartition] = {}
        self._loss: ConclaveError | None = None

    def release(self, name: TopicPartition) -> None:
        """Forgets a partition, which another member may own from now on."""
        held = self.held.pop(name)
        if held.outstanding:
            self.released_early.add(name)
        if not held.is_covered_by(held.committed):
            self._uncommitted[name] = held

    def drop(self, why: ConclaveError) -> None:
        """Forgets all partitions, because the member has lost them."""
        for name in list(self.held):
            self.release(name)
        self._loss = why if self._uncommitted else None
        self._generation += 1

    def raise_if_uncommitted(self) -> None:
        """Raises an error if received records or a seek() can no longer be committed."""
        self._reported = dict(self._uncommitted)
        loss = self._loss
        names = [str(name) for name, old in self._uncommitted.items()
                 if not old.is_covered_by(old.committed)
                 and not (name in self.held and old.is_covered_by(self.held[name].committed))]
        if names:
            raise ConclaveError(
                loss.code if loss else ErrorCode.STALE_MEMBER_EPOCH,
                f"the offsets of {', '.join(names)} were not committed, so the group continues at "
                "the offsets that were committed before: "
                + (loss.message if loss else
                   "a rebalance took these partitions from the member before the commit"))

    def forget_reported(self) -> None:
        """Forgets the records for which the program has got an error, because it reads on."""
        self._uncommitted = {name: held for name, held in self._uncommitted.items()
                             if self._reported.get(name) is not held}
        self._reported = {}
        if not self._uncommitted:
            self._loss = None

    async def commit(self, membership: Membership, timeout: float, consumed: bool,
                     offsets: Mapping[TopicPartition, int] | None = None) -> None:
        """Commits `offsets` if there are any. Otherwise commits the offsets of consumed records, or
        only the positions that the reset policy chose. Raises the first error."""
        deadline = time.monotonic() + timeout
        try:
            async with asyncio.timeout(timeout):
                await self.lock.acquire()
        except TimeoutError:
            raise ConclaveError(
                ErrorCode.REQUEST_TIMED_OUT, f"the coordinator of group {self._caller.group} has "
                f"not answered an earlier commit for {timeout:g} s; commit again",
                not_sent=True) from None
        try:
            if offsets is None:
                offsets = {name: offset for name, held in self.held.items()
                           if (offset := held.to_commit(consumed)) is not None}
            if offsets:
                await self._send(membership, offsets, deadline - time.monotonic())
        finally:
            self.lock.release()

    async def commit_starts(self, membership: Membership, timeout: float) -> None:
        """Commits the positions that the reset policy chose as start offsets, which never replace
        the offsets of a transaction. Raises the first error."""
        async with self.lock:
            request = self.request_for(membership, {
                name: held.chosen for name, held in self.held.items()
                if held.chosen is not None and held.committed is None})
            for one in request.offsets:
                one.start_offset, one.offset = one.offset, -1
            if request.offsets:
                raise_first_error(await self._caller.call(COMMIT_OFFSETS, request, timeout))

    def require(self, offsets: Mapping[TopicPartition, int]) -> None:
        """Raises an error unless the member owns all these partitions."""
        names = [str(name) for name in offsets if name not in self.held]
        if names:
            raise ConclaveError(ErrorCode.STALE_MEMBER_EPOCH,
                                f"this member does not own {', '.join(names)}, so no offset was "
                                "committed; see assignment()")

    def request_for(self, membership: Membership, offsets: Mapping[TopicPartition, int]) -> Any:
        """Returns a CommitOffsetsRequest for partitions that the member owns."""
        # The coordinator refuses the commit if the member's epoch is outdated, because the
        # partitions may belong to another member.
        request = messages.CommitOffsetsRequest(group=self._caller.group,
                                                member_id=membership.member_id,
                                                member_epoch=membership.member_epoch)
        for name, offset in offsets.items():
            request.offsets.add(topic=name.topic, topic_id=self.held[name].id,
                                partition=name.partition, offset=offset,
                                leader_epoch=self.epoch_of(name, offset))
        return request

    async def _send(self, membership: Membership, offsets: Mapping[TopicPartition, int],
                    timeout: float) -> None:
        self.require(offsets)
        generation = self._generation
        request = self.request_for(membership, offsets)
        sent = {name: (self.held[name], offset, self.held[name].seeks)
                for name, offset in offsets.items()}
        try:
            response = await self._caller.call(COMMIT_OFFSETS, request, timeout)
        except ConclaveError as error:
            if error.code in LOSS_OF_MEMBERSHIP and generation == self._generation:
                membership.lost(error)
            for held, _, _ in sent.values():
                held.committed = None  # One of the attempts may have been applied.
            raise
        _apply(response, sent)

    def epoch_of(self, name: TopicPartition, offset: int) -> int:
        """Returns a leader epoch whose log contains the offset; -1 if the member knows none."""
        checked, epoch = self.held[name].checked
        known = self._epoch_of_position(name, offset)
        return epoch if known < 0 and offset == checked else known

    def _epoch_of_position(self, name: TopicPartition, offset: int) -> int:
        """Returns the leader epoch of the current position, if that is at or after the offset in
        the same log. Otherwise returns -1."""
        held = self.held[name]
        if held.revoked:
            return held.epoch if held.last is not None and offset <= held.last else -1
        partition = self._reader.find(name)
        if partition is None:  # The consumer is closing.
            return held.epoch
        if partition.epoch < 0 or offset > partition.position:
            return -1
        return partition.epoch


def _apply(response: Any, sent: dict[TopicPartition, tuple[HeldPartition, int, int]]) -> None:
    first: ConclaveError | None = None
    for result in response.offsets:
        name = TopicPartition(result.topic, result.partition)
        if result.error.code != ErrorCode.NONE:
            first = first or error_from_message(result.error)
        elif name in sent:
            held, offset, seeks = sent.pop(name)
            held.committed = offset
            held.chosen = None
            if held.seeks == seeks:
                held.sought = None
    if first is not None:
        raise first
    if sent:
        raise ConclaveError(ErrorCode.UNKNOWN_SERVER_ERROR,
                            "the coordinator returned no result for "
                            f"{', '.join(map(str, sent))}; commit again")

"""A member of a consumer group."""

from __future__ import annotations

import asyncio
import enum
import time
from dataclasses import dataclass
from typing import Any, Callable

from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.metadata import DENIAL_PAUSE
from conclave._group.commits import Committer, HeldPartition
from conclave._group.coordinator import GroupCaller
from conclave._group.membership import (LOSS_OF_MEMBERSHIP, GroupPartitions, Membership,
                                        MembershipOptions)
from conclave._group.missing_topics import MissingTopics
from conclave._group.poll_pacer import PollPacer
from conclave._group.rebalance import RebalanceOptions, Rebalancer
from conclave._group.transactions import MemberTransactions
from conclave._read.offer import Offer
from conclave._read.reader import Reader
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.records import ConsumerEvent, GroupEvent, Record, ResetPolicy, Start, TopicPartition

LEAVE_TIMEOUT = 5.0
"""How long the member tries to notify the coordinator that it leaves."""


@dataclass(frozen=True)
class MemberOptions:
    group: str
    membership: MembershipOptions
    reset: ResetPolicy
    read_committed: bool
    rack: str
    transactional: bool
    max_poll_interval: float
    auto_commit: bool
    auto_commit_interval: float
    commit_timeout: float
    on_event: Callable[[GroupEvent], None] | None
    on_position: Callable[[ConsumerEvent], None] | None


class _State(enum.Enum):
    IDLE = 1
    MEMBER = 2
    LEFT = 3
    """The member left because poll() was not called. The next poll() joins again."""
    CLOSED = 4


class GroupMember:
    """Reads the partitions that the group's coordinator assigns. The rules are those of the C++
    class GroupConsumer (client/group/group_consumer.h).

    Received records count as consumed when the program asks for more records, or commits. Only
    offsets of consumed records are committed. Belongs to the thread of the client's loop."""

    def __init__(self, options: MemberOptions, bootstrap: list[str],
                 loop: EventLoopThread[Any]) -> None:
        self._options = options
        self._loop = loop
        self.reader = Reader(options.reset, options.read_committed, options.rack, bootstrap, loop,
                             self._position_changed, self._received)
        self.caller = GroupCaller(options.group, self.reader.metadata, loop.channels)
        self.membership = Membership(options.membership, self.caller, loop, self)
        self._committer = Committer(self.caller, self.reader)
        self._rebalancer = Rebalancer(
            RebalanceOptions(options.auto_commit, options.commit_timeout,
                             options.membership.rebalance_timeout),
            self.reader, self._committer, self.membership, self.caller, loop, self._report)
        self.transactions = MemberTransactions(self.reader, self._committer, self._rebalancer,
                                               self.membership, loop)
        self._state = _State.IDLE
        self._topics: list[str] = []
        self._polls = 0
        self._polled_at = time.monotonic()
        # True while the member leaves the group because poll() was not called.
        self._leaving = False
        self._closed_cleanly = False
        self._refusal: ConclaveError | None = None
        # When the member tries to join again, after poll() has raised a denial.
        self._rejoin_at = float("inf")
        self._pacer = PollPacer(options.max_poll_interval)
        # The result of the last poll(), until the program asks for more records.
        self._offer = Offer()
        loop.spawn(self._watch_time())
        loop.spawn(self._watch_topics())
        if options.auto_commit:
            loop.spawn(self._auto_commit())

    @property
    def _held(self) -> dict[TopicPartition, HeldPartition]:
        return self._committer.held

    # --- For the program

    def subscribe(self, topics: list[str]) -> None:
        """Joins the group, or changes the topics that this member reads."""
        if self._state is _State.CLOSED:
            return
        self._topics = topics
        self._refusal, self._rejoin_at = None, float("inf")
        self._state = _State.MEMBER
        self._polled_at = time.monotonic()
        if not self._leaving:
            self.membership.subscribe(topics)

    async def poll(self, max_records: int, timeout: float, one_by_one: bool) -> Offer:
        deadline = time.monotonic() + timeout
        if time.monotonic() >= self._rejoin_at:
            self.subscribe(self._topics)
        if self._refusal is not None:
            self._plan_rejoin()
            raise self._refusal
        self.reader.withdraw()
        self._count_as_consumed()
        self._committer.forget_reported()
        self._measure_work()
        if not one_by_one:
            max_records = self._pacer.limit(max_records)
        if self._state is _State.LEFT:
            self.subscribe(self._topics)
        self._rebalancer.reconcile()
        self._polls += 1
        try:
            while True:
                offer = await self.reader.poll(max_records, deadline - time.monotonic(), one_by_one)
                if not offer.error or offer.error.code is not ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
                    self._offer = offer
                    return offer
                # The group continues without a deleted topic.
                offer.error_received = True
                self._report(GroupEvent("trouble", error=offer.error))
        finally:
            self._polls -= 1
            self._polled_at = time.monotonic()

    def _measure_work(self) -> None:
        offer, self._offer = self._offer, Offer()
        # In an iteration, the time counts from the last record that the program has received.
        records = min(offer.received, 1) if offer.one_by_one else offer.received
        self._pacer.finished(records, time.monotonic() - self._polled_at)

    async def commit(self, offsets: dict[TopicPartition, int] | None, all_received: bool) -> None:
        """Commits the given offsets, or those of the consumed records. With `all_received`, all
        records that the program has received count as consumed."""
        if self._options.transactional:
            raise ConclaveError(ErrorCode.INVALID_REQUEST, "the consumer is transactional, so only "
                                "a TransactionalProducer can commit its offsets")
        deadline = time.monotonic() + self._options.commit_timeout
        self.reader.settle()
        if offsets is not None:
            self._committer.require(offsets)
            await self._check_in_log(offsets, deadline)
        elif all_received:
            self._count_as_consumed()
        # A cancelled commit must keep the lock, or the coordinator could apply it after the next.
        errors: list[ConclaveError] = []
        await asyncio.shield(self._loop.spawn(self._commit_for_program(offsets, deadline, errors)))
        if offsets is None and (not errors or errors[0].code in LOSS_OF_MEMBERSHIP):
            self._committer.raise_if_uncommitted()
        if errors:
            raise errors[0]

    async def _commit_for_program(self, offsets: dict[TopicPartition, int] | None, deadline: float,
                                  errors: list[ConclaveError]) -> None:
        try:
            await self._committer.commit(self.membership, deadline - time.monotonic(), True,
                                         offsets)
        except ConclaveError as error:
            errors.append(error)
        self._rebalancer.reconcile()

    async def seek(self, name: TopicPartition, start: Start) -> None:
        """Looks the position up at once, so that the next commit contains it. This also works for a
        partition that a rebalance waits for; its next owner then starts there."""
        deadline = time.monotonic() + self._options.commit_timeout
        self._require(name)
        if isinstance(start, int) and self.reader.has_failed(name):
            epochs = await self.reader.lookup.check_in_log({name: start}, deadline)
            position, epoch = start, epochs[name]
        elif isinstance(start, int):
            await self._check_in_log({name: start}, deadline)
            self._require(name)
            position, epoch = start, self._committer.epoch_of(name, start)
        else:
            answer = await self.reader.lookup.ask(name, start, deadline)
            position, epoch = answer.position, answer.leader_epoch
        held = self._require(name)
        if held.revoked:
            held.last, held.epoch = position, epoch
        else:
            self.reader.seek(name, position, epoch)
        held.received = held.chosen = None
        held.consumed = held.sought = position
        held.seeks += 1

    def assignment(self) -> list[TopicPartition]:
        """Includes the partitions that a rebalance takes away when the program has finished their
        records."""
        return [name for name, held in self._held.items() if not held.revoked or held.outstanding]

    def pause(self, name: TopicPartition, paused: bool) -> None:
        if not self._require(name).revoked:
            self.reader.pause(name, paused)

    def _require(self, name: TopicPartition) -> HeldPartition:
        if name not in self._held or not self._held[name].revoked:
            self.reader.require(name)
        return self._held[name]

    async def _check_in_log(self, offsets: dict[TopicPartition, int], deadline: float) -> None:
        """Asks the leaders only about offsets whose leader epoch the member does not know."""
        unknown = {name: offset for name, offset in offsets.items()
                   if self._committer.epoch_of(name, offset) < 0}
        for name, epoch in (await self.reader.lookup.check_in_log(unknown, deadline)).items():
            if name in self._held:
                self._held[name].checked = (offsets[name], epoch)

    async def close(self) -> None:
        """Commits the offsets of consumed records if that is automatic, and leaves the group.
        Raises the first error."""
        self._state = _State.CLOSED
        self._rebalancer.close()
        for name, held in self._held.items():
            if (partition := self.reader.find(name)) is not None:
                held.epoch = partition.epoch
        self.reader.assign({})
        try:
            # In both cases, the position that the reset policy chose is committed.
            await self._commit(self._options.commit_timeout, consumed=self._options.auto_commit)
        except ConclaveError:
            await self._leave()
            raise
        self._closed_cleanly = True
        await self._leave()

    def abort(self, why: str) -> ConclaveError | None:
        if self._closed_cleanly:
            return None
        return ConclaveError(ErrorCode.REQUEST_TIMED_OUT, "the last offsets of group "
                             f"{self._options.group} may not be committed, because {why}")

    async def _leave(self) -> None:
        try:
            await self.membership.leave(LEAVE_TIMEOUT)
        except ConclaveError as error:
            log.warning("%s", error)

    # --- Consumed records

    def _received(self, runs: list[tuple[Record, Record]], one_by_one: bool) -> None:
        if one_by_one:
            # The program asks for a record when it has finished all earlier ones.
            self._polled_at = time.monotonic()
            self._count_as_consumed()
        for first, last in runs:
            held = self._held[TopicPartition(last.topic, last.partition)]
            held.received = last.offset + 1
            # The records of a transactional member stay outstanding until the transaction ends.
            if not one_by_one or self._options.transactional:
                held.outstanding = True
                # The member must commit the position at which the reset policy started, even if
                # these records are never consumed. Otherwise the policy could choose another
                # position for the next owner.
                if held.consumed is None:
                    held.consumed = first.offset
            elif last is runs[-1][1]:
                held.outstanding = True
                held.consumed = last.offset

    def _count_as_consumed(self) -> None:
        """Counts all settled records as consumed, unless only a transaction may do that."""
        if self._options.transactional:
            return
        for name, held in self._held.items():
            position = held.after_received(self.reader.position(name))
            if position is not None:
                held.consumed = position
            held.outstanding = False

    async def _commit(self, timeout: float, consumed: bool) -> None:
        if self._options.transactional:
            return  # A late commit of the member could replace the offsets of a later transaction.
        self.reader.settle()
        await self._committer.commit(self.membership, timeout, consumed)

    async def _commit_chosen_positions(self) -> None:
        if not self._options.transactional:
            return await self._commit_or_report(consumed=False)
        if self._options.reset == "earliest":
            return  # The next owner would choose the earliest offset again.
        try:
            await self._committer.commit_starts(self.membership, self._options.commit_timeout)
        except ConclaveError as error:
            self._report(GroupEvent("trouble", error=error))

    async def _auto_commit(self) -> None:
        while True:
            await asyncio.sleep(self._options.auto_commit_interval)
            if self._state is _State.MEMBER and not self._committer.lock.locked():
                await self._commit_or_report(consumed=True)

    async def _commit_or_report(self, consumed: bool) -> None:
        try:
            await self._commit(self._options.commit_timeout, consumed)
        except ConclaveError as error:
            self._report(GroupEvent("trouble", error=error))

    def _position_changed(self, event: ConsumerEvent) -> None:
        held = self._held.get(event.partition)
        if event.kind == "truncated" and held is not None:
            held.truncate(event.to_offset)
        if event.kind == "reset" and held is not None:
            held.chosen = event.to_offset
            held.consumed = held.received = None
            self._loop.spawn(self._commit_chosen_positions())
        self._loop.callbacks.add(self._options.on_position, event)

    # --- Membership

    def on_assigned(self, partitions: GroupPartitions, reason: str) -> None:
        if self._state is _State.MEMBER:
            self._rebalancer.set_target(partitions, reason)

    def on_lost(self, why: ConclaveError) -> None:
        self._drop(why)

    def on_silence(self, why: ConclaveError) -> None:
        self.reader.begin_suspension()
        self._report(GroupEvent("trouble", tuple(self._held), error=why))

    def on_silence_ended(self) -> None:
        self.reader.end_suspension()

    def on_refused(self, why: ConclaveError) -> None:
        self._refusal = why
        self._state = _State.IDLE
        if self._held:
            self._drop(why)
        if self._polls:
            self._plan_rejoin()
            self.reader.interrupt(why)

    def _plan_rejoin(self) -> None:
        """A denial ends when somebody corrects the credentials or the ACLs."""
        if isinstance(self._refusal, AccessError):
            self._rejoin_at = min(self._rejoin_at, time.monotonic() + DENIAL_PAUSE)

    def _drop(self, why: ConclaveError) -> None:
        """Forgets all partitions. Their offsets cannot be committed any more."""
        self.reader.withdraw()
        partitions = tuple(self._held)
        self._committer.drop(why)
        self._rebalancer.drop()
        self._report(GroupEvent("lost", partitions, error=why))

    async def _watch_time(self) -> None:
        """Leaves the group if poll() is not called, and revokes partitions whose records are not
        consumed in time."""
        while True:
            await asyncio.sleep(min(0.5, self._options.max_poll_interval / 4))
            self.reader.settle()
            now = time.monotonic()
            idle = now - self._polled_at >= self._pacer.interval
            if self._state is _State.MEMBER and idle and not self._polls:
                await self._leave_for_idleness()
            if self._rebalancer.is_overdue():
                self._rebalancer.reconcile()

    async def _watch_topics(self) -> None:
        missing = MissingTopics(self.reader, self._report)
        while self._state is not _State.CLOSED:
            missing.check(self._topics, time.monotonic())
            await asyncio.sleep(0.5)

    async def _leave_for_idleness(self) -> None:
        self._state = _State.LEFT
        self._leaving = True
        self._drop(ConclaveError(
            ErrorCode.UNKNOWN_MEMBER_ID,
            f"the program has asked for no records for {self._pacer.interval:g} s "
            f"(max_poll_interval), so the member left group {self._options.group}, which reads the "
            "uncommitted records again; the member joins again at the next request for records; "
            "process fewer records per poll(), or increase the interval"))
        await self._leave()
        self._leaving = False
        if self._state is _State.MEMBER:  # poll() was called meanwhile.
            self.membership.subscribe(self._topics)

    def _report(self, event: GroupEvent) -> None:
        level = log.info if event.kind in ("assigned", "revoked") else log.warning
        level("group %s, member %s: %s %s %s %s", self._options.group, self.membership.member_id,
              event.kind, " ".join(map(str, event.partitions)), event.reason, event.error or "")
        self._loop.callbacks.add(self._options.on_event, event)

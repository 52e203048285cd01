"""A member's session with the coordinator of its group (KIP-848)."""

from __future__ import annotations

import asyncio
import enum
import time
import uuid
from dataclasses import dataclass
from itertools import groupby
from typing import Any, Iterable, Mapping, Protocol

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.channels import Stream
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.signal import Signal
from conclave._group.coordinator import GroupCaller
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import TopicPartition

_MEMBER = messages.method("GroupService", "Member")
_LEAVES = -1
_LEAVES_TEMPORARILY = -2
_LONGEST_SILENCE = 5.0

LOSS_OF_MEMBERSHIP = frozenset((ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH))

GroupPartitions = Mapping[TopicPartition, bytes]
"""Partitions and the ids of their topics. A partition of a topic that was deleted and created again
has another topic id, and counts as another partition."""


def topics_of(partitions: GroupPartitions) -> Iterable[Any]:
    """Converts partitions into GroupTopicPartitions messages."""
    by_topic = groupby(sorted(partitions), key=lambda name: (name.topic, partitions[name]))
    for (topic, topic_id), names in by_topic:
        yield messages.GroupTopicPartitions(topic=topic, topic_id=topic_id,
                                            partitions=[name.partition for name in names])


@dataclass(frozen=True)
class MembershipOptions:
    client_id: str
    instance_id: str
    assignor: str
    session_timeout: float
    rebalance_timeout: float
    max_session_timeout: float


class Owner(Protocol):
    """Receives the events of a membership."""

    def on_assigned(self, partitions: GroupPartitions, reason: str) -> None:
        """Called with the complete target assignment. The member revokes partitions that are not
        in it, starts the new ones, and calls report_owned() after each step."""

    def on_lost(self, why: ConclaveError) -> None:
        """Called when the member has lost its membership. It owns no partitions any more, and joins
        again under a new member id."""

    def on_silence(self, why: ConclaveError) -> None:
        """Called when the coordinator has been silent for so long that it may remove the member.
        The member must return no records until on_silence_ended()."""

    def on_silence_ended(self) -> None:
        """Called when the coordinator answers again, or when the membership ends."""

    def on_refused(self, why: ConclaveError) -> None:
        """Called when the coordinator refuses the member. It does not retry until subscribe() is
        called."""


class _State(enum.Enum):
    OUT = 1
    MEMBER = 2
    LEAVING = 3


class Membership:
    """Joins the group on a stream, sends heartbeats, reports the partitions that the member owns,
    and receives its target assignment.

    If the stream breaks, for example because the coordinator has died, the member opens a new one
    with the same member id and epoch. It therefore keeps its partitions. If it joined as a new
    member instead, the group would wait for the session timeout of the old one.

    The member chooses its id itself, so a retry of a join whose answer was lost does not add a
    second member. Belongs to the thread of the client's loop."""

    def __init__(self, options: MembershipOptions, caller: GroupCaller,
                 loop: EventLoopThread[Any], owner: Owner) -> None:
        self._options = options
        self._caller = caller
        self._channels = loop.channels
        self._loop = loop
        self._owner = owner
        self._state = _State.OUT
        self._topics: list[str] = []
        self._task: asyncio.Task[None] | None = None
        self._stream: Stream | None = None
        self._accepted = False
        self._heartbeat_interval = 1.0
        self._pause = Backoff(0.02, 1.0)
        self._hurry = Signal()
        self._left = Signal()
        self._leave_error: ConclaveError | None = None
        self._silence_timer: asyncio.TimerHandle | None = None
        self._is_silent = False
        self._session_timeout = options.session_timeout
        self._was_blocked = False
        self._begin_incarnation()

    def _begin_incarnation(self) -> None:
        self._end_silence()
        self.member_id = str(uuid.uuid4())
        self.member_epoch = 0
        """0 until the coordinator has accepted the member."""
        self._may_be_known = False
        self._instance_refused_at: float | None = None
        self._owned: GroupPartitions = {}

    # --- For the owner

    def subscribe(self, topics: list[str]) -> None:
        """Joins the group, or changes the subscription."""
        self._topics = topics
        if self._state is _State.OUT:
            self._state = _State.MEMBER
            if self._task is None or self._task.done():
                self._task = self._loop.spawn(self._run())
            self._hurry.notify()
        elif self._stream is not None and self._accepted:
            self._stream.send(messages.MemberMessage(member_epoch=self.member_epoch,
                                                     subscription=self._subscription()))
        else:
            # The member does not know its epoch yet. The first message on a new stream contains the
            # new subscription.
            self._drop_stream()

    def report_owned(self, owned: GroupPartitions) -> None:
        """Reports the partitions that the member owns now to the coordinator."""
        self._owned = dict(owned)
        if self._stream is not None and self._accepted and self._state is _State.MEMBER:
            self._stream.send(messages.MemberMessage(member_epoch=self.member_epoch,
                                                     owned=self._owned_message()))

    def lost(self, why: ConclaveError) -> None:
        """Handles the loss of the membership. Call this if the coordinator refused a commit for
        this reason."""
        if self._state is not _State.MEMBER:
            return
        self._drop_stream()
        self._begin_incarnation()
        self._owner.on_lost(why)

    async def leave(self, timeout: float) -> None:
        """Leaves the group. A static member leaves temporarily: the coordinator keeps its
        partitions until its session times out. Raises an error if the coordinator could not be
        notified."""
        if self._state is _State.OUT:
            return
        self._state = _State.LEAVING
        self._leave_error = ConclaveError(
            ErrorCode.REQUEST_TIMED_OUT,
            f"the coordinator of group {self._caller.group} could not be notified that member "
            f"{self.member_id} leaves; it reassigns the partitions when the member's session times "
            "out")
        if self._may_be_known:
            if self._stream is not None:
                self._stream.send(messages.MemberMessage(member_epoch=self._leaving_epoch()))
            self._hurry.notify()
            await self._left.wait(timeout)
        else:
            self._leave_error = None
        self._state = _State.OUT
        self._drop_stream()
        self._begin_incarnation()
        if self._leave_error is not None:
            raise self._leave_error

    def _leaving_epoch(self) -> int:
        return _LEAVES_TEMPORARILY if self._options.instance_id else _LEAVES

    # --- The stream

    def _drop_stream(self) -> None:
        if self._stream is not None:
            self._stream.close()
            self._stream = None

    def _is_out(self) -> bool:
        return self._state is _State.OUT

    async def _run(self) -> None:
        while not self._is_out():
            endpoint = ""
            ended: ConclaveError | None = None
            try:
                endpoint = await self._caller.find()
                await self._talk(endpoint)
            except ConclaveError as error:
                ended = error
            if not self._is_out():
                self._handle_end(endpoint, ended)
            if not self._is_out():
                await self._hurry.wait(self._pause.next())

    async def _talk(self, endpoint: str) -> None:
        """Holds one stream until it ends."""
        stream = self._stream = self._channels.open_stream(endpoint, _MEMBER)
        self._accepted = False
        try:
            stream.send(self._first_message())
            heard_at = time.monotonic()
            heartbeat_at = heard_at + self._heartbeat_interval
            while self._stream is stream:
                try:
                    async with asyncio.timeout(heartbeat_at - time.monotonic()):
                        message = await stream.receive()
                except TimeoutError:
                    self._check_silence(endpoint, time.monotonic() - heard_at)
                    if self._accepted and self._state is _State.MEMBER:
                        stream.send(messages.MemberMessage(member_epoch=self.member_epoch))
                    heartbeat_at = time.monotonic() + self._heartbeat_interval
                    continue
                if message is None:
                    return
                heard_at = time.monotonic()
                if self._stream is stream:
                    self._handle_message(message)
        finally:
            stream.close()
            if self._stream is stream:
                self._stream = None

    def _first_message(self) -> Any:
        message = messages.MemberMessage(
            group=self._caller.group, member_id=self.member_id,
            instance_id=self._options.instance_id, client_id=self._options.client_id)
        if self._state is _State.LEAVING:
            message.member_epoch = self._leaving_epoch()
            return message
        message.member_epoch = self.member_epoch
        message.subscription.CopyFrom(self._subscription())
        if self.member_epoch > 0:
            message.owned.CopyFrom(self._owned_message())
        self._may_be_known = True
        return message

    def _subscription(self) -> Any:
        return messages.MemberSubscription(
            topics=self._topics, assignor=self._options.assignor,
            session_timeout_ms=int(self._session_timeout * 1000),
            rebalance_timeout_ms=int(self._options.rebalance_timeout * 1000))

    def _owned_message(self) -> Any:
        return messages.OwnedPartitions(topics=topics_of(self._owned))

    def _check_silence(self, endpoint: str, silence: float) -> None:
        """The coordinator answers every heartbeat. If it does not, the member looks for the
        coordinator again."""
        patience = min(self._options.session_timeout / 2, _LONGEST_SILENCE)
        if silence >= max(patience, self._heartbeat_interval * 3):
            raise ConclaveError(ErrorCode.NETWORK_EXCEPTION,
                                f"{endpoint} has sent nothing for {silence:.1f} s")

    def _handle_message(self, message: Any) -> None:
        # A negative epoch means that the coordinator ends the session. The stream ends next, and
        # its error contains the reason.
        if message.member_epoch < 0 or self._state is not _State.MEMBER:
            return
        self._pause.reset()
        self._accepted = True
        self.member_epoch = message.member_epoch
        if message.heartbeat_interval_ms > 0:
            self._heartbeat_interval = message.heartbeat_interval_ms / 1000
        self._end_silence()
        # The member stops a little early, because the coordinator has begun to count before it.
        self._silence_timer = asyncio.get_running_loop().call_later(
            self._session_timeout * 0.9, self._begin_silence)
        if message.HasField("assignment"):
            # A topic without a name was deleted. The coordinator will remove it.
            self._owner.on_assigned(
                {TopicPartition(topic.topic, partition): topic.topic_id
                 for topic in message.assignment.topics if topic.topic
                 for partition in topic.partitions}, message.reason)

    def _begin_silence(self) -> None:
        self._is_silent = True
        assert self._silence_timer is not None
        delay = asyncio.get_running_loop().time() - self._silence_timer.when()
        if delay > 0.5:
            self._adapt_session_timeout(blocked=self._session_timeout + delay)
            why = ("this process could not send heartbeats, because it was paused or one call held "
                   "the interpreter's lock; session_timeout must exceed the longest such call. The "
                   f"coordinator of group {self._caller.group}")
        else:
            why = f"the coordinator of group {self._caller.group} does not answer, and"
        self._owner.on_silence(ConclaveError(
            ErrorCode.REQUEST_TIMED_OUT, f"{why} may give the partitions to other members; this "
            "member returns no records until it answers"))

    def _adapt_session_timeout(self, blocked: float) -> None:
        """Raises the timeout of the next session if this thread was blocked for the second time.
        A record whose work always holds the interpreter's lock could otherwise never be committed."""
        if self._was_blocked:
            self._session_timeout = max(self._session_timeout,
                                        min(2 * blocked, self._options.max_session_timeout))
            log.warning("the member of group %s now uses a session timeout of %.0f s",
                        self._caller.group, self._session_timeout)
        self._was_blocked = True

    def _end_silence(self) -> None:
        if self._silence_timer is not None:
            self._silence_timer.cancel()
        if self._is_silent:
            self._is_silent = False
            self._owner.on_silence_ended()

    def _waits_for_instance(self, error: ConclaveError | None) -> bool:
        """Returns true while the member that has this instance id may be dead. The coordinator
        notices that only after its session timeout."""
        if error is None or error.code is not ErrorCode.UNRELEASED_INSTANCE_ID:
            return False
        if self._instance_refused_at is None:
            self._instance_refused_at = time.monotonic()
        return time.monotonic() < self._instance_refused_at + 1.5 * self._session_timeout

    def _handle_end(self, endpoint: str, error: ConclaveError | None) -> None:
        log.debug("the member stream of group %s at %s ended: %s", self._caller.group, endpoint,
                  error)
        loss = error is not None and error.code in LOSS_OF_MEMBERSHIP
        # A retry would certainly fail in the same way.
        final = error is not None and not error.retriable and error.no_effect
        final = final and not self._waits_for_instance(error)
        if self._state is _State.LEAVING and (error is None or loss or final):
            self._leave_error = None if error is None or loss else error
            self._state = _State.OUT
            self._left.notify()
        elif error is not None and loss:
            self.lost(error)
        elif error is not None and final:
            self._state = _State.OUT
            self._begin_incarnation()
            self._owner.on_refused(error)
        else:
            self._caller.failed(endpoint, error or ConclaveError(
                ErrorCode.NETWORK_EXCEPTION, "the coordinator ended the stream"))

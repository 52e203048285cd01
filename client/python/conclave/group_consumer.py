"""Reads as a member of a consumer group."""

from __future__ import annotations

import os
from typing import Any, Callable, Iterable, Literal, Mapping

from conclave._base import arguments
from conclave._base.call import Call, Step, blocking
from conclave._base.credentials import connection_of
from conclave._base.event_loop import EventLoopThread
from conclave._group.member import LEAVE_TIMEOUT, GroupMember, MemberOptions
from conclave._group.membership import MembershipOptions
from conclave._group.offsets import committed_offsets
from conclave._read.record_source import RecordSource
from conclave.config import ClientConfig
from conclave.records import ConsumerEvent, GroupEvent, ResetPolicy, Start, TopicPartition

# The limits of the coordinator (broker/group/group_coordinator.h).
_SESSION_TIMEOUTS = (1, 1800)
_MAX_REBALANCE_TIMEOUT = 3600


class GroupConsumer(RecordSource):
    """A member of a consumer group. The members share the partitions of the group's topics.

    A partition is read from the group's committed offset. If there is none, the reset policy
    decides.

    Records that one poll() returned count as consumed at the next poll() or commit(). In an
    iteration, a record counts as consumed when the program asks for the next one, or commits. Only
    offsets of consumed records are committed. If the process crashes, the group reads the other
    records again, so it skips no record.

    If the group's coordinator dies, the member keeps its partitions and continues with the next
    coordinator.

    Close the consumer at the end, or use it in a `with` statement, so that the other members get
    its partitions at once. All methods may be called from any thread or signal handler, but only
    one thread should read records."""

    def __init__(self, bootstrap: str | Iterable[str] | None, group: str, topics: Iterable[str], *,
                 config: ClientConfig | str | os.PathLike[str] | None = None,
                 reset: ResetPolicy = "latest", read_committed: bool = True, rack: str = "",
                 transactional: bool = False, auto_commit: bool = True,
                 auto_commit_interval: float = 5.0, client_id: str = "", instance_id: str = "",
                 assignor: Literal["uniform", "range", "sticky"] = "uniform",
                 session_timeout: float = 10.0, rebalance_timeout: float | None = None,
                 max_poll_interval: float = 300.0, commit_timeout: float = 30.0,
                 on_event: Callable[[GroupEvent], None] | None = None,
                 on_position: Callable[[ConsumerEvent], None] | None = None) -> None:
        """Creates a consumer and joins the group. All times are in seconds.

        bootstrap: addresses of one or more brokers, as host:port. The consumer finds the others.
          None: the addresses in `config`.
        config: the credentials, or the path of a credentials file. By default the client reads the
          user's file, if there is one (see ClientConfig.load).
        reset: decides where the group starts in a partition without a committed offset.
        read_committed: the consumer gets no records of aborted transactions, and waits for the end
          of open ones. "latest" and searches by time end before the oldest open transaction. With
          False, the consumer gets all records at once.
        rack: the rack of the consumer, as in the brokers' setting `rack`. The consumer reads
          from an in-sync replica in this rack, and from the leader while no such replica works.
        transactional: the member commits only its first position, and `auto_commit` has no effect.
          Pass it to a TransactionalProducer, whose transactions commit its offsets.
        auto_commit: commits the offsets of consumed records every `auto_commit_interval`, before
          the member gives up partitions, and in close(). Otherwise only commit() does.
        client_id: a name that 'conclave group describe' shows. Quotas use the one in `config`.
        instance_id: makes the member static. If it returns with the same instance id within its
          session timeout, it gets the same partitions without a rebalance. While another member
          with that id is connected, it waits. After 1.5 session timeouts, poll() raises an error.
        assignor: the assignment strategy that this member requests.
        session_timeout: the coordinator removes a member that sends no heartbeat for this time.
        rebalance_timeout: the coordinator removes a member that does not give up a partition within
          this time. The member waits half of it for its records to be consumed. The default is
          twice `max_poll_interval`, but from 60 to 3600.
        max_poll_interval: how long the program may work on the records of one poll(), or on one
          record of an iteration. After this time the member leaves the group, which reads the
          uncommitted records again. Later polls then return only as many records as fit into this
          time. If a single record took that long, the member extends the time.
        commit_timeout: the time limit of commit(), committed() and seek().
        on_event, on_position: receive changes of partitions and positions. They run in a separate
          thread, before the program gets further records, so they can call seek() or pause()."""
        addresses, credentials = connection_of(bootstrap, config)
        names = arguments.topics(topics)
        max_poll_interval = arguments.seconds("max_poll_interval", max_poll_interval)
        if rebalance_timeout is None:
            rebalance_timeout = min(max(2 * max_poll_interval, 60), _MAX_REBALANCE_TIMEOUT)
        self._timeout = arguments.seconds("commit_timeout", commit_timeout)
        membership = MembershipOptions(
            arguments.text("client_id", client_id) or credentials.config.client_id,
            arguments.text("instance_id", instance_id),
            arguments.choice("assignor", assignor, ("uniform", "range", "sticky")),
            arguments.seconds("session_timeout", session_timeout, *_SESSION_TIMEOUTS),
            arguments.seconds("rebalance_timeout", rebalance_timeout,
                              maximum=_MAX_REBALANCE_TIMEOUT),
            max_session_timeout=min(2 * max_poll_interval, _SESSION_TIMEOUTS[1]))
        self._transactional = arguments.boolean("transactional", transactional)
        options = MemberOptions(
            arguments.group(group), membership, arguments.reset(reset),
            arguments.boolean("read_committed", read_committed), arguments.text("rack", rack),
            transactional, max_poll_interval,
            arguments.boolean("auto_commit", auto_commit) and not transactional,
            arguments.seconds("auto_commit_interval", auto_commit_interval), self._timeout,
            arguments.callback("on_event", on_event),
            arguments.callback("on_position", on_position))

        def create(loop: EventLoopThread[Any]) -> GroupMember:
            member = GroupMember(options, addresses, loop)
            member.subscribe(names)
            return member

        super().__init__(EventLoopThread("consumer", create, credentials),
                         self._timeout + LEAVE_TIMEOUT + 1)
        self._loop.start()

    @blocking
    def subscribe(self, topics: Iterable[str]) -> Step[None]:
        """Changes the topics that this member reads. If the coordinator has refused the member, for
        example because the group is full, the member tries to join again."""
        names = arguments.topics(topics)
        return Call(self._loop, lambda member: member.subscribe(names))

    @blocking
    def commit(self, offsets: Mapping[TopicPartition, int] | None = None) -> Step[None]:
        """Commits the offsets of all records that the program has received. In a callback, it
        commits only those of consumed records, because the program may still work on the others.

        Raises ConclaveError unless all of them are committed. If the member has given up a
        partition with uncommitted records, it commits the other partitions, and the group reads
        these records again. An uncommitted seek() in such a partition is an error, too. Further
        calls raise the same error until the program reads on.

        offsets: commits exactly these offsets instead. Each is the offset of the next record to
          read. The member must own their partitions. Its positions do not change, and an automatic
          commit may replace the offsets, so use auto_commit=False."""
        checked = None if offsets is None else arguments.offsets(offsets)
        all_received = not self._loop.callbacks.is_current()
        return Call(self._loop, lambda member: member.commit(checked, all_received), self._timeout)

    @blocking
    def seek(self, partition: TopicPartition, start: Start) -> Step[None]:
        """Continues a partition that this member reads at "earliest", "latest", an offset, or a
        datetime. The next commit contains this position. Raises OFFSET_OUT_OF_RANGE for an offset
        beyond the end of the log."""
        name, start = arguments.partition(partition), arguments.start(start)
        return Call(self._loop, lambda member: member.seek(name, start), self._timeout)

    @blocking
    def position(self, partition: TopicPartition) -> Step[int | None]:
        """Returns the offset of the next record; None if the member does not read the partition."""
        name = arguments.partition(partition)
        return Call(self._loop, lambda member: member.reader.current_position(name))

    @blocking
    def committed(self) -> Step[dict[TopicPartition, int]]:
        """Returns all committed offsets of the group. Waits for open transactions that may change
        them."""
        return Call(self._loop, lambda member: committed_offsets(member.caller, self._timeout),
                    self._timeout)

    @property
    def member_id(self) -> str:
        """The id of this member; empty until it begins to join. It changes only if the member has
        lost its membership."""
        member: GroupMember | None = getattr(self._loop, "core", None)
        return member.membership.member_id if member else ""

    @property
    def member_epoch(self) -> int:
        """The member's epoch; 0 until the coordinator has accepted the member."""
        member: GroupMember | None = getattr(self._loop, "core", None)
        return member.membership.member_epoch if member else 0

    @blocking
    def close(self) -> Step[None]:
        """Commits the offsets of consumed records if that is automatic, leaves the group, and ends
        a running iteration. The last records that the program has received count as consumed only
        after commit(). Raises ConclaveError if the commit failed; the consumer is closed
        nevertheless."""
        return self._closing()

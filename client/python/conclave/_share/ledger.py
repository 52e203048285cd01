"""The state of a member at one leader."""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import Any, Iterable

from conclave._base import messages
from conclave._base.channels import error_from_message
from conclave._base.log import log
from conclave._base.metadata import DENIAL_PAUSE
from conclave.errors import ConclaveError, ErrorCode
from conclave.jobs import Job, JobResult, LockTime, Outcome
from conclave.records import TopicPartition

PartitionKey = tuple[bytes, int]
"""The id of a topic and the number of a partition."""

_TYPES = {name.removeprefix("ACKNOWLEDGE_TYPE_").lower(): number
          for name, number in messages.values("AcknowledgeType").items()}
_PARTITION_PAUSE = 0.2
_MAX_ERROR_BYTES = 300


@dataclass(eq=False, slots=True)
class Lock:
    """A job that a leader has locked for this member, and its acknowledgement."""
    job: Job
    ledger: Ledger
    id: int
    partition: PartitionKey
    received_at: float
    renew_at: float
    delivery_count: int
    is_announcing: bool = False
    """The leader must still confirm that the job may run alone."""
    error: str = ""
    outcome: Outcome | None = None
    delay: float | None = None
    deadline: float = math.inf
    is_sent: bool = False
    is_repeated: bool = False
    """The leader may have executed the acknowledgement on an earlier stream."""

    def as_range(self) -> dict[str, int]:
        return {"first_offset": self.job.offset, "last_offset": self.job.offset,
                "delivery_count": self.delivery_count}

    def needs_result(self) -> bool:
        return self.is_announcing or self.outcome is not None


@dataclass
class Output:
    """The ledgers of a member append to these lists, and the member empties them."""
    locks: list[Lock] = field(default_factory=list)
    results: list[JobResult] = field(default_factory=list)
    errors: list[tuple[TopicPartition, ConclaveError]] = field(default_factory=list)
    announced: list[Lock] = field(default_factory=list)
    """The jobs for which announce_alone() has ended. After an error, their locks are lost."""
    discards_records: bool = False
    last_id: int = 0
    """Locks have even ids. The next odd number is the id of their renewals."""


def position_of(job: Job) -> str:
    return f"offset {job.offset} of {job.topic}-{job.partition}"


def _lock_lost() -> ConclaveError:
    return ConclaveError(ErrorCode.INVALID_RECORD_STATE, "the lock of the record has ended")


def _job_of(name: TopicPartition, record: Any, acquired: Any, lock_end: float) -> Job:
    return Job(name.topic, name.partition, record.offset, record.timestamp_ms,
               record.key if record.HasField("key") else None,
               record.value if record.HasField("value") else None,
               tuple((header.key, header.value if header.HasField("value") else None)
                     for header in record.headers),
               acquired.delivery_count, acquired.is_suspect, LockTime(lock_end))


def _add_acknowledgement(lock: Lock, request: Any) -> None:
    lock.is_sent = lock.needs_result()
    message = request.acknowledgements.add(id=lock.id if lock.is_sent else lock.id + 1,
                                           topic_id=lock.partition[0], partition=lock.partition[1])
    message.ranges.add(records=lock.as_range(),
                       type=_TYPES[lock.outcome or ("run_alone" if lock.is_announcing else "renew")],
                       delay_ms=None if lock.delay is None else int(lock.delay * 1000),
                       error=lock.error.encode(errors="replace")[:_MAX_ERROR_BYTES])


class Ledger:
    """Keeps the partitions, locks, acknowledgements and credit. It outlasts broken streams, and
    has no I/O. Each job gets its own ShareAcknowledgements, so that one lost lock does not fail the
    others."""

    def __init__(self, leader: int, output: Output) -> None:
        self.leader = leader
        self.partitions: dict[PartitionKey, str] = {}
        """The values are the names of the topics."""
        self._output = output
        # The partitions that the stream does not have yet, and the time at which to add each.
        self._add_at: dict[PartitionKey, float] = {}
        self._removed: set[PartitionKey] = set()
        self._locks: dict[int, Lock] = {}
        # The latest delivery of each offset, unless its lock is lost.
        self._current: dict[PartitionKey, dict[int, Lock]] = {}
        self._unsent: dict[int, Lock] = {}
        self._renewal_interval = 1.0
        self._credit = 0
        self._is_ending_credit = False

    def holds(self, lock: Lock) -> bool:
        return self._current.get(lock.partition, {}).get(lock.job.offset) is lock

    def needs_ticks(self) -> bool:
        return bool(self._locks or self._add_at)

    def is_unused(self) -> bool:
        return not self.partitions and not self._locks

    def is_quiet(self) -> bool:
        """Returns true if neither records nor results can arrive."""
        return not self._credit and not any(lock.outcome for lock in self._locks.values())

    def set_partitions(self, partitions: dict[PartitionKey, str]) -> None:
        for key in self.partitions.keys() - partitions.keys():
            self._add_at.pop(key, None)
            self._removed.add(key)
        for key in partitions.keys() - self.partitions.keys():
            self._add_at[key] = -math.inf
            self._removed.discard(key)
        self.partitions = partitions

    def move_locks(self, ledgers: Iterable[Ledger]) -> None:
        """Passes the locks in other partitions to the ledgers of their new leaders."""
        for key in self._current.keys() - self.partitions.keys():
            target = next((each for each in ledgers if key in each.partitions), None)
            # The old leader may still confirm an acknowledgement that is under way.
            for lock in [each for each in self._current[key].values() if not each.is_sent]:
                if target is None or lock.job.offset in target._current.setdefault(key, {}):
                    self._complete(lock, _lock_lost())
                    continue
                self._forget(lock)
                lock.ledger = target
                target._current[key][lock.job.offset] = lock
                target._locks[lock.id] = target._unsent[lock.id] = lock
            if not self._current[key]:
                del self._current[key]

    def announce_alone(self, lock: Lock, deadline: float) -> None:
        """Tells the leader that the job will run alone; see Output.announced."""
        lock.is_announcing, lock.deadline = True, deadline
        self._unsent[lock.id] = lock

    def acknowledge(self, lock: Lock, outcome: Outcome, delay: float | None,
                    deadline: float) -> None:
        lock.outcome, lock.delay, lock.deadline = outcome, delay, deadline
        # The handler may have stopped early, and the leader would still apply a late accept.
        if self.holds(lock) and (outcome == "return" or not lock.job.lock_time.is_loss_reported):
            self._unsent[lock.id] = lock
        else:
            self._complete(lock, _lock_lost())

    def take_request(self, credit: int | None, now: float) -> Any:
        """Returns the next message, or None. See JobQueue.credit_for() for `credit`."""
        request = messages.ShareSessionRequest()
        for key in [key for key, at in self._add_at.items() if at <= now]:
            del self._add_at[key]
            request.added.add(topic_id=key[0], partition=key[1], held=[
                lock.as_range() for _, lock in sorted(self._current.get(key, {}).items())])
            # A new leader gives a lock back with the first renewal or acknowledgement.
            self._unsent |= {lock.id: lock for lock in self._current.get(key, {}).values()}
        for lock in self._unsent.values():
            if not lock.is_sent and lock.partition not in self._add_at:
                _add_acknowledgement(lock, request)
        self._unsent.clear()
        for topic_id, partition in self._removed:
            request.removed.add(topic_id=topic_id, partition=partition)
        self._removed.clear()
        if not self._is_ending_credit:
            if credit is None:
                request.ends_credit = self._is_ending_credit = self._credit > 0
            elif credit > self._credit:
                request.credit, self._credit = credit - self._credit, credit
        return request if request.ByteSize() else None

    def apply(self, response: Any, now: float) -> None:
        self._renewal_interval = response.lock_duration_ms / 3000
        self._output.discards_records |= response.discards_records
        for result in response.results:
            self._apply_result(result, now)
        for delivery in response.deliveries:
            self._apply_delivery(delivery, now)
        if response.credit_has_ended:
            self._credit, self._is_ending_credit = 0, False

    def stream_ended(self) -> None:
        """Lets the next message name the held records, and repeat unanswered acknowledgements."""
        self._credit, self._is_ending_credit = 0, False
        self._removed.clear()
        self._add_at = dict.fromkeys(self.partitions, -math.inf) | self._add_at
        for lock in list(self._locks.values()):
            lock.is_repeated, lock.is_sent = lock.is_repeated or lock.is_sent, False
            if not self.holds(lock):
                self._complete(lock, _lock_lost())

    def tick(self, now: float) -> None:
        """Renews locks, and fails overdue acknowledgements."""
        for lock in list(self._locks.values()):
            if lock.deadline <= now:
                self._complete(lock, ConclaveError(
                    ErrorCode.REQUEST_TIMED_OUT,
                    f"broker {self.leader} has not confirmed the acknowledgement in time"))
            elif not lock.is_sent and (lock.needs_result() or lock.renew_at <= now):
                lock.renew_at = now + self._renewal_interval
                self._unsent[lock.id] = lock

    def _apply_delivery(self, delivery: Any, now: float) -> None:
        self._credit = max(0, self._credit - len(delivery.records))
        key = delivery.topic_id, delivery.partition
        if key not in self.partitions:
            return  # The partition has another leader now, which delivers these records again.
        name = TopicPartition(self.partitions[key], delivery.partition)
        if delivery.error.code:
            error = error_from_message(delivery.error)
            if not error.retriable:
                self._lose_all(key)
            self._add_at[key] = now + (_PARTITION_PAUSE if error.retriable else DENIAL_PAUSE)
            self._output.errors.append((name, error))
            return
        ranges = (each for each in delivery.acquired
                  for _ in range(each.first_offset, each.last_offset + 1))
        for record, acquired in zip(delivery.records, ranges):
            self._add_job(key, _job_of(name, record, acquired, now + 3 * self._renewal_interval), now)

    def _add_job(self, key: PartitionKey, job: Job, now: float) -> None:
        current = self._current.setdefault(key, {})
        if (old := current.get(job.offset)) and not old.is_sent:
            if job.runs_alone and old.job.timestamp == job.timestamp and old.renew_at < math.inf:
                # The lock had expired, but the job still runs here. It must not start again.
                old.delivery_count, old.renew_at = job.delivery_count, now
                return
            self._complete(old, _lock_lost())
        self._output.last_id += 2
        lock = Lock(job, self, self._output.last_id, key, now, now + self._renewal_interval,
                    job.delivery_count)
        current[job.offset] = self._locks[lock.id] = lock
        self._output.locks.append(lock)

    def _apply_result(self, result: Any, now: float) -> None:
        error = error_from_message(result.error) if result.error.code else None
        if (lock := self._locks.get(result.id - 1)) and not lock.outcome:
            self._apply_renewal(lock, error, now)
        if not (lock := self._locks.get(result.id)):
            return
        lock.is_sent = False
        if error and error.retriable and error.code is not ErrorCode.REQUEST_TIMED_OUT and self.holds(lock):
            # tick() repeats the request, perhaps at a new leader.
            lock.is_repeated |= error.code is ErrorCode.LEADER_CHANGED_AFTER_APPEND
        elif lock.is_announcing and not error and self.holds(lock):
            lock.is_announcing, lock.deadline = False, math.inf
            self._output.announced.append(lock)
        else:
            self._complete(lock, error)

    def _apply_renewal(self, lock: Lock, error: ConclaveError | None, now: float) -> None:
        # The duration of the group's locks may have become shorter.
        lock.renew_at = min(lock.renew_at, now + (_PARTITION_PAUSE if error else self._renewal_interval))
        if not error:
            lock.job.lock_time.end = now + 3 * self._renewal_interval
        elif not error.retriable:
            # After another error the lock may still exist, because the group may only forbid renewals.
            if error.code is ErrorCode.INVALID_RECORD_STATE:
                lock.job.lock_time.end = -math.inf
            lock.renew_at = math.inf
            log.warning("cannot renew the lock of %s, so another worker may get the job: %s",
                        position_of(lock.job), error)

    def _lose_all(self, key: PartitionKey) -> None:
        """An acknowledgement that is under way still waits for its result."""
        for lock in self._current.pop(key, {}).values():
            if not lock.is_sent:
                self._complete(lock, _lock_lost())

    def _complete(self, lock: Lock, error: ConclaveError | None) -> None:
        if error and lock.is_repeated:
            error = ConclaveError(
                ErrorCode.NETWORK_EXCEPTION, "the stream broke or the leader changed, so it is "
                "unknown whether the acknowledgement is stored")
        # If a return fails, the leader delivers the record again anyway.
        if lock.outcome and lock.outcome != "return":
            self._output.results.append(JobResult(lock.job, lock.outcome, error))
        if error:
            lock.job.lock_time.end = -math.inf
        if lock.is_announcing:
            lock.is_announcing = False
            self._output.announced.append(lock)
        self._forget(lock)

    def _forget(self, lock: Lock) -> None:
        if self.holds(lock):
            del self._current[lock.partition][lock.job.offset]
        self._unsent.pop(lock.id, None)
        self._locks.pop(lock.id, None)

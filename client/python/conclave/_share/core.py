"""The state of a Worker."""

from __future__ import annotations

import asyncio
import math
import time
from collections import defaultdict
from dataclasses import dataclass
from typing import Any, Callable

from conclave._base import messages
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.metadata import MetadataCache, Topic
from conclave._group.coordinator import GroupCaller
from conclave._share.connection import Connection
from conclave._share.job_queue import JobQueue
from conclave._share.ledger import Ledger, Lock, Output, PartitionKey, position_of
from conclave._share.membership import Membership
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.jobs import JobResult, Outcome
from conclave.records import TopicPartition

# A leader that is cut off sends no error, so only the metadata shows its successor.
_METADATA_AGE = 5.0
_TICK = 0.1
# Acknowledgements wait this long for others while the member has enough jobs.
_LINGER = 0.005
# A broker may need a moment to learn of a new topic.
_NEW_TOPIC_PATIENCE = 1.0
_TROUBLE_PATIENCE = 5.0
_WARNING_INTERVAL = 60.0


@dataclass(frozen=True)
class WorkerOptions:
    """The constructor of Worker explains the fields."""
    bootstrap: list[str]
    group: str
    topics: list[str]
    concurrency: int
    prefetch: int
    max_wait: float
    starts_at_earliest: bool
    timeout: float
    on_result: Callable[[JobResult], None] | None


class WorkerCore:
    """Passes jobs to `deliver`, and None after the last one. Belongs to the thread of the client's
    loop."""

    def __init__(self, options: WorkerOptions, deliver: Callable[[Lock | None], None],
                 loop: EventLoopThread[Any]) -> None:
        self._options = options
        self._deliver = deliver
        self._loop = loop
        self._jobs = JobQueue(options.concurrency, options.prefetch, options.max_wait)
        self._output = Output()
        self._connections: dict[int, Connection] = {}
        self._missing_topics: set[str] = set()
        self._failure: ConclaveError | None = None
        self._join_deadline = time.monotonic() + options.timeout
        self._close_deadline: float | None = None
        self._is_serve_posted = self._has_warned_of_discards = False
        self._timer: asyncio.TimerHandle | None = None
        self._tick_at = self._flushed_at = self._trouble_until = self._warn_at = -math.inf
        self._metadata = MetadataCache(options.bootstrap, loop, self._place_partitions)
        for topic in options.topics:
            self._metadata.watch(topic)
        self._membership = Membership(GroupCaller(options.group, self._metadata, loop.channels),
                                      options.topics, self._membership_changed)
        self._heartbeats = loop.spawn(self._membership.run())
        loop.spawn(self._refresh_regularly())

    def acknowledge(self, lock: Lock, outcome: Outcome, delay: float | None, error: str = "") -> None:
        now, lock.error = time.monotonic(), error
        lock.ledger.acknowledge(lock, outcome, delay, now + self._options.timeout)
        self._jobs.finish(lock, now)
        self._wake()

    def drain(self) -> None:
        """Starts no more jobs, and returns those that wait. Running jobs keep their locks."""
        if not self._jobs.is_draining:
            self._jobs.is_draining = True
            self._deliver(None)
        self._wake()

    async def close(self) -> None:
        self._close_deadline = time.monotonic() + self._options.timeout
        self.drain()
        await self._heartbeats

    def abort(self, why: str) -> ConclaveError | None:
        for connection in self._connections.values():
            connection.ledger.tick(math.inf)
        self._report_results()
        return self._failure

    # --- Jobs

    def _wake(self) -> None:
        """Schedules _serve(), so that the changes of several events share one message."""
        if not self._is_serve_posted:
            self._is_serve_posted = True
            asyncio.get_running_loop().call_soon(self._serve)

    def _wake_at(self, when: float) -> None:
        def fire() -> None:
            self._timer = None
            self._wake()
        if when < (self._timer.when() if self._timer else math.inf):
            if self._timer:
                self._timer.cancel()
            self._timer = asyncio.get_running_loop().call_at(when, fire)

    def _serve(self) -> None:
        self._is_serve_posted = False
        now = time.monotonic()
        ledgers = [connection.ledger for connection in self._connections.values()]
        for ledger in ledgers:
            ledger.move_locks(ledgers)
        if now >= self._tick_at:
            self._tick_at = now + _TICK
            for ledger in ledgers:
                ledger.tick(now)
        self._handle_output()
        while lock := self._jobs.start(now):
            self._start_job(lock, is_announced=False)
        for lock in self._jobs.take_surplus(now):
            lock.ledger.acknowledge(lock, "return", self._jobs.refusal_time(lock, now),
                                    now + self._options.timeout)
        self._flush(now)
        self._remove_connections(now)
        self._wake_at(self._jobs.next_deadline(now))

    def _start_job(self, lock: Lock, is_announced: bool) -> None:
        """Passes a job to the program. For a job that runs alone, the leader must know that first."""
        if not lock.ledger.holds(lock) or lock.job.lock_is_lost or self._jobs.is_draining:
            self.acknowledge(lock, "return", None)
        elif lock.job.runs_alone and not is_announced:
            lock.ledger.announce_alone(lock, time.monotonic() + self._options.timeout)
        else:
            self._deliver(lock)

    def _handle_output(self) -> None:
        if self._output.discards_records and not self._has_warned_of_discards:
            self._has_warned_of_discards = True
            log.warning('share group "%s" has no topic for dead letters, so it discards jobs that '
                        "fail. To keep them, run: conclave queue create %s --topic %s",
                        self._options.group, self._options.group, self._options.topics[0])
        while self._output.announced:
            self._start_job(self._output.announced.pop(), is_announced=True)
        for lock in self._output.locks:
            self._jobs.add(lock)
        self._output.locks.clear()
        for partition, error in self._output.errors:
            # The hint of another error may name the coordinator.
            if error.code is ErrorCode.NOT_LEADER_OR_FOLLOWER:
                self._metadata.learn(partition, error)
            self._leader_failed(error)
        self._output.errors.clear()
        self._report_results()

    def _report_results(self) -> None:
        for result in self._output.results:
            if self._options.on_result is not None:
                self._loop.callbacks.add(self._options.on_result, result)
            elif result.error is not None:
                log.warning("%s may be delivered again: %s", position_of(result.job), result.error)
        self._output.results.clear()

    def _flush(self, now: float) -> None:
        if self._jobs.has_reserve() and now < self._flushed_at + _LINGER:
            self._wake_at(self._flushed_at + _LINGER)
            return
        self._flushed_at = now
        for leader, connection in self._connections.items():
            connection.flush(self._jobs.credit_for(leader, len(self._connections), now), now)
            if connection.ledger.needs_ticks():
                self._wake_at(self._tick_at)

    def _remove_connections(self, now: float) -> None:
        deadline = self._close_deadline
        for leader, connection in list(self._connections.items()):
            ledger = connection.ledger
            if ledger.is_unused() or (deadline and ledger.is_quiet() and connection.end()):
                self._connections.pop(leader).close()
        if deadline and self._connections and now < deadline:
            self._wake_at(deadline)
        elif deadline:
            self._membership.leave()

    # --- Partitions

    async def _refresh_regularly(self) -> None:
        while True:
            await asyncio.sleep(_METADATA_AGE)
            self._metadata.refresh()

    def _place_partitions(self) -> None:
        if not self._membership.has_joined:
            return
        placed: dict[int, dict[PartitionKey, str]] = defaultdict(dict)
        for name in self._options.topics:
            topic = self._metadata.find(name) or Topic()
            self._check_topic(name, topic)
            for index in range(len(topic.partitions)):
                key = topic.id, index
                if leader := self._metadata.leader_of(TopicPartition(name, index)):
                    self._connect(leader.broker, leader.endpoint)
                    placed[leader.broker][key] = name
                    continue
                # The locks at the last leader may still exist.
                for broker, connection in self._connections.items():
                    if key in connection.ledger.partitions:
                        placed[broker][key] = name
                self._metadata.refresh()
        for broker, connection in self._connections.items():
            connection.ledger.set_partitions(placed[broker])
        self._wake()

    def _check_topic(self, name: str, topic: Topic) -> None:
        if denial := self._metadata.denial_of(name, -math.inf):
            self._fail(denial)
        elif topic.unknown_since is None:
            self._missing_topics.discard(name)
            if topic.error is not None:
                self._leader_failed(topic.error)
        elif self._metadata.refreshed_at < topic.unknown_since + _NEW_TOPIC_PATIENCE:
            self._metadata.refresh()
        elif name not in self._missing_topics:
            self._missing_topics.add(name)
            log.warning('topic "%s" does not exist, and the worker waits for it; check its name, '
                        "or create it with 'conclave topic create'", name)

    def _connect(self, leader: int, endpoint: str) -> None:
        if leader in self._connections:
            self._connections[leader].endpoint = endpoint
        elif self._close_deadline is None:
            options = messages.ShareSessionOptions(
                group=self._options.group, member_id=self._membership.member_id,
                starts_at_earliest=self._options.starts_at_earliest, is_worker=True)
            self._connections[leader] = Connection(Ledger(leader, self._output), endpoint, options,
                                                   self._loop, self._wake, self._stream_failed)

    # --- Errors

    def _membership_changed(self, error: ConclaveError | None) -> None:
        is_late = not self._membership.has_joined and time.monotonic() >= self._join_deadline
        if error is None:
            # The member reads all partitions, so a new assignment means that topics have changed.
            self._metadata.refresh()
            self._place_partitions()
        elif (error.retriable or error.code is ErrorCode.INCONSISTENT_CLUSTER_ID) and not is_late:
            self._warn_if_lasting(error)
        else:
            self._fail(ConclaveError(
                error.code, f'cannot join share group "{self._options.group}": {error.message}'))

    def _stream_failed(self, endpoint: str, error: ConclaveError) -> None:
        self._metadata.request_failed(endpoint, error)
        self._leader_failed(error)

    def _leader_failed(self, error: ConclaveError) -> None:
        if isinstance(error, AccessError):
            self._fail(error)
        else:
            self._metadata.refresh()
            self._warn_if_lasting(error)

    def _fail(self, error: ConclaveError) -> None:
        if not self._jobs.is_draining:
            self._failure = error
            self.drain()

    def _warn_if_lasting(self, error: ConclaveError) -> None:
        log.debug("share group %s: %s", self._options.group, error)
        now = time.monotonic()
        if now >= self._trouble_until:
            self._warn_at = now + _TROUBLE_PATIENCE
        self._trouble_until = now + _TROUBLE_PATIENCE
        if now >= self._warn_at:
            self._warn_at = now + _WARNING_INTERVAL
            log.warning('requests for share group "%s" fail, and the worker goes on trying: %s',
                        self._options.group, error)

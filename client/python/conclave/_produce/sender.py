"""Sends batches to the leaders of their partitions."""

from __future__ import annotations

import asyncio
import time
from dataclasses import dataclass
from typing import Any, Callable, Coroutine

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.channels import raise_if_error
from conclave._base.event_loop import EventLoopThread
from conclave._base.metadata import Leader, MetadataCache
from conclave._produce.accumulator import Lane, RecordAccumulator
from conclave._produce.batch import Batch, ProducerIdentity, Remainder
from conclave._produce.compression import Codec
from conclave._produce.identity import IdentitySource
from conclave._produce.pending_record import PendingRecord, Stored
from conclave._produce.refusal import MAY_CONCERN_ONE_RECORD, sort_out
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.records import TopicPartition

_PRODUCE = messages.method("ProduceService", "Produce")
_ACKS_NONE = messages.values("Acks")["ACKS_NONE"]

# The broker's timeout begins when the whole request has arrived. The producer allows for a link of
# 1 Mbit/s, because a repeated request would start from nothing.
_SLOW_LINK_BYTES_PER_SECOND = 128 << 10
# How much longer than the request timeout the producer waits for an answer.
_ANSWER_GRACE = 5.0
# If a broker has not answered a request for this long, it may hang. The producer then checks
# whether another broker has become the leader.
_SILENCE = 2.0
# How long a topic may be unknown to the cluster before its records fail.
_UNKNOWN_TOPIC_TIMEOUT = 5.0

_SEQUENCE_ERRORS = frozenset((ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode.UNKNOWN_PRODUCER_ID,
                              ErrorCode.INVALID_PRODUCER_EPOCH))


@dataclass(frozen=True)
class SenderOptions:
    acks: int
    idempotent: bool
    delivery_timeout: float
    request_timeout: float
    codec: Codec
    transactional_id: str = ""


class Sender:
    """Sends the batches of the accumulator. Each partition has one batch in flight, which keeps the
    order of its records. Belongs to the thread of the client's loop.

    `complete` is called once for each record, with the result."""

    def __init__(self, options: SenderOptions, bootstrap: list[str], accumulator: RecordAccumulator,
                 loop: EventLoopThread[Any],
                 complete: Callable[[list[PendingRecord], Stored | ConclaveError], None]) -> None:
        self._options = options
        self._accumulator = accumulator
        self._channels = loop.channels
        self._loop = loop
        self._complete = complete
        self.metadata = MetadataCache(bootstrap, loop, self._route_all)
        self._identities = IdentitySource(self.metadata, loop)
        self.transaction_identity: ProducerIdentity | None = None
        """The identity for the open transaction; None if the producer has no transactions."""
        self._tasks: set[asyncio.Task[None]] = set()

    def notify(self, news: Lane | str) -> None:
        """Handles the news of the accumulator."""
        if isinstance(news, str):
            self._spawn(self._find_partitions(news))
        elif news.active:
            news.hurry.notify()
        else:
            news.active = True
            self._spawn(self._send_all(news))

    def discard(self) -> None:
        """Stops sending all records, and sets none of their results."""
        for task in self._tasks:
            task.cancel()
        self._accumulator.clear()

    def _spawn(self, coroutine: Coroutine[Any, Any, None]) -> None:
        task = self._loop.spawn(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    # --- Partitions of topics

    def _route_all(self) -> None:
        for name in self._accumulator.topics():
            self._route(name)

    def _route(self, name: str) -> None:
        topic = self.metadata.find(name)
        if topic is None or not topic.partitions:
            return
        count = len(topic.partitions)
        available = [index for index in range(count)
                     if self.metadata.leader_of(TopicPartition(name, index))]
        for record in self._accumulator.set_partitions(name, count, available,
                                                       self.metadata.refreshed_at):
            self._complete([record], ConclaveError(
                ErrorCode.INVALID_PARTITIONS,
                f'topic "{name}" has {count} partitions, numbered from 0; there is no partition '
                f"{record.partition}"))

    async def _find_partitions(self, name: str) -> None:
        """Runs while records wait for the partitions of a topic."""
        self.metadata.watch(name)
        self._route(name)
        while (oldest := self._accumulator.oldest_waiting(name)) is not None:
            now = time.monotonic()
            topic = self.metadata.find(name)
            if denial := self.metadata.denial_of(name, oldest):
                self._complete(self._accumulator.take_waiting(name, now), denial)
                continue
            if topic is not None and topic.error and not isinstance(topic.error, AccessError):
                # Answers from before the oldest record do not show whether the topic exists now.
                since = max(oldest, topic.unknown_since or now)
                if not topic.error.retriable or now >= since + _UNKNOWN_TOPIC_TIMEOUT:
                    self._complete(self._accumulator.take_waiting(name, now), topic.error)
                    continue
            expired = self._accumulator.take_waiting(name, now - self._options.delivery_timeout)
            if expired:
                last = self.metadata.last_error
                self._complete(expired, ConclaveError(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    f'no broker returned the metadata of topic "{name}" within '
                    f"{self._options.delivery_timeout:g} s (delivery_timeout): "
                    + (last.message if last else "the topic does not exist")))
                continue
            self.metadata.refresh()
            await self.metadata.changed.wait(
                min(oldest + self._options.delivery_timeout - now, _UNKNOWN_TOPIC_TIMEOUT))

    # --- Batches

    async def _send_all(self, lane: Lane) -> None:
        """Sends the batches of a partition, until there is none."""
        while True:
            taken = self._accumulator.take(lane, time.monotonic())
            if taken is None:
                lane.active = False
                return
            if isinstance(taken, Batch):
                await self._deliver(lane, taken)
            else:
                await lane.hurry.wait(taken)

    async def _deliver(self, lane: Lane, batch: Batch) -> None:
        """Sends a batch until it is stored or fails, and sets the results of its records."""
        lane.in_flight = batch
        pause = Backoff(0.05, 1.0)
        while True:
            try:
                result = await self._attempt(lane, batch)
            except ConclaveError as error:
                if error.code in MAY_CONCERN_ONE_RECORD and self._sort_out(lane, batch):
                    return
                if not self._may_retry(batch, error) or time.monotonic() >= batch.deadline:
                    lane.numbering.gave_up(batch)
                    return self._finish(lane, batch, self._final_error(lane, batch, error))
                await self._wait_for_retry(lane.partition, batch, error, pause)
            else:
                lane.numbering.stored(batch)
                return self._finish(lane, batch, Stored(
                    lane.partition.partition, result.base_offset, result.duplicate,
                    result.log_append_time_ms))

    def _finish(self, lane: Lane, batch: Batch, outcome: Stored | ConclaveError) -> None:
        lane.in_flight = None
        self._complete(batch.records, outcome)
        for remainder in batch.held_back:
            if isinstance(outcome, Stored):
                self._queue(lane, remainder)
            else:
                for records, _ in remainder.refused:
                    self._complete(records, outcome)
                for part in remainder.batches:
                    self._complete(part.records, outcome)

    async def _attempt(self, lane: Lane, batch: Batch) -> Any:
        """Sends a batch once, after the leader and the producer's identity are known. Returns the
        broker's result for the partition. Raises ConclaveError."""
        leader = await self._find_leader(lane.partition, batch)
        batch.leader_epoch = leader.epoch
        batch.refused_records = ()
        if self._options.idempotent:
            identity = (self.transaction_identity
                        or await self._identities.get(lane.numbering, batch))
            if identity is None:
                last = self._identities.last_error
                raise ConclaveError(ErrorCode.NOT_READY,
                                    "no broker assigned a producer id, which an idempotent "
                                    "producer needs" + (f": {last.message}" if last else ""))
            lane.numbering.number(batch, identity)
        if time.monotonic() >= batch.deadline:
            # An attempt without time for an answer would only make the outcome unknown.
            raise batch.last_error or ConclaveError(
                ErrorCode.REQUEST_TIMED_OUT, "earlier records of the partition took all the time",
                not_sent=True)
        try:
            result = await self._request(lane.partition, leader, batch)
            batch.refused_records = result.refused_records
            if result.duplicate and not batch.uncertain:
                # No earlier attempt can have stored this batch. Below feature level 6, this happens
                # after a topic was undeleted under another name.
                raise ConclaveError(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                                    "earlier records of this producer have the same sequence numbers")
            if result.error.code != ErrorCode.DUPLICATE_SEQUENCE_NUMBER or batch.held_back:
                raise_if_error(result.error)
            return result
        except ConclaveError as error:
            self.metadata.request_failed(leader.endpoint, error)
            if not error.no_effect or not batch.uncertain:
                batch.last_error = error
            batch.uncertain = batch.uncertain or not error.no_effect
            if error.code in _SEQUENCE_ERRORS:
                lane.numbering.refused()
            raise
        except BaseException:
            batch.uncertain = True
            raise

    async def _find_leader(self, partition: TopicPartition, batch: Batch) -> Leader:
        while True:
            leader = self.metadata.leader_of(partition)
            if leader is not None:
                return leader
            if denial := self.metadata.denial_of(partition.topic, batch.created):
                raise denial
            left = batch.deadline - time.monotonic()
            if left <= 0:
                topic = self.metadata.find(partition.topic)
                raise ((topic.error if topic else None) or self.metadata.last_error
                       or ConclaveError(ErrorCode.LEADER_NOT_AVAILABLE,
                                        "the partition has no leader; 'conclave topic describe' "
                                        "shows why"))
            self.metadata.refresh()
            await self.metadata.changed.wait(left)

    async def _request(self, partition: TopicPartition, leader: Leader, batch: Batch) -> Any:
        topic = self.metadata.find(partition.topic)
        encoded = batch.encode(self._options.codec, bool(self._options.transactional_id))
        request = messages.ProduceRequest(
            acks=self._options.acks, timeout_ms=int(self._options.request_timeout * 1000),
            strict_first_sequence=True, transactional_id=self._options.transactional_id,
            partitions=[messages.ProducePartition(
                topic=partition.topic, topic_id=topic.id if topic else b"",
                partition=partition.partition, batch=encoded)])
        transfer = len(encoded) // _SLOW_LINK_BYTES_PER_SECOND
        timeout = min(self._options.request_timeout + _ANSWER_GRACE + transfer,
                      batch.deadline - time.monotonic())
        call = asyncio.ensure_future(
            self._channels.call(leader.endpoint, _PRODUCE, request, timeout, leader.broker))
        try:
            silence = _SILENCE
            while not (await asyncio.wait((call,), timeout=silence))[0]:
                # The broker may hang, or it may only wait for slow replicas. The metadata shows the
                # difference: if the broker hangs, another broker becomes the leader.
                silence = _SILENCE / 2
                self.metadata.failed(leader.endpoint)
                self.metadata.refresh()
                now = self.metadata.leader_of(partition)
                if now is not None and now.broker != leader.broker:
                    raise ConclaveError(ErrorCode.NETWORK_EXCEPTION,
                                        f"{leader.endpoint} does not answer, and another broker "
                                        "now leads the partition")
            response = call.result()
        finally:
            call.cancel()
        if len(response.partitions) != 1:
            raise ConclaveError(ErrorCode.NETWORK_EXCEPTION,
                                f"{leader.endpoint} did not answer for {partition}")
        return response.partitions[0]

    # --- Failed attempts

    def _sort_out(self, lane: Lane, batch: Batch) -> bool:
        """Fails the records that the broker refuses, and queues the others again. Returns false if
        the batch must fail as a whole."""
        if len(batch.records) == 1 or batch.uncertain and not self._options.idempotent:
            return False
        remainder = sort_out(batch, batch.refused_records)
        if batch.uncertain:
            if not remainder.batches:
                return False
            # An earlier attempt may have stored the whole batch. The leader accepts a shorter batch
            # with the same first sequence number only if that is not so.
            first = remainder.batches.pop(0)
            first.identity, first.base_sequence = batch.identity, batch.base_sequence
            first.uncertain, first.last_error = True, batch.last_error
            first.held_back = [*batch.held_back, remainder]
            remainder = Remainder([first], [])
        lane.in_flight = None
        self._queue(lane, remainder)
        return True

    def _queue(self, lane: Lane, remainder: Remainder) -> None:
        self._accumulator.put_first(lane, remainder.batches)
        for records, error in remainder.refused:
            self._complete(records, error)

    def _may_retry(self, batch: Batch, error: ConclaveError) -> bool:
        if self._options.idempotent and error.code in _SEQUENCE_ERRORS:
            # The batch gets new numbers, with which a broker could store it a second time. A
            # transaction cannot get new numbers.
            return not batch.uncertain and not self._options.transactional_id
        if self._options.acks == _ACKS_NONE and not error.no_effect:
            return False
        return error.retriable

    async def _wait_for_retry(self, partition: TopicPartition, batch: Batch, error: ConclaveError,
                              pause: Backoff) -> None:
        """Waits before the next attempt, but not longer than until there is another leader."""
        if self.metadata.learn(partition, error):
            return
        until = min(time.monotonic() + pause.next(), batch.deadline)
        while (left := until - time.monotonic()) > 0:
            leader = self.metadata.leader_of(partition)
            if leader is not None and leader.epoch != batch.leader_epoch:
                return
            self.metadata.refresh()
            await self.metadata.changed.wait(left)

    def _final_error(self, lane: Lane, batch: Batch, error: ConclaveError) -> ConclaveError:
        timeout = f"{self._options.delivery_timeout:g} s (delivery_timeout)"
        if batch.uncertain:
            cause = batch.last_error or error
            code = cause.code if not cause.no_effect else ErrorCode.REQUEST_TIMED_OUT
            denial = f"; the next attempt failed: {error}" if isinstance(error, AccessError) else ""
            return ConclaveError(
                code, f"whether these records are stored in {lane.partition} is unknown: "
                f"{cause.message}{denial}; read the partition before you send them again")
        if not self._may_retry(batch, error):
            return error
        # These records are certainly not stored, so `no_effect` of the error must be true.
        return ConclaveError(
            error.code, f"these records could not be sent to {lane.partition} within {timeout}, "
            f"and are not stored: {error.message}", not_sent=True)

    # --- End

    def abort(self, why: str) -> ConclaveError:
        """Fails the records that may have reached a broker, and returns the error for all others.
        The tasks of the loop must have ended."""
        if self.metadata.last_error is not None:
            why += f"; the last failure: {self.metadata.last_error.message}"
        for lane in self._accumulator.lanes():
            first = lane.in_flight or next(iter(lane.batches), None)
            if first is not None and first.uncertain:
                self._finish(lane, first, ConclaveError(
                    ErrorCode.REQUEST_TIMED_OUT, f"whether these records are stored in "
                    f"{lane.partition} is unknown, because {why}"))
        return ConclaveError(ErrorCode.NOT_READY, f"the producer gave up, because {why}")

"""Reads partitions from their leaders, or from followers in the consumer's rack."""

from __future__ import annotations

import time
from collections import defaultdict
from typing import Any, Callable, Iterable, Mapping

from conclave._base.channels import error_from_message
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.metadata import DENIAL_PAUSE, Leader, MetadataCache, Topic
from conclave._base.signal import Signal
from conclave._read.fetcher import PARTITION_BYTES, Fetcher, Wanted
from conclave._read.offer import Offer
from conclave._read.offsets import OffsetLookup
from conclave._read.partition import ReadPartition, State
from conclave._read.positions import PROMPT_ANSWER, PositionFinder
from conclave._read.replica_choice import awaits_follower
from conclave._read.truncation import TruncationCheck
from conclave.errors import AccessError, ConclaveError, ErrorCode, UnreadableRecordsError
from conclave.records import ConsumerEvent, Record, ResetPolicy, Start, TopicPartition

_UNKNOWN_TOPIC_TIMEOUT = 5.0
# How long no leader may answer for a partition before the consumer reports it.
_SILENCE = 10.0
# How long the consumer retries a partition after a storage error or an error that is not retriable.
# Another replica may become leader meanwhile.
_FINAL_ERROR_TIMEOUT = 30.0
# The maximum size of records that are fetched from one broker before poll() asks for them.
_PREFETCH_BYTES = 8 << 20
# How often the consumer refreshes the metadata while a replica in its rack is not in sync.
_FOLLOWER_REFRESH = 3.0
# How often the consumer looks for partitions that were added to the topics that it follows.
_NEW_PARTITIONS_REFRESH = 5.0


class Reader:
    """Reads the partitions that its owner assigns. The positions follow the same rules as in the
    C++ class Consumer (client/consumer/consumer.h). Belongs to the thread of the client's loop.

    `on_received` is called when the reader notices that the program has received records: with
    the first and the last of them in each partition, and with true if they came one by one."""

    def __init__(self, reset: ResetPolicy, read_committed: bool, rack: str, bootstrap: list[str],
                 loop: EventLoopThread[Any], on_event: Callable[[ConsumerEvent], None],
                 on_received: Callable[[list[tuple[Record, Record]], bool], None] | None = None
                 ) -> None:
        self._on_event = on_event
        self._on_received = on_received
        self._loop = loop
        self._rack = rack
        self._follower_refresh_at = 0.0
        self.metadata = MetadataCache(bootstrap, loop, self._wake)
        self.lookup = OffsetLookup(self.metadata, loop.channels, read_committed)
        self._fetcher = Fetcher(self.metadata, loop, read_committed, rack, self._handle_result,
                                self._handle_error, self._return_to_leader, self._wake)
        self._finder = PositionFinder(reset, self.lookup, self._report)
        self._truncation = TruncationCheck(reset, loop.channels, self._report)
        self._partitions: dict[TopicPartition, ReadPartition] = {}
        self._offer = Offer()
        self._woken = False
        self._work = Signal()
        self._readable = Signal()
        self._first_to_offer = 0
        self._suspensions = 0
        self._interruption: ConclaveError | None = None
        self._followed: dict[str, int] = {}
        self._followed_refresh_at = time.monotonic() + _NEW_PARTITIONS_REFRESH
        # The denials that poll() has not raised yet, by topic.
        self._denials: dict[str, ConclaveError] = {}
        loop.spawn(self._run())

    # --- For the owner

    def assign(self, partitions: Mapping[TopicPartition, tuple[Start | None, int]]) -> None:
        """Sets the partitions to read, each with its start and the leader epoch of the start. A
        partition that was assigned before keeps its position."""
        before = self._partitions
        if before.keys() - partitions.keys():
            self.withdraw()
        self._partitions = {}
        for name, (start, epoch) in partitions.items():
            self._partitions[name] = before.get(name) or ReadPartition(name, start, epoch)
            self.metadata.watch(name.topic)
        for name in before.keys() - partitions.keys():
            before[name].generation += 1  # Running requests must not change it any more.
        for topic in {name.topic for name in before} - {name.topic for name in partitions}:
            self.metadata.unwatch(topic)
            self._denials.pop(topic, None)
        self._wake()

    def follow(self, topics: Mapping[str, int]) -> None:
        """Also reads partitions that are added to these topics later, from their beginning. The
        values are the present numbers of partitions."""
        self._followed = dict(topics)

    def is_added(self, name: TopicPartition) -> bool:
        """Returns true if a followed topic has got this partition, and the reader has not noticed."""
        return name.topic in self._followed and name.partition >= self._followed[name.topic]

    def _add_new_partitions(self, now: float) -> None:
        if self._followed and now >= self._followed_refresh_at:
            self._followed_refresh_at = now + _NEW_PARTITIONS_REFRESH
            self.metadata.refresh()
        for topic, count in self._followed.items():
            found = self.metadata.find(topic)
            for index in range(count, len(found.partitions) if found else 0):
                name = TopicPartition(topic, index)
                self._partitions.setdefault(name, ReadPartition(name, "earliest"))
                self._followed[topic] = index + 1

    def assigned(self) -> list[TopicPartition]:
        return list(self._partitions)

    def has_failed(self, name: TopicPartition) -> bool:
        """Returns true if an error has stopped the partition until it gets a new position."""
        partition = self._partitions.get(name)
        return partition is not None and partition.state is State.FAILED

    def find(self, name: TopicPartition) -> ReadPartition | None:
        return self._partitions.get(name)

    def position(self, name: TopicPartition) -> int | None:
        """Returns the offset of the next record; None if there is no position yet, or if poll() has
        raised an error for the partition."""
        partition = self._partitions.get(name)
        if partition is None or partition.position < 0:
            return None
        readable = partition.state is State.READING or partition.failure is not None
        return partition.position if readable else None

    def current_position(self, name: TopicPartition) -> int | None:
        """Works like position(), and includes the records that the program has just received."""
        self.settle()
        return self.position(name)

    def require(self, name: TopicPartition) -> ReadPartition:
        """Returns a partition. Raises ConclaveError if it is not assigned."""
        if name not in self._partitions:
            raise ConclaveError(ErrorCode.INVALID_REQUEST,
                                f"{name} is not assigned to this consumer; see assignment()")
        return self._partitions[name]

    def seek(self, name: TopicPartition, start: Start, epoch: int = -1) -> None:
        before = self.require(name)
        self.withdraw()
        before.generation += 1
        after = self._partitions[name] = ReadPartition(name, start, epoch, paused=before.paused,
                                                       replica=before.replica)
        if isinstance(start, int):
            after.set_position(start, epoch)
        self._wake()

    def pause(self, name: TopicPartition, paused: bool) -> None:
        partition = self.require(name)
        if paused and not partition.paused:
            self.withdraw()
        partition.paused = paused
        self._wake()

    def begin_suspension(self) -> None:
        """Offers nothing until end_suspension(), so the program receives no further records."""
        self.withdraw()
        self._suspensions += 1

    def end_suspension(self) -> None:
        self._suspensions -= 1
        self._readable.notify()

    async def poll(self, max_records: int, timeout: float, one_by_one: bool) -> Offer:
        """Offers records as soon as there are any, or none after the timeout. Offers the error of a
        partition that needs a decision of the program until the program has received it."""
        deadline = time.monotonic() + timeout
        self._interruption = None
        while True:
            self.withdraw()
            # A callback may seek or pause, so it must run before the records that follow its event.
            if not self._loop.callbacks.is_idle():
                if not await self._loop.callbacks.barrier().wait_async(deadline - time.monotonic()):
                    return Offer()
                continue
            offer = self._offer = self._next_offer(max_records, one_by_one)
            if offer.records or offer.error is not None:
                return offer
            if self._interruption is not None:
                why, self._interruption = self._interruption, None
                raise why
            left = deadline - time.monotonic()
            if left <= 0:
                # A wrong address must not look like an empty topic.
                unreachable = self.metadata.unreachable()
                if unreachable is not None:
                    raise unreachable
                return offer
            await self._readable.wait(left)

    def interrupt(self, why: ConclaveError) -> None:
        """Ends the running poll() with an error."""
        self._interruption = why
        self._readable.notify()

    def report_denial(self, topic: str, denial: AccessError) -> None:
        """Lets the running or the next poll() raise an error once."""
        self._denials[topic] = denial
        self._readable.notify()

    def _next_offer(self, max_records: int, one_by_one: bool) -> Offer:
        offer = Offer(one_by_one)
        if self._suspensions:
            return offer
        if self._denials:
            offer.error = next(iter(self._denials.values()))
            return offer
        partitions = list(self._partitions.values())
        for partition in partitions:
            if partition.failure is not None and not partition.records:
                offer.error = partition.failure
                return offer
        # Starts with another partition each time, so that all partitions get a turn.
        first = self._first_to_offer % max(len(partitions), 1)
        self._first_to_offer = first + 1
        for partition in partitions[first:] + partitions[:first]:
            # The check of the log may drop the records, which an offer would still hold.
            if not partition.paused and not partition.checking:
                offer.add(partition, max_records)
        return offer

    def settle(self) -> None:
        """Moves the positions behind the records that the program has received."""
        if self._offer.error_received:
            self._denials = {topic: denial for topic, denial in self._denials.items()
                             if denial is not self._offer.error}
            for partition in self._partitions.values():
                if partition.failure is self._offer.error:
                    partition.failure = None
        runs = list(self._offer.settle())
        if runs:
            self._wake()  # There is room for more records now.
            if self._on_received is not None:
                self._on_received(runs, self._offer.one_by_one)

    def withdraw(self) -> None:
        """Ends the present offer. Must be called before records that it may hold are dropped."""
        self._offer.withdraw()
        self.settle()
        self._offer = Offer()

    async def partitions_of(self, topic: str, deadline: float) -> list[TopicPartition]:
        """Returns the partitions of a topic."""
        began = time.monotonic()
        while True:
            self.metadata.watch(topic)
            now = time.monotonic()
            found = self.metadata.find(topic)
            if found is not None and found.partitions:
                return [TopicPartition(topic, index) for index in range(len(found.partitions))]
            if denial := self.metadata.denial_of(topic, began):
                raise denial
            if found is not None and found.error and not isinstance(found.error, AccessError) and (
                    not found.error.retriable or now >= began + _UNKNOWN_TOPIC_TIMEOUT):
                raise found.error
            last = self.metadata.last_error
            if last is not None and self.metadata.no_endpoint_serves_metadata():
                raise last
            if now >= deadline:
                raise self.metadata.unreachable() or ConclaveError(
                    ErrorCode.REQUEST_TIMED_OUT,
                    f'no broker returned the partitions of topic "{topic}" within the timeout'
                    + (f": {last.message}" if last else ""))
            self.metadata.refresh()
            await self.metadata.changed.wait(min(deadline - now, _UNKNOWN_TOPIC_TIMEOUT))

    async def wait_for_latest(self, names: Iterable[TopicPartition], deadline: float) -> None:
        """Waits until the partitions that start at "latest" have a position, or have failed. Raises
        an error at the deadline; the lookups continue."""
        exists_by = min(time.monotonic() + 2 * PROMPT_ANSWER, deadline)
        for name in names:
            while self._looks_up_latest(name):
                if name.topic in self._denials:
                    raise self._denials.pop(name.topic)
                now = time.monotonic()
                topic = self.metadata.find(name.topic)
                if now >= exists_by and topic and name.partition >= len(topic.partitions):
                    # The partition is still to be created, so all its records will be new.
                    self.seek(name, "earliest")
                    break
                if now >= deadline:
                    raise self.metadata.unreachable() or ConclaveError(
                        ErrorCode.REQUEST_TIMED_OUT, f"no leader returned the end of {name} within "
                        "the timeout; see 'conclave cluster health'")
                await self._readable.wait(min(deadline - now, PROMPT_ANSWER))

    def _looks_up_latest(self, name: TopicPartition) -> bool:
        partition = self._partitions.get(name)
        return (partition is not None and partition.start == "latest" and partition.position < 0
                and partition.state is not State.FAILED)

    # --- Periodic work

    def _wake(self) -> None:
        self._woken = True
        self._work.notify()
        self._readable.notify()

    async def _run(self) -> None:
        while True:
            self._woken = False
            next_step = self._step(time.monotonic())
            await self._work.wait(0 if self._woken else next_step - time.monotonic())

    def _step(self, now: float) -> float:
        """Starts the requests that are possible now. Returns when to call this again."""
        wake = now + 1.0
        self.settle()
        self._add_new_partitions(now)
        for partition in list(self._partitions.values()):
            self._check_topic(partition, now)
            if partition.not_before > now:
                wake = min(wake, partition.not_before)
            elif partition.state is State.NEEDS_POSITION:
                partition.state = State.LOOKING_UP
                self._loop.spawn(self._find_position(partition, partition.generation))
        self._refresh_if_awaiting_follower(now)
        for endpoint, wanted in self._wanted(now).items():
            wake = min(wake, self._fetcher.update(endpoint, wanted, now))
        return wake

    async def _find_position(self, partition: ReadPartition, generation: int) -> None:
        try:
            await self._finder.find(partition, generation)
        except AccessError as denial:
            if partition.generation == generation:
                partition.state = State.NEEDS_POSITION
                self._deny(partition, denial)
        self._wake()

    async def _check_log(self, partition: ReadPartition, generation: int, leader: Leader) -> None:
        """Asks a new leader whether its log contains the position."""
        failure: ConclaveError | None = None
        try:
            await self._truncation.check(partition, generation, leader)
        except ConclaveError as error:
            self.metadata.request_failed(leader.endpoint, error)
            failure = error
        if partition.generation == generation:
            partition.checking = False
            if failure is not None:
                self._handle_error(partition, failure)
        self._wake()

    def _deny(self, partition: ReadPartition, denial: AccessError) -> None:
        """Reports a denial. The partition keeps its position, and tries again after a pause."""
        partition.answered_at = time.monotonic()
        partition.not_before = partition.answered_at + DENIAL_PAUSE
        self.report_denial(partition.name.topic, denial)

    def _report(self, event: ConsumerEvent) -> None:
        if event.kind == "reset" and event.from_offset < 0:
            log.info("%s starts at offset %d", event.partition, event.to_offset)
        else:
            log.warning("%s: %s, from offset %d to %d: %s", event.partition, event.kind,
                        event.from_offset, event.to_offset, event.error)
        self._on_event(event)

    # --- Topics

    def _check_topic(self, partition: ReadPartition, now: float) -> None:
        """A position belongs to a topic id. If a topic was deleted and created again, its id has
        changed and the old position is invalid."""
        topic = self.metadata.find(partition.name.topic)
        denial = self.metadata.denial_of(partition.name.topic, partition.not_before)
        is_read = partition.state is not State.FAILED and not partition.paused
        if denial and is_read and self.metadata.leader_of(partition.name) is None:
            self._deny(partition, denial)
        if topic is None or partition.state is State.FAILED or isinstance(topic.error, AccessError):
            return
        self._check_silence(partition, topic, now)
        if topic.error is not None:
            self._check_deleted(partition, topic, now)
        elif partition.topic_id != topic.id:
            replaced = partition.topic_id != b""
            partition.topic_id = topic.id
            if replaced:
                self.withdraw()
                partition.lose_position(ConclaveError(
                    ErrorCode.UNKNOWN_TOPIC_ID, f'topic "{partition.name.topic}" was deleted and '
                    "created again; its offsets start again at 0"))

    def _check_silence(self, partition: ReadPartition, topic: Topic, now: float) -> None:
        """A partition that is missing or has no leader must not look like an empty one."""
        if partition.paused or partition.records:
            partition.answered_at = now
        if partition.answered_at is None or now < partition.answered_at + _SILENCE:
            return
        partition.answered_at = None
        if partition.name.partition >= len(topic.partitions):
            error = ConclaveError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                  f"{partition.name} does not exist; the consumer waits for it")
        else:
            error = ConclaveError(ErrorCode.LEADER_NOT_AVAILABLE,
                                  f"no leader of {partition.name} has answered for {_SILENCE:g} s; "
                                  "the consumer tries again; see 'conclave cluster health' and "
                                  "'conclave quota list'")
        self._report(ConsumerEvent("trouble", partition.name, partition.fetch_offset, error=error))

    def _check_deleted(self, partition: ReadPartition, topic: Topic, now: float) -> None:
        # A topic that was never found may still be created.
        self.metadata.refresh()
        if not partition.topic_id or topic.unknown_since is None or partition.records:
            return
        if now >= topic.unknown_since + _UNKNOWN_TOPIC_TIMEOUT:
            partition.fail(ConclaveError(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                f'{partition.name}: topic "{partition.name.topic}" was deleted. Assign other '
                "partitions, or create the topic again and seek to the offset where reading is to "
                "start"))

    # --- Fetches

    def _wanted(self, now: float) -> dict[str, dict[TopicPartition, Wanted]]:
        """Returns the partitions that can be fetched now, by the address of the broker to ask."""
        wanted: dict[str, dict[TopicPartition, Wanted]] = defaultdict(dict)
        buffered: dict[str, int] = defaultdict(int)
        for name, partition in self._partitions.items():
            if partition.state is not State.READING or partition.paused or partition.checking:
                continue
            leader = self.metadata.leader_of(name)
            topic = self.metadata.find(name.topic)
            if partition.not_before > now and self.metadata.denial_of(name.topic, 0):
                continue
            if leader is None or topic is None or topic.id != partition.topic_id:
                self.metadata.refresh()
            elif partition.not_before > now:
                continue
            elif partition.must_wait_for_newer_leader(leader.epoch, now):
                self.metadata.refresh()
            elif 0 <= partition.epoch < leader.epoch:
                # Answers of the old leader are ignored from now on, because the check does not
                # cover their records.
                self.withdraw()
                partition.generation += 1
                partition.checking = True
                self._loop.spawn(self._check_log(partition, partition.generation, leader))
            else:
                follower = partition.replica.choose_follower(self.metadata, name, self._rack, now)
                endpoint = follower or leader.endpoint
                buffered[endpoint] += partition.bytes
                if partition.bytes < PARTITION_BYTES:
                    wanted[endpoint][name] = Wanted(partition, leader.epoch, partition.generation,
                                                    follower is not None)
        for endpoint in [one for one in wanted if buffered[one] >= _PREFETCH_BYTES]:
            for postponed in wanted.pop(endpoint).values():
                postponed.partition.answered_at = now
        return wanted

    def _handle_result(self, wanted: Wanted, result: Any) -> bool:
        """Handles the result for a partition. Returns true if it is an error."""
        partition = wanted.partition
        failed = result.error.code != ErrorCode.NONE
        if failed and wanted.is_follower:
            self._return_to_leader(partition, error_from_message(result.error))
            return True
        if failed and result.next_offset <= partition.fetch_offset:
            self._handle_error(partition, error_from_message(result.error))
            return True
        partition.high_watermark = max(partition.high_watermark or 0, result.high_watermark)
        partition.epoch = wanted.epoch
        partition.answered_at = time.monotonic()
        partition.pause.reset()
        partition.refused_since = None
        if not failed:
            partition.add(result.records, min(result.next_offset, result.high_watermark))
            return False
        # A malformed batch follows the records. Its offsets end at `next_offset`.
        partition.add(result.records, 0)
        partition.fail(UnreadableRecordsError(error_from_message(result.error), *partition.name,
                                              partition.fetch_offset, result.next_offset))
        return False

    def _return_to_leader(self, partition: ReadPartition, error: ConclaveError) -> None:
        """Reads a partition from its leader for a while, because a follower has failed."""
        log.debug("%s returns from a follower to the leader: %s", partition.name, error)
        partition.generation += 1
        partition.replica.follower_failed(time.monotonic())
        self.metadata.learn(partition.name, error)
        self.metadata.refresh()

    def _refresh_if_awaiting_follower(self, now: float) -> None:
        if not self._rack or now < self._follower_refresh_at:
            return
        self._follower_refresh_at = now + _FOLLOWER_REFRESH
        if any(awaits_follower(self.metadata, name, self._rack) for name in self._partitions):
            self.metadata.refresh()

    def _handle_error(self, partition: ReadPartition, error: ConclaveError) -> None:
        log.debug("%s at offset %d: %s", partition.name, partition.fetch_offset, error)
        now = time.monotonic()
        partition.generation += 1
        if isinstance(error, AccessError):
            return self._deny(partition, error)
        partition.not_before = now + partition.pause.next()
        if error.code is ErrorCode.OFFSET_OUT_OF_RANGE:
            # Records that were fetched before the error are valid, and are returned first.
            if not partition.records:
                partition.lose_position(error)
            return
        if self.metadata.learn(partition.name, error):
            partition.not_before = now
            return
        if error.code is ErrorCode.MESSAGE_TOO_LARGE:
            return partition.fail(error)  # No broker decompresses a batch of this size.
        self.metadata.refresh()
        if error.retriable and error.code is not ErrorCode.STORAGE_ERROR:
            partition.refused_since = None
            return
        if partition.refused_since is None:
            partition.refused_since = now
        if now >= partition.refused_since + _FINAL_ERROR_TIMEOUT and not partition.records:
            if not error.retriable:
                return partition.fail(error)
            # poll() raises the error, but the disk or the bucket may still recover.
            partition.failure, partition.refused_since = error, None
        self._report(ConsumerEvent("trouble", partition.name, partition.fetch_offset, error=error))

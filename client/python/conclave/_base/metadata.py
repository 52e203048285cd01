"""A client's copy of the cluster's metadata."""

from __future__ import annotations

import asyncio
import time
from dataclasses import dataclass, field
from typing import Any, Callable

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.broker_choice import BrokerChoice
from conclave._base.channels import NO_RESPONSE, error_from_message
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.signal import Signal
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.records import TopicPartition

_GET_METADATA = messages.method("MetadataService", "GetMetadata")
_ATTEMPT_TIMEOUT = 5.0
_MAX_AGE = 300.0
DENIAL_PAUSE = 1.0
"""How long a consumer waits before it repeats a request that was denied."""


@dataclass
class Partition:
    leader: int = -1
    leader_epoch: int = -1
    replicas: tuple[int, ...] = ()
    isr: tuple[int, ...] = ()
    """The in-sync replicas."""


@dataclass
class Topic:
    """What the cluster says about a topic."""
    error: ConclaveError | None = None
    """None if the topic exists."""
    id: bytes = b""
    partitions: list[Partition] = field(default_factory=list)
    unknown_since: float | None = None
    """The time since which every answer has said that the topic does not exist."""


@dataclass(frozen=True)
class Leader:
    broker: int
    epoch: int
    endpoint: str


class MetadataCache:
    """The brokers, and the leaders and replicas of the partitions of all watched topics.

    Any broker can answer a refresh. After an answer that does not help, a different broker gets the
    next one. The cache refuses metadata that is older than its own, and never replaces a
    partition's leader by one with an older leader epoch, unless the topic was created again.
    Refreshes that are requested while another one is running, or during the pause after it, are
    combined into one.

    Belongs to the thread of the client's loop."""

    def __init__(self, bootstrap: list[str], loop: EventLoopThread[Any],
                 on_change: Callable[[], None] = lambda: None) -> None:
        self.changed = Signal()
        """Notified after every answer, every failed refresh, and every hint with a new leader."""
        self.last_error: ConclaveError | None = None
        """The error of the last refresh; None if it succeeded."""
        self.refreshed_at = float("-inf")
        """When the last successful refresh began."""
        self.cluster_id = b""
        self._last_began = float("-inf")
        self._bootstrap = bootstrap
        self._channels = loop.channels
        self._on_change = on_change
        self._index = 0
        self._choice = BrokerChoice(bootstrap)
        self._brokers = self._choice.addresses
        self._racks: dict[int, str] = {}
        self._topics: dict[str, Topic | None] = {}
        self._failed: dict[str, ConclaveError] = {}
        self._warned = False
        self._wanted = asyncio.Event()
        self._unchanged_answers = 0
        self._unchanged_pause = Backoff(0.05, 0.2)
        self._failed_pause = Backoff(0.05, 1.0)
        loop.spawn(self._run())

    # --- Questions

    def watch(self, topic: str) -> None:
        """Adds a topic to all refreshes."""
        if topic not in self._topics:
            self._topics[topic] = None
            # The pause has grown because the other topics did not change.
            self._unchanged_pause.reset()
            self.refresh()

    def unwatch(self, topic: str) -> None:
        self._topics.pop(topic, None)

    def refresh(self) -> None:
        """Requests a refresh, which happens after the current pause. Call this again as long as the
        problem lasts."""
        self._wanted.set()

    def find(self, topic: str) -> Topic | None:
        """Returns None if the topic is not watched, or if no answer has contained it yet."""
        return self._topics.get(topic)

    def find_partition(self, partition: TopicPartition) -> Partition | None:
        """Returns None if the topic or the partition is unknown."""
        topic = self.find(partition.topic)
        if topic is None or not 0 <= partition.partition < len(topic.partitions):
            return None
        return topic.partitions[partition.partition]

    def endpoint_of(self, broker: int) -> str | None:
        """Returns the last known address of a broker."""
        return self._brokers.get(broker)

    def broker_at(self, endpoint: str) -> int | None:
        """Returns the running broker that has this address; None unless there is exactly one."""
        found = [broker for broker in self._racks if self._brokers.get(broker) == endpoint]
        return found[0] if len(found) == 1 else None

    def rack_of(self, broker: int) -> str | None:
        """Returns "" if the broker has no rack, and None if the broker is unknown or down."""
        return self._racks.get(broker)

    def leader_of(self, partition: TopicPartition) -> Leader | None:
        """Returns None if the topic, its leader or the leader's address is unknown."""
        known = self.find_partition(partition)
        if known is None:
            return None
        endpoint = self.endpoint_of(known.leader)
        return None if endpoint is None else Leader(known.leader, known.leader_epoch, endpoint)

    def denial_of(self, topic: str, since: float) -> AccessError | None:
        """Returns the error of the last refresh if it refused the login or this topic. A refresh
        that began before `since` does not count: the credentials or the ACLs may have changed."""
        if isinstance(self.last_error, AccessError):
            return self.last_error if self._last_began >= since else None
        found = self.find(topic)
        if found is None or not isinstance(found.error, AccessError) or self.refreshed_at < since:
            return None
        return found.error

    @property
    def endpoint(self) -> str:
        """The broker for requests that any broker can answer."""
        return self._choice.current

    def known_endpoints(self) -> list[str]:
        """Returns the addresses of all brokers that any metadata has named."""
        return list(self._brokers.values())

    def no_endpoint_serves_metadata(self) -> bool:
        """Returns true if no broker has ever answered, and every address refused the request. The
        addresses then belong to controllers."""
        return (not self.cluster_id and len(self._failed) == len(set(self._bootstrap))
                and all(e.code is ErrorCode.UNSUPPORTED_VERSION for e in self._failed.values()))

    def unreachable(self) -> ConclaveError | None:
        """Returns an error if no broker has ever answered, and an attempt has failed at every
        address."""
        if self.cluster_id or len(self._failed) < len(set(self._bootstrap)):
            return None
        errors = list(self._failed.values())
        if isinstance(self.last_error, AccessError):
            return self.last_error
        return ConclaveError(errors[0].code, "no broker can be reached. Check the bootstrap "
                             "addresses. " + "; ".join(e.message for e in errors))

    # --- Errors of requests

    def failed(self, endpoint: str) -> None:
        """Reports that a request to `endpoint` failed. The cache then chooses another broker."""
        self._choice.failed(endpoint)

    def ask_another(self, endpoint: str) -> None:
        """Reports that an answer of `endpoint` may be outdated."""
        self._choice.leave(endpoint)

    def request_failed(self, endpoint: str, error: ConclaveError) -> None:
        """Reports the error of a leader or coordinator. If that broker is silent, or has lost its
        role, a different one is asked who has the role now."""
        if error.code in NO_RESPONSE:
            self.failed(endpoint)
        elif error.retriable:
            self.ask_another(endpoint)

    def learn(self, partition: TopicPartition, error: ConclaveError) -> bool:
        """Applies the leader that a broker named in an error. Returns true if it is new."""
        known = self.find_partition(partition)
        if known is None or error.leader_id < 0 or error.leader_epoch <= known.leader_epoch:
            return False
        if error.leader_endpoint:
            self._brokers[error.leader_id] = error.leader_endpoint
        if error.leader_id not in self._brokers:
            return False
        known.leader, known.leader_epoch = error.leader_id, error.leader_epoch
        self._notify()
        return True

    def _notify(self) -> None:
        self.changed.notify()
        self._on_change()

    # --- Refreshes

    async def _run(self) -> None:
        self.refresh()
        while True:
            try:
                async with asyncio.timeout(_MAX_AGE):
                    await self._wanted.wait()
            except TimeoutError:
                pass
            self._wanted.clear()
            await asyncio.sleep(await self._ask())

    async def _ask(self) -> float:
        """Refreshes the metadata once. Returns the pause before the next refresh."""
        endpoint, began = self.endpoint, time.monotonic()
        try:
            response = await self._channels.call(
                endpoint, _GET_METADATA, messages.GetMetadataRequest(topics=list(self._topics)),
                _ATTEMPT_TIMEOUT)
            self._check(response)
        except ConclaveError as error:
            self.last_error = self._failed[endpoint] = _explain(error)
            self._last_began = began
            log.debug("no metadata from %s: %s", endpoint, error)
            unreachable = self.unreachable()
            if unreachable is not None and not self._warned:
                self._warned = True
                log.warning("%s", unreachable)
            self.failed(endpoint)
            self.refresh()
            self._notify()
            return self._failed_pause.next()
        # A broker that is cut off answers NOT_READY for topics. That says nothing about the topics.
        self.last_error = next((error_from_message(topic.error) for topic in response.topics
                                if topic.error.code == ErrorCode.NOT_READY), None)
        self.refreshed_at = began
        self._failed_pause.reset()
        self._unchanged_answers += 1
        if self.apply(response):
            self._unchanged_answers = 0
            self._unchanged_pause.reset()
        if self._unchanged_answers > 1 or self.last_error or any(
                partition.leader < 0 for topic in response.topics for partition in topic.partitions):
            # The answers do not solve the problem. The broker may be cut off from the others.
            self.ask_another(endpoint)
        if None in self._topics.values():
            self.refresh()  # These topics were added while the request was running.
        self._notify()
        return self._unchanged_pause.next()

    def _check(self, response: Any) -> None:
        if self.cluster_id and response.cluster_id != self.cluster_id:
            raise ConclaveError(
                ErrorCode.INCONSISTENT_CLUSTER_ID,
                "a broker of another cluster answered; correct the bootstrap addresses, or restart "
                "the client if the cluster was replaced")
        if response.metadata_index < self._index:
            raise ConclaveError(ErrorCode.METADATA_BEHIND,
                                "the broker's metadata is older than the client's")

    def apply(self, response: Any) -> bool:
        """Applies an answer. Returns true if it changed the cache."""
        brokers = {broker.broker_id: broker.endpoint for broker in response.brokers}
        changed = (response.metadata_index != self._index
                   or not brokers.items() <= self._brokers.items())
        self.cluster_id = response.cluster_id
        self._index = response.metadata_index
        self._choice.update(brokers)
        self._racks = {broker.broker_id: broker.rack for broker in response.brokers}
        for metadata in response.topics:
            if metadata.name in self._topics and metadata.error.code != ErrorCode.NOT_READY:
                before = self._topics[metadata.name]
                after = _updated(before or Topic(), metadata)
                self._topics[metadata.name] = after
                changed = changed or before != after
        return changed


def _updated(before: Topic, metadata: Any) -> Topic:
    if metadata.error.code != ErrorCode.NONE:
        unknown_since = None
        if metadata.error.code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
            unknown_since = before.unknown_since or time.monotonic()
        return Topic(error_from_message(metadata.error), unknown_since=unknown_since)
    after = Topic(id=metadata.topic_id,
                  partitions=[Partition() for _ in range(len(metadata.partitions))])
    for partition in metadata.partitions:
        after.partitions[partition.partition] = Partition(
            partition.leader, partition.leader_epoch, tuple(partition.replicas),
            tuple(partition.isr))
    # A topic that was deleted and created again has a new id. The leader epochs of the old topic do
    # not apply to it.
    if before.id == after.id:
        for index, known in enumerate(before.partitions[:len(after.partitions)]):
            if known.leader_epoch > after.partitions[index].leader_epoch:
                after.partitions[index] = known
    return after


def _explain(error: ConclaveError) -> ConclaveError:
    if error.code is not ErrorCode.UNSUPPORTED_VERSION:
        return error
    return ConclaveError(error.code, f"{error.message}. The address may belong to a controller; "
                                     "use the addresses of brokers")

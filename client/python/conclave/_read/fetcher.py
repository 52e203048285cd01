"""Sends fetch requests to brokers."""

from __future__ import annotations

import asyncio
import time
from collections import defaultdict
from dataclasses import dataclass
from typing import Any, Callable, Mapping, NamedTuple

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.metadata import MetadataCache
from conclave._read.partition import ReadPartition
from conclave._read.response_size import ResponseSize
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.records import TopicPartition

_FETCH = messages.method("FetchService", "Fetch")
# How long a broker waits for new records before it answers.
_LONGEST_FETCH = 2.0
# If the answer takes this much longer, the consumer checks whether the leaders have changed.
_GRACE = 3.0
# The deadline of a request. A broker delays the answer if the client is over its quota, and a
# large batch may need minutes on a slow link.
_FETCH_TIMEOUT = 600.0
# A request that has run for this long probably waits for new records.
_PROMPT_FETCH = 0.05
PARTITION_BYTES = 1 << 20
"""The maximum size of one partition's records in a response."""


class Wanted(NamedTuple):
    """A partition that can be fetched now."""
    partition: ReadPartition
    epoch: int
    """The current leader epoch of the partition."""
    generation: int
    """The generation of the partition for which the answer is valid."""
    is_follower: bool
    """True if the broker that is asked is a follower of the partition."""


@dataclass(eq=False)
class _Request:
    """A request that a broker has not answered yet."""
    partitions: Mapping[TopicPartition, Wanted]
    began: float
    task: asyncio.Task[None] | None = None


class Fetcher:
    """Keeps one fetch request at each broker that serves wanted partitions. Belongs to the thread
    of the client's loop.

    `handle` is called with each result, and returns true if the result is an error. `denied` is
    called for each partition of a request that the broker denies as a whole. `follower_failed` is
    called instead for the partitions that the broker follows, and also if their request fails in
    another way. `answered` is called after each request."""

    def __init__(self, metadata: MetadataCache, loop: EventLoopThread[Any], read_committed: bool,
                 rack: str, handle: Callable[[Wanted, Any], bool],
                 denied: Callable[[ReadPartition, AccessError], None],
                 follower_failed: Callable[[ReadPartition, ConclaveError], None],
                 answered: Callable[[], None]) -> None:
        self._channels = loop.channels
        self._metadata = metadata
        self._loop = loop
        self._read_committed = read_committed
        self._rack = rack
        self._handle = handle
        self._denied = denied
        self._follower_failed = follower_failed
        self._answered = answered
        self._running: dict[str, _Request] = {}
        self._pauses: dict[str, Backoff] = defaultdict(lambda: Backoff(0.02, 1.0))
        self._not_before: dict[str, float] = {}
        self._sizes: dict[str, ResponseSize] = defaultdict(ResponseSize)

    def update(self, endpoint: str, wanted: Mapping[TopicPartition, Wanted], now: float) -> float:
        """Requests these partitions from a broker, unless a running request includes them. Returns
        the time at which to call this again."""
        not_before = self._not_before.get(endpoint, now)
        if not_before > now:
            return not_before
        running = self._running.get(endpoint)
        if running is not None:
            if all(running.partitions.get(name) == one for name, one in wanted.items()):
                return float("inf")
            # Another partition can be fetched now. Do not let it wait for a request that waits for
            # new records.
            if now < running.began + _PROMPT_FETCH:
                return running.began + _PROMPT_FETCH
            assert running.task is not None
            running.task.cancel()
        request = self._running[endpoint] = _Request(wanted, now)
        # The positions may change before the task starts, so the message is built now.
        message = _message(wanted, self._read_committed, self._rack, self._sizes[endpoint].limit)
        request.task = self._loop.spawn(self._fetch(endpoint, request, message))
        return float("inf")

    async def _fetch(self, endpoint: str, request: _Request, message: Any) -> None:
        failed = False
        try:
            response = await self._call(endpoint, request, message)
            self._sizes[endpoint].adapt(response, time.monotonic() - request.began)
            for result in response.partitions:
                wanted = request.partitions.get(TopicPartition(result.topic, result.partition))
                # The position may have changed since the request.
                if wanted is not None and wanted.partition.generation == wanted.generation:
                    failed = self._handle(wanted, result) or failed
            if failed:
                self._metadata.ask_another(endpoint)
        except AccessError as denial:
            self._report_failure(request, denial)
        except ConclaveError as error:
            log.debug("fetch from %s: %s", endpoint, error)
            failed = True
            self._report_failure(request, error)
            # The broker may hang. Another one has newer metadata then.
            self._metadata.failed(endpoint)
            self._metadata.refresh()
        if failed:
            self._not_before[endpoint] = time.monotonic() + self._pauses[endpoint].next()
        else:
            self._pauses[endpoint].reset()
        if self._running.get(endpoint) is request:
            del self._running[endpoint]
        self._answered()

    def _report_failure(self, request: _Request, error: ConclaveError) -> None:
        for wanted in request.partitions.values():
            if wanted.partition.generation != wanted.generation:
                continue
            if wanted.is_follower:
                self._follower_failed(wanted.partition, error)
            elif isinstance(error, AccessError):
                self._denied(wanted.partition, error)

    async def _call(self, endpoint: str, request: _Request, message: Any) -> Any:
        """Waits for the answer as long as the broker leads the partitions. A broker that hangs
        loses them; one that enforces a quota keeps them. A follower gets no extra time."""
        call = asyncio.ensure_future(self._channels.call(
            endpoint, _FETCH, message, _FETCH_TIMEOUT, self._metadata.broker_at(endpoint)))
        try:
            patience = _LONGEST_FETCH + _GRACE
            while not (await asyncio.wait((call,), timeout=patience))[0]:
                patience = 1.0
                self._metadata.failed(endpoint)
                self._metadata.refresh()
                leaders = map(self._metadata.leader_of, request.partitions)
                if any(leader is None or leader.endpoint != endpoint for leader in leaders):
                    raise ConclaveError(ErrorCode.NETWORK_EXCEPTION, f"{endpoint} does not answer, "
                                        "and does not lead all of its partitions")
            return call.result()
        finally:
            # If the call has failed meanwhile, asyncio would log that nobody has seen its error.
            if not call.cancel() and not call.cancelled():
                call.exception()


def _message(wanted: Mapping[TopicPartition, Wanted], read_committed: bool, rack: str,
             max_bytes: int) -> Any:
    request = messages.FetchRequest(decode=True, read_committed=read_committed, client_rack=rack,
                                    max_bytes=max_bytes, max_wait_ms=int(_LONGEST_FETCH * 1000))
    # If the response has no room for all partitions, the ones with more records wait.
    for partition, epoch, *_ in sorted(wanted.values(), key=lambda one: one.partition.bytes):
        request.partitions.add(
            topic=partition.name.topic, topic_id=partition.topic_id,
            partition=partition.name.partition, offset=partition.fetch_offset, leader_epoch=epoch,
            max_bytes=PARTITION_BYTES)
    return request

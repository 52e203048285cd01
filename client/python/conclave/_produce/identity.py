"""Requests the identity of an idempotent producer."""

from __future__ import annotations

import asyncio
import time
from typing import Any

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._base.metadata import MetadataCache
from conclave._base.signal import Signal
from conclave._produce.batch import Batch, ProducerIdentity
from conclave._produce.numbering import PartitionNumbering
from conclave.errors import AccessError, ConclaveError

_INIT_PRODUCER_ID = messages.method("ProduceService", "InitProducerId")
_ATTEMPT_TIMEOUT = 10.0


class IdentitySource:
    """Requests a producer id, and new epochs, from any broker. All partitions share the identity.
    Belongs to the thread of the client's loop."""

    def __init__(self, metadata: MetadataCache, loop: EventLoopThread[Any]) -> None:
        self.last_error: ConclaveError | None = None
        self._metadata = metadata
        self._channels = loop.channels
        self._loop = loop
        self._current: ProducerIdentity | None = None
        # When the request of `last_error` began.
        self._failed_at = float("-inf")
        self._asking = False
        self._answered = Signal()

    async def get(self, numbering: PartitionNumbering, batch: Batch) -> ProducerIdentity | None:
        """Returns an identity with which the partition can continue; None after the deadline of the
        batch. Raises AccessError if a request that is newer than the batch was denied."""
        while self._current is None or numbering.needs_new(self._current):
            if isinstance(self.last_error, AccessError) and self._failed_at >= batch.created:
                raise self.last_error
            left = batch.deadline - time.monotonic()
            if left <= 0:
                return None
            if not self._asking:
                self._asking = True
                self._loop.spawn(self._ask())
            await self._answered.wait(left)
        return self._current

    async def _ask(self) -> None:
        pause = Backoff(0.05, 1.0)
        request = messages.InitProducerIdRequest()
        if self._current is not None:
            request.producer_id = self._current.id
            request.producer_epoch = self._current.epoch
        while True:
            endpoint, began = self._metadata.endpoint, time.monotonic()
            try:
                response = await self._channels.call(endpoint, _INIT_PRODUCER_ID, request,
                                                     _ATTEMPT_TIMEOUT)
                break
            except ConclaveError as error:
                self.last_error, self._failed_at = error, began
                if isinstance(error, AccessError):
                    self._asking = False
                    return self._answered.notify()
                self._metadata.failed(endpoint)
                await asyncio.sleep(pause.next())
        if self._current is not None:
            log.info("producer %d has a new epoch, because a partition lacks sequence numbers of "
                     "the last one", self._current.id)
        self._current = ProducerIdentity(response.producer_id, response.producer_epoch)
        self.last_error = None
        self._asking = False
        self._answered.notify()

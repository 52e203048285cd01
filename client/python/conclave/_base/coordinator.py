"""Finds the coordinator of a consumer group or of a transactional id, and sends requests to it."""

from __future__ import annotations

import abc
import asyncio
import time
from typing import Any, Callable

from conclave._base.backoff import Backoff
from conclave._base.channels import Channels
from conclave._base.log import log
from conclave._base.messages import Method
from conclave._base.metadata import MetadataCache
from conclave.errors import ConclaveError, ErrorCode

_ATTEMPT_TIMEOUT = 5.0
# Only the coordinator answers with these codes.
_BUSY = frozenset((ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.OVERLOADED,
                   ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.UNSTABLE_OFFSET_COMMIT))


class CoordinatorCaller(abc.ABC):
    """Sends requests to one coordinator. Any broker can name the coordinator. If the coordinator
    has moved or is unreachable, the caller looks for it again. Belongs to the thread of the
    client's loop.

    `subject` names the group or the transactional id in the log."""

    def __init__(self, subject: str, metadata: MetadataCache, channels: Channels) -> None:
        self.unclear_attempts = 0
        """The number of failed attempts of call() that the coordinator may have executed."""
        self._subject = subject
        self._metadata = metadata
        self._channels = channels
        self._coordinator = ""
        self._named_by = ""

    @abc.abstractmethod
    def _find_request(self) -> tuple[Method, Any]:
        """Returns the method and the request to which a broker answers with the coordinator."""

    def _may_ask_another(self, error: ConclaveError) -> bool:
        """Returns true if another broker may answer. The error of a node of another cluster, or of
        a controller, says nothing about the coordinator."""
        return error.retriable or error.code in (ErrorCode.UNSUPPORTED_VERSION,
                                                 ErrorCode.INCONSISTENT_CLUSTER_ID)

    async def find(self, deadline: float = float("inf")) -> str:
        """Returns the coordinator's address. Raises an error that is not retriable at once, and any
        other error at the deadline."""
        pause = Backoff(0.02, 0.5)
        while not self._coordinator:
            asked = self._metadata.endpoint
            try:
                response = await self._channels.call(
                    asked, *self._find_request(),
                    min(_ATTEMPT_TIMEOUT, deadline - time.monotonic()))
                if not self._coordinator:  # A later request may have been answered first.
                    self._coordinator, self._named_by = response.endpoint, asked
            except ConclaveError as error:
                log.debug("the coordinator of %s, asked of %s: %s", self._subject, asked, error)
                # Another broker may have newer metadata.
                self._metadata.failed(asked)
                self._metadata.refresh()
                wait = pause.next()
                if self._metadata.no_endpoint_serves_metadata():
                    raise self._metadata.last_error or error
                if not self._may_ask_another(error) or time.monotonic() + wait >= deadline:
                    raise
                await asyncio.sleep(wait)
        return self._coordinator

    def failed(self, endpoint: str, error: ConclaveError) -> None:
        """Reports that a request to the coordinator at `endpoint` failed. Depending on the error
        the next find() looks for the coordinator again. The caller must pause before a retry."""
        if endpoint != self._coordinator or error.code in _BUSY:
            return
        if not error.retriable and error.no_effect:
            return
        # The broker that has named this coordinator may be cut off from the others.
        self._metadata.ask_another(self._named_by)
        self._metadata.request_failed(endpoint, error)
        # Two brokers with outdated metadata may name each other, so a hint counts only once.
        follows = error.code is ErrorCode.NOT_COORDINATOR and self._named_by
        self._coordinator = error.leader_endpoint if follows else ""
        self._named_by = ""

    async def call(self, method: Method, request: Any, timeout: float,
                   check: Callable[[Any], None] = lambda response: None) -> Any:
        """Sends a request, and retries until an answer, an error that is not retriable, or the
        timeout. The request may be executed more than once. `check` may raise an error that is in
        the response."""
        deadline = time.monotonic() + timeout
        pause = Backoff(0.02, 0.5)
        while True:
            endpoint = await self.find(deadline)
            try:
                response = await self._channels.call(
                    endpoint, method, request,
                    min(_ATTEMPT_TIMEOUT, deadline - time.monotonic()))
                check(response)
                return response
            except ConclaveError as error:
                self.unclear_attempts += not error.no_effect
                self.failed(endpoint, error)
                wait = pause.next()
                if not error.retriable or time.monotonic() + wait >= deadline:
                    raise
            await asyncio.sleep(wait)

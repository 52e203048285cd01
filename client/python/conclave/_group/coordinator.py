"""Finds the coordinator of a consumer group, and sends requests to it."""

from __future__ import annotations

import asyncio
import time
from typing import Any, Callable

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.channels import Channels
from conclave._base.log import log
from conclave._base.messages import Method
from conclave._base.metadata import MetadataCache
from conclave.errors import ConclaveError, ErrorCode

_FIND_COORDINATOR = messages.method("GroupService", "FindCoordinator")
_ATTEMPT_TIMEOUT = 5.0


def _may_ask_another(error: ConclaveError) -> bool:
    """Returns true if another broker may answer. The error of a node of another cluster, or of a
    controller, says nothing about the group."""
    return error.retriable or error.code in (ErrorCode.UNSUPPORTED_VERSION,
                                             ErrorCode.INCONSISTENT_CLUSTER_ID)


class CoordinatorCaller:
    """Sends requests to the coordinator of one group. Any broker can name the coordinator. If the
    coordinator has moved or is unreachable, the caller looks for it again. Belongs to the thread of
    the client's loop."""

    def __init__(self, group: str, metadata: MetadataCache, channels: Channels) -> None:
        self.group = group
        self._metadata = metadata
        self._channels = channels
        self._coordinator = ""
        self._named_by = ""

    async def find(self, deadline: float = float("inf")) -> str:
        """Returns the coordinator's address. Raises an error that is not retriable at once, and any
        other error at the deadline."""
        pause = Backoff(0.02, 0.5)
        while not self._coordinator:
            asked = self._metadata.endpoint
            try:
                response = await self._channels.call(
                    asked, _FIND_COORDINATOR, messages.FindCoordinatorRequest(
                        group=self.group, cluster_id=self._metadata.cluster_id),
                    min(_ATTEMPT_TIMEOUT, deadline - time.monotonic()))
                if not self._coordinator:  # A later request may have been answered first.
                    self._coordinator, self._named_by = response.endpoint, asked
            except ConclaveError as error:
                log.debug("the coordinator of group %s, asked of %s: %s", self.group, asked, error)
                # Another broker may have newer metadata.
                self._metadata.failed(asked)
                self._metadata.refresh()
                wait = pause.next()
                if self._metadata.no_endpoint_serves_metadata():
                    raise self._metadata.last_error or error
                if not _may_ask_another(error) or time.monotonic() + wait >= deadline:
                    raise
                await asyncio.sleep(wait)
        return self._coordinator

    def failed(self, endpoint: str, error: ConclaveError) -> None:
        """Reports that a request to the coordinator at `endpoint` failed. Depending on the error
        the next find() looks for the coordinator again. The caller must pause before a retry."""
        if endpoint != self._coordinator:
            return
        if error.code in (ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.OVERLOADED):
            return  # This broker is the coordinator.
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
                self.failed(endpoint, error)
                wait = pause.next()
                if not error.retriable or time.monotonic() + wait >= deadline:
                    raise
            await asyncio.sleep(wait)

"""Sends requests that any of several nodes can answer."""

from __future__ import annotations

import asyncio
import time
from typing import Any, Callable

from conclave._base.channels import NO_RESPONSE, Channels
from conclave._base.messages import Method
from conclave.errors import ConclaveError, ErrorCode

_ATTEMPT_TIMEOUT = 5.0


def is_retriable_elsewhere(error: ConclaveError) -> bool:
    """Returns true if the error concerns the node or the connection and is temporary, so that a
    retry at another node may succeed."""
    if error.code is ErrorCode.INCONSISTENT_CLUSTER_ID:
        return True
    return error.retriable and error.code is not ErrorCode.UNKNOWN_TOPIC_OR_PARTITION


class FailoverCaller:
    """Sends a request to one of several addresses, and retries at the others until the timeout. It
    retries only temporary errors of the node or the connection, and only if the request is
    repeatable or the failed attempt certainly had no effect. Belongs to the thread of the client's
    loop.

    `learned` returns further addresses, which the client has found in the metadata."""

    def __init__(self, endpoints: list[str], channels: Channels,
                 learned: Callable[[], list[str]]) -> None:
        self._endpoints = list(dict.fromkeys(endpoints))
        self._learned = learned
        self._channels = channels
        self._next = 0
        self._current = endpoints[0]

    async def call(self, method: Method, request: Any, timeout: float, *,
                   repeatable: bool = True) -> Any:
        deadline = time.monotonic() + timeout
        pause = 0.02
        attempts = 0
        answer: ConclaveError | None = None
        in_doubt = False
        while True:
            attempts += 1
            endpoint = self._current
            try:
                return await self._channels.call(
                    endpoint, method, request, min(_ATTEMPT_TIMEOUT, deadline - time.monotonic()))
            except ConclaveError as error:
                elsewhere = is_retriable_elsewhere(error)
                if elsewhere:
                    self._failed(endpoint, error)
                if error.code not in NO_RESPONSE:
                    answer = error
                may_repeat = elsewhere and (repeatable or error.no_effect)
                if not may_repeat or time.monotonic() + pause >= deadline:
                    raise self._final_error(error, answer, attempts,
                                            elsewhere and in_doubt) from None
                in_doubt = in_doubt or not error.no_effect
            await asyncio.sleep(pause)
            pause = min(pause * 2, 0.5)

    def _failed(self, endpoint: str, error: ConclaveError) -> None:
        if endpoint != self._current:
            return  # Another call has already switched to the next address.
        if error.leader_endpoint and error.leader_endpoint != endpoint:
            self._current = error.leader_endpoint
            return
        self._endpoints = list(dict.fromkeys(self._endpoints + self._learned()))
        self._next = (self._next + 1) % len(self._endpoints)
        if self._endpoints[self._next] == endpoint:  # A hint had led to this address.
            self._next = (self._next + 1) % len(self._endpoints)
        self._current = self._endpoints[self._next]

    def _final_error(self, error: ConclaveError, answer: ConclaveError | None, attempts: int,
                     in_doubt: bool) -> ConclaveError:
        if error.code in NO_RESPONSE:
            earlier = f"; earlier answer: {answer}" if answer else ""
            is_closed = any(text in error.message
                            for text in ("Socket closed", "Connection reset by peer"))
            advice = (". If the server is running, check that this is its gRPC port, and not one "
                      "for Kafka" if is_closed and "Kafka" not in error.message else "")
            return ConclaveError(
                error.code, f"no answer after {attempts} {'try' if attempts == 1 else 'tries'} "
                f"({', '.join(self._endpoints)}); last error: {error.message}{earlier}{advice}",
                not_sent=error.not_sent and not in_doubt)
        if in_doubt and error.no_effect:
            # The last error shows only that this node did not execute the request.
            return ConclaveError(
                ErrorCode.REQUEST_TIMED_OUT,
                f"whether the request was executed is unknown: an attempt got no answer, and the "
                f"last of {attempts} attempts failed with {error}")
        return error

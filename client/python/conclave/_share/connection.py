"""The stream of a member to one leader."""

from __future__ import annotations

import asyncio
import time
from typing import Any, Callable

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.channels import Stream
from conclave._base.event_loop import EventLoopThread
from conclave._share.ledger import Ledger
from conclave.errors import ConclaveError, ErrorCode

_SHARE_SESSION = messages.method("ShareService", "ShareSession")


class Connection:
    """Carries the messages of a ledger, and opens a new stream after a failure. It calls `wake`
    after each event. Belongs to the thread of the client's loop."""

    def __init__(self, ledger: Ledger, endpoint: str, options: Any, loop: EventLoopThread[Any],
                 wake: Callable[[], None], failed: Callable[[str, ConclaveError], None]) -> None:
        self.ledger = ledger
        self.endpoint = endpoint
        """The address for the next stream."""
        self._options = options
        self._loop = loop
        self._wake = wake
        self._failed = failed
        self._stream: Stream | None = None
        self._is_first_message = True
        self._is_ending = False
        self._pause = Backoff(0.02, 0.5)
        self._task = loop.spawn(self._run())

    def flush(self, credit: int | None, now: float) -> None:
        """Sends the next message of the ledger, except in the pause after a failure."""
        if self._stream is None or self._is_ending:
            return
        if (request := self.ledger.take_request(credit, now)) is not None:
            if self._is_first_message:
                request.open.CopyFrom(self._options)
            self._is_first_message = False
            self._stream.send(request)

    def end(self) -> bool:
        """Asks the leader to end the session. Returns true if it has ended."""
        if self._stream is not None and not self._is_ending:
            self._stream.half_close()
        self._is_ending = True
        return self._stream is None or self._is_first_message

    def close(self) -> None:
        self._task.cancel()

    async def _run(self) -> None:
        while not self._is_ending:
            endpoint = self.endpoint
            try:
                await self._receive_all(endpoint)
            except ConclaveError as error:
                self._failed(endpoint, error)
            self.ledger.stream_ended()
            self._wake()
            await asyncio.sleep(self._pause.next())

    async def _receive_all(self, endpoint: str) -> None:
        stream = self._loop.channels.open_stream(endpoint, _SHARE_SESSION, self.ledger.leader)
        self._stream, self._is_first_message = stream, True
        self._wake()
        try:
            while (response := await stream.receive()) is not None:
                self._pause.reset()
                self.ledger.apply(response, time.monotonic())
                self._wake()
        finally:
            self._stream = None
            stream.close()
        if not self._is_ending:
            raise ConclaveError(ErrorCode.NETWORK_EXCEPTION,
                                f"{endpoint} ended the stream; it may be stopping")

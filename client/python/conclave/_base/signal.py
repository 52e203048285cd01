"""Wakes coroutines of the client's thread."""

from __future__ import annotations

import asyncio


class Signal:
    """Wakes all coroutines that wait for a change. Belongs to the thread of the loop."""

    def __init__(self) -> None:
        self._waiting: set[asyncio.Future[None]] = set()

    def notify(self) -> None:
        waiting, self._waiting = self._waiting, set()
        for future in waiting:
            _wake(future)

    async def wait(self, timeout: float) -> None:
        """Returns at the next notify(), or after `timeout` seconds."""
        loop = asyncio.get_running_loop()
        future = loop.create_future()
        self._waiting.add(future)
        timer = loop.call_later(max(timeout, 0), _wake, future)
        try:
            await future
        finally:
            timer.cancel()
            self._waiting.discard(future)


def _wake(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)

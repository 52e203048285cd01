"""Runs work that an interruption of its caller must not stop halfway."""

from __future__ import annotations

import asyncio
from typing import Any, Awaitable, Callable, TypeVar

from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave.errors import ConclaveError

T = TypeVar("T")


class SerialTasks:
    """Runs coroutine functions in the order of the calls, each while it holds `lock`. Belongs to
    the thread of the client's loop."""

    def __init__(self, loop: EventLoopThread[Any], lock: asyncio.Lock) -> None:
        self._loop = loop
        self._lock = lock

    async def run(self, function: Callable[[], Awaitable[T]]) -> T:
        """Returns the result of the function, or raises its ConclaveError. If the caller is
        cancelled, the function runs nevertheless, and its error is logged."""
        result: asyncio.Future[T] = asyncio.get_running_loop().create_future()

        async def run_locked() -> None:
            try:
                async with self._lock:
                    value = await function()
            except ConclaveError as error:
                if result.cancelled():
                    log.warning("an interrupted call has ended with %s", error)
                else:
                    result.set_exception(error)
            else:
                if not result.cancelled():
                    result.set_result(value)

        self._loop.spawn(run_locked())
        return await result

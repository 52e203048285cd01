"""A value that one thread sets and other threads wait for."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from collections import deque
from typing import Any, Callable

# A waiting thread wakes this often, because Python runs signal handlers only in the main thread.
_SLICE = 0.5


def run_all(queue: deque[Callable[..., Any]], *arguments: Any) -> None:
    """Removes and calls all functions. If several threads do this, each function runs once."""
    while True:
        try:
            function = queue.popleft()
        except IndexError:
            return
        function(*arguments)


def post_to(loop: asyncio.AbstractEventLoop, function: Callable[..., Any], *arguments: Any) -> None:
    """Runs a function in an event loop, from any thread. Does nothing if the loop is closed."""
    try:
        loop.call_soon_threadsafe(function, *arguments)
    except RuntimeError:
        if not loop.is_closed():
            raise


class Latch:
    """A value that is set once. Thread-safe.

    Unlike threading.Event, a latch has no lock that the setting thread needs. A signal handler or a
    KeyboardInterrupt in a waiting thread therefore cannot block the client's thread.

    Timeouts are counted in slices, so time in which the process is suspended does not count."""

    # The defaults belong to the class, because the producer creates a latch for each record.
    outcome: Any = None
    """None until the value is set."""
    wakers: deque[Callable[[], Any]] | None = None

    def set(self, outcome: Any) -> None:
        self.outcome = outcome
        if self.wakers:
            run_all(self.wakers)

    def when_set(self, waker: Callable[[], Any]) -> None:
        """Calls a function once the value is set. The function must not block or raise."""
        wakers = self.__dict__.setdefault("wakers", deque())
        wakers.append(waker)
        if self.outcome is not None:
            run_all(wakers)

    def forget(self, waker: Callable[[], Any]) -> None:
        # The setting thread may remove the waker at the same time.
        with contextlib.suppress(ValueError, IndexError):
            if self.wakers:
                self.wakers.remove(waker)

    def wait(self, timeout: float) -> bool:
        """Returns true as soon as the value is set, or false after `timeout` seconds."""
        if self.outcome is None:
            gate = threading.Lock()
            gate.acquire()
            waker = gate.release
            self.when_set(waker)
            while self.outcome is None and timeout > 0:
                gate.acquire(timeout=min(timeout, _SLICE))
                timeout -= _SLICE
            self.forget(waker)
        return self.outcome is not None

    async def wait_async(self, timeout: float) -> bool:
        """Works like wait(), but does not block the running event loop."""
        loop = asyncio.get_running_loop()
        woken: asyncio.Future[None] = loop.create_future()

        def waker() -> None:
            post_to(loop, woken.set_result, None)

        self.when_set(waker)
        try:
            while self.outcome is None and timeout > 0:
                await asyncio.wait((woken,), timeout=min(timeout, _SLICE))
                timeout -= _SLICE
        finally:
            self.forget(waker)
        return self.outcome is not None

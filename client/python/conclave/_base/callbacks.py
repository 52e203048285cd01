"""Runs the callbacks of the program."""

from __future__ import annotations

import contextvars
import queue
import threading
from typing import Any, Callable

from conclave._base.latch import Latch
from conclave._base.log import log

# A context variable also reaches callbacks that conclave.aio runs in the program's event loop.
_JOB: contextvars.ContextVar[object] = contextvars.ContextVar("conclave_callback")


class CallbackThread:
    """Runs functions one after the other, in a thread that starts with the first one. A slow
    callback therefore delays neither heartbeats nor records, and a callback may call its client.

    Only the client's thread adds functions."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._jobs: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self._started = False
        self._running: object = None
        self._added = 0
        self._finished = 0

    def add(self, callback: Callable[..., Any] | None, *arguments: Any) -> None:
        """Calls a function later, if there is one. An exception in it is logged."""
        if callback is None:
            return
        self._added += 1
        if not self._started:
            try:
                threading.Thread(target=self._run, name=self._name, daemon=True).start()
            except RuntimeError:
                # Python 3.12 starts no threads while the interpreter exits.
                return self._call((callback, arguments))
            self._started = True
        self._jobs.put((callback, arguments))

    def is_idle(self) -> bool:
        """Returns true if all functions have returned."""
        return self._finished == self._added

    def barrier(self) -> Latch:
        """Returns a latch that is set when all earlier functions have returned."""
        reached = Latch()
        if self.is_idle():
            reached.set(True)
        else:
            self._jobs.put(reached)
        return reached

    def is_current(self) -> bool:
        """Returns true if the caller is one of the functions. May be called from any thread."""
        return self._running is not None and _JOB.get(None) is self._running

    def stop(self) -> None:
        """Ends the thread after the last function."""
        self._jobs.put(None)

    def _run(self) -> None:
        while (job := self._jobs.get()) is not None:
            if isinstance(job, Latch):
                job.set(True)
            else:
                self._call(job)
            del job  # The function may be the last reference to its client.

    def _call(self, job: tuple[Callable[..., Any], tuple[Any, ...]]) -> None:
        self._running = object()
        _JOB.set(self._running)
        try:
            job[0](*job[1])
        except BaseException:  # Even sys.exit() must not end this thread.
            log.exception("a callback of the program failed")
        self._running = None
        self._finished += 1

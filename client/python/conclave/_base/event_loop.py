"""The thread in which a client works."""

from __future__ import annotations

import _thread
import asyncio
import functools
import threading
import weakref
from collections import deque
from typing import Any, Callable, Coroutine, Generic, Protocol, TypeVar

from conclave._base.callbacks import CallbackThread
from conclave._base.channels import Channels
from conclave._base.credentials import Credentials
from conclave._base.latch import Latch, post_to, run_all
from conclave._base.log import log
from conclave._base.process import FORK_ADVICE, process
from conclave.errors import ConclaveError, ErrorCode

# A thread that is interrupted in post() may not have woken the loop, so the loop checks this often.
_TICK = 0.5
# The first call waits up to this many seconds for the client's thread to start. Otherwise each of
# the next calls would start another thread.
_START_TIMEOUT = 5.0


class Core(Protocol):
    """The state of a client. It belongs to the client's thread, so it needs no locks."""

    async def close(self) -> None:
        """Finishes the work of the client. It is cancelled when the time for closing is over."""

    def abort(self, why: str) -> ConclaveError | None:
        """Gives up what is left, after all tasks have ended. Returns an error for close()."""


C = TypeVar("C", bound=Core)


class EventLoopThread(Generic[C]):
    """An asyncio event loop in a thread of its own. Each client has one.

    The thread starts at the first use, so a client that was only created survives a fork. If a task
    of the client fails, the thread ends, and all present and later calls fail.

    The program's threads share no lock with this thread. They can therefore be interrupted at any
    point, and a signal handler can call the client (docs/decisions/0042-python-client.md)."""

    core: C
    """The state of the client, which `create` returns in the thread of the loop."""

    def __init__(self, kind: str, create: Callable[[EventLoopThread[C]], C],
                 credentials: Credentials) -> None:
        self.channels = Channels(credentials)
        self.callbacks = CallbackThread(f"conclave-{kind}-callbacks")
        self.running = False
        """True if start() has nothing to do and nothing to raise."""
        self.refusal: str | None = None
        """The reason why the client accepts no more calls."""
        self.is_forked = False
        self.ended = Latch()
        """Set when the thread has ended: to the error for close(), or to True."""
        self.finished = Latch()
        """Set when the callbacks have returned, too."""
        self._kind = kind
        self._create = create
        self._started = False
        self._first_thread = threading.Lock()
        self._thread_id: int | None = None
        self._has_thread = Latch()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._posted: deque[Callable[[], Any]] = deque()
        self._tasks: set[asyncio.Task[Any]] = set()
        self._stopping = False
        self._closing: asyncio.Task[None] | None = None
        self._stop_reason = ""
        self._abandoned = False
        self._error: ConclaveError | None = None
        self._has_failed = False

    # --- For any thread

    def close_with(self, owner: object, timeout: float) -> None:
        """Closes the client in the background when `owner` is garbage collected."""
        finalizer = weakref.finalize(owner, self.abandon, timeout,
                                     f"the {self._kind} was garbage collected without close()")
        finalizer.atexit = False

    def refused(self) -> ConclaveError:
        """Returns the error for calls after `refusal` was set."""
        code = ErrorCode.UNKNOWN_SERVER_ERROR if self._has_failed else ErrorCode.INVALID_REQUEST
        return ConclaveError(code, self.refusal or "")

    def start(self) -> None:
        """Starts the thread if necessary. Raises ConclaveError if the client accepts no calls."""
        if process.inherited_grpc:
            self.forked()
        if self.refusal is not None:
            raise self.refused()
        self._started = True
        self._start_thread()

    def _start_thread(self) -> None:
        # Several callers may start a thread. All threads but the first one end at once.
        if self._thread_id is None:
            process.add(self)
            # Thread.start() holds a lock that every new thread needs. A signal handler that
            # interrupts Thread.start() and then waits for the client would cause a deadlock. Python
            # runs signal handlers only in the main thread, so another thread calls Thread.start().
            _thread.start_new_thread(self._launch, ())
            self._has_thread.wait(_START_TIMEOUT)

    def _launch(self) -> None:
        try:
            threading.Thread(target=self._run, name=f"conclave-{self._kind}", daemon=True).start()
        except RuntimeError:
            self._run()  # The system has no room for another thread, so this one does the work.

    def post(self, function: Callable[..., Any], *arguments: Any) -> None:
        """Runs a function in the thread of the loop, later, unless the thread has ended."""
        self._posted.append(functools.partial(function, *arguments))
        loop = self._loop
        if loop is not None and not self.is_forked:
            post_to(loop, run_all, self._posted)

    def is_current(self) -> bool:
        """Returns true if the caller runs in the thread of the loop."""
        return threading.get_ident() == self._thread_id and self.ended.outcome is None

    def is_alive(self) -> bool:
        """Returns true if the thread was started in this process, and has not ended."""
        return self._started and not self.is_forked and self.ended.outcome is None

    def is_closed(self) -> bool:
        """Returns true if the program has closed the client."""
        return self.refusal is not None and not self.is_forked and not self._has_failed

    def begin_close(self, timeout: float, why: str) -> None:
        """Accepts no more calls, and ends the thread within `timeout` seconds."""
        if self.is_forked or self.ended.outcome is not None:
            return
        self.running = False
        self.refusal = self.refusal or f"the {self._kind} is closed; create a new one"
        self.post(self._close, timeout, why)
        if self._started:
            self._start_thread()  # The caller of start() may have been interrupted.

    def abandon(self, timeout: float, why: str) -> None:
        """Works like begin_close(), and logs an error that close() would raise."""
        self._abandoned = True
        self.begin_close(timeout, why)

    def forked(self) -> None:
        """Refuses all calls, because the thread belongs to the parent process."""
        self.is_forked = True
        self.running = False
        self.refusal = f"this {self._kind} cannot be used after fork(): {FORK_ADVICE}"

    # --- For the thread of the loop

    def spawn(self, coroutine: Coroutine[Any, Any, None]) -> asyncio.Task[None]:
        """Starts a task. An exception in the task is a bug, and ends the client."""
        task = asyncio.get_running_loop().create_task(coroutine)
        # The loop itself keeps no reference that would protect the task from garbage collection.
        self._tasks.add(task)
        task.add_done_callback(self._task_ended)
        return task

    def _task_ended(self, task: asyncio.Task[Any]) -> None:
        self._tasks.discard(task)
        if not task.cancelled() and (error := task.exception()) is not None:
            self._fail(error)

    def _handle_exception(self, loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
        if "handle" in context:
            self._fail(context["exception"])
        else:
            loop.default_exception_handler(context)

    def _fail(self, error: BaseException) -> None:
        if not self._has_failed:
            self._has_failed = True
            self.running = False
            self.refusal = (f"the thread of the {self._kind} has failed with {error!r}; create a "
                            f"new {self._kind}")
            self._stop(self.refusal)
            log.error("%s", self.refusal, exc_info=error)

    def _stop(self, why: str) -> None:
        if not self._stopping and self._loop is not None:
            self._loop.stop()
        self._stopping = True
        self._stop_reason = self._stop_reason or why

    def _close(self, timeout: float, why: str) -> None:
        async def close() -> None:
            try:
                await self.core.close()
            except ConclaveError as error:
                self._error = error
            self._stop(why)

        if not self._stopping:
            self._closing = self._closing or self.spawn(close())
            asyncio.get_running_loop().call_later(timeout, self._stop, why)

    def _begin(self) -> None:
        self.core = self._create(self)
        self.running = self.refusal is None
        self._tick()

    def _tick(self) -> None:
        asyncio.get_running_loop().call_later(_TICK, self._tick)
        run_all(self._posted)

    def _run(self) -> None:
        if not self._first_thread.acquire(blocking=False):
            return
        self._thread_id = threading.get_ident()
        self._has_thread.set(True)
        try:
            loop = asyncio.new_event_loop()
            loop.set_exception_handler(self._handle_exception)
            loop.call_soon(self._begin)
            self._loop = loop
            loop.run_forever()
            if not self._stopping:
                raise RuntimeError("the event loop was stopped")
        except BaseException as error:
            self._stopping = True
            self._fail(error)
        try:
            self._cancel_tasks()
        finally:
            self._end()

    def _cancel_tasks(self) -> None:
        if self._loop is None:
            return
        # A task may start another one while it ends.
        while tasks := asyncio.all_tasks(self._loop):
            for task in tasks:
                task.cancel()
            self._loop.run_until_complete(asyncio.wait(tasks, timeout=_TICK))
        self._loop.close()

    def _end(self) -> None:
        try:
            error = self.core.abort(self._stop_reason) if hasattr(self, "core") else None
            self._error = self._error or error
            if self._error is not None and self._abandoned:
                log.error("%s: %s", self._stop_reason, self._error)
            self.channels.close()
        finally:
            self.ended.set(self._error or True)
            self._posted.clear()
            self.callbacks.barrier().when_set(self._finish)
            self.callbacks.stop()

    def _finish(self) -> None:
        process.remove(self)
        self.finished.set(True)

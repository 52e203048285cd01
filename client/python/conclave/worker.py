"""Does the jobs of a queue, as a member of a share group."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import inspect
import os
import queue
import threading
import traceback
import weakref
from typing import Any, Awaitable, Callable, Iterable, Iterator, Literal

from conclave._base import arguments
from conclave._base.call import Closing
from conclave._base.credentials import connection_of
from conclave._base.event_loop import EventLoopThread
from conclave._base.latch import post_to
from conclave._base.log import log
from conclave._share.core import WorkerCore, WorkerOptions
from conclave._share.ledger import Lock, position_of
from conclave._share.membership import LEAVE_TIMEOUT
from conclave.config import ClientConfig
from conclave.jobs import Job, JobResult, Outcome, Reject, Release

_MAX_JOBS = 10_000
# A waiting thread wakes this often, because Python runs signal handlers only in the main thread.
_SLICE = 0.5
_running_workers: weakref.WeakSet[Worker] = weakref.WeakSet()
_start_lock = threading.Lock()


class _NotTried(Exception):
    """The handler has not worked on the job."""


class Worker:
    """A member of a share group. Any number of workers share the records of the group's topics, and
    get them at least once, in no fixed order. Retries, locks and dead letters are settings of the
    group; see docs/queues.md."""

    def __init__(self, bootstrap: str | Iterable[str] | None, group: str, topics: Iterable[str], *,
                 config: ClientConfig | str | os.PathLike[str] | None = None,
                 concurrency: int = 1, prefetch: int = 0, max_wait: float = 0.2,
                 start: Literal["earliest", "latest"] = "earliest", timeout: float = 30.0,
                 on_result: Callable[[JobResult], None] | None = None) -> None:
        """Creates a worker, which connects in run(). All times are in seconds.

        bootstrap: addresses of one or more brokers, as host:port. None: the addresses in `config`.
        config: the credentials, or the path of a credentials file. By default the client reads the
          user's file, if there is one (see ClientConfig.load).
        concurrency: the number of jobs that run at the same time.
        prefetch: the number of further jobs that the worker asks for in advance. This saves a round
          trip for each job. If the process crashes, each of them must run alone afterwards.
        max_wait: the worker returns jobs that it could not start within this time.
        start: where the group starts if it has neither progress nor share.auto.offset.reset.
        timeout: the time limit for joining the group, for each acknowledgement, and for closing.
        on_result: gets the result of each accept, release and reject. Without it, the worker logs
          the failed ones."""
        addresses, credentials = connection_of(bootstrap, config)
        self._options = WorkerOptions(
            addresses, arguments.group(group), arguments.topics(topics),
            arguments.integer("concurrency", concurrency, 1, _MAX_JOBS),
            arguments.integer("prefetch", prefetch, 0, _MAX_JOBS),
            arguments.seconds("max_wait", max_wait),
            arguments.choice("start", start, ("earliest", "latest")) == "earliest",
            arguments.seconds("timeout", timeout), arguments.callback("on_result", on_result))
        if not self._options.topics:
            raise ValueError("topics is empty; name at least one topic")
        self._deliver: Callable[[Lock | None], None]
        self._loop: EventLoopThread[WorkerCore] = EventLoopThread(
            "worker", lambda loop: WorkerCore(self._options, self._deliver, loop), credentials)
        self._first_run = threading.Lock()
        self._is_stopped = False
        # This exception has ended the work, and run() raises it.
        self._interruption: BaseException | None = None

    def run(self, handler: Callable[[Job], object]) -> None:
        """Joins the group, and calls `handler` for each job, until stop(). Call it once.

        If the handler returns, the job is accepted. An exception is logged, and releases the job
        for a retry. The handler can also raise Reject, or Release with a delay. The worker renews
        the job's lock meanwhile. Handlers run in the calling thread and `concurrency` - 1 others.

        Raises ConclaveError if somebody must correct something, such as a permission. At any end,
        also after KeyboardInterrupt, it waits for running jobs and results, and leaves the group."""
        jobs: queue.SimpleQueue[Lock | None] = queue.SimpleQueue()
        self._start(arguments.callback("handler", handler), jobs.put)
        with contextlib.ExitStack() as ending:
            ending.callback(lambda: self._closing().wait())
            # This returns the jobs that an interruption has left in the queue.
            ending.callback(self._work, handler, jobs)
            try:
                for _ in range(self._options.concurrency - 1):
                    thread = threading.Thread(target=self._work, args=(handler, jobs),
                                              name="conclave-job", daemon=True)
                    thread.start()
                    ending.callback(thread.join)
                self._work(handler, jobs)
            finally:
                self.stop()
        self._raise_if_interrupted()

    def stop(self) -> None:
        """Lets run() end after the running jobs. It does not wait. Any thread, handler or signal
        handler may call it."""
        self._is_stopped = True
        self._loop.post(lambda: self._loop.core.drain())

    def _work(self, handler: Callable[[Job], object], jobs: queue.SimpleQueue[Lock | None]) -> None:
        while lock := _next_of(jobs):
            with self._attempt(lock):
                if self._is_stopped:
                    raise _NotTried
                if inspect.isawaitable(handler(lock.job)):
                    self._interrupt(TypeError("the handler is asynchronous; use conclave.aio"))
                    raise _NotTried
        jobs.put(None)

    async def _run_async(self, handler: Callable[[Job], Awaitable[object]]) -> None:
        jobs: asyncio.Queue[Lock | None] = asyncio.Queue()
        self._start(handler, functools.partial(post_to, asyncio.get_running_loop(), jobs.put_nowait))
        try:
            async with asyncio.TaskGroup() as tasks:
                running = [tasks.create_task(self._work_async(handler, jobs))
                           for _ in range(self._options.concurrency)]
                try:
                    await asyncio.wait(running)
                finally:
                    # A handler may hide its cancellation behind another exception.
                    self.stop()
        finally:
            self.stop()
            try:
                await self._work_async(handler, jobs)
            finally:
                await self._closing().wait_async()
        self._raise_if_interrupted()

    async def _work_async(self, handler: Callable[[Job], Awaitable[object]],
                          jobs: asyncio.Queue[Lock | None]) -> None:
        while lock := await jobs.get():
            with self._attempt(lock):
                if self._is_stopped:
                    raise _NotTried
                if inspect.isawaitable(result := handler(lock.job)):
                    await result
            # In early versions of Python 3.11, a failed TaskGroup leaves its task marked as cancelled.
            while not self._is_stopped and (task := asyncio.current_task()) and task.cancelling():
                task.uncancel()
        jobs.put_nowait(None)

    def _start(self, handler: Any, deliver: Callable[[Lock | None], None]) -> None:
        if not callable(handler):
            raise TypeError(f"handler must be a function, not {type(handler).__name__}")
        if inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
            raise TypeError("the handler contains yield, so a call would not run it")
        if not self._first_run.acquire(blocking=False):
            raise RuntimeError("run() was called before; create a new worker")
        with _start_lock:
            if sum(not each._is_stopped for each in _running_workers) == 1:
                log.warning("this process runs several workers, so a job that crashes it can use up the "
                            "attempts of another worker's job; give each worker its own process")
            _running_workers.add(self)
        self._deliver = deliver
        self._loop.ended.when_set(lambda: deliver(None))
        self._loop.start()

    @contextlib.contextmanager
    def _attempt(self, lock: Lock) -> Iterator[None]:
        """Acknowledges the job according to the way in which the block ends."""
        outcome: Outcome = "release"
        delay, text = None, ""
        try:
            yield
            outcome = "accept"
        except _NotTried:
            outcome = "return"
        except Reject as reject:
            if reject.args:
                log.warning("%s is rejected: %s", position_of(lock.job), reject)
            outcome, text = "reject", str(reject)
        except Release as release:
            delay = release.delay
        except BaseException as error:
            text = traceback.format_exception_only(error)[-1].strip()
            if _stops_program(error):
                # The job may be the cause of sys.exit(), so that attempt counts.
                outcome = "release" if isinstance(error, SystemExit) else "return"
                self._interrupt(error)
            else:
                log.exception("attempt %d at %s has failed", lock.job.delivery_count,
                              position_of(lock.job))
        self._loop.post(self._loop.core.acknowledge, lock, outcome, delay, text)

    def _interrupt(self, error: BaseException) -> None:
        self._interruption = self._interruption or error
        self.stop()

    def _closing(self) -> Closing:
        return Closing(self._loop, self._options.timeout + LEAVE_TIMEOUT)

    def _raise_if_interrupted(self) -> None:
        if self._interruption is not None:
            raise self._interruption
        if not self._loop.is_closed():
            raise self._loop.refused()


def _stops_program(error: BaseException) -> bool:
    """Returns false if an exception of a handler only means that its job has failed."""
    if isinstance(error, asyncio.CancelledError):
        # A handler also gets this exception if it awaits a task that somebody has cancelled.
        with contextlib.suppress(RuntimeError):
            task = asyncio.current_task()
            return task is not None and task.cancelling() > 0
    return isinstance(error, (KeyboardInterrupt, SystemExit, GeneratorExit))


def _next_of(jobs: queue.SimpleQueue[Lock | None]) -> Lock | None:
    while True:
        with contextlib.suppress(queue.Empty):
            return jobs.get(timeout=_SLICE)

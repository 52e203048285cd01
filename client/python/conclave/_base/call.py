"""Calls from the program to the client's thread.

A public method checks its arguments and returns a Step. `blocking` turns it into a method that
waits, and `awaitable` into a coroutine, so that both forms have one definition."""

from __future__ import annotations

import asyncio
import functools
import inspect
import time
from typing import (Any, Callable, Concatenate, Coroutine, Generic, ParamSpec, Protocol, TypeVar,
                    cast)

from conclave._base.event_loop import EventLoopThread
from conclave._base.latch import Latch
from conclave._base.log import log
from conclave.errors import ConclaveError, ErrorCode

T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)
S = TypeVar("S")
P = ParamSpec("P")

GRACE = 5.0
"""How much longer than its timeout a call waits for the client's thread."""


class Step(Protocol[T_co]):
    """Work that begins when the program waits for it."""

    def wait(self) -> T_co: ...

    async def wait_async(self) -> T_co: ...


def check_may_wait(loop: EventLoopThread[Any]) -> None:
    if loop.is_current():
        raise RuntimeError("this method waits for the client's own thread, so a logging handler or "
                           "a finalizer that runs in this thread must not call it")


def no_answer(timeout: float) -> ConclaveError:
    return ConclaveError(
        ErrorCode.REQUEST_TIMED_OUT,
        f"the client's thread has not answered for {timeout + GRACE:g} s, so the outcome is "
        "unknown; check whether a logging handler blocks it")


class Call(Generic[T]):
    """Runs a function with the client's core in the client's thread. The function may return a
    coroutine, which must end within `timeout` seconds. The coroutine is cancelled if the caller is
    interrupted or cancelled.

    `no_effect` is true if the function changes nothing that outlasts the client."""

    def __init__(self, loop: EventLoopThread[Any], function: Callable[[Any], Any],
                 timeout: float = 0.0, no_effect: bool = False) -> None:
        self._no_effect = no_effect
        self._loop = loop
        self._function = function
        self._timeout = timeout
        self._task: asyncio.Task[None] | None = None
        self._answer = Latch()

    def wait(self) -> T:
        try:
            self._begin()
            self._answer.wait(self._timeout + GRACE)
        finally:
            self._end()
        return self._result()

    async def wait_async(self) -> T:
        try:
            self._begin()
            await self._answer.wait_async(self._timeout + GRACE)
        finally:
            self._end()
        return self._result()

    def start(self) -> None:
        """Runs the function in the background, before all later calls. Its error is logged."""
        def log_error() -> None:
            if (error := self._answer.outcome[1]) is not None:
                log.warning("%s", error)

        self._answer.when_set(log_error)
        self._loop.post(self._spawn)

    def _begin(self) -> None:
        check_may_wait(self._loop)
        self._loop.start()
        self._loop.ended.when_set(self._thread_ended)
        self._loop.post(self._spawn)

    def _end(self) -> None:
        self._loop.ended.forget(self._thread_ended)
        if self._answer.outcome is None and self._loop.refusal is None:
            self._loop.post(lambda: self._task and self._task.cancel())

    def _result(self) -> T:
        value, error = self._answer.outcome or (None, no_answer(self._timeout))
        if error is not None:
            raise error
        return cast(T, value)

    def _thread_ended(self) -> None:
        if self._answer.outcome is None:
            error = self._loop.refused()
            if self._task is not None and not self._no_effect:
                error = ConclaveError(ErrorCode.REQUEST_TIMED_OUT, "the call was interrupted, so "
                                      f"its outcome is unknown: {error.message}")
            self._answer.set((None, error))

    def _spawn(self) -> None:
        self._task = self._loop.spawn(self._run())

    async def _run(self) -> None:
        try:
            value = self._function(self._loop.core)
            self._answer.set((await value if inspect.isawaitable(value) else value, None))
        except Exception as error:
            self._answer.set((None, error))


class Ending:
    """Waits for the thread and the callbacks of a client that is being closed."""

    def __init__(self, loop: EventLoopThread[Any], timeout: float) -> None:
        self._loop = loop
        self._timeout = timeout
        self._deadline = time.monotonic() + timeout

    def wait(self) -> None:
        if self._begin():
            if self._loop.ended.wait(self._timeout + GRACE):
                self._loop.finished.wait(self._time_for_callbacks())
            self._end()

    async def wait_async(self) -> None:
        if self._begin():
            if await self._loop.ended.wait_async(self._timeout + GRACE):
                await self._loop.finished.wait_async(self._time_for_callbacks())
            self._end()

    def _begin(self) -> bool:
        """Returns true if the caller must and can wait."""
        return self._loop.is_alive() and not self._loop.is_current()

    def _time_for_callbacks(self) -> float:
        if self._loop.callbacks.is_current():
            return 0
        return max(self._deadline - time.monotonic(), 1.0)

    def _end(self) -> None:
        outcome = self._loop.ended.outcome or ConclaveError(
            ErrorCode.REQUEST_TIMED_OUT,
            f"the client is still closing after {self._timeout + GRACE:g} s")
        if isinstance(outcome, ConclaveError):
            raise outcome
        if self._loop.finished.outcome is None and not self._loop.callbacks.is_current():
            log.warning("close() returns although a callback of the program is still running")


class Closing(Ending):
    """Closes a client. If the caller is interrupted or cancelled, the client continues to close in
    the background."""

    def _begin(self) -> bool:
        was_alive = super()._begin()
        self._loop.begin_close(self._timeout, f"close() ended after {self._timeout:g} s")
        return was_alive or super()._begin()


def _named_like(wrapper: Any, method: Any) -> Any:
    """Gives the wrapper the documentation of the method, with T instead of Step[T] as result."""
    functools.update_wrapper(wrapper, method)
    signature = inspect.signature(method)
    result = signature.return_annotation.removeprefix("Step[").removesuffix("]")
    wrapper.__signature__ = signature.replace(return_annotation=result)
    return wrapper


def blocking(method: Callable[Concatenate[S, P], Step[T]]) -> Callable[Concatenate[S, P], T]:
    """Returns a method that waits for the step which `method` returns."""
    def wrapper(self: S, /, *arguments: P.args, **keywords: P.kwargs) -> T:
        return method(self, *arguments, **keywords).wait()

    _named_like(wrapper, method)
    return wrapper


def awaitable(method: Callable[Concatenate[S, P], T], prepare: bool = True
              ) -> Callable[Concatenate[Any, P], Coroutine[Any, Any, T]]:
    """Returns the asyncio form of a blocking method, for a class of conclave.aio. `prepare` is
    false for a method that waits for the client's preparation itself, within its own timeout."""
    step_of = inspect.unwrap(method)

    async def wrapper(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> T:
        step: Step[T] = step_of(self._client, *arguments, **keywords)
        if prepare:
            await self._prepare()
        return await step.wait_async()

    _named_like(wrapper, step_of)
    return wrapper

"""Runs the body of a `with` statement in a transaction."""

from __future__ import annotations

import contextlib
from types import TracebackType
from typing import Callable, Iterator

from conclave._base.call import Call
from conclave._base.client import raise_or_log
from conclave.errors import ConclaveError


class TransactionBlock:
    """Begins a transaction, and commits it at the end of the body, or aborts it after an exception.
    The subclasses serve `with` and `async with`. The arguments return the calls for the steps."""

    def __init__(self, begin: Callable[[], Call[None]], commit: Callable[[], Call[None]],
                 abort: Callable[[], Call[None]]) -> None:
        self._begin = begin
        self._commit = commit
        self._abort = abort

    @contextlib.contextmanager
    def _step(self, earlier: BaseException | None = None) -> Iterator[None]:
        """Handles the errors of a step. `earlier` is the exception of the body."""
        try:
            yield
        except ConclaveError as failure:
            raise_or_log(failure, earlier)
        except BaseException:
            # The step was interrupted or cancelled. The transaction must not stay open.
            self._abort().start()
            raise

    def _end(self, error: BaseException | None) -> Call[None]:
        return self._commit() if error is None else self._abort()


class BlockingTransactionBlock(TransactionBlock):

    def __enter__(self) -> None:
        with self._step():
            self._begin().wait()

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        with self._step(error):
            self._end(error).wait()


class AsyncTransactionBlock(TransactionBlock):

    async def __aenter__(self) -> None:
        with self._step():
            await self._begin().wait_async()

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        with self._step(error):
            await self._end(error).wait_async()

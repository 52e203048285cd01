"""Keeps the positions of a group member in step with the transactions of a producer."""

from __future__ import annotations

from typing import Any, Awaitable, Callable

from conclave._base.event_loop import EventLoopThread
from conclave._base.serial_tasks import SerialTasks
from conclave._group.commits import Committer
from conclave._group.membership import Membership
from conclave._group.rebalance import Rebalancer
from conclave._read.reader import Reader
from conclave.errors import ConclaveError, ErrorCode


class MemberTransactions:
    """Passes the calls of the program on to the producer, and then confirms or rewinds the
    positions. Belongs to the thread of the consumer's loop.

    The calls go through this thread so that they keep their order with poll(), even if the program
    is interrupted. During a call the program gets no records, and the member gives up no
    partitions. Each method takes the function that calls the producer."""

    def __init__(self, reader: Reader, committer: Committer, rebalancer: Rebalancer,
                 membership: Membership, loop: EventLoopThread[Any]) -> None:
        self._reader = reader
        self._committer = committer
        self._rebalancer = rebalancer
        self._membership = membership
        self._tasks = SerialTasks(loop, committer.lock)

    async def begin(self, call: Callable[[], Awaitable[None]]) -> None:
        async def begin() -> None:
            try:
                await call()
            except ConclaveError as error:
                # The program drops the records that it has received for this transaction. After
                # INVALID_TXN_STATE, however, they belong to the transaction that is still open.
                if error.code is not ErrorCode.INVALID_TXN_STATE:
                    self.rewind()
                raise

        await self._run(begin)

    async def commit(self, call: Callable[[Any], Awaitable[bool]]) -> None:
        """`call` takes a CommitOffsetsRequest, or the error for which the transaction must fail. It
        returns false if it has only repeated the outcome of an earlier commit."""
        async def commit() -> None:
            offsets = {name: offset for name, held in self._committer.held.items()
                       if (offset := held.after_received(self._reader.position(name))) is not None
                       and offset != held.committed}
            before = [(held, offsets.get(name, held.committed), held.seeks)
                      for name, held in self._committer.held.items()]
            try:
                if not await call(self._loss()
                                  or self._committer.request_for(self._membership, offsets)):
                    return
            except ConclaveError:
                # If the outcome is unknown, the offsets are pending at the group's coordinator. The
                # member then gets the committed offsets only after the transaction has ended.
                self.rewind()
                raise
            for held, offset, seeks in before:
                held.committed, held.outstanding = offset, False
                if held.seeks == seeks:
                    held.sought = None
            self._committer.released_early.clear()
            self._rebalancer.reconcile()

        await self._run(commit)

    async def abort(self, call: Callable[[], Awaitable[None]]) -> None:
        async def abort() -> None:
            try:
                await call()
            finally:
                self.rewind()

        await self._run(abort)

    def rewind(self) -> None:
        """Returns to the committed offsets of the group, if the program has left them, or if an
        error has stopped a partition."""
        self._reader.withdraw()
        self._committer.released_early.clear()
        if any(held.outstanding or held.sought is not None or self._reader.has_failed(name)
               for name, held in self._committer.held.items()):
            self._rebalancer.rewind()

    def _loss(self) -> ConclaveError | None:
        """Returns an error if another member may process records of the transaction, too."""
        if not self._committer.released_early:
            return None
        names = ", ".join(map(str, sorted(self._committer.released_early)))
        return ConclaveError(ErrorCode.STALE_MEMBER_EPOCH,
                             f"the consumer has lost {names} before the commit, so the group reads "
                             "these records again")

    async def _run(self, function: Callable[[], Awaitable[None]]) -> None:
        async def run() -> None:
            try:
                await function()
            finally:
                self._reader.end_suspension()

        self._reader.begin_suspension()
        await self._tasks.run(run)

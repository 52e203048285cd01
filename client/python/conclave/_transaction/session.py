"""Begins, commits and aborts the transactions of a producer."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from typing import Any, Awaitable, Callable, Protocol

from conclave._base import messages
from conclave._base.event_loop import EventLoopThread
from conclave._base.metadata import MetadataCache
from conclave._base.serial_tasks import SerialTasks
from conclave._group.coordinator import GroupCaller
from conclave._group.offsets import COMMIT_OFFSETS, raise_first_error
from conclave._produce.batch import ProducerIdentity
from conclave._transaction.coordinator import TransactionCaller
from conclave._transaction.epochs import Epochs
from conclave._transaction.transaction import State, Transaction, not_committed, not_open
from conclave.errors import ConclaveError, ErrorCode


@dataclass(frozen=True)
class SessionOptions:
    transactional_id: str
    transaction_timeout: float
    retry_timeout: float


class Records(Protocol):
    """The records of the producer."""

    def use_identity(self, identity: ProducerIdentity) -> None:
        """Sets the identity for the records of the next transaction."""

    def take_records(self) -> None:
        """Adds the records that the program has sent so far to the open transaction."""

    async def wait_for_results(self, deadline: float) -> int:
        """Returns when all records have their results."""

    def discard(self, why: ConclaveError) -> None:
        """Fails all records that have no result."""


class TransactionSession:
    """Runs one transaction after the other. The rules are those of the C++ class
    TransactionalProducer (client/transaction/transactional_producer.h). A call waits for all
    earlier ones, and continues if its caller is cancelled. Belongs to the thread of the client's
    loop."""

    def __init__(self, options: SessionOptions, records: Records, metadata: MetadataCache,
                 loop: EventLoopThread[Any]) -> None:
        self.transaction: Transaction | None = None
        """The open transaction, or the last one until the next begin(). Any thread may read it."""
        self._options = options
        self._records = records
        self._metadata = metadata
        self._loop = loop
        self._caller = TransactionCaller(options.transactional_id, metadata, loop.channels)
        self._epochs = Epochs(self._caller, options.transaction_timeout, options.retry_timeout)
        self._tasks = SerialTasks(loop, asyncio.Lock())
        self._group: GroupCaller | None = None
        self._sending_offsets: asyncio.Task[None] | None = None

    async def begin(self) -> None:
        await self._tasks.run(self._begin)

    async def commit(self, failure: ConclaveError | None = None) -> None:
        """Works like commit_with(), without offsets."""
        await self.commit_with(failure)

    async def commit_with(self, offsets: Any) -> bool:
        """Commits the open transaction and returns true, or repeats the outcome of the last one.

        offsets: a CommitOffsetsRequest, None, or an error for which the transaction must fail."""
        transaction = self.transaction
        try:
            return await self._tasks.run(lambda: self._commit(offsets))
        except asyncio.CancelledError:
            if transaction is not None:
                self.fail(transaction, ConclaveError(ErrorCode.TRANSACTION_ABORTED,
                                                     "commit() was interrupted"))
            raise

    async def abort(self) -> None:
        await self._tasks.run(self._abort_for_program)

    async def close(self, before_abort: Callable[[Transaction], Awaitable[None]]) -> None:
        """Waits for all earlier calls, and aborts a transaction that is open then."""
        async def close() -> None:
            if self.transaction is not None and self.transaction.state is State.OPEN:
                await before_abort(self.transaction)
                await self._abort_for_program()

        await self._tasks.run(close)

    def fail(self, transaction: Transaction, why: ConclaveError) -> None:
        """Keeps a transaction from committing, unless the coordinator was already asked to."""
        if transaction.failure is None and transaction.state in (State.OPEN, State.PREPARING):
            transaction.failure = why
            # The other requests are useless now, and must not keep the program waiting. The caller
            # may be one of their tasks, so they are cancelled later.
            self._loop.post(self._stop_sending, transaction, why)

    def _stop_sending(self, transaction: Transaction, why: ConclaveError) -> None:
        if transaction is self.transaction:
            self._records.discard(not_committed(why))
            if self._sending_offsets is not None:
                self._sending_offsets.cancel()

    async def _begin(self) -> None:
        if self.transaction is not None and self.transaction.state is State.OPEN:
            raise ConclaveError(ErrorCode.INVALID_TXN_STATE,
                                "a transaction is open; commit or abort it first")
        self.transaction = None
        self._records.use_identity(await self._epochs.begin())
        self.transaction = Transaction()

    # --- Commits

    async def _commit(self, offsets: Any) -> bool:
        transaction = self.transaction
        if transaction is None:
            raise not_open()
        was_open = transaction.state is State.OPEN
        if was_open:
            await self._prepare(transaction, offsets)
        if transaction.state is State.UNKNOWN:
            await self._decide(transaction)
        if transaction.failure is not None:
            raise not_committed(transaction.failure)
        return was_open

    async def _prepare(self, transaction: Transaction, offsets: Any) -> None:
        """Waits until the records and the offsets are stored. Aborts after an error."""
        self._records.take_records()
        transaction.state = State.PREPARING
        self._sending_offsets = None
        if isinstance(offsets, ConclaveError):
            self.fail(transaction, offsets)
        elif offsets is not None and offsets.offsets and transaction.failure is None:
            transaction.is_empty = False
            self._sending_offsets = self._loop.spawn(self._send_offsets(transaction, offsets))
        await self._records.wait_for_results(float("inf"))  # The delivery timeout limits the time.
        if self._sending_offsets is not None:
            await asyncio.wait([self._sending_offsets])
        if transaction.failure is None:
            transaction.state = State.COMMITTED if transaction.is_empty else State.UNKNOWN
            return
        try:
            await self._abort(transaction, transaction.failure)
        except ConclaveError as error:
            # The coordinator knows best why a partition has refused an epoch. After other errors,
            # the next begin() aborts the transaction.
            if error.code is ErrorCode.PRODUCER_FENCED:
                transaction.failure = error

    async def _send_offsets(self, transaction: Transaction, request: Any) -> None:
        request.transaction.CopyFrom(messages.OffsetsTransaction(
            transactional_id=self._options.transactional_id, **self._epochs.fields()))
        self._group = self._group or GroupCaller(request.group, self._metadata, self._loop.channels)
        try:
            await self._group.call(COMMIT_OFFSETS, request, self._options.retry_timeout,
                                   raise_first_error)
        except ConclaveError as error:
            self.fail(transaction, error)

    async def _decide(self, transaction: Transaction) -> None:
        """Asks the coordinator to commit. Raises an error if the outcome stays unknown."""
        unclear = self._caller.unclear_attempts
        try:
            await self._epochs.end(commit=True)
            transaction.state = State.COMMITTED
        except ConclaveError as error:
            transaction.may_have_committed |= self._caller.unclear_attempts > unclear
            if transaction.may_have_committed and error.code is not ErrorCode.TRANSACTION_ABORTED:
                raise ConclaveError(
                    ErrorCode.REQUEST_TIMED_OUT, "whether the transaction has committed is unknown;"
                    f" call commit() again to learn it. The last attempt: {error}") from None
            transaction.state, transaction.failure = State.ABORTED, error

    # --- Aborts

    async def _abort_for_program(self) -> None:
        if self.transaction is not None and self.transaction.state is State.UNKNOWN:
            raise ConclaveError(ErrorCode.REQUEST_TIMED_OUT, "the transaction may have committed; "
                                "call commit() again, or begin()")
        if self.transaction is not None and self.transaction.state is State.OPEN:
            await self._abort(self.transaction, ConclaveError(ErrorCode.TRANSACTION_ABORTED,
                                                              "the producer has aborted it"))

    async def _abort(self, transaction: Transaction, why: ConclaveError) -> None:
        transaction.failure = transaction.failure or why
        self._records.take_records()
        transaction.state = State.ABORTED
        if not transaction.is_empty:
            self._stop_sending(transaction, transaction.failure)
            await self._epochs.end(commit=False)

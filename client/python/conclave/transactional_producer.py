"""Sends records and the offsets of a consumer in transactions."""

from __future__ import annotations

import datetime
import functools
import os
from contextlib import AbstractContextManager
from typing import Any, Awaitable, Callable, Iterable, Literal, TypeVar

from conclave._base import arguments
from conclave._base.call import GRACE, Call, Closing, Step, blocking
from conclave._group.transactions import MemberTransactions
from conclave._produce.pending_record import PendingRecord
from conclave._produce.record_sink import RecordSink
from conclave._transaction.block import BlockingTransactionBlock
from conclave._transaction.core import TransactionalCore
from conclave._transaction.session import SessionOptions, TransactionSession
from conclave._transaction.transaction import not_open
from conclave.config import ClientConfig
from conclave.group_consumer import GroupConsumer
from conclave.records import Headers

T = TypeVar("T")

_CLOSE_TIMEOUT = 5.0


def _checked_consumer(consumer: Any) -> GroupConsumer | None:
    if consumer is not None and not isinstance(consumer, GroupConsumer):
        raise TypeError(f"consumer must be a GroupConsumer or None, not {type(consumer).__name__}")
    if consumer is not None and not consumer._transactional:
        raise ValueError("the consumer commits its offsets itself; create it with "
                         "transactional=True")
    return consumer


class TransactionalProducer(RecordSink):
    """Sends records in transactions (KIP-98, KIP-890). Consumers of committed records get all
    records of a transaction, or none. Otherwise it works like Producer.

    Use `with producer.transaction():`, or call begin(), send(), and then commit() or abort(). After
    every error the next transaction can begin, unless that raises PRODUCER_FENCED. Calls in the
    wrong order raise INVALID_TXN_STATE.

    If an accepted record fails, the transaction cannot commit, and send() raises the same error as
    commit(). The result of a record shows only that it is stored, not that it is committed.

    All methods may be called from any thread, but all threads share one transaction. Let their
    calls of send() return before commit(); a later record fails. After KeyboardInterrupt, call
    abort() if the program goes on. The producer aborts an open transaction when it is closed or
    garbage collected, and when the program exits."""

    def __init__(self, bootstrap: str | Iterable[str] | None, transactional_id: str, *,
                 config: ClientConfig | str | os.PathLike[str] | None = None,
                 consumer: GroupConsumer | None = None, transaction_timeout: float = 60.0,
                 retry_timeout: float = 60.0,
                 compression: Literal["none", "gzip", "snappy", "lz4", "zstd"] = "none",
                 linger: float = 0.0, batch_bytes: int = 512 << 10, buffer_bytes: int = 32 << 20,
                 delivery_timeout: float = 120.0, request_timeout: float = 30.0) -> None:
        """Creates a producer, which connects at its first use. All times are in seconds. Producer
        explains the other arguments.

        transactional_id: names the producer across its restarts. A new instance with the same id
          fences the old one, and aborts its open transaction. Instances that run together need
          different ids.
        consumer: a GroupConsumer with transactional=True, which no other producer uses. Each
          transaction also commits the offsets of all records that the program has received from it.
          After abort(), and after an error of begin() or commit(), the consumer returns to the
          committed offsets of its group. The program must then drop the records that it has.
        transaction_timeout: the coordinator aborts a transaction that is still open this long after
          its first record. After a crash, consumers may have to wait that long.
        retry_timeout: how long the producer retries each request to a coordinator."""
        options = SessionOptions(arguments.transactional_id(transactional_id),
                                 arguments.seconds("transaction_timeout", transaction_timeout),
                                 arguments.seconds("retry_timeout", retry_timeout))
        self._consumer = _checked_consumer(consumer)
        core = functools.partial(TransactionalCore, options, consumer._loop if consumer else None)
        super().__init__(core, bootstrap, config, acks="all", idempotent=True,
                         compression=compression, linger=linger, batch_bytes=batch_bytes,
                         buffer_bytes=buffer_bytes, delivery_timeout=delivery_timeout,
                         request_timeout=request_timeout, transactional_id=options.transactional_id,
                         close_timeout=_CLOSE_TIMEOUT)
        # A call may first wait for an interrupted commit().
        self._timeout = 2 * (self._result_timeout + 2 * options.retry_timeout)

    def transaction(self) -> AbstractContextManager[None]:
        """Returns a context manager that begins a transaction. It commits the transaction at the
        end of the `with` statement, or aborts it after an exception."""
        return BlockingTransactionBlock(self._begin, self._commit, self._abort)

    @blocking
    def begin(self) -> Step[None]:
        """Begins a transaction. The first call fences all earlier instances."""
        return self._begin()

    @blocking
    def commit(self) -> Step[None]:
        """Waits until all records are stored, and commits them. Consumers get them a moment later.

        If `no_effect` of an error is true, the transaction has not committed and never will.
        Otherwise, and after an interruption, the outcome is unknown. Call commit() again to learn
        it, or begin() to go on without knowing it. Until then, commit() repeats the outcome."""
        return self._commit()

    @blocking
    def abort(self) -> Step[None]:
        """Aborts the transaction; even after an error it never commits. Does nothing if none is
        open. After a commit whose outcome is unknown, it cannot abort, and raises
        REQUEST_TIMED_OUT."""
        return self._abort()

    @blocking
    def close(self, timeout: float = _CLOSE_TIMEOUT) -> Step[None]:
        """Aborts an open transaction, and ends the connections. If the abort fails or takes longer
        than `timeout` seconds, the coordinator aborts the transaction at its timeout."""
        return Closing(self._loop, arguments.seconds("timeout", timeout, 0))

    def _begin(self) -> Call[None]:
        if self._consumer is None:
            return self._call(TransactionSession.begin)
        return self._call_through(self._consumer, MemberTransactions.begin,
                                  TransactionSession.begin)

    def _commit(self) -> Call[None]:
        if self._consumer is None:
            return self._call(TransactionSession.commit)
        loop = self._consumer._loop
        if loop.callbacks.is_current():
            raise RuntimeError("a callback of the consumer must not commit, because the program "
                               "may still work on the records that it has received")
        if loop.refusal is not None:
            return self._call(TransactionSession.commit, loop.refused())
        return self._call_through(self._consumer, MemberTransactions.commit,
                                  TransactionSession.commit_with)

    def _abort(self) -> Call[None]:
        if self._consumer is None or self._consumer._loop.refusal is not None:
            return self._call(TransactionSession.abort)
        return self._call_through(self._consumer, MemberTransactions.abort,
                                  TransactionSession.abort)

    def _call(self, method: Callable[..., Awaitable[T]], *values: Any) -> Call[T]:
        return Call(self._loop, lambda core: method(core.session, *values), self._timeout)

    def _call_through(self, consumer: GroupConsumer, member_method: Callable[..., Awaitable[None]],
                      method: Callable[..., Awaitable[Any]]) -> Call[None]:
        """Lets a method of MemberTransactions call a method of TransactionSession."""
        def forward(*values: Any) -> Awaitable[Any]:
            return self._call(method, *values).wait_async()

        consumer._offer.withdraw()  # An iteration must not overtake an interrupted call.
        return Call(consumer._loop, lambda member: member_method(member.transactions, forward),
                    self._timeout + GRACE)

    def _record(self, topic: str, value: bytes | None, key: bytes | None, headers: Headers,
                partition: int | None, timestamp: int | datetime.datetime | None) -> PendingRecord:
        record = super()._record(topic, value, key, headers, partition, timestamp)
        if self._loop.refusal is not None:
            raise self._loop.refused()
        core: TransactionalCore | None = getattr(self._loop, "core", None)
        transaction = core.session.transaction if core else None
        if transaction is None:
            raise not_open()
        if (refusal := transaction.refusal()) is not None:
            raise refusal
        record.transaction = transaction
        return record

    def _add_late(self, record: PendingRecord) -> bool:
        if (refusal := record.transaction.refusal()) is not None:
            raise refusal
        return super()._add_late(record)

"""The state of a transactional producer."""

from __future__ import annotations

import contextlib
from typing import Any

from conclave._base.call import Call
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave._produce.batch import ProducerIdentity
from conclave._produce.core import ProducerCore
from conclave._produce.pending_record import PendingRecord, Stored
from conclave._transaction.session import SessionOptions, TransactionSession
from conclave._transaction.transaction import Transaction
from conclave.errors import ConclaveError


class TransactionalCore(ProducerCore):
    """Sends each record in the transaction that was open when the program called send(). Belongs to
    the thread of the client's loop.

    `consumer` is the loop of the group member whose offsets the transactions commit, if any."""

    def __init__(self, options: SessionOptions, consumer: EventLoopThread[Any] | None,
                 *producer_arguments: Any) -> None:
        super().__init__(*producer_arguments)
        self.session = TransactionSession(options, self, self._sender.metadata, self._loop)
        self._options = options
        self._consumer = consumer
        self._closed_cleanly = False

    def use_identity(self, identity: ProducerIdentity) -> None:
        self._sender.transaction_identity = identity

    def take_records(self) -> None:
        for record in self._inbox.take_all():
            transaction = record.transaction
            if (refusal := transaction.refusal()) is None:
                transaction.is_empty = False
                self._accumulator.append(record)
            elif transaction.failure is not None:
                self._drop([record], refusal)
            else:
                super()._complete([record], refusal)  # Another thread has committed meanwhile.

    def discard(self, why: ConclaveError) -> None:
        self._sender.discard()
        self._drop(list(self._inbox.taken), why)

    async def close(self) -> None:
        try:
            await self.session.close(self._before_last_abort)
        except ConclaveError as error:
            self._log_unfinished(str(error))
        self._closed_cleanly = True

    def abort(self, why: str) -> None:
        super().abort(why)
        transaction = self.session.transaction
        if not self._closed_cleanly and transaction is not None and not transaction.is_empty:
            self._log_unfinished(why)

    def _log_unfinished(self, why: str) -> None:
        log.warning('the last transaction of the transactional id "%s" may stay open until its '
                    "timeout, or until another producer uses the id: %s",
                    self._options.transactional_id, why)

    async def _before_last_abort(self, transaction: Transaction) -> None:
        self.take_records()
        if not transaction.is_empty:
            log.warning('the producer with the transactional id "%s" is closed, and aborts its '
                        "open transaction", self._options.transactional_id)
        # The program may go on with the same consumer and a new producer.
        if self._consumer is not None:
            with contextlib.suppress(ConclaveError):  # A closed consumer has nothing to rewind.
                await Call(self._consumer, lambda member: member.transactions.rewind()).wait_async()

    def _complete(self, records: list[PendingRecord], outcome: Stored | ConclaveError) -> None:
        if records and isinstance(outcome, ConclaveError):
            self.session.fail(records[0].transaction, outcome)
        super()._complete(records, outcome)

    def _drop(self, records: list[PendingRecord], why: ConclaveError) -> None:
        """Fails records without logging them, because their whole transaction is aborted."""
        self._inbox.release(records)
        PendingRecord.complete(records, why)
        self._completed.notify()

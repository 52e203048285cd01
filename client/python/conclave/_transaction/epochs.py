"""Gets the producer id and the epochs of a transactional producer (KIP-890)."""

from __future__ import annotations

from typing import Any

from conclave._produce.batch import ProducerIdentity
from conclave._transaction.coordinator import TransactionCaller
from conclave.errors import ConclaveError, ErrorCode


class Epochs:
    """Begins and ends epochs at the coordinator. Each transaction has its own epoch, so a late
    request cannot affect the next transaction. Belongs to the thread of the client's loop."""

    def __init__(self, caller: TransactionCaller, transaction_timeout: float,
                 retry_timeout: float) -> None:
        self._caller = caller
        self._transaction_timeout = transaction_timeout
        self._retry_timeout = retry_timeout
        self._identity: ProducerIdentity | None = None
        # False if the coordinator may have another epoch, or an open transaction that is given up.
        self._is_usable = False
        # The coordinator forgets an idle id, and would then take this producer for a new instance.
        self._fence: str | None = None

    async def begin(self) -> ProducerIdentity:
        """Returns the identity for a new transaction. The first call fences earlier instances."""
        if self._identity is not None and self._is_usable:
            return self._identity
        return await self._ask("InitTransactions", timeout_ms=int(self._transaction_timeout * 1000))

    async def end(self, commit: bool) -> None:
        """Commits or aborts the transaction. May be repeated after an error."""
        await self._ask("EndTransaction", commit=commit)

    def fields(self) -> dict[str, int]:
        """Returns the producer id and the epoch as fields of a request; none at the beginning."""
        if self._identity is None:
            return {}
        return {"producer_id": self._identity.id, "producer_epoch": self._identity.epoch}

    async def _ask(self, method: str, **fields: Any) -> ProducerIdentity:
        self._is_usable = False
        if self._fence is not None:
            raise ConclaveError(ErrorCode.PRODUCER_FENCED, self._fence)
        try:
            response = await self._caller.ask(method, self._retry_timeout, **self.fields(),
                                              **fields)
        except ConclaveError as error:
            if error.code is ErrorCode.PRODUCER_FENCED:
                self._fence = error.message
            raise
        self._identity = ProducerIdentity(response.producer_id, response.producer_epoch)
        self._is_usable = True
        return self._identity

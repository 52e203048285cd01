"""Sends requests to the coordinator of a transactional id."""

from __future__ import annotations

from typing import Any

from conclave._base import messages
from conclave._base.channels import Channels
from conclave._base.coordinator import CoordinatorCaller
from conclave._base.messages import Method
from conclave._base.metadata import MetadataCache
from conclave.errors import ConclaveError, ErrorCode

_FIND_COORDINATOR = messages.method("TransactionService", "FindTransactionCoordinator")


class TransactionCaller(CoordinatorCaller):
    """Sends requests to the coordinator of one transactional id."""

    def __init__(self, transactional_id: str, metadata: MetadataCache, channels: Channels) -> None:
        super().__init__(f'transactional id "{transactional_id}"', metadata, channels)
        self.transactional_id = transactional_id

    async def ask(self, name: str, timeout: float, **fields: Any) -> Any:
        """Calls a method of TransactionService for this transactional id; see call()."""
        method = messages.method("TransactionService", name)
        return await self.call(
            method, method.request(transactional_id=self.transactional_id, **fields), timeout)

    def _find_request(self) -> tuple[Method, Any]:
        return _FIND_COORDINATOR, messages.FindTransactionCoordinatorRequest(
            transactional_id=self.transactional_id, cluster_id=self._metadata.cluster_id)

    def _may_ask_another(self, error: ConclaveError) -> bool:
        # A broker of the cluster sends this code if the cluster has no transactions yet.
        if error.code is ErrorCode.UNSUPPORTED_VERSION and self._metadata.cluster_id:
            return False
        return super()._may_ask_another(error)

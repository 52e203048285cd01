"""Sends requests to the coordinator of a consumer group."""

from __future__ import annotations

from typing import Any

from conclave._base import messages
from conclave._base.channels import Channels
from conclave._base.coordinator import CoordinatorCaller
from conclave._base.messages import Method
from conclave._base.metadata import MetadataCache

_FIND_COORDINATOR = messages.method("GroupService", "FindCoordinator")


class GroupCaller(CoordinatorCaller):
    """Sends requests to the coordinator of one group."""

    def __init__(self, group: str, metadata: MetadataCache, channels: Channels) -> None:
        super().__init__(f"group {group}", metadata, channels)
        self.group = group

    def _find_request(self) -> tuple[Method, Any]:
        return _FIND_COORDINATOR, messages.FindCoordinatorRequest(
            group=self.group, cluster_id=self._metadata.cluster_id)

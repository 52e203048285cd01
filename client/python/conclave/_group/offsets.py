"""Reads the committed offsets of a group, and the results of commits."""

from __future__ import annotations

from typing import Any, Callable

from conclave._base import messages
from conclave._base.channels import raise_if_error
from conclave._group.coordinator import GroupCaller
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import TopicPartition

COMMIT_OFFSETS = messages.method("GroupService", "CommitOffsets")
FETCH_OFFSETS = messages.method("GroupService", "FetchOffsets")


async def committed_offsets(caller: GroupCaller, timeout: float,
                            wanted: Callable[[TopicPartition], bool] = lambda name: True
                            ) -> dict[TopicPartition, int]:
    """Returns the committed offsets of the group for the wanted partitions. Waits for open
    transactions that may change them, and raises UNSTABLE_OFFSET_COMMIT after the timeout."""
    offsets: dict[TopicPartition, int] = {}

    # A busy group always has some open transaction, so the results of all attempts are combined.
    def collect(response: Any) -> None:
        unstable = []
        for one in response.offsets:
            name = TopicPartition(one.topic, one.partition)
            if not one.topic or not wanted(name):
                continue
            if one.HasField("offset"):
                offsets[name] = one.offset
            elif one.error.code == ErrorCode.UNSTABLE_OFFSET_COMMIT and name not in offsets:
                unstable.append(str(name))
        if unstable:
            raise ConclaveError(
                ErrorCode.UNSTABLE_OFFSET_COMMIT,
                f"an open transaction may change the offsets of group {caller.group} for "
                f"{', '.join(unstable)}; try again, or see 'conclave transaction list'")

    request = messages.FetchOffsetsRequest(group=caller.group, require_stable=True)
    await caller.call(FETCH_OFFSETS, request, timeout, collect)
    return offsets


def raise_first_error(response: Any) -> None:
    """Raises the first error in a CommitOffsetsResponse."""
    for result in response.offsets:
        raise_if_error(result.error)

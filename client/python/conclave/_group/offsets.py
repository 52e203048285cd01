"""Reads the committed offsets of a group."""

from __future__ import annotations

from conclave._base import messages
from conclave._group.coordinator import CoordinatorCaller
from conclave.records import TopicPartition

FETCH_OFFSETS = messages.method("GroupService", "FetchOffsets")


async def committed_offsets(caller: CoordinatorCaller, timeout: float) -> dict[TopicPartition, int]:
    """Returns all committed offsets of the group."""
    response = await caller.call(FETCH_OFFSETS, messages.FetchOffsetsRequest(group=caller.group),
                                 timeout)
    return {TopicPartition(one.topic, one.partition): one.offset for one in response.offsets
            if one.topic and one.HasField("offset")}

"""Detects that the log of a partition has lost records (KIP-320)."""

from __future__ import annotations

from typing import Callable

from conclave._base import messages
from conclave._base.channels import Channels, raise_if_error
from conclave._base.metadata import Leader
from conclave._read.partition import ReadPartition
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import ConsumerEvent, ResetPolicy

_EPOCH_ENDS = messages.method("FetchService", "OffsetsForLeaderEpoch")
_ATTEMPT_TIMEOUT = 5.0


class TruncationCheck:
    """Checks, after a change of leader, whether the records before a position are still in the log.
    Belongs to the thread of the client's loop."""

    def __init__(self, reset: ResetPolicy, channels: Channels,
                 report: Callable[[ConsumerEvent], None]) -> None:
        self._reset = reset
        self._channels = channels
        self._report = report

    async def check(self, partition: ReadPartition, generation: int, leader: Leader) -> None:
        """Asks a new leader whether its log contains the position, and corrects the position.
        Raises ConclaveError if the leader does not answer the question."""
        query = messages.EpochQuery(
            topic=partition.name.topic, topic_id=partition.topic_id,
            partition=partition.name.partition, leader_epoch=partition.epoch,
            current_leader_epoch=leader.epoch)
        response = await self._channels.call(
            leader.endpoint, _EPOCH_ENDS,
            messages.OffsetsForLeaderEpochRequest(partitions=[query]), _ATTEMPT_TIMEOUT,
            leader.broker)
        if len(response.partitions) != 1:
            raise ConclaveError(ErrorCode.NETWORK_EXCEPTION,
                                "the leader's answer lacks this partition")
        raise_if_error(response.partitions[0].error)
        if partition.generation == generation:
            self._handle_epoch_end(partition, leader.epoch, response.partitions[0].end_offset)

    def _handle_epoch_end(self, partition: ReadPartition, epoch: int, same_up_to: int) -> None:
        position = partition.position
        if same_up_to >= partition.fetch_offset:
            partition.epoch = epoch
            return
        if same_up_to >= position:
            # Records that were fetched, but not returned, are no longer in the log.
            return partition.set_position(position, epoch)
        why = ConclaveError(
            ErrorCode.LOG_TRUNCATED,
            f"{partition.name}: the consumer's position is {position}, but the leader of epoch "
            f"{epoch} has lost the records from offset {same_up_to} on, because a replica that was "
            "not in sync became leader. To continue with the records that are there now, seek to "
            f"offset {same_up_to}")
        if self._reset == "none":
            partition.drop_records()
            return partition.fail(why)
        partition.set_position(same_up_to, epoch)
        self._report(ConsumerEvent("truncated", partition.name, position, same_up_to, why))

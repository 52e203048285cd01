"""Finds the positions at which a consumer starts or continues."""

from __future__ import annotations

import datetime
import time
from typing import Callable

from conclave._read.offsets import OffsetAnswer, OffsetLookup
from conclave._read.partition import ReadPartition
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.records import ConsumerEvent, ResetPolicy, Start

# If the leader takes longer than this to answer where the log ends, new records may have arrived,
# and the consumer looks up the offset by time instead.
PROMPT_ANSWER = 1.0


class PositionFinder:
    """Finds the position of a partition that has none: at the start that the program chose, or by
    the reset policy. Belongs to the thread of the client's loop."""

    def __init__(self, reset: ResetPolicy, lookup: OffsetLookup,
                 report: Callable[[ConsumerEvent], None]) -> None:
        self._reset = reset
        self._lookup = lookup
        self._report = report

    async def find(self, partition: ReadPartition, generation: int) -> None:
        """Sets the position of a partition, or fails the partition. Does nothing if the partition
        has another generation meanwhile. Raises AccessError."""
        if partition.generation != generation:
            return
        if isinstance(partition.start, int) and not partition.resetting:
            return partition.set_position(partition.start, partition.start_epoch)
        by_policy = partition.start is None or partition.resetting
        partition.resetting = by_policy
        start = self._start_by_policy(partition) if by_policy else partition.start
        assert start is not None
        began, wall = time.monotonic(), datetime.datetime.now(datetime.timezone.utc)
        try:
            answer = await self._lookup.ask(partition.name, start)
            if start == "latest" and time.monotonic() >= began + PROMPT_ANSWER:
                # Records may have arrived since the lookup began. The consumer must not skip them.
                answer = await self._lookup.ask(partition.name, wall)
        except AccessError:
            raise
        except ConclaveError as error:
            if partition.generation == generation:
                partition.fail(error)
            return
        if partition.generation != generation:
            return
        partition.high_watermark = answer.high_watermark
        if by_policy:
            self._finish_reset(partition, answer)
        else:
            partition.set_position(answer.position, answer.leader_epoch)

    def _start_by_policy(self, partition: ReadPartition) -> Start:
        reset = self._reset
        if isinstance(reset, datetime.timedelta):
            return datetime.datetime.now(datetime.timezone.utc) - reset
        reason = partition.reset_reason
        # A topic that was created again is read from its beginning, because all its records are
        # new. With the policy "none", only the bounds of the log in the answer are used.
        recreated = reason is not None and reason.code is ErrorCode.UNKNOWN_TOPIC_ID
        return "latest" if reset == "latest" and not recreated else "earliest"

    def _finish_reset(self, partition: ReadPartition, answer: OffsetAnswer) -> None:
        name, before, reason = partition.name, partition.reset_from, partition.reset_reason
        if reason is not None and reason.code is ErrorCode.OFFSET_OUT_OF_RANGE:
            if answer.log_start <= before <= answer.log_end:
                # The leader has the position. The broker that returned the error was behind.
                return partition.set_position(before, answer.leader_epoch)
            if before < answer.log_start and self._reset != "none":
                partition.set_position(answer.log_start, answer.leader_epoch)
                return self._report(ConsumerEvent(
                    "skipped", name, before, answer.log_start, ConclaveError(
                        ErrorCode.OFFSET_OUT_OF_RANGE,
                        "records were deleted by retention or delete-records before the consumer "
                        "read them; it continues at the log start offset")))
        if self._reset == "none":
            what = ("the consumer has no position" if before < 0 or reason is None else
                    f"position {before} is not valid any more ({reason.message})")
            return partition.fail(ConclaveError(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                f"{name}: {what}, and the reset policy is none; the log has the offsets "
                f"{answer.log_start} to {answer.log_end} (exclusive); choose an offset to continue "
                "at"))
        partition.set_position(answer.position, answer.leader_epoch)
        self._report(ConsumerEvent("reset", name, before, answer.position, reason))

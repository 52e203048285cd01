"""The state of a producer."""

from __future__ import annotations

import asyncio
import itertools
import time
from typing import Any

from conclave._base.event_loop import EventLoopThread
from conclave._base.signal import Signal
from conclave._produce.accumulator import AccumulatorOptions, Lane, RecordAccumulator
from conclave._produce.failure_log import FailureLog
from conclave._produce.inbox import Inbox
from conclave._produce.pending_record import PendingRecord, Stored
from conclave._produce.sender import Sender, SenderOptions
from conclave.errors import ConclaveError, ErrorCode

_TICK = 0.5


class ProducerCore:
    """Moves records from the inbox to the accumulator, and sets their results. Belongs to the
    thread of the client's loop."""

    def __init__(self, inbox: Inbox, batching: AccumulatorOptions, sending: SenderOptions,
                 bootstrap: list[str], loop: EventLoopThread[Any]) -> None:
        self._inbox = inbox
        self._loop = loop
        self._failures = FailureLog()
        self._completed = Signal()
        self._accumulator = RecordAccumulator(batching, self._notify)
        self._sender = Sender(sending, bootstrap, self._accumulator, loop, self._complete)
        self._aborted = False
        loop.spawn(self._tick())

    def take_records(self) -> None:
        append = self._accumulator.append
        for record in self._inbox.take_all():
            append(record)

    async def wait_for_room(self, size: int, deadline: float) -> None:
        """Returns when the buffer has room for `size` bytes. Raises OVERLOADED at the deadline."""
        self.take_records()
        # Batches that wait for more records would keep the buffer full.
        self._accumulator.begin_hurry()
        try:
            while self._inbox.used + size > self._inbox.buffer_bytes:
                if self._loop.refusal is not None:
                    raise self._loop.refused()
                if time.monotonic() >= deadline:
                    raise ConclaveError(
                        ErrorCode.OVERLOADED,
                        f"the producer's buffer is full ({self._inbox.used} of "
                        f"{self._inbox.buffer_bytes} bytes); send the record again later")
                await self._completed.wait(min(deadline - time.monotonic(), _TICK))
        finally:
            self._accumulator.end_hurry()

    async def flush(self, timeout: float, with_callbacks: bool) -> None:
        """Waits until all earlier records have a result, and until their callbacks have returned.
        Raises REQUEST_TIMED_OUT after the timeout."""
        deadline = time.monotonic() + timeout
        left = await self.wait_for_results(deadline)
        self._failures.write()
        if left > 0:
            raise ConclaveError(ErrorCode.REQUEST_TIMED_OUT,
                                f"{left} of the records have no result after {timeout:g} s; the "
                                "producer continues to send them")
        if with_callbacks and not await self._loop.callbacks.barrier().wait_async(
                deadline - time.monotonic()):
            raise ConclaveError(ErrorCode.REQUEST_TIMED_OUT,
                                "all records have a result, but a callback of the program has not "
                                f"returned after {timeout:g} s")

    async def close(self) -> None:
        await self.wait_for_results(float("inf"))

    def abort(self, why: str) -> None:
        self._aborted = True
        self._inbox.take_all()
        unsent = self._sender.abort(why)
        for _, records in itertools.groupby(list(self._inbox.taken), lambda record: record.topic):
            self._complete(list(records), unsent)
        self._failures.write()
        self._inbox.watchers.stop()

    async def wait_for_results(self, deadline: float) -> int:
        """Returns the number of earlier records that have no result at the deadline."""
        self.take_records()
        records = list(self._inbox.taken)
        self._accumulator.begin_hurry()
        try:
            while records:
                if records[-1].outcome is not None:
                    records.pop()
                elif time.monotonic() >= deadline:
                    break
                else:
                    await self._completed.wait(min(deadline - time.monotonic(), _TICK))
        finally:
            self._accumulator.end_hurry()
        return sum(record.outcome is None for record in records)

    def _notify(self, news: Lane | str) -> None:
        self._sender.notify(news)

    def _complete(self, records: list[PendingRecord], outcome: Stored | ConclaveError) -> None:
        if not records:
            return
        self._inbox.release(records)
        PendingRecord.complete(records, outcome)
        if isinstance(outcome, ConclaveError):
            self._failures.add(records[0].topic, len(records), outcome)
        if not self._aborted:
            self._completed.notify()

    async def _tick(self) -> None:
        while True:
            await asyncio.sleep(_TICK)
            self.take_records()  # An interrupted send() may not have announced its record.
            self._failures.write()

"""The state of a Consumer."""

from __future__ import annotations

import asyncio
import time
from typing import Any, Callable

from conclave._base.event_loop import EventLoopThread
from conclave._read.offer import Offer
from conclave._read.reader import Reader
from conclave.errors import ConclaveError
from conclave.records import ConsumerEvent, ResetPolicy, Start, TopicPartition


class ConsumerCore:
    """Reads the partitions that the program assigns. Belongs to the thread of the client's loop."""

    def __init__(self, partitions: list[str | TopicPartition], start: Start, timeout: float,
                 reset: ResetPolicy, read_committed: bool, rack: str,
                 on_event: Callable[[ConsumerEvent], None] | None, bootstrap: list[str],
                 loop: EventLoopThread[Any]) -> None:
        self.reader = Reader(reset, read_committed, rack, bootstrap, loop,
                             lambda event: loop.callbacks.add(on_event, event))
        self._timeout = timeout
        self._first_assignment = partitions, start
        self._preparation: asyncio.Task[ConclaveError | None] | None = None

    async def prepare(self, timeout: float | None = None) -> bool:
        """Makes the first assignment, unless it is done. Returns false if it needs longer than
        `timeout`; it then continues in the background. After an error, the next call retries."""
        task = self._preparation = self._preparation or asyncio.create_task(self._assign_first())
        if not task.done():
            await asyncio.wait([task], timeout=timeout)
        if not task.done():
            # A wrong address must not look like an empty topic.
            if (unreachable := self.reader.metadata.unreachable()) is not None:
                raise unreachable
            return False
        if (error := task.result()) is not None:
            if self._preparation is task:
                self._preparation = None
            raise error
        return True

    async def _assign_first(self) -> ConclaveError | None:
        try:
            await self.assign(*self._first_assignment)
        except ConclaveError as error:
            return error
        return None

    async def poll(self, max_records: int, timeout: float, one_by_one: bool) -> Offer:
        deadline = time.monotonic() + timeout
        if not await self.prepare(timeout):
            return Offer()
        return await self.reader.poll(max_records, deadline - time.monotonic(), one_by_one)

    async def assign(self, partitions: list[str | TopicPartition], start: Start) -> None:
        deadline = time.monotonic() + self._timeout
        names: list[TopicPartition] = []
        topics: dict[str, int] = {}
        for partition in partitions:
            if isinstance(partition, str):
                found = await self.reader.partitions_of(partition, deadline)
                topics[partition] = len(found)
                names += found
            else:
                names.append(partition)
        self.reader.assign({name: ("earliest" if self.reader.is_added(name) else start, -1)
                            for name in names})
        for name in filter(self.reader.has_failed, names):
            self.reader.seek(name, start)
        self.reader.follow(topics)
        await self.reader.wait_for_latest(names, deadline)

    async def seek(self, name: TopicPartition, start: Start) -> None:
        self.reader.seek(name, start)
        await self.reader.wait_for_latest([name], time.monotonic() + self._timeout)

    def assignment(self) -> list[TopicPartition]:
        return self.reader.assigned()

    def pause(self, name: TopicPartition, paused: bool) -> None:
        self.reader.pause(name, paused)

    def position(self, name: TopicPartition) -> int | None:
        self.reader.require(name)
        return self.reader.current_position(name)

    async def close(self) -> None:
        pass

    def abort(self, why: str) -> None:
        pass

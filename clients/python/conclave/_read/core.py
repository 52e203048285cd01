"""The state of a Consumer."""

from __future__ import annotations

import time
from typing import Any, Callable

from conclave._base.event_loop import EventLoopThread
from conclave._read.reader import Reader
from conclave.records import ConsumerEvent, ResetPolicy, Start, TopicPartition


class ConsumerCore:
    """Reads the partitions that the program assigns. Belongs to the thread of the client's loop."""

    def __init__(self, reset: ResetPolicy, on_event: Callable[[ConsumerEvent], None] | None,
                 bootstrap: list[str], loop: EventLoopThread[Any]) -> None:
        self.reader = Reader(reset, bootstrap, loop,
                             lambda event: loop.callbacks.add(on_event, event))
        self.poll = self.reader.poll

    async def assign(self, partitions: list[str | TopicPartition], start: Start,
                     timeout: float) -> None:
        deadline = time.monotonic() + timeout
        names: list[TopicPartition] = []
        topics: dict[str, int] = {}
        for partition in partitions:
            if isinstance(partition, str):
                found = await self.reader.partitions_of(partition, deadline)
                topics[partition] = len(found)
                names += found
            else:
                names.append(partition)
        self.reader.assign({name: (start, -1) for name in names})
        self.reader.follow(topics)
        await self.reader.wait_for_latest(names, deadline)

    async def seek(self, name: TopicPartition, start: Start, timeout: float) -> None:
        self.reader.seek(name, start)
        await self.reader.wait_for_latest([name], time.monotonic() + timeout)

    def position(self, name: TopicPartition) -> int | None:
        self.reader.require(name)
        return self.reader.current_position(name)

    async def close(self) -> None:
        pass

    def abort(self, why: str) -> None:
        pass

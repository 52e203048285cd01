"""Reads given partitions."""

from __future__ import annotations

import functools
import os
from typing import Callable, Iterable

from conclave._base import arguments
from conclave._base.call import Call, Step, blocking
from conclave._base.credentials import connection_of
from conclave._base.event_loop import EventLoopThread
from conclave._group.coordinator import GroupCaller
from conclave._group.offsets import committed_offsets
from conclave._read.core import ConsumerCore
from conclave._read.record_source import RecordSource
from conclave.config import ClientConfig
from conclave.records import ConsumerEvent, ResetPolicy, Start, TopicPartition


class Consumer(RecordSource):
    """Reads the partitions that the program chooses. Members of a consumer group use GroupConsumer.

    If the leader of a partition changes, the consumer continues at the new one. If the records at
    its position were deleted, it continues at the first record that is left, and reports the event
    "skipped". The reset policy decides only if the position is beyond the end of the log.

    All methods may be called from any thread or signal handler, but only one thread should read
    records."""

    def __init__(self, bootstrap: str | Iterable[str] | None = None,
                 partitions: Iterable[str | TopicPartition] = (), *,
                 config: ClientConfig | str | os.PathLike[str] | None = None,
                 start: Start = "latest", reset: ResetPolicy = "latest",
                 read_committed: bool = True, rack: str = "", timeout: float = 30.0,
                 on_event: Callable[[ConsumerEvent], None] | None = None) -> None:
        """Creates a consumer, and assigns partitions as assign() does.

        bootstrap: addresses of one or more brokers, as host:port. The consumer finds the others.
          None: the addresses in `config`.
        config: the credentials, or the path of a credentials file. By default the client reads the
          user's file, if there is one (see ClientConfig.load).
        reset: decides where to continue if the position is beyond the end of the log.
        read_committed: the consumer gets no records of aborted transactions, and waits for the end
          of open ones. "latest" and searches by time end before the oldest open transaction. With
          False, the consumer gets all records at once.
        rack: the rack of the consumer, as in the brokers' setting `rack`. The consumer reads
          from an in-sync replica in this rack, and from the leader while no such replica works.
        timeout: the time limit in seconds of all methods except poll().
        on_event: receives changes of positions that the program did not ask for. It runs in a
          separate thread, before the program gets further records."""
        self._timeout = arguments.seconds("timeout", timeout)
        addresses, credentials = connection_of(bootstrap, config)
        names, start = arguments.topics_and_partitions(partitions), arguments.start(start)
        create = functools.partial(ConsumerCore, names, start, self._timeout,
                                   arguments.reset(reset),
                                   arguments.boolean("read_committed", read_committed),
                                   arguments.text("rack", rack),
                                   arguments.callback("on_event", on_event), addresses)
        super().__init__(EventLoopThread("consumer", create, credentials), self._timeout)
        self._begin()

    def _first_assignment(self) -> Step[bool]:
        return Call(self._loop, lambda core: core.prepare(), self._timeout)

    def _begin(self) -> None:
        try:
            self._first_assignment().wait()
        except BaseException:
            self.close()
            raise

    @blocking
    def assign(self, partitions: Iterable[str | TopicPartition], *,
               start: Start = "latest") -> Step[None]:
        """Sets the partitions to read, and replaces the previous ones. A partition that was
        assigned before keeps its position, unless it has failed.

        partitions: partitions and names of topics. A name stands for all partitions of the topic.
          Partitions that are added to the topic later are read from their beginning. The consumer
          looks for them every 5 seconds.

        start: "earliest", "latest", an offset, or a datetime. With "latest", the call waits for the
          positions, so the consumer reads every record that is sent afterwards. If a leader does
          not answer within the timeout, it raises ConclaveError; the partitions stay assigned."""
        names, start = arguments.topics_and_partitions(partitions), arguments.start(start)
        return Call(self._loop, lambda core: core.assign(names, start), self._timeout)

    @blocking
    def seek(self, partition: TopicPartition, start: Start) -> Step[None]:
        """Continues at another position: "earliest", "latest", an offset, or a datetime. With
        "latest", the call waits for the position, as assign() does."""
        name, start = arguments.partition(partition), arguments.start(start)
        return Call(self._loop, lambda core: core.seek(name, start), self._timeout)

    @blocking
    def position(self, partition: TopicPartition) -> Step[int | None]:
        """Returns the offset of the next record; None if the consumer is still looking it up, or if
        poll() has raised an error for the partition."""
        name = arguments.partition(partition)
        return Call(self._loop, lambda core: core.position(name))

    @blocking
    def committed(self, group: str) -> Step[dict[TopicPartition, int]]:
        """Returns the offsets that a consumer group has committed for the assigned partitions.
        Waits for open transactions that may change them."""
        group = arguments.group(group)

        async def ask(core: ConsumerCore) -> dict[TopicPartition, int]:
            caller = GroupCaller(group, core.reader.metadata, self._loop.channels)
            return await committed_offsets(caller, self._timeout,
                                           lambda name: core.reader.find(name) is not None)

        return Call(self._loop, ask, self._timeout)

    @blocking
    def close(self) -> Step[None]:
        """Ends the connections, and a running iteration. The consumer cannot be used afterwards."""
        return self._closing()

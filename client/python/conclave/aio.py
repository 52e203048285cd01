"""The clients for asyncio programs.

They have the arguments, methods and guarantees of the blocking clients, but their methods are
coroutines that never block the event loop. Each client does its work in a thread of its own.

All coroutines can be cancelled. A cancelled poll() or iteration skips no record, and a cancelled
send() has sent nothing. A cancelled commit() or request of Admin may take effect, and a cancelled
close() continues in the background."""

from __future__ import annotations

import asyncio
import datetime
import inspect
from collections import deque
from concurrent.futures import Future
from contextlib import AbstractAsyncContextManager
from types import TracebackType
from typing import Any, Awaitable, Callable, Concatenate, Generic, ParamSpec, Self, TypeVar

from conclave import admin, consumer, group_consumer, producer, transactional_producer, worker
from conclave._base.call import awaitable
from conclave._base.client import Client, raise_or_log
from conclave._base.latch import post_to
from conclave._produce.pending_record import PendingRecord
from conclave._produce.record_sink import RecordSink
from conclave._read.record_source import RecordSource
from conclave._transaction.block import AsyncTransactionBlock
from conclave.errors import ConclaveError
from conclave.jobs import Job
from conclave.records import Headers, Record, RecordMetadata

__all__ = ["Admin", "Consumer", "GroupConsumer", "Producer", "TransactionalProducer", "Worker"]

C = TypeVar("C", bound=Client)
R = TypeVar("R", bound=RecordSource)
S = TypeVar("S", bound=RecordSink)
P = ParamSpec("P")


def _with_arguments_of(constructor: Callable[P, Any]
                       ) -> Callable[[Callable[..., None]], Callable[Concatenate[Any, P], None]]:
    """Gives a constructor the signature and the documentation of a blocking client's one."""
    def decorate(method: Any) -> Any:
        original = inspect.getattr_static(constructor, "__init__")
        method.__doc__, method.__signature__ = original.__doc__, inspect.signature(original)
        return method

    return decorate


def _in_event_loop(keywords: dict[str, Any]) -> dict[str, Any]:
    """Lets the callbacks among the arguments run in the present event loop."""
    def adapt(callback: Callable[[Any], Any]) -> Callable[[Any], None]:
        loop = asyncio.get_running_loop()

        async def run(event: Any) -> None:
            if inspect.isawaitable(result := callback(event)):
                await result

        return lambda event: asyncio.run_coroutine_threadsafe(run(event), loop).result()

    callbacks = ("on_event", "on_position", "on_result")
    return {name: adapt(value) if name in callbacks and callable(value) else value
            for name, value in keywords.items()}


class _Client(Generic[C]):
    """Closes the client at the end of an `async with` statement."""

    _client: C

    async def _prepare(self) -> None:
        """Does the work for which the constructor of the blocking client waits."""

    async def close(self) -> None:
        """Closes the client, like close() of the blocking client."""
        await self._client._closing().wait_async()

    async def __aenter__(self) -> Self:
        try:
            await self._prepare()
        except BaseException:
            await self.close()
            raise
        return self

    async def __aexit__(self, kind: type[BaseException] | None, error: BaseException | None,
                        trace: TracebackType | None) -> None:
        try:
            await self.close()
        except ConclaveError as failure:
            raise_or_log(failure, error)


class _Results:
    """Copies the results of records to futures of one event loop. It wakes the loop once for many
    records."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self._ready: deque[tuple[Future[RecordMetadata], asyncio.Future[RecordMetadata]]] = deque()
        self._announced = False

    def future_of(self, record: PendingRecord) -> asyncio.Future[RecordMetadata]:
        future: asyncio.Future[RecordMetadata] = self.loop.create_future()

        def waker() -> None:
            self._ready.append((record, future))
            if not self._announced:
                self._announced = True
                post_to(self.loop, self._copy)

        record.when_set(waker)
        return future

    def _copy(self) -> None:
        self._announced = False
        for _ in range(len(self._ready)):
            record, future = self._ready.popleft()
            if future.done():
                continue
            if (error := record.exception()) is None:
                future.set_result(record.result())
            else:
                future.set_exception(error)
                future.exception()  # The producer has logged the failure; asyncio need not.


class _RecordSink(_Client[S]):
    """Accepts records."""

    def __init__(self, client: S) -> None:
        self._client = client
        self._results: _Results | None = None
        # While the buffer is full, the lock keeps the order of the send() calls.
        self._turn = asyncio.Lock()
        self._waiting = 0

    async def send(self, topic: str, value: bytes | None, *, key: bytes | None = None,
                   headers: Headers = (), partition: int | None = None,
                   timestamp: int | datetime.datetime | None = None
                   ) -> asyncio.Future[RecordMetadata]:
        """Waits until the producer has accepted a record, and returns a future for its result.
        Cancelling the future does not take the record back. See conclave.Producer.send()."""
        client = self._client
        record = client._record(topic, value, key, headers, partition, timestamp)
        if self._waiting or not client._inbox.add(record):
            deadline = record.sent_at + client._inbox.delivery_timeout
            self._waiting += 1
            try:
                async with self._turn:
                    while not client._add_late(record):
                        await client._room_for(record, deadline).wait_async()
            finally:
                self._waiting -= 1
        loop, results = asyncio.get_running_loop(), self._results
        if results is None or results.loop is not loop:
            results = self._results = _Results(loop)
        return results.future_of(record)

    flush = awaitable(RecordSink.flush)


class Producer(_RecordSink[producer.Producer]):
    """The asyncio form of conclave.Producer."""

    @_with_arguments_of(producer.Producer)
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        super().__init__(producer.Producer(*arguments, **keywords))

    close = awaitable(producer.Producer.close)


class TransactionalProducer(_RecordSink[transactional_producer.TransactionalProducer]):
    """The asyncio form of conclave.TransactionalProducer. Its `consumer` is an aio.GroupConsumer.

    A cancelled `async with producer.transaction()` leaves no transaction open. After a cancelled
    begin(), commit() or abort(), call abort() if the program goes on."""

    @_with_arguments_of(transactional_producer.TransactionalProducer)
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        if isinstance(keywords.get("consumer"), GroupConsumer):
            keywords["consumer"] = keywords["consumer"]._client
        super().__init__(transactional_producer.TransactionalProducer(*arguments, **keywords))

    def transaction(self) -> AbstractAsyncContextManager[None]:
        """Returns a context manager that begins a transaction. It commits the transaction at the
        end of the `async with` statement, or aborts it after an exception."""
        return AsyncTransactionBlock(self._client._begin, self._client._commit, self._client._abort)

    begin = awaitable(transactional_producer.TransactionalProducer.begin)
    commit = awaitable(transactional_producer.TransactionalProducer.commit)
    abort = awaitable(transactional_producer.TransactionalProducer.abort)
    close = awaitable(transactional_producer.TransactionalProducer.close)


class _RecordSource(_Client[R]):
    """Returns records by poll() and by `async for`. Callbacks run in the event loop in which the
    consumer was created, and may be coroutine functions."""

    poll = awaitable(RecordSource.poll, prepare=False)
    pause = awaitable(RecordSource.pause)
    resume = awaitable(RecordSource.resume)
    assignment = awaitable(RecordSource.assignment)

    def __aiter__(self) -> Self:
        iter(self._client)  # Raises an error if the consumer is closed.
        return self

    async def __anext__(self) -> Record:
        await self._prepare()
        return await self._client._next_async()


class _LazyConsumer(consumer.Consumer):
    """A consumer whose constructor leaves the first assignment to its caller."""

    def _begin(self) -> None:
        pass


class Consumer(_RecordSource[_LazyConsumer]):
    """The asyncio form of conclave.Consumer. `async with`, or else the first call, looks up the
    partitions of the topics and the position "latest". poll() waits for this only as long as its
    own timeout allows."""

    @_with_arguments_of(consumer.Consumer)
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        self._client = _LazyConsumer(*arguments, **_in_event_loop(keywords))
        self._prepared = False

    async def _prepare(self) -> None:
        if not self._prepared:
            self._prepared = await self._client._first_assignment().wait_async()

    assign = awaitable(consumer.Consumer.assign)
    seek = awaitable(consumer.Consumer.seek)
    position = awaitable(consumer.Consumer.position)
    committed = awaitable(consumer.Consumer.committed)


class GroupConsumer(_RecordSource[group_consumer.GroupConsumer]):
    """The asyncio form of conclave.GroupConsumer."""

    @_with_arguments_of(group_consumer.GroupConsumer)
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        self._client = group_consumer.GroupConsumer(*arguments, **_in_event_loop(keywords))

    subscribe = awaitable(group_consumer.GroupConsumer.subscribe)
    commit = awaitable(group_consumer.GroupConsumer.commit)
    seek = awaitable(group_consumer.GroupConsumer.seek)
    position = awaitable(group_consumer.GroupConsumer.position)
    committed = awaitable(group_consumer.GroupConsumer.committed)

    @property
    def member_id(self) -> str:
        """See conclave.GroupConsumer.member_id."""
        return self._client.member_id

    @property
    def member_epoch(self) -> int:
        """See conclave.GroupConsumer.member_epoch."""
        return self._client.member_epoch


class Worker:
    """The asyncio form of conclave.Worker."""

    @_with_arguments_of(worker.Worker)
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        self._worker = worker.Worker(*arguments, **_in_event_loop(keywords))

    async def run(self, handler: Callable[[Job], Awaitable[object]]) -> None:
        """Works like conclave.Worker.run(), with `concurrency` tasks. Cancelling it cancels the
        running handlers, and their attempts do not count."""
        await self._worker._run_async(handler)

    def stop(self) -> None:
        """Lets run() end after the running jobs. It does not wait."""
        self._worker.stop()


class Admin(_Client[admin.Admin]):
    """The asyncio form of conclave.Admin."""

    @_with_arguments_of(admin.Admin)
    def __init__(self, *arguments: Any, **keywords: Any) -> None:
        self._client = admin.Admin(*arguments, **keywords)

    create_topic = awaitable(admin.Admin.create_topic)
    delete_topic = awaitable(admin.Admin.delete_topic)
    create_partitions = awaitable(admin.Admin.create_partitions)
    describe_topics = awaitable(admin.Admin.describe_topics)
    describe_topic = awaitable(admin.Admin.describe_topic)
    alter_configs = awaitable(admin.Admin.alter_configs)
    list_offsets = awaitable(admin.Admin.list_offsets)
    list_groups = awaitable(admin.Admin.list_groups)
    describe_group = awaitable(admin.Admin.describe_group)
    group_lag = awaitable(admin.Admin.group_lag)
    delete_group = awaitable(admin.Admin.delete_group)
    delete_offsets = awaitable(admin.Admin.delete_offsets)
    set_offsets = awaitable(admin.Admin.set_offsets)
    describe_share_offsets = awaitable(admin.Admin.describe_share_offsets)
    reset_share_offsets = awaitable(admin.Admin.reset_share_offsets)
    list_transactions = awaitable(admin.Admin.list_transactions)
    describe_transaction = awaitable(admin.Admin.describe_transaction)
    abort_transaction = awaitable(admin.Admin.abort_transaction)
    describe_cluster = awaitable(admin.Admin.describe_cluster)

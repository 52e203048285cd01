"""What Producer and TransactionalProducer have in common."""

from __future__ import annotations

import datetime
import functools
import time
from concurrent.futures import Future
from typing import Any, Callable

from conclave._base import arguments, messages
from conclave._base.call import Call, Ending, Step, blocking
from conclave._base.client import Client
from conclave._base.credentials import connection_of
from conclave._base.event_loop import EventLoopThread
from conclave._base.process import EXIT_TIMEOUT, process
from conclave._produce import compression as codecs
from conclave._produce.accumulator import AccumulatorOptions
from conclave._produce.core import ProducerCore
from conclave._produce.encoding import NO_HEADERS, encode_content, encode_headers
from conclave._produce.inbox import Inbox
from conclave._produce.pending_record import PendingRecord
from conclave._produce.sender import SenderOptions
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import Headers, RecordMetadata

_ACKS = {"all": "ACKS_ALL", 1: "ACKS_LEADER", 0: "ACKS_NONE"}
# The greatest value of max.message.bytes, and the most that a broker decompresses.
_MAX_BATCH_BYTES = 32 << 20
# A record fails at its delivery timeout, and its result is set a moment later.
_RESULT_DELAY = 1.0


class _Flush:
    """Waits for the results of all records. If the producer is closed meanwhile, they have their
    results when its thread has ended."""

    def __init__(self, loop: EventLoopThread[ProducerCore], timeout: float) -> None:
        with_callbacks = not loop.callbacks.is_current()
        self._loop = loop
        self._call: Step[None] = Call(loop, lambda core: core.flush(timeout, with_callbacks),
                                      timeout, no_effect=True)
        self._ending = Ending(loop, timeout)

    def wait(self) -> None:
        try:
            return self._call.wait()
        except ConclaveError as error:
            self._raise_unless_closed(error)
        self._ending.wait()

    async def wait_async(self) -> None:
        try:
            return await self._call.wait_async()
        except ConclaveError as error:
            self._raise_unless_closed(error)
        await self._ending.wait_async()

    def _raise_unless_closed(self, error: ConclaveError) -> None:
        if error.code is not ErrorCode.INVALID_REQUEST or not self._loop.is_closed():
            raise error


class RecordSink(Client):
    """Accepts records, and sends them in a thread of its own. Producer explains the arguments."""

    def __init__(self, core: Callable[..., ProducerCore], bootstrap: Any, config: Any, *,
                 acks: Any, idempotent: bool, compression: str, linger: float, batch_bytes: int,
                 buffer_bytes: int, delivery_timeout: float, request_timeout: float,
                 transactional_id: str = "", close_timeout: float | None = None) -> None:
        addresses, credentials = connection_of(bootstrap, config)
        delivery_timeout = arguments.seconds("delivery_timeout", delivery_timeout)
        linger = arguments.seconds("linger", linger, 0)
        if linger >= delivery_timeout:
            raise ValueError(f"linger ({linger:g} s) must be shorter than delivery_timeout "
                             f"({delivery_timeout:g} s); both are in seconds")
        batching = AccumulatorOptions(
            arguments.integer("batch_bytes", batch_bytes, 1, _MAX_BATCH_BYTES), linger,
            delivery_timeout)
        sending = SenderOptions(
            messages.values("Acks")[_ACKS[arguments.choice("acks", acks, _ACKS)]],
            arguments.boolean("idempotent", idempotent) and acks != 0, delivery_timeout,
            arguments.seconds("request_timeout", request_timeout),
            codecs.load_codec(arguments.choice("compression", compression, codecs.NAMES)),
            transactional_id)
        buffer_bytes = arguments.integer("buffer_bytes", buffer_bytes, 1, arguments.MAX_INT64)
        self._max_record_bytes = min(buffer_bytes, _MAX_BATCH_BYTES)
        self._valid_topics: set[str] = set()
        self._inbox = Inbox(buffer_bytes, delivery_timeout)
        self._inbox.loop = EventLoopThread(
            "producer", functools.partial(core, self._inbox, batching, sending, addresses),
            credentials)
        self._result_timeout = delivery_timeout + _RESULT_DELAY
        super().__init__(self._inbox.loop, close_timeout or self._result_timeout)

    def send(self, topic: str, value: bytes | None, *, key: bytes | None = None,
             headers: Headers = (), partition: int | None = None,
             timestamp: int | datetime.datetime | None = None) -> Future[RecordMetadata]:
        """Sends a copy of a record, and returns a future for its result. The future raises
        ConclaveError if the record failed; `no_effect` of the error is true if the record is
        certainly not stored. Callbacks of futures run one after the other in a separate thread.

        Waits while the producer's buffer is full, and raises OVERLOADED after the delivery timeout.
        If KeyboardInterrupt ends the call, the record may be sent.

        timestamp: a datetime, milliseconds since 1970, or -1 for none. The default is the present
          time."""
        record = self._record(topic, value, key, headers, partition, timestamp)
        if not self._inbox.add(record):
            deadline = record.sent_at + self._inbox.delivery_timeout
            while not self._add_late(record):
                self._room_for(record, deadline).wait()
        if process.exiting:
            record.wait(EXIT_TIMEOUT)  # Nothing else will wait for this producer.
        return record

    @blocking
    def flush(self, timeout: float | None = None) -> Step[None]:
        """Sends all records without further waiting, and returns when each has its result and its
        callbacks have run. A failed record raises its error only from its future.

        Raises REQUEST_TIMED_OUT after `timeout` seconds; the producer continues to send the
        records. Without a timeout, the delivery timeout limits the time."""
        return _Flush(self._loop, self._limit(timeout))

    def _limit(self, timeout: float | None) -> float:
        return self._result_timeout if timeout is None else arguments.seconds("timeout", timeout, 0)

    def _record(self, topic: str, value: bytes | None, key: bytes | None, headers: Headers,
                partition: int | None, timestamp: int | datetime.datetime | None) -> PendingRecord:
        """Checks and encodes a record. The usual arguments need no function call."""
        if type(topic) is not str or topic not in self._valid_topics:
            topic = arguments.topic(topic)
            self._valid_topics.add(topic)
        if type(value) is not bytes:
            value = arguments.data("value", value)
        if key is not None and type(key) is not bytes:
            key = arguments.data("key", key)
        if partition is not None:
            partition = arguments.integer("partition", partition, 0)
        encoded = (NO_HEADERS if headers is None or type(headers) is tuple and not headers
                   else encode_headers(headers))
        record = PendingRecord(
            self._inbox, topic, partition, key, encode_content(key, value, encoded),
            time.time_ns() // 1_000_000 if timestamp is None else arguments.timestamp(timestamp),
            time.monotonic())
        if record.size > self._max_record_bytes:
            raise ConclaveError(
                ErrorCode.MESSAGE_TOO_LARGE,
                f"the record needs {record.size} bytes, but buffer_bytes is "
                f"{self._inbox.buffer_bytes}, and no topic accepts more than {_MAX_BATCH_BYTES}")
        return record

    def _room_for(self, record: PendingRecord, deadline: float) -> Step[None]:
        return Call(self._loop, lambda core: core.wait_for_room(record.size, deadline),
                     self._inbox.delivery_timeout, no_effect=True)

    def _add_late(self, record: PendingRecord) -> bool:
        """Adds a record that has waited for room. Its delivery timeout begins now."""
        record.sent_at = time.monotonic()
        return self._inbox.add(record)

"""Sends records to topics."""

from __future__ import annotations

import time
from concurrent.futures import Future
from types import TracebackType
from typing import Iterable, Literal

from conclave._base import messages
from conclave._base.channels import Channels
from conclave._base.event_loop import EventLoopThread
from conclave._base.metadata import parse_bootstrap
from conclave._produce.accumulator import AccumulatorOptions, Lane, RecordAccumulator
from conclave._produce.batch import PendingRecord
from conclave._produce.sender import Sender, SenderOptions
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import Headers, RecordMetadata

_ACKS = {"all": "ACKS_ALL", 1: "ACKS_LEADER", 0: "ACKS_NONE"}


class Producer:
    """Sends records to topics.

    Records of a partition are stored in the order of the send() calls, also after failures. A
    record with a key goes to the same partition as with Kafka's Java client. Records without a key
    go to one partition for about a batch of bytes, and then to another one.

    If a record cannot be sent, the producer tries again until the delivery timeout, at the current
    leader. All methods may be called from any thread. Close the producer at the end, or use it in a
    `with` statement; otherwise the last records may be lost."""

    def __init__(self, bootstrap: str | Iterable[str], *, acks: Literal["all", 1, 0] = "all",
                 idempotent: bool = True, linger: float = 0.0, batch_bytes: int = 512 << 10,
                 buffer_bytes: int = 32 << 20, delivery_timeout: float = 120.0,
                 request_timeout: float = 30.0) -> None:
        """Creates a producer. All times are in seconds.

        bootstrap: addresses of one or more brokers, as host:port. The producer finds the others.
        acks: when a record counts as stored. "all": all in-sync replicas have it. 1: the leader has
          it. 0: it was sent.
        idempotent: retries never store a record twice. Has no effect with acks=0.
        linger: how long a batch waits for more records.
        batch_bytes: the maximum size of a batch. A larger record gets its own batch.
        buffer_bytes: the maximum size of all records that have no result yet.
        delivery_timeout: the time limit from send() to the result of a record.
        request_timeout: how long a broker may take to replicate a batch."""
        if acks not in _ACKS:
            raise ValueError('acks must be "all", 1 or 0')
        addresses = parse_bootstrap(bootstrap)
        self._loop = EventLoopThread("conclave-producer")
        self._accumulator = RecordAccumulator(
            AccumulatorOptions(batch_bytes, buffer_bytes, linger, delivery_timeout), self._notify)
        self._channels = Channels()
        options = SenderOptions(messages.values("Acks")[_ACKS[acks]], idempotent and acks != 0,
                                delivery_timeout, request_timeout)

        async def create() -> Sender:
            return Sender(options, addresses, self._accumulator, self._channels, self._loop)

        self._sender = self._loop.call(create())

    def _notify(self, news: Lane | str) -> None:
        self._loop.post(self._sender.notify, news)

    def send(self, topic: str, value: bytes | None, *, key: bytes | None = None,
             headers: Headers = (), partition: int | None = None,
             timestamp: int | None = None) -> Future[RecordMetadata]:
        """Sends a record, and returns a future for its result. The future raises ConclaveError if
        the record failed; `no_effect` of the error is true if the record is certainly not stored.

        Waits while the producer's buffer is full. Callbacks of futures run in the producer's own
        thread, where send() raises OVERLOADED instead.

        timestamp: milliseconds since 1970, or -1 for none. The default is the present time."""
        if not topic:
            raise ConclaveError(ErrorCode.INVALID_TOPIC, "the record has no topic")
        if partition is not None and partition < 0:
            raise ConclaveError(ErrorCode.INVALID_PARTITIONS, "partitions are numbered from 0")
        if timestamp is not None and timestamp < -1:
            raise ConclaveError(ErrorCode.INVALID_TIMESTAMP, "a timestamp must be at least -1")
        for data in (key, value):
            if data is not None and not isinstance(data, (bytes, bytearray, memoryview)):
                raise TypeError(f"keys and values are bytes, not {type(data).__name__}")
        record = PendingRecord(
            partition, None if key is None else bytes(key), None if value is None else bytes(value),
            tuple(headers), int(time.time() * 1000) if timestamp is None else timestamp,
            time.monotonic())
        self._accumulator.append(topic, record, may_wait=not self._loop.is_current())
        return record.future

    def flush(self) -> None:
        """Sends all records without further waiting, and returns when each has its result. A failed
        record raises its error only from its future."""
        if self._loop.is_current():
            raise RuntimeError("a callback of the producer must not call flush()")
        self._accumulator.flush()

    def close(self, timeout: float | None = None) -> None:
        """Accepts no more records, and returns when each has its result. Records without a result
        after `timeout` seconds fail. Without a timeout, the delivery timeout limits the time."""
        self._accumulator.close()
        try:
            self._accumulator.flush(timeout)
        finally:
            self._loop.stop()
            self._channels.close()
            self._sender.abort()

    def __enter__(self) -> Producer:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self.close()

"""Sends records to topics."""

from __future__ import annotations

import os
from typing import Iterable, Literal

from conclave._base.call import Closing, Step, blocking
from conclave._produce.core import ProducerCore
from conclave._produce.record_sink import RecordSink
from conclave.config import ClientConfig


class Producer(RecordSink):
    """Sends records to topics.

    Records of a partition are stored in the order of the send() calls, also after failures. A
    record with a key goes to the same partition as with Kafka's Java client. Records without a key
    go to one partition for about a batch of bytes, and then to another one.

    If a record cannot be sent, the producer tries again until the delivery timeout, at the current
    leader. A record that the broker refuses fails alone. Every failure is also logged.

    All methods may be called from any thread, callback or signal handler. Close the producer at the
    end, or use it in a `with` statement. Otherwise the exit of the program waits up to 10 seconds
    for the last records."""

    def __init__(self, bootstrap: str | Iterable[str] | None = None, *,
                 config: ClientConfig | str | os.PathLike[str] | None = None,
                 acks: Literal["all", 1, 0] = "all", idempotent: bool = True,
                 compression: Literal["none", "gzip", "snappy", "lz4", "zstd"] = "none",
                 linger: float = 0.0, batch_bytes: int = 512 << 10, buffer_bytes: int = 32 << 20,
                 delivery_timeout: float = 120.0, request_timeout: float = 30.0) -> None:
        """Creates a producer, which connects at its first use. All times are in seconds.

        bootstrap: addresses of one or more brokers, as host:port. The producer finds the others.
          None: the addresses in `config`.
        config: the credentials, or the path of a credentials file. By default the client reads the
          user's file, if there is one (see ClientConfig.load).
        acks: when a record counts as stored. "all": all in-sync replicas have it. 1: the leader has
          it. 0: it was sent.
        idempotent: retries never store a record twice. Has no effect with acks=0.
        compression: the codec of the batches. snappy, lz4 and zstd need a package each.
        linger: how long a batch waits for more records.
        batch_bytes: the maximum size of a batch before compression. A larger record gets its own
          batch.
        buffer_bytes: the maximum size of all records that have no result yet.
        delivery_timeout: the time limit from send() to the result of a record.
        request_timeout: how long a broker may take to replicate a batch."""
        super().__init__(ProducerCore, bootstrap, config, acks=acks, idempotent=idempotent,
                         compression=compression, linger=linger, batch_bytes=batch_bytes,
                         buffer_bytes=buffer_bytes, delivery_timeout=delivery_timeout,
                         request_timeout=request_timeout)

    @blocking
    def close(self, timeout: float | None = None) -> Step[None]:
        """Accepts no more records, and returns when each has its result. Records without a result
        after `timeout` seconds fail. Without a timeout, the delivery timeout limits the time."""
        return Closing(self._loop, self._limit(timeout))

"""A record that the producer has accepted."""

from __future__ import annotations

import threading
from collections import deque
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Callable, NamedTuple, NoReturn

from conclave._base import arguments
from conclave._base.call import GRACE, check_may_wait, no_answer
from conclave._base.latch import Latch, run_all
from conclave._base.log import log
from conclave.errors import ConclaveError
from conclave.records import RecordMetadata

if TYPE_CHECKING:
    from conclave._produce.inbox import Inbox
    from conclave._transaction.transaction import Transaction

MEMORY_OVERHEAD = 96
"""The bytes that a record counts in addition to its content. This is more than the record and a
batch header need in a request."""


class Stored(NamedTuple):
    """The result of all records of a batch."""
    partition: int
    base_offset: int
    duplicate: bool
    log_append_time: int
    """0 unless the leader has replaced the timestamps of the records."""


class _Watch:
    """The state that concurrent.futures.wait() and as_completed() expect in a future."""

    def __init__(self) -> None:
        self.condition = threading.Condition()
        self.state = "RUNNING"
        self.waiters: list[Any] = []

    def finish(self, record: PendingRecord) -> None:
        with self.condition:
            self.state = "FINISHED"
            for waiter in self.waiters:
                if isinstance(record.outcome, Stored):
                    waiter.add_result(record)
                else:
                    waiter.add_exception(record)


class PendingRecord(Latch, Future[RecordMetadata]):
    """A record, and the future for its result. `outcome` becomes Stored or a ConclaveError.

    The class replaces the implementation of Future. That one creates a lock for each record, which
    is slow, and which would block the producer's thread while a signal handler interrupts the
    lock's owner."""

    transaction: Transaction
    """Only the records of a TransactionalProducer have this attribute."""
    _callbacks: deque[Callable[[PendingRecord], None]] | None = None

    def __init__(self, inbox: Inbox, topic: str, partition: int | None, key: bytes | None,
                 content: bytes, timestamp: int, sent_at: float) -> None:
        self.inbox = inbox
        self.topic = topic
        self.partition = partition
        self.key = key
        self.content = content
        self.timestamp = timestamp
        self.sent_at = sent_at
        self.size = MEMORY_OVERHEAD + len(content)
        self.index = 0
        self.outcome = None

    # --- For the sender

    @staticmethod
    def complete(records: list[PendingRecord], outcome: Stored | ConclaveError) -> None:
        """Sets the result of records, in their order."""
        for index, record in enumerate(records):
            record.index = index
            record.content = b""  # The program may keep the future for long.
            record.outcome = outcome
            if record.wakers:
                run_all(record.wakers)
            if record._callbacks:
                record.inbox.loop.callbacks.add(run_all, record._callbacks, record)

    # --- Future

    def exception(self, timeout: float | None = None) -> ConclaveError | None:
        if timeout is not None:
            timeout = arguments.seconds("timeout", timeout, float("-inf"), float("inf"))
        if self.outcome is None:
            self._check_process()
            check_may_wait(self.inbox.loop)
            limit = self.inbox.delivery_timeout
            if timeout is not None and timeout < limit + GRACE:
                if not self.wait(timeout):
                    raise TimeoutError(f"the record has no result after {timeout:g} s")
            elif not self.wait(limit + GRACE):
                raise no_answer(limit)
        return None if isinstance(self.outcome, Stored) else self.outcome

    def result(self, timeout: float | None = None) -> RecordMetadata:
        error = self.exception(timeout)
        if error is not None:
            # Many records share the error. Its traceback must not grow with each of them.
            raise error.with_traceback(None)
        partition, base_offset, duplicate, log_append_time = self.outcome
        offset = base_offset + self.index if base_offset >= 0 else -1
        return RecordMetadata(self.topic, partition, offset, log_append_time or self.timestamp,
                              duplicate)

    def add_done_callback(self, fn: Callable[[Future[RecordMetadata]], object]) -> None:
        if arguments.callback("the callback", fn) is None:
            raise TypeError("the callback must be a function, not None")
        self._check_process()

        def call(record: PendingRecord) -> None:
            try:
                fn(record)
            except BaseException as error:
                if not isinstance(error, Exception) and not self.inbox.loop.callbacks.is_current():
                    raise
                log.exception("a callback of the program failed")

        if self.outcome is not None:
            return call(self)
        callbacks = self.__dict__.setdefault("_callbacks", deque())
        callbacks.append(call)
        if self.outcome is not None:
            run_all(callbacks, self)

    def done(self) -> bool:
        self._check_process()
        return self.outcome is not None

    def running(self) -> bool:
        return not self.done()

    def cancel(self) -> bool:
        """Returns false, because the program cannot take a record back."""
        return False

    def cancelled(self) -> bool:
        return False

    def _refuse_change(self, *_: Any) -> NoReturn:
        raise RuntimeError("only the producer sets the result of a record")

    set_result = set_exception = set_running_or_notify_cancel = _refuse_change  # type: ignore

    def __repr__(self) -> str:
        state = "pending" if self.outcome is None else repr(self.exception() or self.result())
        return f"<record for topic {self.topic}: {state}>"

    def _check_process(self) -> None:
        if self.outcome is None and self.inbox.loop.is_forked:
            raise RuntimeError("this record was sent before fork(), so only the parent process "
                               "gets its result")

    # --- For concurrent.futures.wait() and as_completed()

    def _watch(self) -> _Watch:
        found: _Watch | None = self.__dict__.get("_found_watch")
        if found is not None:
            return found
        self._check_process()
        watch = _Watch()

        def finish() -> None:
            # The owner of the watch's lock may be interrupted, so the loop must not wait for it.
            if self.inbox.loop.is_current():
                self.inbox.watchers.add(watch.finish, self)
            else:
                watch.finish(self)

        self.when_set(finish)
        return self.__dict__.setdefault("_found_watch", watch)  # type: ignore[no-any-return]

    _condition = property(lambda self: self._watch().condition)
    _state = property(lambda self: self._watch().state)
    _waiters = property(lambda self: self._watch().waiters)

    def _get_snapshot(self) -> tuple[bool, bool, RecordMetadata | None, ConclaveError | None]:
        """Returns what asyncio.wrap_future() reads since Python 3.15: whether the future is done,
        whether it is cancelled, its result, and its error."""
        if not self.done():
            return False, False, None, None
        error = self.exception()
        return True, False, None if error else self.result(), error

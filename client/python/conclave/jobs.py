"""The values that a program exchanges with a Worker."""

from __future__ import annotations

import math
import time
from dataclasses import dataclass, field
from typing import Literal

from conclave._base import arguments
from conclave.errors import ConclaveError
from conclave.records import Record

Outcome = Literal["accept", "release", "reject", "return"]
"""A returned job was not tried, or was interrupted. Its delivery does not count."""


@dataclass(slots=True)
class LockTime:
    """The value of time.monotonic() at which the lock of a job ends. Each renewal raises it."""
    end: float = math.inf
    is_loss_reported: bool = False


@dataclass(frozen=True, slots=True)
class Job(Record):
    """One delivery of a record to a worker."""
    delivery_count: int = 1
    """This is 1 for the first delivery. A number can repeat after a crash of a worker or a change
    of the leader."""
    runs_alone: bool = False
    """True if a worker has crashed while it held this record. No other job runs meanwhile."""
    lock_time: LockTime = field(default_factory=LockTime, repr=False, compare=False)

    @property
    def lock_is_lost(self) -> bool:
        """True if the leader has refused to renew the lock, or has not renewed it in time. Another
        worker may then run the job, so a long job should stop. Once this has been true, the job is
        delivered again, however its handler ends."""
        if time.monotonic() >= self.lock_time.end:
            self.lock_time.is_loss_reported = True
        return self.lock_time.is_loss_reported


@dataclass(frozen=True, slots=True)
class JobResult:
    """The answer of the cluster to the acknowledgement of a job."""
    job: Job
    outcome: Outcome
    error: ConclaveError | None
    """None if the outcome is durable. Otherwise the record may be delivered again."""


class Reject(Exception):
    """A handler raises this if its job can never succeed. The job becomes a dead letter at once,
    with the text of the exception."""


class Release(Exception):
    """A handler raises this to have its job delivered again. It counts as a failed attempt, but
    is not logged. `delay` is in seconds, and replaces the group's retry delay."""

    def __init__(self, delay: float | None = None) -> None:
        super().__init__(delay)
        self.delay = None if delay is None else arguments.seconds("delay", delay, 0)

"""Holds jobs until they start, and decides how much credit the leaders get."""

from __future__ import annotations

import math
from collections import deque

from conclave._share.ledger import Lock

# A full member keeps its credit for this time, so that short jobs need no further messages.
_CREDIT_GRACE = 0.02
_HEAD_START = 0.05
_FAILURES_BEFORE_PAUSE = 10
_FIRST_PATIENCE = 1.0
# After this time without a job that must run alone, the member's patience starts again.
_PATIENCE_MEMORY = 3600.0


class JobQueue:
    """An idle member needs credit at every leader, so it can get more jobs than it can start. It
    returns them after `max_wait`, and then grants no credit until it can start a job. A job
    therefore does not travel back and forth between busy members.

    For a job that must run alone, the member returns all waiting jobs, and lets the running ones
    end. If that takes too long, it leaves such jobs to other members for a while, and then waits
    twice as long."""

    def __init__(self, concurrency: int, prefetch: int, max_wait: float) -> None:
        self.is_draining = False
        """If this is true, no more jobs start."""
        self._concurrency = concurrency
        self._prefetch = prefetch
        self._max_wait = max_wait
        self._waiting: deque[Lock] = deque()
        self._running = 0
        self._last_start = -math.inf
        self._is_stalled = False
        # The leaders whose jobs were returned. Each gets credit before the others once, because
        # otherwise the nearest leader would win every time.
        self._passed_over: list[int] = []
        self._head_start_end: float | None = None
        # The job that waits until it can run alone, and how long it may wait.
        self._suspect: Lock | None = None
        self._patience = _FIRST_PATIENCE
        self._refused: list[Lock] = []
        self._refuses_until = self._paused_until = -math.inf
        self._runs_alone = False
        self._failures = 0

    def add(self, lock: Lock) -> None:
        if self._head_start_end is not None and self._passed_over[0] == lock.ledger.leader:
            self._head_start_end = lock.received_at
        now = lock.received_at
        if not lock.job.runs_alone:
            self._waiting.append(lock)
        elif self._is_paused(now) or now < self._refuses_until:
            self._refused.append(lock)
        else:
            self._suspect = lock
            if now > self._refuses_until + self._patience + _PATIENCE_MEMORY:
                self._patience = _FIRST_PATIENCE

    def start(self, now: float) -> Lock | None:
        """Returns the next job if the program has room for it."""
        if self.is_draining:
            return None
        if self._suspect and not self._running:
            self._waiting.appendleft(self._suspect)
            self._suspect, self._runs_alone, self._patience = None, True, _FIRST_PATIENCE
        elif not self._waiting or self._running >= self._concurrency or self._is_paused(now):
            return None
        self._running += 1
        self._last_start = now
        return self._waiting.popleft()

    def finish(self, lock: Lock, now: float) -> None:
        """Ends a job that has its outcome. Many failures in a row cause a pause."""
        self._running -= 1
        self._is_stalled = self._runs_alone = False
        if lock.outcome == "accept":
            self._failures, self._paused_until = 0, -math.inf
        elif lock.outcome == "release" and lock.error:
            self._failures += 1
            if (excess := self._failures - _FAILURES_BEFORE_PAUSE) > 0:
                self._paused_until = now + min(1.0, 0.01 * 2 ** min(excess, 7))

    def refusal_time(self, lock: Lock, now: float) -> float | None:
        """Returns for how long the member wants no further jobs like this returned one."""
        return self._refuses_until - now if lock.job.runs_alone and now < self._refuses_until else None

    def take_surplus(self, now: float) -> list[Lock]:
        """Updates the state, and removes the jobs that the member must return. Call it after
        start() has returned None, and before the methods below."""
        if self._head_start_end is not None and now >= self._head_start_end:
            del self._passed_over[0]
            self._head_start_end = None
        self._is_stalled = self._is_stalled or self.is_draining or now >= self._stalls_at()
        refused, self._refused = self._refused, []
        if self._suspect and (self.is_draining or now >= self._suspect.received_at + self._patience):
            refused.append(self._suspect)
            self._suspect, self._refuses_until = None, now + self._patience
            self._patience *= 2
        if not self._is_stalled and not self._is_paused(now):
            if self._head_start_end is None and self._passed_over and self._room():
                self._head_start_end = now + _HEAD_START
            return refused
        surplus = list(self._waiting)
        self._waiting.clear()
        self._passed_over += {lock.ledger.leader for lock in surplus} - set(self._passed_over)
        return refused + surplus

    def credit_for(self, leader: int, leaders: int, now: float) -> int | None:
        """Returns the credit that a leader should have at least; None if the credit must end."""
        is_full = not self._room() and now >= self._last_start + _CREDIT_GRACE
        if self._is_stalled or self._is_paused(now) or is_full:
            return None
        if self._head_start_end is not None and leader != self._passed_over[0]:
            return 0
        return math.ceil(self._room() / leaders)

    def has_reserve(self) -> bool:
        """Returns true if so many jobs wait that new credit is not urgent."""
        return self._prefetch > 0 and len(self._waiting) > self._prefetch // 2

    def next_deadline(self, now: float) -> float:
        """Returns the next time at which the results of these methods can change by themselves."""
        if self._suspect:
            return self._suspect.received_at + self._patience
        if now < self._paused_until:
            return self._paused_until
        if self._is_stalled or self._runs_alone:
            return math.inf
        grace_end = self._last_start + _CREDIT_GRACE
        return min(self._stalls_at(), self._head_start_end or math.inf,
                   grace_end if grace_end > now and not self._room() else math.inf)

    def _is_paused(self, now: float) -> bool:
        return self._suspect is not None or self._runs_alone or now < self._paused_until

    def _room(self) -> int:
        return max(0, self._concurrency + self._prefetch - self._running - len(self._waiting))

    def _stalls_at(self) -> float:
        if self._running < self._concurrency:
            return math.inf
        oldest = self._waiting[0].received_at if self._waiting else math.inf
        return min(self._last_start, oldest) + self._max_wait

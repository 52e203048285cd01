"""Holds jobs until they start, and decides how much credit the leaders get."""

from __future__ import annotations

import math
from collections import deque

from conclave._share.ledger import Lock

# A full member keeps its credit for this time, so that short jobs need no further messages.
_CREDIT_GRACE = 0.02
_HEAD_START = 0.05


class JobQueue:
    """An idle member needs credit at every leader, so it can get more jobs than it can start. It
    returns them after `max_wait`, and then grants no credit until it can start a job. A job
    therefore does not travel back and forth between busy members."""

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

    def add(self, lock: Lock) -> None:
        if self._head_start_end is not None and self._passed_over[0] == lock.ledger.leader:
            self._head_start_end = lock.received_at
        self._waiting.append(lock)

    def start(self, now: float) -> Lock | None:
        """Returns the next job if the program has room for it."""
        while self._waiting and self._running < self._concurrency and not self.is_draining:
            lock = self._waiting.popleft()
            if lock.ledger.holds(lock):
                self._running += 1
                self._last_start = now
                return lock
        return None

    def finish(self) -> None:
        self._running -= 1
        self._is_stalled = False

    def take_surplus(self, now: float) -> list[Lock]:
        """Updates the state, and removes the jobs that the member must return. Call it after
        start() has returned None, and before the methods below."""
        if self._head_start_end is not None and now >= self._head_start_end:
            del self._passed_over[0]
            self._head_start_end = None
        self._is_stalled = self._is_stalled or self.is_draining or now >= self._stalls_at()
        if not self._is_stalled:
            if self._head_start_end is None and self._passed_over and self._room():
                self._head_start_end = now + _HEAD_START
            return []
        surplus = list(self._waiting)
        self._waiting.clear()
        self._passed_over += {lock.ledger.leader for lock in surplus} - set(self._passed_over)
        return surplus

    def credit_for(self, leader: int, leaders: int, now: float) -> int | None:
        """Returns the credit that a leader should have at least; None if the credit must end."""
        if self._is_stalled or (not self._room() and now >= self._last_start + _CREDIT_GRACE):
            return None
        if self._head_start_end is not None and leader != self._passed_over[0]:
            return 0
        return math.ceil(self._room() / leaders)

    def has_reserve(self) -> bool:
        """Returns true if so many jobs wait that new credit is not urgent."""
        return self._prefetch > 0 and len(self._waiting) > self._prefetch // 2

    def next_deadline(self, now: float) -> float:
        """Returns the next time at which the results of these methods can change by themselves."""
        if self._is_stalled:
            return math.inf
        grace_end = self._last_start + _CREDIT_GRACE
        return min(self._stalls_at(), self._head_start_end or math.inf,
                   grace_end if grace_end > now and not self._room() else math.inf)

    def _room(self) -> int:
        return max(0, self._concurrency + self._prefetch - self._running - len(self._waiting))

    def _stalls_at(self) -> float:
        if self._running < self._concurrency:
            return math.inf
        oldest = self._waiting[0].received_at if self._waiting else math.inf
        return min(self._last_start, oldest) + self._max_wait

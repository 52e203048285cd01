"""Pauses between retries."""

from __future__ import annotations

import random


class Backoff:
    """Computes the pauses between the retries of a request, in seconds. Each pause is twice as long
    as the one before, up to a limit. A random part of up to 20 percent keeps many clients from
    retrying at the same moment."""

    def __init__(self, first: float, limit: float) -> None:
        self._first = first
        self._limit = limit
        self._next = first

    def next(self) -> float:
        pause = self._next
        self._next = min(self._next * 2, self._limit)
        return pause * random.uniform(0.8, 1.2)

    def reset(self) -> None:
        self._next = self._first

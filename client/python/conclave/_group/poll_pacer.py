"""Lets a slow member of a group make progress."""

from __future__ import annotations


class PollPacer:
    """Limits the records of one poll() to what the program can process in time. Without this limit,
    a slow program would lose its partitions before each commit, and get the same records again for
    ever. The rules are those of the C++ class (client/group/poll_pacer.h)."""

    def __init__(self, max_poll_interval: float) -> None:
        self.interval = max_poll_interval
        """How long the member waits for the next poll(). It grows if the program has needed longer
        for a single record."""
        # None until the program has been too slow once.
        self._max_records: int | None = None

    def finished(self, records: int, seconds: float) -> None:
        """Notes how long the program has worked on the records that it received last."""
        if records == 0:
            return
        if records == 1 and seconds >= self.interval:
            self.interval = 2 * seconds
        # The number of records that would take all the time.
        fit = records * self.interval / max(seconds, 1e-6)
        if seconds >= self.interval:
            self._max_records = max(1, int(fit / 2))
        elif self._max_records is not None:
            self._max_records = max(self._max_records, int(min(fit * 0.75, records * 2)))

    def limit(self, wanted: int) -> int:
        """Returns how many records the next poll() may return."""
        return min(wanted, self._max_records or wanted)

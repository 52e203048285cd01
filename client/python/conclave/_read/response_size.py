"""Adapts the size of fetch responses to the speed of the link."""

from __future__ import annotations

from typing import Any

_FEWEST_BYTES = 64 << 10
_MOST_BYTES = 4 << 20
# The broker counts this much for each record, in addition to its size.
_BYTES_PER_RECORD = 100
_FAST = 1.0
# This is longer than a broker waits for new records.
_SLOW = 3.0


class ResponseSize:
    """The limit for the responses of one broker. On a slow link, a large response would look like a
    broker that hangs, and the answers to a group's heartbeats would wait behind it."""

    def __init__(self) -> None:
        self.limit = _FEWEST_BYTES

    def adapt(self, response: Any, seconds: float) -> None:
        """Sets the next limit from a response and the duration of its request."""
        if seconds > _SLOW:
            self.limit = max(self.limit // 2, _FEWEST_BYTES)
        elif seconds < _FAST and self.limit < _MOST_BYTES:
            records = sum(len(result.records) for result in response.partitions)
            size = response.ByteSize() + records * _BYTES_PER_RECORD
            self.limit = min(max(self.limit, 2 * size), _MOST_BYTES)

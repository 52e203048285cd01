"""Finds subscribed topics that do not exist."""

from __future__ import annotations

from typing import Callable

from conclave._read.reader import Reader
from conclave.errors import ConclaveError, ErrorCode
from conclave.records import GroupEvent

# A broker may need a moment to learn of a new topic.
_PATIENCE = 1.0
_RECHECK_INTERVAL = 30.0


class MissingTopics:
    """Reports a subscribed topic once when it is missing. The coordinator accepts such a topic,
    because it may be created later. Belongs to the thread of the client's loop."""

    def __init__(self, reader: Reader, report: Callable[[GroupEvent], None]) -> None:
        self._reader = reader
        self._metadata = reader.metadata
        self._report = report
        # When to check each subscribed topic of which the member reads no partition.
        self._check_at: dict[str, float] = {}
        self._reported: set[str] = set()

    def check(self, subscribed: list[str], now: float) -> None:
        """Takes the next step for each topic. Call this regularly."""
        read = {name.topic for name in self._reader.assigned()}
        for topic in self._check_at.keys() - subscribed - read:
            self._metadata.unwatch(topic)
        self._check_at = {topic: self._check_at.get(topic, now) for topic in subscribed
                          if topic not in read}
        self._reported.intersection_update(self._check_at)
        for topic, check_at in self._check_at.items():
            if now >= check_at:
                self._check_topic(topic, now)

    def _check_topic(self, topic: str, now: float) -> None:
        self._metadata.watch(topic)
        found = self._metadata.find(topic)
        if found is None:
            return
        if found.unknown_since is None:
            # The reader must not find outdated metadata when it gets a partition of this topic.
            self._metadata.unwatch(topic)
            self._check_at[topic] = now + _RECHECK_INTERVAL
            self._reported.discard(topic)
            return
        self._metadata.refresh()
        confirmed = self._metadata.refreshed_at >= found.unknown_since + _PATIENCE
        if confirmed and topic not in self._reported:
            self._reported.add(topic)
            self._report(GroupEvent("trouble", error=ConclaveError(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                f'topic "{topic}" does not exist, and the member waits for it; check its name, or '
                "create it with 'conclave topic create'")))

"""Logs records that have failed."""

from __future__ import annotations

from conclave._base.log import log
from conclave.errors import ConclaveError, ErrorCode


class FailureLog:
    """Logs every failed record, because the program may never look at its future. The first failure
    of a kind is logged at once, and further ones as a sum at the next write(). Belongs to the
    thread of the client's loop."""

    def __init__(self) -> None:
        self._unwritten: dict[tuple[str, ErrorCode, bool], tuple[int, ConclaveError]] = {}

    def add(self, topic: str, count: int, error: ConclaveError) -> None:
        kind = (topic, error.code, error.no_effect)
        if kind in self._unwritten:
            self._unwritten[kind] = (self._unwritten[kind][0] + count, error)
        else:
            self._unwritten[kind] = (0, error)
            _write(topic, count, error)

    def write(self) -> None:
        unwritten, self._unwritten = self._unwritten, {}
        for (topic, _, _), (count, error) in unwritten.items():
            if count > 0:
                _write(topic, count, error)


def _write(topic: str, count: int, error: ConclaveError) -> None:
    log.error('%d %s for topic "%s" %s: %s', count, "record" if count == 1 else "records", topic,
              "could not be stored" if error.no_effect else "may not be stored", error)

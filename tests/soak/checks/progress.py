"""Finds clients, commands and nodes that make no progress although no fault hinders them."""

import contextlib
import dataclasses
import time
from typing import Callable

from journal import format_time

# After a cut, TCP may wait a minute before it tries again. A group then waits 45 s for lost members.
LIMIT_S = 180


class Stalled(Exception):
    """A wait has exceeded the limit. The journal has the failure already."""


@dataclasses.dataclass(eq=False)
class _Wait:
    what: str
    begin: float
    on_overdue: Callable
    is_overdue: bool = False


class Progress:
    """Each wait must end within LIMIT_S after the last fault. The next round of faults does not
    begin before that, so it cannot excuse a wait. Thread-safe."""

    def __init__(self, journal):
        self._journal = journal
        self._waits = set()
        self._hindrances = set()
        self._last_hindered = 0

    @contextlib.contextmanager
    def hindered(self):
        """Suspends the limit while the block runs."""
        self._hindrances.add(token := object())
        try:
            yield
        finally:
            self._last_hindered = self._journal.now()
            self._hindrances.remove(token)

    @contextlib.contextmanager
    def expect(self, what, on_overdue=lambda: None):
        """Expects the block to end. `what` continues the words "The soak waits until"."""
        self._waits.add(wait := _Wait(what, self._journal.now(), on_overdue))
        try:
            yield wait
        finally:
            self._waits.discard(wait)

    def until(self, condition, what, interval=0.2):
        """Returns the first true result of `condition()`, or raises Stalled."""
        with self.expect(what) as wait:
            while not (result := condition()):
                if wait.is_overdue:
                    raise Stalled(what)
                time.sleep(interval)
        return result

    def waits_from_before(self, moment):
        return sorted(wait.what for wait in self._waits.copy() if wait.begin < moment)

    def check(self):
        if self._hindrances:
            return
        for wait in self._waits.copy():
            if self._journal.now() - max(wait.begin, self._last_hindered) > LIMIT_S:
                self._journal.fail("no progress", f"Since {format_time(wait.begin)}, the soak waits until "
                                                  f"{wait.what}. There was no fault for {LIMIT_S} s.")
                wait.is_overdue = True
                wait.on_overdue()
                self._waits.discard(wait)

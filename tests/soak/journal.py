"""Records what happens in a soak."""

import collections
import contextlib
import dataclasses
import datetime
import math
import threading
import time


@dataclasses.dataclass
class Period:
    kind: str
    text: str
    begin: float
    end: float = math.inf


class Journal:
    """All times are seconds since the start of the soak. Thread-safe."""

    def __init__(self, file, clock=time.monotonic):
        self._file, self._clock, self._start = file, clock, clock()
        self._lock = threading.RLock()
        self._closed = False
        self.faults = []
        # A round lasts from its first fault until the cluster and all clients have recovered.
        self.rounds = []
        # Each has a time, a kind and a text.
        self.failures = []
        # Each has a time, a library, and the seconds that the producer has waited.
        self.acknowledgements = []
        self.counts = collections.Counter()

    def now(self):
        return self._clock() - self._start

    def note(self, text, show=False):
        """Writes a line with the time of day, which the logs of nodes and clients have, too."""
        line = f"[{format_time(self.now())}] {text}"
        with self._lock:
            print(f"{datetime.datetime.now():%H:%M:%S.%f}"[:-3], line, file=self._file, flush=True)
            if show and not self._closed:
                show_line(line)

    def fail(self, kind, text):
        with self._lock:
            if not self._closed:
                self.failures.append((self.now(), kind, text))
                self.note(f"FAILED, {kind}: {text}", show=True)

    def count(self, what, number=1):
        with self._lock:
            self.counts[what] += number

    @contextlib.contextmanager
    def period(self, periods, kind, text):
        """Adds the time of the block to `faults` or `rounds`."""
        period = Period(kind, text, self.now())
        periods.append(period)
        self.note(text, show=True)
        try:
            yield
        finally:
            period.end = self.now()
            self.note(f'The period "{text}" has ended.')

    def close(self):
        """Ignores later failures, because the soak now kills the nodes under their clients."""
        self._closed = True


def show_line(text):
    # Ctrl+C also ends the reader of a pipe. The soak must still write its report.
    with contextlib.suppress(BrokenPipeError):
        print(text, flush=True)


def format_time(seconds):
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"

"""Copies Bazel's output, and replaces its progress lines with an estimate of the remaining time.

usage: bazel ... --build_event_json_file=EVENTS 2>&1 | progress.py EVENTS

Bazel's own total grows while it runs, and most of its actions take no time. This program counts C++
targets and tests instead, which the build events announce before the work starts. It divides the
typical cost of the unfinished ones by the speed that it has measured.
"""

import json
import os
import re
import signal
import sys
import time

# The average costs, in seconds of one core. They come from cold runs on two cores: 12 minutes for
# the 160 targets of the programs, and 17 minutes for running all tests.
BUILD_COST = 9
TEST_COSTS = {"SMALL": 3, "MEDIUM": 15, "LARGE": 75, "ENORMOUS": 75}
# Targets finish in bursts, minutes apart. To keep the estimate steady, the typical speed has the
# weight of a measurement of this length.
ASSUMED_SECONDS = 600
# Cached targets finish within this time, so the measurement begins after it.
CACHED_SECONDS = 45
# The estimate assumes no gain from further cores, because targets also wait for each other.
MAX_CORES = 12
REPORT_SECONDS = 15


class Work:
    """Follows the build events. `builds` and `tests` map labels to their remaining costs."""

    def __init__(self):
        self.builds = {}
        self.tests = {}
        self._test_sizes = []
        self._partial_line = b""

    def read(self, data):
        """Takes the next bytes of the event file, which may end in the middle of an event."""
        *lines, self._partial_line = (self._partial_line + data).split(b"\n")
        for line in lines:
            self._apply(json.loads(line))

    def remaining(self):
        return sum(self.builds.values()) + sum(self.tests.values())

    def _apply(self, event):
        kind, identity = next(iter(event["id"].items()))
        label = identity.get("label")
        if kind == "started" and event["started"]["command"] == "test":
            self._test_sizes = list(TEST_COSTS)
        elif "optionsParsed" in event:
            for option in event["optionsParsed"].get("cmdLine", []):
                if option.startswith("--test_size_filters="):
                    self._test_sizes = option.partition("=")[2].upper().split(",")
        elif "configured" in event:
            target = event["configured"]
            if target.get("targetKind", "").startswith("cc_"):
                self.builds[label] = BUILD_COST
            if target.get("testSize") in self._test_sizes:
                self.tests[label] = TEST_COSTS[target["testSize"]]
        elif kind in ("targetCompleted", "testSummary"):
            if label in self.builds:
                self.builds[label] = 0
            # A test does not run if its build has failed.
            if label in self.tests and not event.get("completed", {}).get("success"):
                self.tests[label] = 0


class Estimator:
    """Estimates the remaining time from samples of the remaining cost."""

    def __init__(self, cores):
        self._cores = min(cores, MAX_CORES)
        self._first_sample = None

    def seconds_left(self, now, remaining):
        """`now` is the number of seconds since Bazel started."""
        if now <= CACHED_SECONDS or not self._first_sample:
            self._first_sample = (now, remaining)
        then, before = self._first_sample
        finished = max(before - remaining, 0) + self._cores * ASSUMED_SECONDS
        return remaining * (now - then + ASSUMED_SECONDS) / finished


def describe(work, elapsed, seconds_left):
    counts = [f"{list(costs.values()).count(0)} of {len(costs)} {what}"
              for costs, what in ((work.builds, "targets built"), (work.tests, "tests run")) if costs]
    minutes = round(seconds_left / 60)
    rest = f"about {minutes} minutes" if minutes > 1 else "a minute or two"
    return f"[{int(elapsed) // 60}:{int(elapsed) % 60:02}] {', '.join(counts)}; {rest} left"


def main(events_path):
    # After Ctrl-C, this program still copies Bazel's last messages.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    work = Work()
    estimator = Estimator(len(os.sched_getaffinity(0)))
    start = reported = time.monotonic()
    with open(events_path, "rb") as events:
        for line in sys.stdin.buffer:
            now = time.monotonic()
            if not re.match(rb"\[[\d,]+ / [\d,]+\]", line):
                sys.stdout.buffer.write(line)
            elif now - reported >= REPORT_SECONDS:
                reported = now
                work.read(events.read())
                if work.remaining():
                    print(describe(work, now - start, estimator.seconds_left(now - start, work.remaining())))
            sys.stdout.flush()


if __name__ == "__main__":
    main(sys.argv[1])

"""Decides which tests run, and prints the table of their results."""

import collections
import fnmatch
import re
import textwrap
import threading

PASSED, FAILED, SKIPPED = "passed", "FAILED", "skipped"


def read_list(path):
    """Reads a file in which a line "[reason]" is followed by the entries that it explains. Returns
    the reason of each entry."""
    reasons = {}
    reason = None
    for line in map(str.strip, path.read_text(encoding="utf-8").splitlines()):
        if line.startswith("["):
            reason = line[1:-1]
        elif line and not line.startswith("#"):
            reasons[line] = reason
    return reasons


class Table:
    """A test's name has the form JUDGE:TEST. Thread-safe.

    `selection` has patterns of the tests to run. `excluded` maps patterns of tests to the reason
    why they cannot pass. Such a test runs only if the selection names it without a wildcard."""

    def __init__(self, selection, excluded):
        self._selection = selection
        self._excluded = excluded
        self._lock = threading.Lock()
        self._counts = collections.defaultdict(collections.Counter)
        self._failed = []

    def admit(self, name):
        """Returns true if the test should run. Adds the row of an excluded test."""
        if name in self._selection:
            return True
        if not any(fnmatch.fnmatchcase(name, pattern) for pattern in self._selection):
            return False
        for pattern, reason in self._excluded.items():
            if fnmatch.fnmatchcase(name, pattern):
                self.add(name, SKIPPED, reason)
                return False
        return True

    def may_admit(self, prefix):
        """Returns false if the selection has no test whose name begins with the prefix."""
        starts = [re.split(r"[*?[]", pattern)[0] for pattern in self._selection]
        return any(prefix.startswith(start) or start.startswith(prefix) for start in starts)

    def add(self, name, result, note="", seconds=None):
        time = "" if seconds is None else f"{seconds:.0f} s"
        separator = "\n" if result == FAILED and note else "  "
        if result == FAILED:
            note = textwrap.indent(note.strip(), " " * 18)
        with self._lock:
            self._counts[name.partition(":")[0]][result] += 1
            if result == FAILED:
                self._failed.append(name)
            print(f"{result:8}{time:>6}  {name}{separator}{note}".rstrip(), flush=True)

    def has_rows(self, judge):
        return judge in self._counts

    def has_failures(self):
        return bool(self._failed)

    def print_totals(self):
        print(f"\n{'judge':16}{'passed':>8}{'failed':>8}{'skipped':>8}")
        for judge, counts in self._counts.items():
            print(f"{judge:16}{counts[PASSED]:8}{counts[FAILED]:8}{counts[SKIPPED]:8}")
        total = sum(self._counts.values(), collections.Counter())
        print(f"{total[PASSED]} passed, {total[FAILED]} failed")

"""Follows what one node uses, and judges whether that stays level."""

import collections
import os
from pathlib import Path

from heap_profile import bytes_in_use, describe_growth, profiles_of

# The growth during the second half of a run that counts as a leak. The resident memory also contains
# free memory and the stacks of threads. gRPC adds a thread now and then after a peak.
LIMITS = {"heap KiB": 512, "resident KiB": 4096, "files": 10, "threads": 4}
_PERIODS = 8

# `share` is the part of the run that has passed, from 0 to 1.
Sample = collections.namedtuple("Sample", "share value profile")


class NodeUsage:
    def __init__(self, name, pid, program, profiles):
        self.name, self._pid, self._program, self._profiles = name, pid, program, profiles
        self._samples = {resource: [] for resource in LIMITS}
        self._kept_profiles = set()

    def measure(self, share):
        """Takes one sample of each resource. Raises an error if the node has ended."""
        process = Path(f"/proc/{self._pid}")
        status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
        for resource, value in (("resident KiB", int(status["RssAnon"].split()[0])), ("threads", int(status["Threads"])),
                                ("files", len(os.listdir(process / "fd")))):
            self._samples[resource].append(Sample(share, value, None))
        new = [it for it in profiles_of(self._profiles, self._pid)[:-1] if it not in self._kept_profiles]
        if new:
            self._kept_profiles.add(kept := new.pop())
            self._samples["heap KiB"].append(Sample(share, round(bytes_in_use(kept.read_text()) / 1024), kept))
        for profile in new:
            profile.unlink()

    def floors(self, resource):
        """Returns the lowest sample of each eighth of the run, or None for an eighth without samples. The
        clients cause peaks, but only a leak raises the lowest values."""
        return [min((it for it in self._samples[resource] if int(it.share * _PERIODS) == period),
                    key=lambda it: it.value, default=None) for period in range(_PERIODS)]

    def problem(self, resource):
        """Compares the end of the run with the end of its first half. Returns None if all is well."""
        earlier, later = self._compared(resource)
        if not earlier or not later:
            return "has too few samples; choose a longer run"
        growth = later.value - earlier.value
        return f"has grown by {growth}, and the limit is {LIMITS[resource]}" if growth > LIMITS[resource] else None

    def describe_heap_growth(self):
        earlier, later = self._compared("heap KiB")
        return describe_growth(self._program, earlier.profile, later.profile) if earlier and later else ""

    def _compared(self, resource):
        floors = self.floors(resource)
        return floors[_PERIODS // 2 - 1], floors[-1]

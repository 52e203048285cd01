"""Follows what one node uses, and judges whether that stays level."""

import collections
import contextlib
import functools
import os
from pathlib import Path

from heap_profile import bytes_in_use, growth_by_function, profiles_of

# The growth during the second half of a run that counts as a leak. The resident memory also contains
# free memory and the stacks of threads. gRPC adds a thread now and then after a peak.
LIMITS = {"heap KiB": 512, "resident KiB": 4096, "files": 10, "threads": 4}
_PERIODS = 8
# These tables have a fixed limit, but need hours to reach it, so their growth does not count. They are
# RocksDB's write buffer of 8 MiB, the ids of the last 10,000 purged topics, the partitions that have
# records in a journal file of 128 MiB, and the logins of the last hour. The audit log forgets these logins
# every hour, so that table could also shrink during the run, and hide a leak.
_SLOW_TABLES = ("RocksDbLogStorage::Impl::Append", "PurgedTopics::", "JournalFileIndex::Add", "AuditLog::IsNewLogin")

# `share` is the part of the run that has passed, from 0 to 1.
Sample = collections.namedtuple("Sample", "share value profile")


def _count_open_files(process):
    """Counts the file descriptors of a process, except one for each existing file of a log segment. The
    number of segments rises and falls with the load. A deleted segment that is still open does count."""
    targets = []
    for descriptor in (process / "fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            targets.append(os.readlink(descriptor))
    return len(targets) - len({it for it in targets if it.endswith((".log", "index"))})


def _smallest_profiles(samples):
    """Returns the profiles of the lowest quarter of the sorted `samples`. A single profile is not enough:
    even the smallest one can contain 300 KiB of buffers for requests that are in progress."""
    return [it.profile for it in samples[:max(1, len(samples) // 4)]]


class NodeUsage:
    """`profiles` is the directory of the node's heap profiles, or None if the node writes none.
    `resources` names the keys of LIMITS that are valid for this node."""

    def __init__(self, name, pid, program, profiles):
        self.name, self._pid, self._program, self._profiles = name, pid, program, profiles
        # The profiler gives each sampled allocation its own pages. With it, resident memory grows about
        # ten times as fast as the heap, so only a node without the profiler shows its true size.
        self.resources = ["heap KiB" if profiles else "resident KiB", "files", "threads"]
        self._samples = {resource: [] for resource in LIMITS}
        self._kept_profiles = set()

    def measure(self, share):
        """Takes one sample of each resource. Raises an error if the node has ended."""
        process = Path(f"/proc/{self._pid}")
        status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
        for resource, value in (("resident KiB", int(status["RssAnon"].split()[0])), ("threads", int(status["Threads"])),
                                ("files", _count_open_files(process))):
            self._samples[resource].append(Sample(share, value, None))
        if self._profiles:
            self._measure_heap(share)

    def _measure_heap(self, share):
        new = [it for it in profiles_of(self._profiles, self._pid)[:-1] if it not in self._kept_profiles]
        if new:
            self._kept_profiles.add(kept := new.pop())
            self._samples["heap KiB"].append(Sample(share, round(bytes_in_use(kept.read_text()) / 1024), kept))
        for profile in new:
            profile.unlink()

    def floors(self, resource):
        """Returns the lowest sample of each eighth of the run, or None for an eighth without samples. The
        clients cause peaks, but only a leak raises the lowest values."""
        return [it[0] if it else None for it in self._periods(resource)]

    def problem(self, resource):
        """Compares the end of the run with the end of its first half. Returns None if all is well."""
        earlier, later = self._compared(resource)
        if not earlier or not later:
            return "has too few samples; choose a longer run"
        if resource == "heap KiB":
            growth = sum(size for function, size in self.heap_growth.items()
                         if not any(it in function for it in _SLOW_TABLES)) // 1024
        else:
            growth = later[0].value - earlier[0].value
        return f"has grown by {growth}, and the limit is {LIMITS[resource]}" if growth > LIMITS[resource] else None

    @functools.cached_property
    def heap_growth(self):
        """The result of growth_by_function() for the second half. Read it after the last sample."""
        earlier, later = self._compared("heap KiB")
        if not earlier or not later:
            return collections.Counter()
        return growth_by_function(self._program, _smallest_profiles(earlier), _smallest_profiles(later))

    def _periods(self, resource):
        """Returns the samples of each eighth of the run, lowest first."""
        return [sorted((it for it in self._samples[resource] if int(it.share * _PERIODS) == period),
                       key=lambda it: it.value) for period in range(_PERIODS)]

    def _compared(self, resource):
        periods = self._periods(resource)
        return periods[_PERIODS // 2 - 1], periods[-1]

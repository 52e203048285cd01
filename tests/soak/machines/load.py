"""Describes how busy the machine is. A stall can come from a busy loop in one process, or from a slow machine."""

import collections
import contextlib
import os
import time
from pathlib import Path

_SHOWN_PROCESSES = 6
# `total`, `idle` and `stolen` are clock ticks of all processors. `processes` has the ticks for each pair of
# process id and name.
_Sample = collections.namedtuple("_Sample", "total idle stolen processes")


def _time_fixed_work():
    """Returns the milliseconds of CPU time for a fixed calculation. They rise if the processor becomes slower."""
    begin = time.thread_time()
    sum(range(200_000))
    return (time.thread_time() - begin) * 1000


class MachineLoad:
    """`proc` is the directory of Linux's process file system; proc(5) describes its files."""

    def __init__(self, proc=Path("/proc")):
        self._proc = proc
        self._last = self._sample()

    def describe(self, names):
        """Describes the time since the last call. `names` has better names for some process ids."""
        before, now = self._last, self._sample()
        self._last = now
        ticks = max(now.total - before.total, 1)
        busiest = ", ".join(f"{names.get(pid) or f'{name} ({pid})'} {used / ticks:.0%}" for (pid, name), used
                            in (now.processes - before.processes).most_common(_SHOWN_PROCESSES))
        return (f"The processors were {1 - (now.idle - before.idle) / ticks:.0%} busy, and the host of this machine "
                f"has taken {(now.stolen - before.stolen) / ticks:.0%} of their time. "
                f"A fixed calculation takes {_time_fixed_work():.1f} ms. The busiest processes were {busiest}.")

    def _sample(self):
        *_, idle, io_wait, _, _, stolen = times = [int(it) for it in (self._proc / "stat").read_text().split()[1:9]]
        processes = collections.Counter()
        for pid in filter(str.isdigit, os.listdir(self._proc)):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # The process has just ended.
                name, _, rest = (self._proc / pid / "stat").read_text().partition("(")[2].rpartition(")")
                user, system = rest.split()[11:13]
                processes[int(pid), name] = int(user) + int(system)
        return _Sample(sum(times), idle + io_wait, stolen, processes)

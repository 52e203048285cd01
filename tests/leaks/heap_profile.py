"""Reads the heap profiles of jemalloc. A profile is a sample of the allocations that are still in use."""

import collections
import math
import re

from cluster_base import output_of


def malloc_options(directory):
    """Returns the value of MALLOC_CONF with which a process samples one allocation in 2 KiB, and writes
    a profile into `directory` whenever it has allocated another 16 MiB. With fewer samples, the error of
    an estimate would come close to the growth that counts as a leak."""
    return f"prof:true,lg_prof_sample:11,lg_prof_interval:24,prof_prefix:{directory}/heap"


def profiles_of(directory, pid):
    """Returns the profiles of a process, oldest first. The process may still be writing the last one."""
    return sorted(directory.glob(f"heap.{pid}.*.heap"), key=lambda it: int(it.name.split(".")[2]))


def bytes_in_use(text):
    """Estimates the size of the heap from the text of a profile, as jeprof does."""
    interval, total = int(re.match(r"heap_v2/(\d+)", text)[1]), 0
    for found in re.finditer(r"(?m)^@.*\n +t\*: (\d+): (\d+)", text):
        count, size = map(int, found.groups())
        if count > 0:
            total += size / (1 - math.exp(-size / count / interval))
    return total


def growth_by_function(program, earlier, later):
    """Returns a Counter with the bytes by which the heap has grown between two profiles. Its keys name
    the innermost functions of Conclave that have allocated them."""
    growth = collections.Counter()
    for line in output_of("jeprof", "--collapsed", "--show_bytes", f"--base={earlier}", program, later).splitlines():
        stack, _, size = line.rpartition(" ")
        frames = [re.sub(r"\(anonymous namespace\)::|[(<].*", "", it) for it in reversed(stack.split(";"))]
        growth[", called by ".join([it for it in frames if it.startswith("conclave::")][:2]) or "a library"] += int(size)
    return growth

"""Reads the heap profiles of jemalloc. A profile is a sample of the allocations that are still in use."""

import collections
import math
import re
import tempfile
from pathlib import Path

from cluster_base import output_of

# A stack, and the number and the bytes of its sampled allocations.
_STACK = re.compile(r"(?m)^(@.*)\n +t\*: (\d+): (\d+)")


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
    for found in _STACK.finditer(text):
        count, size = int(found[2]), int(found[3])
        if count > 0:
            total += size / (1 - math.exp(-size / count / interval))
    return total


def growth_by_function(program, earlier, later):
    """Returns a Counter with the bytes by which the average heap has grown between two lists of profiles
    of one process. Its keys name the innermost functions of Conclave that have allocated the bytes."""
    growth = _average_by_function(program, later)
    growth.subtract(_average_by_function(program, earlier))
    return growth


def _average_by_function(program, profiles):
    with tempfile.TemporaryDirectory() as directory:
        (merged := Path(directory) / "merged.heap").write_text(_merge([it.read_text() for it in profiles]))
        lines = output_of("jeprof", "--collapsed", "--show_bytes", program, merged).splitlines()
    sums = collections.Counter()
    for line in lines:
        stack, _, size = line.rpartition(" ")
        frames = [re.sub(r"\(anonymous namespace\)::|[(<].*", "", it) for it in reversed(stack.split(";"))]
        sums[", called by ".join([it for it in frames if it.startswith("conclave::")][:2]) or "a library"] += int(size)
    return collections.Counter({function: size // len(profiles) for function, size in sums.items()})


def _merge(texts):
    """Returns one profile with the samples of all `texts`. jeprof can add profiles too, but is slow at it."""
    counts, sizes = collections.Counter(), collections.Counter()
    for text in texts:
        for stack, count, size in _STACK.findall(text):
            counts[stack] += int(count)
            sizes[stack] += int(size)
    last = texts[-1]
    stacks = "".join(f"{stack}\n  t*: {count}: {sizes[stack]} [0: 0]\n" for stack, count in counts.items() if count)
    return last[:last.index("@")] + stacks + last[last.index("\nMAPPED_LIBRARIES:"):]

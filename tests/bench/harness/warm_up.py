"""Loads Kafka until its figures stop improving. Java compiles the code while it runs, which takes
minutes on a small machine."""

import statistics
import time

from processes import print_message, thread_seconds

# Kafka is warm when this many passes in a row were not better than the best earlier pass by MIN_GAIN,
PASSES_WITHOUT_GAIN = 2
MIN_GAIN = 0.05
# and Java's compiler has used less than this share of the brokers' CPU time in the last pass.
MAX_COMPILER_SHARE = 0.1


def is_warm(costs, compiler_share):
    """`costs` has one number for each pass so far. A lower number is better."""
    earlier, latest = costs[:-PASSES_WITHOUT_GAIN], costs[-PASSES_WITHOUT_GAIN:]
    return bool(earlier) and min(latest) > min(earlier) * (1 - MIN_GAIN) and compiler_share < MAX_COMPILER_SHARE


def _cpu_seconds(pids):
    """Returns the CPU time of each thread of these processes."""
    return {thread: seconds for pid in pids for thread, seconds in thread_seconds(pid).items()}


def _compiler_share(before, after):
    used = {thread: seconds - before.get(thread, 0) for thread, seconds in after.items()}
    return sum(seconds for (_, name), seconds in used.items() if "Compiler" in name) / sum(used.values())


def warm_up(name, pids, run_pass, limit_seconds):
    """Calls `run_pass` at least once, and returns a sentence for the report. `run_pass` returns a
    list of figures for which lower is better. Their geometric mean is the cost of the pass."""
    begun, costs = time.monotonic(), []
    while True:
        before = _cpu_seconds(pids)
        costs.append(statistics.geometric_mean(run_pass()))
        share = _compiler_share(before, _cpu_seconds(pids))
        seconds = time.monotonic() - begun
        print_message(f"warm-up of {name}, {seconds:.0f} of at most {limit_seconds:.0f} s: pass {len(costs)} has "
                      f"{costs[-1] / costs[0]:.2f} times the cost of the first; the compiler took {share:.0%}")
        if is_warm(costs, share) or seconds >= limit_seconds:
            break
    verdict = ("until its figures stopped improving" if is_warm(costs, share) else
               "and **may not be warm yet**; allow more time with `--warm-up`")
    return (f"{name} warmed up for {seconds / 60:.1f} minutes, {verdict}. The costs of the passes were "
            f"{', '.join(f'{cost / costs[0]:.2f}' for cost in costs)} times that of the first. In the last pass, "
            f"Java's compiler took {share:.0%} of the brokers' CPU time.")

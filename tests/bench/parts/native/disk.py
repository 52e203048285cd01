"""Measures how long acknowledgements take on a slow disk, and while a broker copies records."""

import os
import statistics
import subprocess
import sys

from cluster import started
from processes import ProgramFailed, environment
from waiting import span

# The time of one sync on a volume in a public cloud. All processes share this disk.
SLOW_SYNC_US = 2600
PARTITIONS = (1, 6, 50, 300, 1000)
# Overwrites 4 KiB in a file that has been written already, and prints the time of each sync in us.
PROBE = """
import os, sys, time
file = os.open(sys.argv[1], os.O_RDWR | os.O_CREAT)
os.write(file, b"x" * (1 << 20))
os.fsync(file)
for i in range(int(sys.argv[2])):
    os.pwrite(file, os.urandom(4096), i % 256 * 4096)
    begun = time.monotonic()
    os.fdatasync(file)
    print(int((time.monotonic() - begun) * 1e6))
"""


def _slow_disk(context):
    """All processes that start within the block share a slow disk."""
    return environment(LD_PRELOAD=context.program("tests/powerloss/libsync_journal.so"),
                       CONCLAVE_SYNC_DELAY_US=str(SLOW_SYNC_US),
                       CONCLAVE_SYNC_LOCK=os.path.join(context.directory, "slow-disk.lock"))


def _probe(context, directory):
    """Returns the median time of fdatasync with three concurrent writers."""
    writers = [subprocess.Popen([sys.executable, "-c", PROBE, os.path.join(directory, str(i)),
                                 str(context.amount(400, 100))], stdout=subprocess.PIPE, text=True)
               for i in range(3)]
    times = [int(line) for writer in writers for line in writer.communicate()[0].split()]
    if any(writer.returncode != 0 for writer in writers):
        raise ProgramFailed("the probe of the slow disk has failed")
    return statistics.median(times)


def slow_disk(context):
    """Measures acknowledgements with default settings at 1,000 records per second."""
    with context.scratch("slow") as directory, _slow_disk(context):
        median = _probe(context, directory)
        context.add("ceiling.slow_fdatasync_p50_us", median)
        for partitions in PARTITIONS:
            with started(context, controllers=1) as cluster:
                cluster.create("slow", partitions=partitions)
                # The warm-up is long enough for the journal to be reused.
                output = cluster.bench(
                    f"slow disk, {partitions} partitions", "latency", "--topic", "slow", "--rate",
                    1000, "--records", context.amount(15000, 3000), "--warm-up",
                    context.amount(15000, 3000), "--no-verify")["ack_us"]
            context.add(f"conclave.ack_slow_{partitions}_p50_us", output["p50"])
            context.add(f"conclave.ack_slow_{partitions}_p99_syncs", output["p99"] / median)


def catch_up(context):
    """Measures acknowledgements of other partitions while a broker copies what it has missed."""
    with started(context, controllers=1) as cluster:
        cluster.create("big", partitions=1)
        cluster.create("small")

        def p99():
            return cluster.acks("small", 500, 1000, "--warm-up", 200, "--no-verify")[1]

        cluster.burst("catch-up: first records", 64, 3, "produce", "--topic", "big", "--no-verify")
        context.settle(0)
        span(3)
        before = statistics.median(p99() for _ in range(3))
        partition = cluster.partitions("big")[0]
        follower = next(b for b in partition["replicas"] if b != partition["leader"])
        cluster.kill(f"broker-{follower}")
        cluster.burst("catch-up: missed records", context.amount(1500, 300), 2, "produce", "--topic",
                      "big", "--no-verify")
        context.settle(0)
        cluster.restart(f"broker-{follower}")
        during = [p99()]
        while len(cluster.partitions("big")[0]["isr"]) < 3:
            during.append(p99())
        context.add("conclave.catch_up_p99_times", statistics.median(during) / before)

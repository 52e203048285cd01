"""Measures tiered topics. The store is MinIO on this machine, and each request to it takes 30 ms more."""

import collections
import contextlib
import glob
import os
import statistics
import subprocess
import time

from cluster import started
from context import in_turns
from parts.balance import await_rest
from parts.neighbours import READERS, niced
from processes import end, resident_mib
from slow_store import slow_store
from waiting import span, wait_until

TIERED = ("--config", "remote.storage.enable=true", "--config", "segment.bytes=64MiB")
# The prices of Amazon S3 Standard in us-east-1, in dollars for each request.
PRICES = {"put": 5e-6, "list": 5e-6, "get": 4e-7, "delete": 0}
UPLOADS_A_DAY = 24 * 3600 / 240


@contextlib.contextmanager
def _prepared(context):
    with slow_store(context) as store, started(context, options=("--bucket", store.url)) as cluster:
        cluster.must("config", "set", "log.retention.check.interval.ms=500")
        yield cluster, store


def _fill(cluster, topic, partitions, size, copies=3):
    cluster.create(topic, *TIERED, partitions=partitions, copies=copies, policy="replicated")
    cluster.bench("fill", "produce", "--topic", topic, "--bytes", size, "--no-verify")
    cluster.must("bucket", "flush", "--timeout", 110)


def _empty_disks(cluster, topic):
    cluster.must("topic", "alter", topic, "--set", "local.retention.bytes=0", "--allow-deletion")
    wait_until(lambda: not any(it.endswith("0" * 20 + ".log") for it in glob.glob(f"{cluster.dir}/broker-*/**/{topic}-*/*.log", recursive=True)),
               "the disks have given up the records")
    os.sync()
    span(2)


def _requests(cluster):
    span(1.5)  # Brokers update their counters each second.
    return collections.Counter(cluster.json("bucket", "status")["requests"])


def _add_daily(context, name, requests, factor):
    context.add_all({"requests a day": factor * sum(requests.values()),
                     "their price, dollars a day": factor * sum(PRICES[kind] * count for kind, count in requests.items())},
                    f"{name}: ")


def reads(context):
    """The topics are larger than the cache of a broker."""
    size = context.amount(1_500_000_000, 100_000_000)
    with _prepared(context) as (cluster, store):
        for topic, partitions in (("one", 1), ("many", 12)):
            others = store.record_keys()
            _fill(cluster, topic, partitions, size, copies=1)
            _empty_disks(cluster, topic)
            rates = []
            for _ in range(3):
                plain = store.download(store.record_keys() - others, parallel=8)
                begun = time.monotonic()
                cluster.bench("read", "consume", "--topic", topic, "--bytes", size, "--no-verify")
                rates.append((plain, size / 1e6 / (time.monotonic() - begun)))
            plain, reader = map(statistics.median, zip(*rates))
            context.add_all({"eight plain downloads, MB/s": plain, "one reader, MB/s": reader,
                             "one reader, % of plain downloads": 100 * reader / plain}, f"{partitions} partition(s): ")
        _add_memory(cluster, size // 1024)


def _add_memory(cluster, records):
    """All readers use the same broker, each at another offset."""
    cluster.restart_with("broker")
    pids = cluster.pids("broker").values()
    before = most = [resident_mib(pid) for pid in pids]
    readers = []
    try:
        for reader in range(READERS):
            command = cluster.command("consume", "one", "--partition", 0, "--offset", reader * records // READERS, "--template", ".")
            readers.append(subprocess.Popen(niced(command), stdout=subprocess.DEVNULL))
        for _ in range(cluster.context.amount(200, 30)):
            span(0.1)
            most = [max(mib, resident_mib(pid)) for mib, pid in zip(most, pids)]
    finally:
        # A reader needs seconds to end while the others still run.
        for process in readers:
            process.kill()
        for process in readers:
            end(process)
    cluster.context.add("100 readers: growth of a broker's memory, MiB", max(m - b for m, b in zip(most, before)))


def uploads(context):
    with _prepared(context) as (cluster, _):
        # With the default interval, no upload would happen during a turn.
        cluster.must("config", "set", "bucket.upload.interval.ms=2s")
        cluster.create("local")
        cluster.create("tiered", *TIERED)
        p50 = collections.defaultdict(list)
        for turn in range(context.amount(4, 1)):
            for topic in in_turns(("local", "tiered"), turn):
                p50[topic].append(cluster.acks(topic, 5000, context.amount(40_000, 10_000), "--no-verify")[0])
                cluster.must("bucket", "flush")
        local, tiered = (statistics.median(p50[topic]) for topic in ("local", "tiered"))
        context.add_all({"p50 without uploads, ms": local, "p50 with uploads, ms": tiered,
                         "p50 with uploads, times that without": tiered / local}, "5 MB/s: ")


def new_broker(context):
    size, partitions = context.amount(5_000_000_000, 200_000_000), 24
    with _prepared(context) as (cluster, _):
        cluster.restart_with("controller", "balance.settle.ms = 5000", "balance.disk.max.percent = 100")
        before = _requests(cluster)
        _fill(cluster, "t", partitions, size)
        _add_daily(context, "100 MB/s", _requests(cluster) - before, 100e6 * 24 * 3600 / size)
        # These records are not uploaded yet when the broker starts.
        cluster.bench("fill", "produce", "--topic", "t", "--bytes", size // 100, "--no-verify")
        begun = time.monotonic()
        cluster.must("cluster", "add-broker", "--dir", cluster.dir)
        broker = await_rest(cluster, lambda brokers: brokers[4]["replicas"] > 0)[4]
        share = size / partitions * sum(4 in it["replicas"] for it in cluster.partitions("t"))
        context.add_all({"its share, GB": share / 1e9, "copied, % of its share": 100 * broker["bytes"] / share,
                         "duration, s": time.monotonic() - begun}, "a fourth broker: ")


def slow_partitions(context):
    """Each partition gets one record for each upload. The interval is shortened, and the result is scaled to
    the default one."""
    partitions, rounds = context.amount(1000, 50), 16
    lines = "".join(f'{{"partition": {it}, "value": "x"}}\n' for it in range(partitions))
    with _prepared(context) as (cluster, _):
        cluster.must("config", "set", "bucket.upload.interval.ms=1s")
        cluster.create("t", *TIERED, partitions=partitions, copies=1)
        before = _requests(cluster)
        for _ in range(rounds):
            cluster.must("produce", "t", "--format", "json", "--keep-partitions", stdin=lines)
            cluster.must("bucket", "flush", "--timeout", 110)
        wait_until(lambda: _requests(cluster) == _requests(cluster), "the sweeps have ended", timeout=600)
        after = _requests(cluster)
        _add_daily(context, "1,000 slow partitions", after - before, UPLOADS_A_DAY / rounds * 1000 / partitions)
        span(10)
        context.add("idle partitions: requests in ten upload intervals", sum((_requests(cluster) - after).values()))

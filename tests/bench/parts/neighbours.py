"""Measures how much one client slows the others.

A small topic gets 500 records a second. Each part compares its acknowledgement times alone and beside
one neighbour. Clients that are neighbours run with the lowest priority, because real ones run on other
machines. A part needs up to 6 GB of disk space."""

import contextlib
import glob
import json
import os
import random
import statistics
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import compacting
from cluster import started
from processes import end, environment, output_of, resident_mib, run_json, thread_seconds
from reflection import Reflected
from waiting import span

BROKERS = ("broker-1", "broker-2", "broker-3")
# See slow_volume.cc.
VOLUME_BYTES_PER_S = 125e6
READERS = 100


def niced(command):
    return ["nice", "-n", "19", *command]


def topic_bytes(cluster):
    return cluster.context.amount(1_500_000_000, 150_000_000)


@contextlib.contextmanager
def prepared(context, small_policy="replicated", slow_volumes=False):
    """Yields a cluster that has the small topic."""
    preload = {"LD_PRELOAD": context.program("tests/bench/libslow_volume.so")} if slow_volumes else {}
    with started(context) as cluster:
        with environment(**preload):
            cluster.restart_with("broker", "log.cleaner.backoff.ms = 100")
        cluster.create("small", policy=small_policy)
        yield cluster


def fill(cluster, topic, *arguments, keys=(), **options):
    cluster.create(topic, *arguments, policy="replicated", **options)
    cluster.bench("fill", "produce", "--topic", topic, "--bytes", topic_bytes(cluster), "--no-verify", *keys)
    os.sync()
    span(3)


def acks(cluster, records=2500):
    return cluster.acks("small", 500, cluster.context.amount(records, 500), "--no-verify")


def add_times(context, alone, beside):
    for name, normal, slowed in zip(("p50", "p99"), alone, beside):
        context.add_all({"alone, ms": normal, "beside the neighbour, ms": slowed, "times": slowed / normal},
                        f"acknowledgement {name}: ")


def beside_client(cluster, step):
    """Measures while `step` is called again and again. Returns the median of its results."""
    alone, results, stop = acks(cluster), [], threading.Event()

    def repeat():
        while not stop.is_set():
            results.append(step())

    with ThreadPoolExecutor(1) as pool:
        neighbour = pool.submit(repeat)
        try:
            span(1)
            beside = acks(cluster)
        finally:
            stop.set()
        neighbour.result()
    add_times(cluster.context, alone, beside)
    return statistics.median(results)


def beside_work(cluster, command, has_ended):
    """Starts work of the brokers with a command, and measures in short runs until the work has ended.
    The last run counts only if it is the first."""
    alone = acks(cluster)
    cluster.must(*command)
    begun = time.monotonic()
    runs = [acks(cluster, records=1000)]
    while not has_ended():
        runs.append(acks(cluster, records=1000))
    add_times(cluster.context, alone, map(statistics.median, zip(*(runs[:-1] or runs))))
    cluster.context.add("duration of the work, s", time.monotonic() - begun)


def consume(cluster, topic):
    """Reads the whole topic, and returns the bytes per second."""
    command = cluster.bench_command("consume", "--topic", topic, "--bytes", topic_bytes(cluster), "--no-verify")
    return topic_bytes(cluster) / run_json(*niced(command))["seconds"]


def old_reader(context):
    with prepared(context, slow_volumes=True) as cluster:
        fill(cluster, "cold")
        speed = beside_client(cluster, lambda: consume(cluster, "cold"))
    context.add("the reader, % of the speed of the volumes", 100 * speed / (len(BROKERS) * VOLUME_BYTES_PER_S))


def fast_reader(context):
    with prepared(context) as cluster:
        fill(cluster, "cached")
        context.add("the reader, MB/s", beside_client(cluster, lambda: consume(cluster, "cached")) / 1e6)


def evicted_reader(context):
    def read():
        for path in glob.glob(f"{cluster.dir}/broker-*/**/evicted-*/*.log", recursive=True):
            with open(path, "rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return consume(cluster, "evicted")

    with prepared(context, small_policy="fsync") as cluster:
        fill(cluster, "evicted")
        context.add("the reader, MB/s", beside_client(cluster, read) / 1e6)


def gzip_producer(context):
    def produce():
        begun = time.monotonic()
        output_of(*niced(cluster.command("produce", "gzip", "--file", path, "--compression", "gzip")))
        return os.path.getsize(path) / (time.monotonic() - begun)

    with prepared(context) as cluster:
        cluster.create("gzip", policy="replicated")
        path, draw = os.path.join(cluster.dir, "lines"), random.Random(1)
        with open(path, "w", encoding="ascii") as file:
            file.writelines(f"10.0.{draw.randrange(256)}.{draw.randrange(256)} GET /products/"
                            f"{draw.randrange(9999)} HTTP/1.1 200 {draw.randrange(99999)} "
                            "Mozilla/5.0 (X11; Linux x86_64)\n" for _ in range(context.amount(500_000, 50_000)))
        context.add("the producer, MB/s", beside_client(cluster, produce) / 1e6)


def compactor(context):
    def is_compacted(broker):
        path = os.path.join(compacting.log_directory(cluster, broker, "keyed"), "compaction")
        with contextlib.suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
            return json.load(file)["clean_end"] == last

    with prepared(context) as cluster:
        fill(cluster, "keyed", "--config", f"segment.bytes={64 << 20}", partitions=1, keys=("--keys", 700_000))
        last = cluster.partitions("keyed")[0]["high_watermark"]
        beside_work(cluster, ["topic", "alter", "keyed", "--allow-deletion", "--set", "cleanup.policy=compact",
                              "--set", "max.compaction.lag.ms=100"], lambda: all(map(is_compacted, BROKERS)))


def new_replica(context):
    with prepared(context) as cluster:
        fill(cluster, "copied", partitions=1, copies=2)
        beside_work(cluster, ["topic", "reassign", "copied", "--replicas", 3],
                    lambda: len(cluster.partitions("copied")[0]["isr"]) == 3)


def many_readers(context):
    seconds = context.amount(15, 3)
    with prepared(context, slow_volumes=True) as cluster, contextlib.ExitStack() as stack:
        fill(cluster, "cold")
        pids = cluster.pids("broker").values()
        before = most = [resident_mib(pid) for pid in pids]
        outputs = [os.path.join(cluster.dir, f"reader-{i}") for i in range(READERS)]
        for path in outputs:
            with open(path, "wb") as file:
                stack.callback(end, subprocess.Popen(
                    niced(cluster.command("consume", "cold", "--from-beginning", "--template", ".")), stdout=file))
        counts = []
        for _ in range(2):
            for _ in range(10 * seconds):
                span(0.1)
                most = [max(mib, resident_mib(pid)) for mib, pid in zip(most, pids)]
            counts.append([os.path.getsize(path) for path in outputs])
    rates = [(late - early) / seconds for early, late in zip(*counts)]
    context.add_all({"growth of a broker's memory, MiB": max(m - b for m, b in zip(most, before)),
                     "the slowest reader, records a second": min(rates),
                     "the fastest reader, records a second": max(rates)})


def waiting_fetch(context):
    """Measures the CPU time of a broker while a fetch waits, and one partition gets 1,000 records a second."""
    def cpu_ms(count):
        asked = [{"topic": "wide", "partition": i} for i in range(count)]
        if asked:
            asked[0]["offset"] = cluster.partitions("wide")[0]["high_watermark"]
        before = sum(thread_seconds(node["pid"]).values())
        fetch = asked and client.begin("conclave.v1.FetchService", "Fetch", partitions=asked,
                                       min_bytes=1 << 30, max_wait_ms=milliseconds)
        cluster.acks("wide", 1000, milliseconds, "--partition", 0, "--warm-up", 0, "--record-size", 100, "--no-verify")
        assert not fetch or len(fetch.result().partitions) == count, "the response to the fetch lacks partitions"
        return 1000 * (sum(thread_seconds(node["pid"]).values()) - before)

    milliseconds = context.amount(5000, 1000)
    with started(context, controllers=1, brokers=1) as cluster:
        cluster.create("wide", partitions=1000, copies=1, policy="replicated")
        node = cluster.node("broker-1")
        with contextlib.closing(Reflected(node["endpoint"])) as client:
            # The first run only warms up.
            cpu_ms(0)
            context.add_all({"without a fetch, ms": cpu_ms(0), "with a fetch of one partition, ms": cpu_ms(1),
                             "with a fetch of 1,000 partitions, ms": cpu_ms(1000)}, "CPU of the broker ")

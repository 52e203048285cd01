"""Measures acknowledgement times while the balancer works.

Four brokers have 3 GB in 60 partitions with three replicas, and get 2,000 records a second. A fifth
broker starts, then one is decommissioned, and then one is killed for good. The part fails if a
produce fails, if a record is missing, or if the balancer misses a goal. Needs 20 GB of disk space."""

import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import started
from context import RECORD
from processes import print_message
from waiting import span, wait_until

RATE = 2000
# One run of `conclave bench latency` takes five seconds, and reads its records back.
RUN_RECORDS = 5 * RATE


def await_rest(cluster, condition):
    """Waits until nothing moves and `condition` holds for the brokers. Returns them by their ids."""
    def brokers_at_rest():
        span(1)
        status = cluster.json("balance", "status")
        brokers = {broker["id"]: broker for broker in status["brokers"]}
        return not status["running"] and not status["planned"] and condition(brokers) and brokers

    return wait_until(brokers_at_rest, "the balancer has come to rest", timeout=900)


def add_broker(cluster):
    cluster.must("cluster", "add-broker", "--dir", cluster.dir)
    brokers = await_rest(cluster, lambda brokers: brokers[5]["replicas"] > 0)
    shares = [brokers[5][key] / statistics.mean(broker[key] for broker in brokers.values())
              for key in ("bytes", "leaders")]
    assert all(abs(share - 1) <= 0.15 for share in shares), f"the new broker did not get its share: {brokers}"
    cluster.context.add_all({"bytes, %": 100 * shares[0], "leaders, %": 100 * shares[1]},
                            "the fifth broker, of its fair share: ")


def decommission(cluster):
    cluster.must("broker", "decommission", 1, "--no-wait")
    await_rest(cluster, lambda brokers: 1 not in brokers)


def lose_broker(cluster):
    cluster.kill("broker-2")
    await_rest(cluster, lambda brokers: brokers[2]["replicas"] == 0)


class Load:
    """Produces in short runs while something else happens."""

    def __init__(self, cluster):
        self.cluster, self.records, self.normal = cluster, 0, None

    def during(self, name, work):
        print_message(f"balance: {name}")
        begun, runs = time.monotonic(), []
        with ThreadPoolExecutor() as pool:
            result = pool.submit(work, self.cluster)
            while not runs or not result.done():
                runs.append(self.cluster.acks("t", RATE, RUN_RECORDS, "--warm-up", 0))
                self.records += RUN_RECORDS
        result.result()
        p50, p99 = map(statistics.median, zip(*runs))
        figures = {"p50, ms": p50, "p99, ms": p99, "worst p99, ms": max(run[1] for run in runs)}
        if self.normal:
            figures |= {"p50, times the normal": p50 / self.normal[0], "p99, times the normal": p99 / self.normal[1],
                        "duration, s": time.monotonic() - begun}
        self.normal = self.normal or (p50, p99)
        self.cluster.context.add_all(figures, f"{name}: ")


def measure(context, throttle=None):
    """`throttle` is the limit of the balancer. The default is that of a new cluster."""
    records = int(context.amount(3e9, 3e8) / RECORD)
    with started(context, brokers=4) as cluster:
        cluster.restart_with("controller", "balance.broker.gone.ms = 10000", "balance.settle.ms = 5000",
                             "balance.disk.max.percent = 100")
        cluster.create("t", partitions=60)
        cluster.bench("fill", "produce", "--topic", "t", "--records", records, "--no-verify")
        os.sync()
        await_rest(cluster, lambda _: True)
        if throttle:
            cluster.must("balance", "throttle", throttle)
        load = Load(cluster)
        load.during("normal", lambda _: span(context.amount(30, 3)))
        load.during("a fifth broker starts", add_broker)
        load.during("one is decommissioned", decommission)
        load.during("one is killed for good", lose_broker)
        final = cluster.partitions("t")
    assert all(len(it["isr"]) == len(it["replicas"]) == 3 for it in final), f"replicas are missing: {final}"
    assert sum(it["high_watermark"] for it in final) == records + load.records, f"records are missing: {final}"

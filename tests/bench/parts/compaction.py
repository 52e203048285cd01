"""Compacts 2 GiB with a million keys on one broker, twice.

The first run kills the broker five times while it compacts under load, and compares the topic with
a model. The second one measures the compactor and its effect on the latency of another topic."""

import glob
import json
import os
import random
import re
import signal
import subprocess
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import compacting
from cluster import started
from conclave_cluster import CONCLAVE
from context import MIB
from processes import print_message, resident_mib
from waiting import span, wait_until

BROKER = "broker-1"
VALUE_BYTES = 512
TIMEOUT_S = 900


def total_bytes(cluster):
    return cluster.context.amount(2048, 128) * MIB


def value_at(offset):
    return str(offset).ljust(VALUE_BYTES, "x")


def produce(cluster, topic, may_stop):
    """Sets all keys, and then sets or deletes random ones. Returns the offset of each live key."""
    keys = cluster.context.amount(1_000_000, 50_000)
    model, draw, offset, sent = {}, random.Random(1), 0, 0
    with subprocess.Popen([CONCLAVE, "--bootstrap", cluster.bootstrap, "produce", topic, "--format",
                           "json"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True) as producer:
        while sent < total_bytes(cluster) or not may_stop():
            key = offset if offset < keys else draw.randrange(keys)
            if offset >= keys and draw.random() < 0.05:
                value = "null"
                model.pop(key, None)
            else:
                value = f'"{value_at(offset)}"'
                model[key] = offset
                sent += VALUE_BYTES
            producer.stdin.write(f'{{"key":"{key:016}","value":{value}}}\n')
            offset += 1
    assert producer.returncode == 0, "not all records were acknowledged"
    return model, offset


def compare(cluster, topic, model):
    with subprocess.Popen([CONCLAVE, "--bootstrap", cluster.bootstrap, "consume", topic,
                           "--from-beginning", "--exit-at-end", "--template",
                           r"{offset} {key} {value}\n"], stdout=subprocess.PIPE,
                          text=True) as consumer:
        for line in consumer.stdout:
            offset, key, value = line.split()
            assert model.pop(int(key), None) == int(offset) and value == value_at(offset), line
    assert consumer.returncode == 0 and not model, f"{len(model)} keys are missing"


def compaction_state(directory):
    for path in glob.glob(os.path.join(directory, "compaction")):
        with open(path, encoding="utf-8") as file:
            return json.load(file)
    return {}


def kill_during_compaction(cluster, directory):
    for _ in range(cluster.context.amount(5, 1)):
        span(random.uniform(1, 4))
        pid = cluster.node(BROKER)["pid"]
        wait_until(lambda: glob.glob(os.path.join(directory, "*.cleaned")),
                   "the broker writes a compacted segment", TIMEOUT_S)
        os.kill(pid, signal.SIGKILL)
        wait_until(lambda: not cluster.node(BROKER)["pid"], "the broker has ended")
        cluster.restart(BROKER)
        cluster.wait_until_active(1)


def create(cluster, topic, policy):
    cluster.create(topic, "--config", f"cleanup.policy={policy}", "--config", f"segment.bytes={64 * MIB}",
                   partitions=1, copies=1)
    return compacting.log_directory(cluster, BROKER, topic)


def run_with_kills(cluster):
    directory = create(cluster, "killed", "compact")
    with ThreadPoolExecutor(1) as pool:
        kills = pool.submit(kill_during_compaction, cluster, directory)
        model, end = produce(cluster, "killed", kills.done)
        kills.result()
    cluster.must("topic", "alter", "killed", "--set", "max.compaction.lag.ms=100",
                 "--set", "delete.retention.ms=0", "--allow-deletion")
    wait_until(lambda: (state := compaction_state(directory))["clean_end"] == end
               and not state["tombstones"], "all records are compacted", TIMEOUT_S)
    live = len(model)
    compare(cluster, "killed", model)
    cluster.context.note(f"After the kills, {live:,} of {end:,} records remained, and they equal the model.")


def metric(node, name):
    with urllib.request.urlopen(f"http://{node['http']}/metrics", timeout=30) as response:
        return float(re.search(f"^{name} (.*)", response.read().decode(), re.M)[1])


def latency(cluster):
    p50, p99 = cluster.acks("latency", 1000, cluster.context.amount(20_000, 2000), "--warm-up", 100)
    return {"acknowledgement p50, ms": p50, "acknowledgement p99, ms": p99}


def measure_compactor(cluster):
    context = cluster.context
    create(cluster, "latency", "delete")
    directory = create(cluster, "measured", "delete")
    _, end = produce(cluster, "measured", lambda: True)
    context.add_all(latency(cluster), "without compaction: ")
    node = cluster.node(BROKER)
    memory = [resident_mib(node["pid"])]
    start = time.monotonic()
    cluster.must("topic", "alter", "measured", "--allow-deletion", "--set", "cleanup.policy=compact",
                 "--set", "max.compaction.lag.ms=100")
    with ThreadPoolExecutor(1) as pool:
        during = pool.submit(latency, cluster)
        while compaction_state(directory).get("clean_end") != end:
            assert time.monotonic() - start < TIMEOUT_S, "compaction does not finish"
            memory.append(resident_mib(node["pid"]))
            span(0.5)
        seconds = time.monotonic() - start
    io = sum(metric(node, f"conclave_compaction_{kind}_bytes_total") for kind in ("read", "written"))
    context.add("without compaction: memory of the broker, MiB", memory[0])
    context.add_all({**during.result(), "memory of the broker, MiB": max(memory),
                     "compacted values, MiB/s": total_bytes(cluster) / seconds / MIB,
                     "read and written, MiB/s": io / seconds / MIB}, "during compaction: ")


def measure(context):
    for what, step in (("with kills", run_with_kills), ("without kills", measure_compactor)):
        print_message(f"compacting {what}")
        with started(context, controllers=1, brokers=1) as cluster:
            compacting.check_logs_often(cluster, brokers=1)
            step(cluster)

"""Measures how long a broker with a large log needs after kill -9 under load.

The part fills one broker, and kills it when at least 256 MiB were written after its last recovery
point. It drops the page cache (which needs root), starts the broker, and waits until the broker
accepts records. Then it checks the checksum of every batch."""

import contextlib
import glob
import json
import os
import re
import subprocess
import time

from conclave_cluster import CONCLAVE, run
from context import MIB
from manual_cluster import ManualCluster
from processes import output_of, print_message, running
from waiting import wait_until

TOPIC = "large"
PAST_RECOVERY_POINT = 256 << 20


def size_of(folder):
    return sum(os.path.getsize(os.path.join(folder, name)) for name in os.listdir(folder)
               if name.endswith(".log"))


def recovery_point(data):
    path = os.path.join(data, "recovery-points")
    if not os.path.exists(path):  # There is no file in the first minute.
        return ""
    with open(path, encoding="utf-8") as file:
        return file.read()


def kill_under_load(cluster, folder, size):
    """Returns the bytes that were written after the last recovery point."""
    broker = cluster.brokers[0]
    produce = [CONCLAVE, "--bootstrap", cluster.bootstrap, "bench", "produce", "--topic", TOPIC, "--no-verify"]
    print_message(f"writing {size // MIB:,} MiB, and waiting up to a minute for a recovery point")
    output_of(*produce, "--bytes", size)
    # The next recovery point is the end of the log at this moment.
    before = recovery_point(broker.dir)
    wait_until(lambda: recovery_point(broker.dir) != before, "the broker writes a recovery point", 180)
    at_checkpoint = size_of(folder)
    with running([*produce, "--bytes", 4 << 30], os.path.join(cluster.dir, "load.log")) as load:
        wait_until(lambda: size_of(folder) >= at_checkpoint + PAST_RECOVERY_POINT,
                   "256 MiB are written after the recovery point", 50)
        broker.kill()
        load.kill()
    return size_of(folder) - at_checkpoint


def accepts_records(cluster):
    result = run(CONCLAVE, "--bootstrap", cluster.bootstrap, "--timeout", 2, "produce", TOPIC, stdin="again\n")
    return result.returncode == 0


def check_batches(folder):
    for path in glob.glob(os.path.join(folder, "*.log")):
        with subprocess.Popen([CONCLAVE, "dump", "segment", path], stdout=subprocess.PIPE, text=True) as dump:
            for line in dump.stdout:
                assert json.loads(line)["crc_valid"], f"{path} has a damaged batch: {line}"
        assert dump.returncode == 0, f"{path} cannot be read"


def measure(context):
    with contextlib.closing(ManualCluster(brokers=1, controller_settings={})) as cluster:
        broker = cluster.brokers[0]
        folder = os.path.join(broker.dir, TOPIC + "-0")
        cluster.wait_until_healthy()
        cluster.json("topic", "create", TOPIC, "--partitions", 1, "--replicas", 1)
        past = kill_under_load(cluster, folder, context.amount(10 << 30, 128 * MIB))
        os.sync()
        with open("/proc/sys/vm/drop_caches", "w", encoding="ascii") as file:
            file.write("3\n")
        began = time.monotonic()
        broker.start()
        wait_until(lambda: accepts_records(cluster), "the broker accepts records again", 300)
        seconds = time.monotonic() - began
        open_ms, scanned = re.findall(r"opened \d+ logs in (\d+) ms after an unclean stop; checked (\d+) bytes",
                                      broker.log())[-1]
        check_batches(folder)
        context.add_all({"size of the log, MiB": size_of(folder) / MIB, "after the recovery point, MiB": past / MIB,
                         "scanned at the start, MiB": int(scanned) / MIB,
                         "until the logs are open, s": int(open_ms) / 1000, "until it accepts records, s": seconds})

"""Measures what a load uses of the machine, and derives what has limited it."""

import os
import time
from typing import NamedTuple

import machine
from comparison import volumes
from processes import cpu_seconds

# A resource counts as the limit from this share of its capacity on.
FULL = 0.85
# A load has kept its fixed rate if this share of its records was acknowledged.
RATE_KEPT = 0.95


class Counters(NamedTuple):
    seconds: float
    broker_cpu: float
    client_cpu: float
    machine_ticks: tuple
    # Each disk has its writes, its written bytes, and its busy seconds.
    disks: list


def read_counters(broker_pids, client_pid, data_dirs):
    one_of_each_disk = {os.stat(directory).st_dev: directory for directory in data_dirs}
    return Counters(time.monotonic(), sum(map(cpu_seconds, broker_pids)), cpu_seconds(client_pid),
                    machine.cpu_ticks(), [machine.disk_counters(it) for it in one_of_each_disk.values()])


def figures_of(output, before, after, on_volumes):
    """Combines the output of the client with the counters before and after its measurement."""
    seconds = after.seconds - before.seconds
    broker_cores = (after.broker_cpu - before.broker_cpu) / seconds
    # These are the rates of each disk, in the order of its counters.
    disks = [[(new - old) / seconds for old, new in zip(*pair)] for pair in zip(before.disks, after.disks)]
    records_s, bytes_s = output["records"] / output["seconds"], output["bytes"] / output["seconds"]
    return {
        **{name: value for name, value in output.items() if name.endswith("_ms")},
        "records_s": records_s, "mb_s": bytes_s / 1e6,
        "cpu_ms_per_record": 1000 * broker_cores / records_s, "cpu_s_per_gb": 1e9 * broker_cores / bytes_s,
        "broker_cores": broker_cores, "client_cores": (after.client_cpu - before.client_cpu) / seconds,
        "cpu_busy": machine.shares(before.machine_ticks, after.machine_ticks)[1],
        # The kernel delays the writes of a limited volume before they reach it, so it never looks busy.
        "disk_busy": max(max(writes / volumes.WRITES_PER_S, written / volumes.BYTES_PER_S) if on_volumes else busy
                         for writes, written, busy in disks),
        "disk_writes_s": sum(disk[0] for disk in disks) / 3,
        "disk_bytes_per_byte": sum(disk[1] for disk in disks) / 3 / bytes_s,
    }


def limit_of(figures, rate):
    """Returns what has limited a load. `rate` is its fixed rate, or 0."""
    if max(figures["cpu_busy"], figures["disk_busy"]) < FULL:
        # If nothing is full, the client has waited for answers instead of sending more requests.
        return "fixed rate" if rate and figures["records_s"] >= RATE_KEPT * rate else "client (waits)"
    if figures["disk_busy"] > figures["cpu_busy"]:
        return "disk"
    return "client (CPU)" if figures["client_cores"] > figures["broker_cores"] else "CPU"

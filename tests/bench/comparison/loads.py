"""Defines the rows of the comparison: the loads, their variants, and the aims."""

from typing import NamedTuple

from tables import KAFKA

# The small replicated record without Conclave has the rate and the size of the load `quiet`.
QUIET_RATE = 1000
MANY_SHARDS = 8


class Load(NamedTuple):
    text: str
    # These are the options of client/load.go.
    options: str
    # The report shows these figures. The chart shows the first one.
    figures: tuple
    # The records a second of all producers; 0 means as many as possible.
    rate: int = 0


_THROUGHPUT = ("mb_s", "cpu_s_per_gb")
LOADS = {
    "quiet": Load("1,000 records a second", "-linger 0 -consumers 1",
                  ("ack_p50_ms", "ack_p99_ms", "cpu_ms_per_record"), QUIET_RATE),
    "services": Load("50 small producers", "-producers 50 -partitions 100 -keyed -size 300 -consumers 1",
                     ("ack_p50_ms", "ack_p99_ms", "cpu_ms_per_record"), 5000),
    "fan-out": Load("30 consumers", "-linger 0 -consumers 30", ("delivery_p50_ms", "cpu_ms_per_record"), 500),
    "default-batches": Load("batches of 16 KiB", "-producers 4", _THROUGHPUT),
    "keyed": Load("keys over 100 partitions", "-producers 4 -partitions 100 -keyed", _THROUGHPUT),
    "large-batches": Load("batches of 512 KiB", "-batch 524288", _THROUGHPUT),
    "reread": Load("reading stored records", "-batch 524288 -reread 300000", _THROUGHPUT),
}

EVERYDAY_LOADS = tuple(LOADS)
# trouble.py makes the faults.
TROUBLES = {"no-trouble": "200 records a second", "disk-stalls": "every 2 s, another disk stalls for 300 ms; with `quorum`",
            "slow-disk": "one disk has allowed 50 writes a second for 25 s",
            "slow-broker": "one broker has been paused for 300 of every 500 ms for 25 s"}
LOADS |= {name: Load(text, "-linger 0 -keyed -consumers 1", ("ack_p99_ms", "ack_p50_ms"), 200) for name, text in TROUBLES.items()}

FIGURES = {
    "ack_p50_ms": "acknowledgement p50, ms",
    "ack_p99_ms": "acknowledgement p99, ms",
    "delivery_p50_ms": "delivery p50, ms",
    "mb_s": "MB/s",
    "cpu_ms_per_record": "CPU of the brokers, ms for a record",
    "cpu_s_per_gb": "CPU of the brokers, s for a GB",
    "disk_bytes_per_byte": "bytes to the disk for each byte",
}
HIGHER_IS_BETTER = ("mb_s",)

# Each variant has a title and its loads.
VARIANTS = {
    "plain": ("One disk, plain text", EVERYDAY_LOADS),
    "shards": (f"Conclave with {MANY_SHARDS} shards", ("quiet", "services", "default-batches")),
    "volumes": ("Limited volumes", ("quiet", "keyed", "large-batches")),
    "trouble": ("While one part is slow", tuple(TROUBLES)),
    "tls": ("TLS on all connections", ("quiet", "default-batches", "reread")),
}

# This system only sends the messages and makes the syncs of the load `quiet`.
BARE_GRPC = "gRPC streams"
# Each aim is a ratio of Conclave's figure to that of another system.
AIMS = {
    ("trouble", "disk-stalls", "ack_p99_ms"): (1.5, KAFKA),
    ("trouble", "slow-disk", "ack_p99_ms"): (1.5, KAFKA),
    ("trouble", "slow-broker", "ack_p99_ms"): (0.1, KAFKA),
    ("volumes", "quiet", "ack_p50_ms"): (1.3, BARE_GRPC),
    ("plain", "quiet", "cpu_ms_per_record"): (1.4, BARE_GRPC),
    ("plain", "keyed", "mb_s"): (1, KAFKA),
    ("volumes", "keyed", "mb_s"): (1, KAFKA),
    ("plain", "services", "ack_p50_ms"): (0.25, KAFKA),
}
# The part `slow-disk` measures the p99 with 1,000 partitions. This is its aim, in syncs.
MANY_PARTITIONS_AIM = 6


def select_rows(loads=None, variants=None, only_aims=False):
    """Returns the pairs of a variant and a load that pass all the given filters."""
    return [(variant, load) for variant, (_, names) in VARIANTS.items() for load in names
            if (not loads or load in loads) and (not variants or variant in variants)
            and (not only_aims or any(aim[:2] == (variant, load) for aim in AIMS))]


def figure_name(variant, load, figure=""):
    return f"{variant}/{load}/{figure}"

"""Writes the report of a run in Markdown: all targets, and all measured values."""

import statistics

HOW = """\
**Rounds.** A run measures all parts several times, in rounds, so that other work on the machine
affects all of them. Ratios are calculated within a round. The tables show the median of all rounds;
the spread is the minimum and the maximum. Before each burst, the benchmark syncs what was written
before, and touches as much memory as the burst needs. Otherwise the first write to each page costs
ten times more on hosts that reclaim free pages.

**Latency.** At a fixed rate, latency counts from the moment when a record was due to be sent. A
server that stalls is therefore charged for all records that had to wait. With one record in flight,
latency counts from sending. "Produced to consumed" is compared with the acknowledgements of the same
run (`ack_beside_consumer`), which the consumer slows down.

| part | amount |
| --- | --- |
| throughput | 512 MiB of values per burst; 5 million records of 100 bytes |
| latency | 10,000 records at 1,000 per second, or 5,000 with one in flight, after 1,000 for warming up |
| killed leaders | 4 per round, at 1,200 records per second on 6 partitions; `other_gap_ms` is the longest pause that no kill caused |
| stopped follower | 1 GiB |
| idle cluster | 20 seconds without topics |
| groups | 6 members join 24 partitions one after the other, commit 500 times each, and leave |

A quick run uses smaller amounts.

**Ceilings** show what this machine can do. `tests/bench/ceilings` measures them with a client and a
server that exchange raw buffers with gRPC:

| ceiling | what it measures |
| --- | --- |
| ECHO | the time of a call that returns its 100 bytes, one call at a time |
| APPEND | calls of 256 KiB, 8 in flight; the server calculates a CRC-32C, writes them to a file without a sync, and answers |
| PULL | a stream of 256 KiB slices of a mapped file |
| SYNC3 | three writers, each with its own file and a sync every 16 MiB; a third of their total |

**Conclave** runs as three controllers and three brokers, or one of each for a single copy. All are
separate processes with default settings. One producer with default settings sends uncompressed
records of 1 KiB to 6 partitions, in requests of 1 MiB with batches of 512 KiB. "256 KiB requests"
have one batch each. `conclave bench` reads everything back and compares count, offsets, order and
content before it prints the result of a producer. The burst at a stopped follower is an exception.

**NATS JetStream**: one or three servers with file storage. It acknowledges after one server, or a majority,
has written the message. It syncs every two minutes. One producer has 4,000 messages in flight, on one
stream or on six; the better result counts.

**Redis Streams**: one server without replicas, and pipelined XADD with 4,000 entries in flight.
`everysec` acknowledges before the sync, `always` after it. The clients for NATS and Redis are small
C++ programs that write the protocols to a socket (`tests/bench/peers`).

**Kafka**: three brokers and three controllers (KRaft) with Kafka's default settings, heap (1 GiB) and
garbage collector; `acks=all`, `min.insync.replicas=2`, no sync, six partitions with three replicas.
Kafka's `ProducerPerformance` sends the records. For throughput it has `batch.size` 512 KiB,
`max.request.size` 1 MiB and `linger.ms` 5, and the second of two bursts counts. For latency it has
`linger.ms` 0, and 30,000 records at 1,000 per second count, after 10,000 for warming up. The tool
measures from sending, in whole milliseconds. Seven Java processes share two processors here; on a
larger machine Kafka is faster.
"""


# Name, number of copies, meaning of an acknowledgement, and the names of the throughput and latency
# values.
SIDE_BY_SIDE = [
    ("Conclave (default: `flush.policy=fsync`)", "3", "synced by all in-sync replicas",
     "conclave.produce_rf3_fsync_1m_mb", "conclave.ack_fsync_1000_p50_us"),
    ("Conclave, `flush.policy=replicated`", "3", "in the logs of all in-sync replicas",
     "conclave.produce_rf3_replicated_1m_mb", "conclave.ack_replicated_1000_p50_us"),
    ("Conclave", "1", "in the log of the broker", "conclave.produce_rf1_1m_mb", None),
    ("NATS R3, 1 stream", "3", "written by a majority", "nats.produce_r3_1_streams_mb",
     "nats.ack_r3_1_streams_1000_p50_us"),
    ("NATS R3, 6 streams", "3", "written by a majority", "nats.produce_r3_6_streams_mb",
     "nats.ack_r3_6_streams_1000_p50_us"),
    ("NATS R1", "1", "written", "nats.produce_r1_mb", None),
    ("Redis, everysec", "1", "in memory", "redis.produce_everysec_mb",
     "redis.ack_everysec_1000_p50_us"),
    ("Redis, always", "1", "synced", "redis.produce_always_mb", "redis.ack_always_1000_p50_us"),
    ("Kafka", "3", "in the logs of all in-sync replicas", "kafka.produce_rf3_mb", "kafka.ack_1000_p50_us"),
]


def _number(value):
    if value is None:
        return "-"
    if abs(value) >= 1000:
        return f"{value:,.0f}"
    return f"{value:.3g}" if abs(value) < 100 else f"{value:.0f}"


def _row(*cells):
    return "| " + " | ".join(cells) + " |"


def _took(seconds):
    return f"{seconds / 60:.0f} minutes" if seconds >= 100 else f"{seconds:.0f} s"


def _targets(lines, notes):
    out = [_row("target", "required", "measured", "spread", "met"), _row(*["---"] * 5)]
    group = None
    for line in lines:
        if line["group"] != group:
            group = line["group"]
            out.append(_row(f"**{group}**", "", "", "", ""))
        unit = f" {line['unit']}" if line["unit"] else ""
        sign = "≥" if line["sense"] == ">=" else "≤"
        spread = "" if line["median"] is None else (
            f"{_number(line['least'])} to {_number(line['most'])} ({len(line['values'])})")
        met = {True: "yes", False: "**no**", None: "not measured"}[line["met"]]
        out.append(_row(line["target"], f"{sign} {_number(line['bound'])}{unit}",
                        _number(line["median"]) + (unit if line["median"] is not None else ""),
                        spread, met))
    if notes:
        out += ["", "Notes:", ""]
        out += [f"- {what}: {why}" for what, why in sorted(notes.items())]
    return out


def _figures(figures):
    out = [_row("value", "median", "minimum", "maximum", "count"), _row(*["---"] * 5)]
    for name, measured in sorted(figures.items()):
        values = [v for _, v in measured]
        out.append(_row(f"`{name}`", _number(statistics.median(values)), _number(min(values)),
                        _number(max(values)), str(len(values))))
    return out


def _with_versions(lines, machine):
    """Adds the version of each peer to its name in the rows of a table."""
    for name in ("Kafka", "NATS", "Redis"):
        if machine.get(name):
            lines = [line.replace(name, f"{name} {machine[name]}") for line in lines]
    return lines


def _side_by_side(figures):
    out = [_row("log", "copies", "acknowledged means", "MB/s", "ack p50 at 1,000/s"),
           _row(*["---"] * 5)]

    def median(name, scale=1.0):
        values = [v * scale for _, v in figures.get(name, [])]
        return statistics.median(values) if values else None

    for what, copies, meaning, throughput, latency in SIDE_BY_SIDE:
        p50 = median(latency, 1e-3)
        out.append(_row(what, copies, meaning, _number(median(throughput)),
                        "-" if p50 is None else f"{_number(p50)} ms"))
    return out


def _noise(shares):
    out = [_row("round", "taken by the host", "busy"), _row(*["---"] * 3)]
    # In JSON the numbers of the rounds are strings.
    for number, parts in sorted((int(n), parts) for n, parts in shares.items()):
        steal = [s["steal_percent"] for s in parts.values()]
        busy = [s["busy_percent"] for s in parts.values()]
        out.append(_row(str(number + 1),
                        f"{min(steal):.1f} to {max(steal):.1f} % "
                        f"(median {statistics.median(steal):.1f})",
                        f"{statistics.median(busy):.0f} %"))
    return out


def page(run, for_docs=True):
    """Returns the report in Markdown.

    `run` is the result of tests/bench/run. With `for_docs`, the report contains all targets, also
    those that were not measured, and the plot.
    """
    lines = run["targets"]
    met = sum(line["met"] is True for line in lines)
    missed = sum(line["met"] is False for line in lines)
    out = ["# Benchmarks", ""]
    if for_docs:
        out += ["How fast Conclave is on one machine, compared with the limits of the machine and with "
                "other logs, and how to measure it yourself.", ""]
    if run["quick"]:
        out += ["**This was a quick run: one short round. It shows that everything can be measured, "
                "but its speeds mean little.**", ""]
    out += [f"{met} targets met, {missed} missed, {len(lines) - met - missed} not measured."]
    if for_docs:
        out += ["", "![Each target and its measured median](benchmarks.svg)"]
    out += ["", "## Comparison", "",
            "One producer with default settings sends records of 1 KiB; - means not measured. All "
            "processes and clients share this machine, which slows Kafka's seven Java processes down "
            "the most. Kafka was not warmed up, so its figures here are far too poor; the README "
            "compares with a warm Kafka.", ""]
    out += _with_versions(_side_by_side(run["figures"]), run["machine"])
    out += ["", "## Targets", ""]
    shown = [line for line in lines if for_docs or line["met"] is not None]
    out += _with_versions(_targets(shown, run["notes"]), run["machine"])
    out += ["", "[performance.md](performance.md#open-targets) explains why targets are missed."]
    out += ["", "## How to measure", "", "```",
            "apt-get install redis-server                  # only for the comparison",
            "go install github.com/nats-io/nats-server/v2@v2.15.3   # the same",
            "tests/bench/run --docs --json benchmarks.json # five rounds, on a quiet machine; writes "
            "this page",
            "tests/bench/run --quick                       # one short round",
            "tests/bench/run --only ceilings,produce       # some parts",
            "tests/bench/run --docs --from benchmarks.json # writes the page of an earlier run",
            "tests/bench/run --kafka kafka/libs            # with Kafka, from the jars of a release",
            "```", ""]
    out += ["## How it was measured", "", HOW]
    out += ["## The machine", ""]
    out += [f"- {what}: {value}" for what, value in run["machine"].items() if value]
    out += [f"- rounds: {run['rounds']}, in {_took(run['seconds'])}", ""]
    out += ["Processor time that the host of this virtual machine took for others:", ""]
    out += _noise(run["shares"])
    out += ["", "## All values", "",
            "`_mb` are millions of bytes of values per second, `_us` are microseconds.", ""]
    out += _figures(run["figures"])
    out += [""]
    return "\n".join(out)

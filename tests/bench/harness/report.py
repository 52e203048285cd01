"""Writes the report of a run for the terminal, and as the page docs/benchmarks.md."""

from comparison import chart
from comparison import report as comparison
from parts import COMPARISON, GROUPS, QUEUES
from processes import ProgramFailed
from tables import cell, compared, table
from versions import BEFORE, CURRENT

_INTRODUCTION = """\
# Benchmarks
<!-- `tests/bench/run --docs` writes this page. -->
This page compares Conclave with a warm Kafka. Both get the same loads from the same client (franz-go), \
with three replicas and `acks=all`. **Conclave syncs every record before it acknowledges it, and Kafka does not.** \
All servers and the client share one machine.

![Latency and throughput of Conclave and Kafka for each load](benchmarks.svg)

Each cell has the median of the rounds, and then the lowest and the highest value. Ratios are calculated within \
each round, so they can differ from the quotient of two columns. If the range of a ratio includes 1, the run shows \
no difference. Tables that were measured at different times, such as those with and without TLS, cannot be \
compared with each other. [tests/bench/README.md](../tests/bench/README.md) describes the loads and \
the method, and how to measure your own machine."""

_QUEUES = """\
Workers accept jobs of 100 bytes while a producer sends them ([the loads](../tests/bench/README.md#queues)). \
Conclave syncs jobs and acknowledgements before it confirms them, and Kafka does not. RabbitMQ has a quorum queue \
and its own client; it syncs, but does not confirm acknowledgements. The aims are twice Kafka's rate, and half its \
time until the delivery.

"""

# Each log has its name, the meaning of its acknowledgement, and the names of its throughput and latency.
_OTHER_LOGS = [
    ("Conclave", "synced by three replicas", "conclave.produce_rf3_fsync_1m_mb", "conclave.ack_fsync_1000_p50_us"),
    ("Conclave, `flush.policy=replicated`", "written by three replicas", "conclave.produce_rf3_replicated_1m_mb",
     "conclave.ack_replicated_1000_p50_us"),
    ("NATS, 1 stream", "written by two of three replicas", "nats.produce_r3_1_streams_mb",
     "nats.ack_r3_1_streams_1000_p50_us"),
    ("NATS, 6 streams", "written by two of three replicas", "nats.produce_r3_6_streams_mb",
     "nats.ack_r3_6_streams_1000_p50_us"),
    ("Redis, `everysec`", "in the memory of one server", "redis.produce_everysec_mb", "redis.ack_everysec_1000_p50_us"),
    ("Redis, `always`", "synced by one server", "redis.produce_always_mb", "redis.ack_always_1000_p50_us"),
]


def _native_sections(figures):
    native = {name: systems[CURRENT] for part in GROUPS["native"] for name, systems in figures.get(part, {}).items()
              if CURRENT in systems}
    logs = [{"log, with its own client": log, "acknowledged means": meaning, "MB/s": cell(native.get(throughput)),
             "acknowledgement p50 at 1,000 records a second, µs": cell(native.get(latency))}
            for log, meaning, throughput, latency in _OTHER_LOGS if throughput in native]
    return [("Other logs", table(logs) if "nats" in figures or "redis" in figures else "")]


def _part_table(part, figures):
    rows = [{"figure": name, **compared(systems)} for name, systems in figures.items()]
    if part in ("ceilings", "nats", "redis"):
        rows = [{"figure": row["figure"], "value": row[CURRENT]} for row in rows]
    return table(rows)


def _text(run, figures, for_docs):
    sections = [*comparison.sections(figures.get(COMPARISON, {}), figures.get("slow-disk", {}), with_usage=not for_docs),
                *_native_sections(figures)]
    if not for_docs:
        sections += [(part, _part_table(part, of_part)) for part, of_part in figures.items() if part != COMPARISON]
    elif QUEUES in figures:
        sections.append(("Queues", _QUEUES + _part_table(QUEUES, figures[QUEUES])))
    facts = [f"- {name}: {value}" for name, value in run["machine"].items() if value]
    notes = [f"- {part}: {note}" for part, of_part in run["notes"].items() for note in of_part]
    sections.append(("The run", "\n".join(facts + notes)))
    return "\n\n".join(f"## {title}\n{body}" for title, body in sections if body) + "\n"


def for_terminal(run):
    return _text(run, run["figures"], for_docs=False)


def for_docs(run):
    """Returns the page and its chart. Both describe only the present version."""
    figures = {part: {name: {system: values for system, values in systems.items() if system != BEFORE}
                      for name, systems in of_part.items()} for part, of_part in run["figures"].items()}
    footnote = (f"Medians with the same client, three replicas and acks=all. All servers and the client share "
                f"{run['machine']['cpu'].split()[0]} cores. Each row has its own scale.")
    drawing = chart.svg(figures.get(COMPARISON, {}), run["machine"].get("Kafka"), footnote)
    if drawing is None:
        raise ProgramFailed("--docs needs a run in which the comparison has measured both Conclave and Kafka")
    return f"{_INTRODUCTION}\n\n{_text(run, figures, for_docs=True)}", drawing

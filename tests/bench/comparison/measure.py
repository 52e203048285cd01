"""Puts the same loads on Conclave and on a warm Kafka, in turns.

The variants are measured one after the other, so that few clusters exist at a time. Kafka is paused
outside its turns. Conclave keeps running, because it uses about 1 % of a core without topics, and
a restart would make it allocate its journal again during the measurement."""

import contextlib
import functools
import time
from pathlib import Path

from comparison import systems, trouble, usage, volumes
from comparison.loads import BARE_GRPC, FIGURES, HIGHER_IS_BETTER, LOADS, MANY_SHARDS, QUIET_RATE, figure_name
from context import RECORD, in_turns
from kafka import Kafka
from processes import print_message, run_json
from tables import KAFKA, number
from versions import CURRENT
from warm_up import warm_up

# The report has these names for the small replicated record without Conclave.
BARE = {"sockets": [], BARE_GRPC: ["--grpc"]}
# The loads of one pass of the warm-up share this time.
PASS_SECONDS = 40
# A load without a fixed rate puts about this much into the page cache of three brokers.
BURST_MIB = 3072


def _client_options(context, load, seconds):
    """Returns the options for a load that is measured for `seconds` after a short start."""
    return [*load.options.split(), "-rate", load.rate, "-duration", f"{seconds}s",
            "-warm-up", context.amount("3s", "1s")]


def _start_warm_kafka(context, stack, names, tls=False):
    """Returns a paused cluster that is warm for the loads with these names."""
    kafka = Kafka(context, stack, tls)

    def run_pass():
        costs = []
        for load in (LOADS[name] for name in names):
            options = _client_options(context, load, context.amount(PASS_SECONDS / len(names), 1))
            figures = systems.measure_load(systems.of_kafka(kafka), [*options, "-warm-up", "1s"])
            main = load.figures[0]
            costs += [figures[main] ** (-1 if main in HIGHER_IS_BETTER else 1), figures["cpu_s_per_gb"]]
        return costs

    context.note(warm_up(KAFKA + " with TLS" * tls, kafka.broker_pids, run_pass, 60 * context.options.warm_up))
    return kafka


def _start_conclaves(context, stack, variant, disks):
    """Returns the system of each version."""
    started = {}
    for version in context.versions.names:
        print_message(f"starting Conclave for the variant {variant}" + f" ({version})" * (version != CURRENT))
        context.versions.select(version)
        started[version] = systems.of_conclave(systems.start_conclave(
            context, stack, [f"broker.threads = {MANY_SHARDS}"] if variant == "shards" else [],
            secure=variant == "tls", places=[disk / f"{variant}-{version}" for disk in disks]))
        # This load lets the brokers allocate their journals, which takes long on a limited volume.
        systems.measure_load(started[version], _client_options(context, LOADS["keyed"], 10 if disks else 3))
    context.versions.select(CURRENT)
    return started


def _measure_bare(context, variant, directories):
    """Measures the messages and syncs of the load `quiet` without Conclave."""
    records = context.amount(5, 1) * QUIET_RATE
    for name, options in BARE.items():
        with context.attempt(f"The small replicated record over {name}"):
            output = run_json(context.program("tests/bench/ceilings/ceilings"), "replicate", *options,
                              "--dirs", *directories, "--size", RECORD, "--rate", QUIET_RATE,
                              "--warm-up", QUIET_RATE, "--messages", records)
            times = output["latency_us"]
            context.add_all({"ack_p50_ms": times["p50"] / 1000, "ack_p99_ms": times["p99"] / 1000,
                             "cpu_ms_per_record": 1000 * output["cpu_seconds"] / records},
                            figure_name(variant, "quiet"), name)


def _measure_turn(context, variant, name, label, system):
    """Measures one load on one system, and returns the result in words."""
    load, on_volumes = LOADS[name], variant == "volumes"
    fills_disk = not load.rate and on_volumes
    options = _client_options(context, load, context.amount(15, 3) if fills_disk else context.amount(7, 2))
    if not load.rate and not on_volumes:
        context.settle(BURST_MIB)
    if variant == "trouble":
        warm_up_s = trouble.BEGINS_AFTER_S + (25 if name.startswith("slow-") else 2)
        options += ["-warm-up", f"{warm_up_s}s", "-duration", context.amount("12s", "4s")]
        system = system._replace(turn=functools.partial(trouble.turn, name, system))
    # Kafka must first fill the page cache, or it would seem faster than its disk.
    figures = systems.measure_load(system, options + ["-warm-up", "5s"] * fills_disk, on_volumes)
    context.add_all(figures, figure_name(variant, name), label)
    return (f"{FIGURES[load.figures[0]]}: {number(figures[load.figures[0]])}; "
            f"limited by {usage.limit_of(figures, load.rate)}")


def _measure_rounds(context, rounds, rows, systems_of, disks):
    """`systems_of` has the systems of each variant by their names."""
    turns = {name: [(variant, *system) for variant, load in rows if load == name
                    for system in systems_of[variant].items()] for _, name in rows}
    begun, done, total = time.monotonic(), 0, rounds * sum(map(len, turns.values()))
    for context.round in range(rounds):
        for name, of_load in turns.items():
            for variant, label, system in in_turns(of_load, context.round):
                done += 1
                with context.attempt(f"The load {name} ({variant}, {label}, round {context.round + 1})"):
                    result = _measure_turn(context, variant, name, label, system)
                    left = (time.monotonic() - begun) / done * (total - done) / 60
                    print_message(f"[{done}/{total}, {left:.0f} min left in this step] "
                                  f"{variant}, {name}, {label}: {result}")
            for variant in ("plain", "volumes"):
                if name == "quiet" and (variant, name) in rows:
                    _measure_bare(context, variant, disks or [context.directory] * 3)


def _measure_variants(context, rounds, rows, kafka):
    """Measures rows whose variants can share the cluster `kafka` as it is. `kafka` may be None."""
    variants = list(dict.fromkeys(variant for variant, _ in rows))
    with contextlib.ExitStack() as stack:
        disks = []
        if {"volumes", "trouble"} & set(variants):
            directory = Path(stack.enter_context(
                trouble.volume_directory() if "trouble" in variants else context.scratch("volumes")))
            disks = [volumes.mount(stack, directory / f"disk-{broker}") for broker in (1, 2, 3)]
            if kafka:
                kafka.move_data([disk / KAFKA for disk in disks])
        systems_of = {variant: _start_conclaves(context, stack, variant, disks) for variant in variants}
        for variant in variants:
            if kafka and variant != "shards":
                systems_of[variant][KAFKA] = systems.of_kafka(kafka)
        _measure_rounds(context, rounds, rows, systems_of, disks)


def measure(context, rounds):
    def rows_of(*variants):
        return [row for row in context.options.rows if row[0] in variants]

    if rows_of("volumes", "trouble"):
        volumes.check_possible()
    systems.client_program()
    # A cluster of Kafka may serve several steps. Volumes come last, because Kafka cannot leave them.
    for tls, steps in ((False, [rows_of("plain", "shards"), rows_of("volumes")]), (False, [rows_of("trouble")]),
                       (True, [rows_of("tls")])):
        names = list(dict.fromkeys("quiet" if variant == "trouble" else name
                                   for rows in steps for variant, name in rows if variant != "shards"))
        with context.attempt("The comparison" + " with TLS" * tls), contextlib.ExitStack() as stack:
            kafka = _start_warm_kafka(context, stack, names, tls) if names and context.options.kafka else None
            for rows in filter(None, steps):
                with context.attempt(f"The variant {rows[0][0]}"):
                    _measure_variants(context, rounds, rows, kafka)

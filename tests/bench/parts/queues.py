"""Compares the share groups of Conclave and Kafka under the same client, and RabbitMQ's quorum queues
under the same loads. tests/bench/README.md describes the loads."""

import contextlib
from typing import NamedTuple

import install
from comparison import systems, usage
from context import in_turns
from kafka import Kafka
from processes import print_message
from rabbitmq import RabbitMq
from tables import KAFKA, RABBITMQ, number
from warm_up import warm_up


class _Load(NamedTuple):
    options: str
    # RabbitMQ's client does not have these options.
    kafka_options: str
    # The jobs a second; 0 means as many as the workers accept.
    rate: int = 0


_LOADS = {
    "bulk": _Load("-workers 3 -take 500 -backlog 20000", "-partitions 3"),
    "single": _Load("-workers 16 -take 1 -backlog 2000", "-partitions 1"),
    "steady": _Load("-workers 4 -take 500", "-partitions 1 -linger 0", 1000),
}


def _run(label, system, load, seconds):
    options = f"{load.options} {load.kafka_options * (label != RABBITMQ)} -size 100 -rate {load.rate}"
    return systems.measure_load(system, [*options.split(), "-warm-up", "2s", "-duration", f"{seconds}s"])


def _start_warm_kafka(context, stack):
    kafka = systems.of_kafka(Kafka(context, stack))

    def run_pass():
        return [_run(KAFKA, kafka, load, context.amount(12, 2))["cpu_ms_per_record"] for load in _LOADS.values()]

    context.note(warm_up(KAFKA, kafka.broker_pids, run_pass, 60 * context.options.warm_up))
    return kafka


def _measure_turn(context, name, label, system):
    load = _LOADS[name]
    figures = context.keep(f"{name} on {label}", _run(label, system, load, context.amount(5, 2)))
    shown = ({f"from produce to delivery, {it}, ms": figures[f"delivery_{it}_ms"] for it in ("p50", "p99")}
             if load.rate else {"accepted jobs a second": figures["records_s"]})
    shown["CPU of the brokers, µs for a job"] = 1000 * figures["cpu_ms_per_record"]
    context.add_all(shown, f"`{name}`: ", label)
    print_message(f"round {context.round + 1}, {name}, {label}:", *(f"{key}: {number(it)};" for key, it in shown.items()),
                  f"limited by {usage.limit_of(figures, load.rate)}")


def measure(context, rounds):
    with contextlib.ExitStack() as stack:
        started = {}
        if context.options.kafka:
            with context.attempt("The start of RabbitMQ"):
                started[RABBITMQ] = systems.of_rabbitmq(RabbitMq(context, stack))
                context.note(f"The version of RabbitMQ was {install.RABBITMQ}.")
            started[KAFKA] = _start_warm_kafka(context, stack)
        for version in context.versions.names:
            context.versions.select(version)
            # An older version may have no share groups.
            with context.attempt(f"The first load ({version})"):
                conclave = systems.of_conclave(systems.start_conclave(context, stack))
                # This load lets the brokers allocate their journals, and create the topic of the coordinators.
                _run(version, conclave, _LOADS["bulk"], 2)
                started[version] = conclave
        for context.round in range(rounds):
            for name in _LOADS:
                for label in in_turns(started, context.round):
                    with context.attempt(f"The load {name} ({label}, round {context.round + 1})"):
                        _measure_turn(context, name, label, started[label])

"""Compares the transactions of Conclave and Kafka under the same Java client with default settings.

One producer commits transactions of 10 records over 3 partitions, one after the other, while a
read_committed consumer reads them. The client first measures their rate. It then measures the time
from the call of commitTransaction(), after all records were acknowledged, until the consumer has them.

Each system has one controller and three brokers, and partitions have three replicas. Conclave syncs
every write; Kafka does not."""

import contextlib
import time
from pathlib import Path

from cluster import started
from context import in_turns
from kafka import Kafka, java
from processes import print_message, run_json
from tables import KAFKA
from warm_up import warm_up

CLIENT = Path(__file__).with_name("Transactions.java")


def measure(context, rounds):
    def run_client(bootstrap, turn=contextlib.nullcontext):
        with turn():
            return run_json(*java(CLIENT, bootstrap, f"transactions-{time.time_ns()}", context.amount(6, 2)))

    with contextlib.ExitStack() as stack:
        systems = {}
        if context.options.kafka:
            kafka = Kafka(context, stack)
            systems[KAFKA] = kafka.bootstrap, kafka.resumed
            context.note(warm_up(KAFKA, kafka.broker_pids, lambda: [1 / run_client(*systems[KAFKA])["per_second"]],
                                 60 * context.options.warm_up))
        for version in context.versions.names:
            context.versions.select(version)
            systems[version] = (stack.enter_context(started(context, controllers=1)).description["kafka_bootstrap"],)
        for context.round in range(rounds):
            for name in in_turns(systems, context.round):
                output = run_client(*systems[name])
                print_message(f"round {context.round + 1} of {rounds}, {name}: {output['per_second']:.0f} a second")
                context.add_all({"transactions a second": output["per_second"],
                                 "from the commit to the consumer: p50, ms": output["p50_ms"],
                                 "from the commit to the consumer: p99, ms": output["p99_ms"]}, system=name)

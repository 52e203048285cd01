"""Measures how well a broker uses several cores.

speedup: Producers send prepared gzip batches to one broker with 24 partitions. The broker has one
thread and two threads in turns.

shares: Three brokers with eight threads each serve 16 clients: producers and consumers, with gRPC
and with Kafka's protocol. Topics have three replicas. The result is the share of each thread in the
CPU time of one broker, so this part needs no large machine."""

import contextlib
import os
import random
import re
import subprocess
import time

from cluster import started
from context import RECORD, in_turns
from kafka_format import Record, encode_batch
from parts import cheap_client
from processes import check_alive, cpu_seconds, running, thread_seconds
from waiting import span

PARTITIONS = 24
WARM_UP_S = 2
# Each protocol has this many producers, and as many consumers.
CLIENTS = 4
# Each producer of shares() sends this many records a second.
RATE = 4000
GZIP_RECORDS = 512
# This is about the default batch.size of Kafka's producer.
PLAIN_RECORDS = 16
# The number of these threads grows with broker.threads.
SPREAD = re.compile(r"(shard|router|kafka|background|read|files|sync)-.*|tcp-poll|grpc-poller")


def prepared_batch(count, codec):
    """Returns a batch of records that gzip shrinks to about a tenth, like the lines of a log."""
    choices = random.Random(1)
    words = [choices.randbytes(8).hex().encode() for _ in range(32)]
    now = int(time.time() * 1000)
    return encode_batch([Record(timestamp=now, key=None, value=b"".join(choices.choices(words, k=RECORD // 16)))
                         for _ in range(count)], codec=codec)


def partitions_by_leader(brokers, topic):
    """Returns the partitions of a topic by the Kafka address of their leader."""
    addresses = {node["name"]: node["kafka"] for node in brokers.nodes()}
    led = {}
    for number, partition in enumerate(brokers.partitions(topic)):
        led.setdefault(addresses[f"broker-{partition['leader']}"], []).append(number)
    return led


def gzip_rate(context, threads, batch, seconds):
    """Returns the MB of uncompressed records that a broker acknowledges in a second."""
    with started(context, controllers=1, brokers=1) as broker:
        broker.restart_with("broker", f"broker.threads = {threads}")
        broker.create("gzip", partitions=PARTITIONS, copies=1)
        (address, partitions), = partitions_by_leader(broker, "gzip").items()
        pid, = broker.pids("broker").values()
        producers = [cheap_client.Producer(address, "gzip", partitions[i::CLIENTS], batch, in_flight=4)
                     for i in range(CLIENTS)]

        def counters():
            return time.monotonic(), sum(it.batches for it in producers), cpu_seconds(pid), time.process_time()
        context.settle(1024)
        with cheap_client.running(producers):
            span(WARM_UP_S)
            before = counters()
            span(seconds)
            elapsed, batches, broker_cpu, own_cpu = (now - then for now, then in zip(counters(), before))
    rate = batches * GZIP_RECORDS * RECORD / 1e6 / elapsed
    context.add_all({"MB/s before compression": rate, "cores of the broker": broker_cpu / elapsed,
                     "cores of the client": own_cpu / elapsed}, f"broker.threads={threads}: ")
    return rate


def speedup(context):
    batch = prepared_batch(GZIP_RECORDS, "gzip")
    rates = {threads: gzip_rate(context, threads, batch, context.amount(10, 2))
             for threads in in_turns((1, 2), context.round)}
    context.add("two threads, times one (aim: at least 1.6)", rates[2] / rates[1])


def kafka_clients(brokers, rate):
    """Returns the connections of the producers, and those of the consumers."""
    brokers.create("kafka", partitions=PARTITIONS)
    batch = prepared_batch(PLAIN_RECORDS, "none")
    producers, consumers = [], []
    for address, partitions in partitions_by_leader(brokers, "kafka").items():
        for i in range(CLIENTS):
            producers.append(cheap_client.Producer(address, "kafka", partitions, batch, in_flight=4,
                                                   interval=PARTITIONS * PLAIN_RECORDS / rate))
            consumers.append(cheap_client.Consumer(address, "kafka", partitions[i::CLIENTS]))
    return producers, consumers


@contextlib.contextmanager
def grpc_clients(brokers, rate, seconds):
    """Runs the producers and consumers while the block runs, which may take `seconds`."""
    brokers.create("grpc", partitions=PARTITIONS)
    commands = [brokers.bench_command("latency", "--topic", "grpc", "--rate", rate, "--records",
                                      int(rate * (seconds + 60)), "--no-verify")] * CLIENTS
    for i in range(CLIENTS):
        partitions = (f"--partition={number}" for number in range(i, PARTITIONS, CLIENTS))
        commands.append(brokers.command("consume", "grpc", *partitions))
    log = os.path.join(brokers.context.directory, "clients.log")
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(running(command, log, stdout=subprocess.DEVNULL)) for command in commands]
        yield
        for client in clients:
            check_alive(client, log)


def add_shares(context, used):
    """`used` has the CPU seconds of each thread."""
    percents = {thread: 100 * seconds / sum(used.values()) for thread, seconds in used.items()}
    kinds = {}
    for (_, name), percent in percents.items():
        kinds.setdefault(re.sub(r"-[-\d]*$", "", name), []).append(percent)
    for kind, parts in sorted(kinds.items(), key=lambda entry: -sum(entry[1])):
        if sum(parts) >= 0.05:
            context.add_all({"together, %": sum(parts), "the largest, %": max(parts)}, f"{kind} threads: ")
    context.add("the largest thread, % (aim: at most 20)", max(percents.values()))
    context.add("threads that cannot be spread, % (aim: at most 5)",
                sum(percent for (_, name), percent in percents.items() if not SPREAD.fullmatch(name)))


def shares(context):
    duration = context.amount(10, 2)
    with started(context) as brokers:
        brokers.restart_with("broker", "broker.threads = 8")
        pid = brokers.pids("broker")["broker-1"]
        producers, consumers = kafka_clients(brokers, RATE)

        def counters():
            over_grpc = sum(partition["high_watermark"] for partition in brokers.partitions("grpc"))
            return (time.monotonic(), over_grpc,
                    *(PLAIN_RECORDS * sum(it.batches for it in side) for side in (producers, consumers)))
        with grpc_clients(brokers, RATE, WARM_UP_S + duration), \
                cheap_client.running(producers + consumers):
            span(WARM_UP_S)
            counted, before = counters(), thread_seconds(pid)
            span(duration)
            used = {thread: seconds - before.get(thread, 0) for thread, seconds in thread_seconds(pid).items()}
            elapsed, *records = (now - then for now, then in zip(counters(), counted))
    add_shares(context, used)
    names = ("produced with gRPC", "produced with Kafka's protocol", "consumed with Kafka's protocol")
    context.add_all({name: count / elapsed for name, count in zip(names, records)}, "records a second, ")

"""Lets every client read random logs, from random offsets and with both isolation levels.

A reader is a program with the bootstrap address as its argument. Each line of its input describes
one read of partition 0: the topic, the first and the last offset, the isolation level, and the
fetch limit in bytes. For each read, it prints one line with OFFSET:SIZE_OF_VALUE for each record.
Any error of the client must end it."""

import functools
import os
import random
import sys
from pathlib import Path

import install
from programs import java
from session import Skipped

from .random_log import FETCH_BYTES, RandomLog

_HERE = Path(__file__).parent
_READS_OF_EACH_KIND = 4


def _python(client, *packages):
    return ["env", "PYTHONPATH=" + ":".join(map(str, packages)), sys.executable, "-B",
            _HERE / "read.py", client]


READERS = {
    "java": lambda: java(_HERE / "Read.java"),
    "librdkafka": lambda: _python("librdkafka", install.protocol_packages()),
    "kafka-python": lambda: _python("kafka-python", *install.kafka_python()),
    "franz-go": lambda: [install.franz_go_program(_HERE / "read_franz_go.go")],
    "kafka-go": lambda: [install.kafka_go_program(_HERE / "read_kafka_go.go")],
    "kafkajs": lambda: ["env", f"NODE_PATH={install.kafkajs()}", "node", _HERE / "read.js"],
}


def run_reads(client, session, cluster, seed, reads, is_copy=False):
    """Checks what a client reads. The copy of a link has neither aborted records nor markers."""
    if session.against == "kafka" and client in ("kafka-go", "kafkajs"):
        raise Skipped("this client does not reach the end of some logs that Kafka has compacted")
    lines = [f"{log.topic} {first} {log.last} {isolation} {limit}\n"
             for log, first, isolation, limit in reads]
    output = session.programs.output([*READERS[client](), cluster.bootstrap],
                                     text_input="".join(lines))
    for line, (log, first, isolation, _), got in zip(lines, reads, output.splitlines(), strict=True):
        # kafka-go knows no transactions. It delivers aborted records and markers, also from Kafka.
        is_raw = client == "kafka-go"
        expected = (log.expected(first, with_aborted=False, with_markers=False) if is_copy
                    else log.expected(first, is_raw or isolation == "read_uncommitted", is_raw))
        assert got.split() == expected, (
            f"seed {seed}, read {line}missing: {sorted(set(expected) - set(got.split()))}, "
            f"unexpected: {sorted(set(got.split()) - set(expected))}, got: {got[:500]}")
    return f"{len(reads)} reads, seed {seed}"


def random_reads(cluster):
    """Writes random logs to a cluster with one broker. Returns their seed, and reads of them."""
    seed = int(os.environ.get("CONCLAVE_COMPAT_SEED") or random.randrange(10**9))
    print(f"To get the same logs again, set CONCLAVE_COMPAT_SEED={seed}.", flush=True)
    chance = random.Random(seed)
    logs = [RandomLog(cluster, f"random-{i}", chance, compacts=i >= 2, deletes=i % 2 == 1)
            for i in range(4)]
    return seed, [(log, chance.randint(log.start, log.last) if i else log.start, isolation,
                   chance.choice([100, FETCH_BYTES, 1 << 20]) if i else FETCH_BYTES)
                  for log in logs for isolation in ("read_committed", "read_uncommitted")
                  for i in range(_READS_OF_EACH_KIND)]


def judge(session):
    tests = {name: functools.partial(run_reads, name) for name in READERS if session.admit(name)}
    if tests:
        with session.cluster(brokers=1, settings={"log.cleaner.backoff.ms": 100}) as cluster:
            session.run(tests, session, cluster, *random_reads(cluster))

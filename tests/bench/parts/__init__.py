"""Lists the parts of tests/bench/run. To add a part, write a function that takes a Context and calls
its add() for each figure, and add a line to PARTS."""

import importlib
from typing import NamedTuple

COMPARISON, QUEUES = "comparison", "queues"
_CEILINGS = ("tests/bench/ceilings/ceilings",)


class Part(NamedTuple):
    # This is the module and the name of the function. The module is imported only if it is needed.
    function: str
    text: str
    # This many rounds are measured without --rounds.
    rounds: int = 3
    # The part needs these programs from bazel-bin in addition to those of Conclave.
    programs: tuple = ()
    # The function gets these arguments after the context.
    arguments: tuple = ()
    # If this is false, --before does not make the runner call the function for the older version.
    measures_conclave: bool = True
    # If this is true, the function is called only once, gets the number of rounds, and selects the versions itself.
    takes_turns: bool = False

    def load(self):
        module, _, name = self.function.rpartition(".")
        return getattr(importlib.import_module(module), name)


def _neighbour(name, text, **options):
    return Part(f"parts.neighbours.{name}", f"acknowledgements of a small topic beside {text}", **options)


_SLOW_VOLUME = ("tests/bench/libslow_volume.so",)
_NATIVE = {
    "ceilings": Part("parts.native.ceilings.measure", "the limits of the machine, its disk and gRPC",
                     programs=_CEILINGS, measures_conclave=False),
    "produce": Part("parts.native.speed.produce_and_consume", "throughput with one and three replicas"),
    "small": Part("parts.native.speed.small_records", "records of 100 bytes"),
    "latency": Part("parts.native.speed.latency", "times until the acknowledgement and the delivery"),
    "partitions": Part("parts.native.speed.many_partitions", "throughput with 1,000 partitions"),
    "groups": Part("parts.native.speed.groups", "joins and commits of a consumer group"),
    "slow-disk": Part("parts.native.disk.slow_disk", "acknowledgements if a sync takes 2.6 ms",
                      programs=("tests/powerloss/libsync_journal.so",)),
    "catch-up": Part("parts.native.disk.catch_up", "acknowledgements while a restarted broker catches up"),
    "failover": Part("parts.native.failures.leader_kills", "the pause after a leader was killed"),
    "stopped": Part("parts.native.failures.stopped_follower", "the memory of a leader whose follower has stopped"),
    "footprint": Part("parts.native.failures.footprint", "CPU time and memory of an idle cluster"),
    "nats": Part("parts.native.peers.nats", "NATS JetStream, if it is installed",
                 programs=("tests/bench/peers/nats_load",), measures_conclave=False),
    "redis": Part("parts.native.peers.redis", "Redis Streams, if it is installed",
                  programs=("tests/bench/peers/redis_load",), measures_conclave=False),
}
_NEIGHBOURS = {
    "old-reader": _neighbour("old_reader", "a reader of old records on cloud volumes", programs=_SLOW_VOLUME),
    "fast-reader": _neighbour("fast_reader", "a reader from the page cache"),
    "evicted-reader": _neighbour("evicted_reader", "a reader of evicted pages, with syncs"),
    "compactor": _neighbour("compactor", "compaction on all brokers"),
    "new-replica": _neighbour("new_replica", "the copy of a new replica"),
    "gzip-producer": _neighbour("gzip_producer", "a producer of gzip"),
    "many-readers": Part("parts.neighbours.many_readers", "memory and fairness with 100 readers of old records",
                         rounds=1, programs=_SLOW_VOLUME),
    "waiting-fetch": Part("parts.neighbours.waiting_fetch", "the cost of a fetch that waits on 1,000 partitions"),
}
_BUCKET = {
    "bucket-reads": Part("parts.bucket.reads", "one reader and 100 readers of records in a bucket", rounds=1),
    "bucket-uploads": Part("parts.bucket.uploads", "acknowledgements beside uploads to a bucket", rounds=1),
    "bucket-broker": Part("parts.bucket.new_broker", "a new broker for 5 GB of tiered records (21 GB of disk)", rounds=1),
    "bucket-requests": Part("parts.bucket.slow_partitions", "the requests of slow and idle partitions", rounds=1),
}
PARTS = {
    COMPARISON: Part("comparison.measure.measure", "everyday loads on Conclave and on a warm Kafka (the default)",
                     programs=_CEILINGS, takes_turns=True),
    "transactions": Part("parts.transactions.measure", "transactions of the Java client, also on Kafka",
                         takes_turns=True),
    QUEUES: Part("parts.queues.measure", "share groups, also on Kafka, and the quorum queues of RabbitMQ",
                 takes_turns=True),
    **_NATIVE,
    **_NEIGHBOURS,
    **_BUCKET,
    "link": Part("parts.link.measure", "a link and MirrorMaker 2 copy from Kafka (8 GB of disk)", rounds=1,
                 measures_conclave=False),
    "balance": Part("parts.balance.measure", "acknowledgements while the balancer works (20 GB of disk)", rounds=1),
    "balance-slow": Part("parts.balance.measure", "the same with a limit of 20 MiB/s", rounds=1, arguments=("20MiB",)),
    "compaction": Part("parts.compaction.measure", "compaction of 2 GiB, with and without kills", rounds=1),
    "recovery": Part("parts.recovery.measure", "the start of a killed broker with 10 GiB (needs root)", rounds=1),
    "quorum": Part("parts.quorum.measure", "memory, start and failover of controllers", rounds=1),
    "coordinator-takeover": Part("parts.coordinator_takeover.measure",
                                 "the pause of a group whose coordinator was killed", rounds=1),
    "dead-machine": Part("parts.dead_machine.outages", "the pause after a machine has died (needs root)", rounds=10),
    "false-elections": Part("parts.dead_machine.false_elections",
                            "elections during pauses, on a slow link and under overload (needs root)", rounds=1),
    "console": Part("parts.console.measure", "the web console with 10,000 partitions", rounds=1),
    "speedup": Part("parts.scaling.speedup", "a broker with one thread and with two"),
    "thread-shares": Part("parts.scaling.shares", "the share of each thread in the CPU time of a broker", rounds=1),
    "tls": Part("parts.security.tls", "the cost of TLS with Conclave's own client"),
    "quotas": Part("parts.security.quotas", "how exactly quotas hold", rounds=1),
}
# Each of these names stands for several parts.
GROUPS = {"native": list(_NATIVE), "neighbours": list(_NEIGHBOURS), "scaling": ["speedup", "thread-shares"],
          "bucket": list(_BUCKET), "all": list(PARTS)}

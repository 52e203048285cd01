"""Compares a link with MirrorMaker 2. Both copy a topic with 6 partitions from the same Kafka to a
new Conclave with three replicas.

For the throughput, the client writes a backlog in one transaction, and measures the time from the
commit until the copy has it. The client thus takes no CPU time during the copy, and MirrorMaker
stays warm from one backlog to the next. The lag is the time from Kafka's acknowledgement of a
record until a consumer of the copy has it."""

import contextlib
import time
from pathlib import Path

import install
from cluster import started
from context import in_turns
from kafka import Kafka, java
from processes import print_message, run_json, running
from programs import write_properties

CLIENT = Path(__file__).with_name("CopyLoad.java")


@contextlib.contextmanager
def _link(source, cluster, topic):
    cluster.must("link", "create", "bench", "--from", source, "--topics", topic)
    yield


def _mirror_maker(source, cluster, topic):
    config = write_properties(Path(cluster.dir, "mm2.properties"), {
        "clusters": "old,new", "old.bootstrap.servers": source,
        "new.bootstrap.servers": cluster.description["kafka_bootstrap"],
        "old->new.enabled": "true", "old->new.topics": topic, "new->old.emit.heartbeats.enabled": "false",
        "replication.policy.class": "org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
        "new.plugin.discovery": "service_load", "old.consumer.isolation.level": "read_committed",
        # An operator would raise these defaults (one task, batches of 16 KiB) for a large copy.
        "tasks.max": 2, "old->new.producer.override.batch.size": 512 << 10})
    return running(java("org.apache.kafka.connect.mirror.MirrorMaker", config, "--clusters", "new",
                        jars=install.connect_jars()), Path(cluster.dir, "mirror-maker.log"))


_COPIERS = {"link": _link, "MirrorMaker 2": _mirror_maker}


def _measure_copier(context, source, name):
    topic = f"copied-{time.time_ns()}"
    run_json(*java(CLIENT, source, topic))
    with started(context, controllers=1) as cluster, _COPIERS[name](source, cluster, topic):
        backlog_mib, backlogs = context.amount((256, 6), (16, 2))
        context.settle(4 * backlog_mib * backlogs)
        output = run_json(*java(CLIENT, source, topic, cluster.description["kafka_bootstrap"],
                                backlog_mib, backlogs, context.amount(30, 3)))
    print_message(f"{name}: {output}")
    context.add_all({"throughput, MB/s": output["mb_per_second"],
                     "lag at 1,000 records a second: p50, ms": output["p50_ms"],
                     "lag at 1,000 records a second: p99, ms": output["p99_ms"]}, prefix=f"{name}: ")
    return output["mb_per_second"]


def measure(context):
    with contextlib.ExitStack() as stack:
        source = Kafka(context, stack).bootstrap
        speeds = {name: _measure_copier(context, source, name) for name in in_turns(_COPIERS, context.round)}
    context.add("throughput of the link, times MirrorMaker 2", speeds["link"] / speeds["MirrorMaker 2"])

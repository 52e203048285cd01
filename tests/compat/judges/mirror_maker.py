"""Lets MirrorMaker 2 copy a topic and a group's offsets from Kafka to the system under test."""

import time

import install
import topics
from processes import check_alive
from programs import java, write_properties
from session import expect_equal
from waiting import wait_until

_TIMEOUT_S = 400
_RECORDS = 50


def _fill_source(source):
    topics.create(source, "orders", 2)
    for partition in (0, 1):
        topics.write(source, "orders",
                     partition, [b"%d.%d" % (partition, i) for i in range(_RECORDS)],
                     round(time.time() * 1000))
    topics.call(source, 1, "incremental_alter_configs", 1, resources=[{
        "resource_type": 2, "resource_name": "orders",
        "configs": [{"name": "retention.ms", "value": "123456789"}]}])
    topics.ask_coordinator(source, "billing", "offset_commit", 8, topics=[{
        "name": "orders", "partitions": [{"partition_index": i, "committed_offset": _RECORDS}
                                         for i in (0, 1)]}])


def topic_and_offsets(session, source, target):
    _fill_source(source)
    config = write_properties(session.directory / "mm2.properties", {
        "clusters": "old,new", "old.bootstrap.servers": source.bootstrap,
        "new.bootstrap.servers": target.bootstrap, "old->new.enabled": "true",
        "old->new.topics": "orders", "new->old.emit.heartbeats.enabled": "false",
        "replication.policy.class": "org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
        # The source has one broker, and it stores the topic with the translations of offsets.
        "offset-syncs.topic.replication.factor": 1, "offset.lag.max": 0,
        "sync.group.offsets.enabled": "true", "new.plugin.discovery": "service_load",
        **{f"{it}.interval.seconds": 2 for it in (
            "sync.group.offsets", "emit.checkpoints", "refresh.groups", "sync.topic.configs")}})
    log = session.directory / "mirror-maker.log"
    command = java("org.apache.kafka.connect.mirror.MirrorMaker", config, "--clusters", "new",
                   log_level="info", jars=install.connect_jars())
    with session.programs.running(command, log) as process:
        wait_until(
            lambda: check_alive(process, log) or topics.committed(target, "billing", "orders") ==
            {0: _RECORDS, 1: _RECORDS}, f"the offsets are copied; see {log}", _TIMEOUT_S)
    for partition in (0, 1):
        expect_equal(topics.read(target, "orders", partition),
                     topics.read(source, "orders", partition),
                     f"the records of partition {partition}")
    described = topics.call(target, 1, "describe_configs", 4, resources=[
        {"resource_type": 2, "resource_name": "orders", "configuration_keys": ["retention.ms"]}])
    expect_equal(described["results"][0]["configs"][0]["value"], "123456789", "retention.ms")


def judge(session):
    tests = session.admitted([topic_and_offsets])
    if tests:
        with session.cluster(1, system="kafka") as source, session.cluster() as target:
            session.run(tests, session, source, target)

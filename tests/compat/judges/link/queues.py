"""Moves share groups of Kafka's Java client to the copy."""

import time

import topics
from programs import java
from session import expect_equal

from .link import Link


def _share_groups(session, source, copy, _):
    topic = topics.create(source, "jobs")

    def run(cluster, tool, *arguments):
        return session.programs.output(java(
            f"org.apache.kafka.tools.{tool}", "--bootstrap-server", cluster.bootstrap, *arguments))

    def work(cluster, group, jobs):
        output = run(cluster, "consumer.ConsoleShareConsumer", "--topic", topic, "--group", group,
                     "--max-messages", len(jobs))
        expect_equal([int(it) for it in output.split()], list(jobs), f"the jobs of {group}")

    def write(cluster, jobs):
        topics.write(cluster, topic, 0, [b"%d" % it for it in jobs], round(time.time() * 1000))

    write(source, range(10))
    # For the group that has finished, Kafka reports an old start offset and a lag of 0.
    finished_jobs = {"behind": 4, "finished": 10}
    for group, count in finished_jobs.items():
        run(source, "ConfigCommand", "--alter", "--group", group,
            "--add-config", "share.auto.offset.reset=earliest")
        work(source, group, range(count))
    Link(session, source, copy, topic).run("promote")
    write(copy, [10])
    for group, count in finished_jobs.items():
        work(copy, group, range(count, 11))


TESTS = {"share-groups": _share_groups}

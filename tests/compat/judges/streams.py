"""Runs the smoke test of Kafka Streams. Its driver writes records, two instances aggregate and join
them, and the driver verifies the results."""

import contextlib
import functools

import install
import topics
from programs import java, write_properties
from session import lines_about

_TIMEOUT_S = 900
_TOPICS = ["data", "echo", "max", "min", "min-suppressed", "min-raw", "dif", "sum", "sws-raw",
           "sws-suppressed", "cnt", "avg", "tagg", "fk"]


def _smoke_test(guarantee, session):
    def command(role):
        directory = session.new_directory(role)
        config = write_properties(directory / "streams.properties", {
            "bootstrap.servers": cluster.bootstrap, "processing.guarantee": guarantee,
            "state.dir": directory, "replication.factor": 3, "commit.interval.ms": 1000})
        return java("org.apache.kafka.streams.tests.StreamsSmokeTest", config, role,
                    jars=install.streams_jars()), directory / "log"

    with session.cluster() as cluster, contextlib.ExitStack() as stack:
        for topic in _TOPICS:
            topics.create(cluster, topic, 3)
        instances = [stack.enter_context(session.programs.running(*command("process")))
                     for _ in range(2)]
        driver, log = command("run")
        session.programs.run_logged(driver, log, _TIMEOUT_S)
        assert all(it.poll() is None for it in instances), "an instance has ended by itself"
        lines = log.read_text(encoding="utf-8").splitlines()
        assert "SUCCESS" in lines and "ALL-RECORDS-DELIVERED" in lines, lines_about(
            log, "FAILURE|fail|PROCESSED-|Exception")


def judge(session):
    session.run({name: functools.partial(_smoke_test, guarantee) for name, guarantee in (
        ("at-least-once", "at_least_once"), ("exactly-once", "exactly_once_v2"))
        if session.admit(name)}, session)

"""Runs the smoke test of Kafka Streams. Its driver writes records, two instances aggregate and join
them, and the driver verifies the results."""

import contextlib
import functools

import install
import topics
from processes import check_alive
from programs import java, write_properties
from session import lines_about
from waiting import wait_until

_TIMEOUT_S = 900
_TOPICS = ["data", "echo", "max", "min", "min-suppressed", "min-raw", "dif", "sum", "sws-raw",
           "sws-suppressed", "cnt", "avg", "tagg", "fk"]
# The driver closes all windows with records from two days ahead, which Kafka 4 refuses by default.
_SETTINGS = {"message.timestamp.after.max.ms": str(2**63 - 1)}


def _smoke_test(guarantee, session):
    def start(role):
        directory = session.new_directory(role)
        config = write_properties(directory / "streams.properties", {
            "bootstrap.servers": cluster.bootstrap, "processing.guarantee": guarantee,
            "state.dir": directory, "replication.factor": 3, "commit.interval.ms": 1000,
            **{f"topic.{key}": value for key, value in _SETTINGS.items()}})
        command = java("org.apache.kafka.streams.tests.StreamsSmokeTest", config, role,
                       jars=install.streams_jars())
        log = directory / "log"
        return stack.enter_context(session.programs.running(command, log)), log

    with session.cluster() as cluster, contextlib.ExitStack() as stack:
        for topic in _TOPICS:
            topics.create(cluster, topic, 3, settings=_SETTINGS)
        instances = [start("process") for _ in range(2)]
        driver, log = start("run")
        wait_until(lambda: any(check_alive(*it) for it in instances) or driver.poll() is not None,
                   f"the driver has verified the results; see {log}", _TIMEOUT_S)
        lines = log.read_text(encoding="utf-8").splitlines()
        assert "SUCCESS" in lines and "ALL-RECORDS-DELIVERED" in lines, lines_about(
            log, "FAILURE|fail|PROCESSED-|Exception")


def judge(session):
    session.run({name: functools.partial(_smoke_test, guarantee) for name, guarantee in (
        ("at-least-once", "at_least_once"), ("exactly-once", "exactly_once_v2"))
        if session.admit(name)}, session)

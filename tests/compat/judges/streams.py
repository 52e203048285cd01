"""Runs the smoke test of Kafka Streams, and its test of exactly-once (EosTestDriver). In both, a
driver writes records, two instances aggregate them, and the driver verifies the results."""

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
_EOS_TOPICS = ["data", "echo", "min", "sum", "repartition", "max", "cnt"]
_EOS_GROUP = "EosTest"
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


class _EosTest:
    """The programs of the test of exactly-once. They run until `stack` is closed."""

    def __init__(self, session, cluster, stack, jars):
        self._session = session
        self._cluster = cluster
        self._stack = stack
        self._jars = jars
        self.instances = [self.start("process-complex") for _ in range(2)]

    def start(self, role):
        """Returns the process and its log."""
        directory = self._session.new_directory(role)
        config = write_properties(directory / "streams.properties", {
            "bootstrap.servers": self._cluster.bootstrap, "state.dir": directory,
            "processing.guarantee": "exactly_once_v2", "transaction.timeout.ms": 60000,
            # The verification waits until the sessions of the instances have expired.
            "session.timeout.ms": 10000})
        command = java("org.apache.kafka.streams.tests.StreamsEosTest", config, role,
                       jars=self._jars)
        log = directory / "log"
        return self._stack.enter_context(self._session.programs.running(command, log)), log

    def count(self, text):
        return sum(log.read_bytes().count(text) for _, log in self.instances)

    def wait_until(self, condition, what):
        wait_until(lambda: any(check_alive(*it) for it in self.instances) or condition(),
                   f"{what}; see {self.instances[0][1]}", 300)

    def committed(self):
        return sum(topics.committed(self._cluster, _EOS_GROUP, "data").values())

    def wait_for_commit(self):
        before = self.committed()
        self.wait_until(lambda: self.committed() > before, "the instances commit")

    def wait_for_processing(self):
        # An instance prints such a line after every 100 records of a partition.
        before = self.count(b"processed ")
        self.wait_until(lambda: self.count(b"processed ") > before + 10, "the instances go on")


def _terminate(*programs):
    for process, _ in programs:
        process.terminate()
    for process, _ in programs:
        process.wait(_TIMEOUT_S)


def _eos_test(version, kills, session):
    jars = install.streams_jars() if version == 1 else install.new_streams_jars()
    with session.cluster_with_transactions(version) as cluster, contextlib.ExitStack() as stack:
        for topic in _EOS_TOPICS:
            topics.create(cluster, topic, 3)
        test = _EosTest(session, cluster, stack, jars)
        driver = test.start("run")
        test.wait_for_commit()
        for broker in cluster.brokers if kills else ():
            topics.wait_until_in_sync(cluster)
            cluster.kill(broker)
            test.wait_for_processing()
            cluster.restart(broker)
            test.wait_for_commit()
        test.wait_for_commit()
        _terminate(driver)
        # The driver verifies only the records before the committed offsets.
        records = sum(topics.end_offset(cluster, "data", partition) for partition in range(3))
        test.wait_until(lambda: test.committed() == records, "the instances commit all records")
        _terminate(*test.instances)
        for _, log in test.instances:
            assert b"EOS-TEST-CLIENT-EXCEPTION" not in log.read_bytes(), (
                f"an instance has failed; see {log}")
        verifier, log = test.start("verify-complex")
        verifier.wait(_TIMEOUT_S)
        assert "ALL-RECORDS-DELIVERED" in log.read_text(encoding="utf-8").splitlines(), lines_about(
            log, "FAIL|failed|Exception")
    return f"{records} records"


_TESTS = {
    "at-least-once": functools.partial(_smoke_test, "at_least_once"),
    "exactly-once": functools.partial(_smoke_test, "exactly_once_v2"),
    "eos-v2": functools.partial(_eos_test, 2, False),
    "eos-v1-with-kills": functools.partial(_eos_test, 1, True),
    "eos-v2-with-kills": functools.partial(_eos_test, 2, True)}


def judge(session):
    session.run({name: test for name, test in _TESTS.items() if session.admit(name)}, session)

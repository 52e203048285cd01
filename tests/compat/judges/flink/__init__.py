"""Runs a Flink job with state and exactly-once delivery from one topic to another. Each broker is
killed during a transaction of the job. Flink is killed, too, and restored from a checkpoint."""

import contextlib
import fcntl
import functools
import subprocess
from pathlib import Path

import install
import topics
from confluent_kafka import Producer
from processes import check_alive
from programs import java, write_properties
from session import expect_equal
from topic_reader import TopicReader, client_settings, expect_records
from waiting import wait_until

_PARTITIONS = 6
_TIMEOUT_S = 180


class SumJob:
    """Runs SumJob.java and all parts of Flink in one process, until the exit stack is closed."""

    def __init__(self, session, cluster, stack, settings=None):
        self._session = session
        self._cluster = cluster
        self._stack = stack
        self._checkpoints = session.new_directory("checkpoints")
        self._gate = self._checkpoints / "gate"
        self._start(settings or {})

    def _start(self, settings):
        directory = self._session.new_directory("job")
        config = write_properties(directory / "flink.properties", {
            "execution.checkpointing.interval": "1s",
            "execution.checkpointing.dir": self._checkpoints.as_uri(),
            "execution.checkpointing.externalized-checkpoint-retention": "RETAIN_ON_CANCELLATION",
            # An automatic restart would hide an error that a broker has caused.
            "restart-strategy.type": "none",
            "rest.bind-address": "127.0.0.1", "rest.bind-port": 0, **settings})
        command = java("SumJob", self._cluster.bootstrap, config, self._gate,
                       jars=install.flink_jars(),
                       classes=install.flink_classes(Path(__file__).with_name("SumJob.java")))
        self._log = directory / "log"
        # Flink cannot remove its temporary files when it is killed.
        self._process = self._stack.enter_context(self._session.programs.running(
            command, self._log, stdin=subprocess.PIPE,
            env={"JDK_JAVA_OPTIONS": f"-Djava.io.tmpdir={directory}"}))

    def wait_until(self, condition, what):
        wait_until(lambda: check_alive(self._process, self._log) or condition(),
                   f"{what}; see {self._log}", _TIMEOUT_S)

    @contextlib.contextmanager
    def without_checkpoints(self):
        """Keeps the job from committing the input that is written while the block runs."""
        with open(self._gate, "wb") as file:
            fcntl.lockf(file, fcntl.LOCK_EX)
            yield

    def kill(self):
        self._session.programs.kill(self._process)

    def stop_with_savepoint(self):
        """Returns the directory of the savepoint."""
        directory = self._session.new_directory("savepoints")
        self._process.communicate(f"{directory.as_uri()}\n".encode(), _TIMEOUT_S)
        expect_equal(self._process.returncode, 0, f"the exit code of Flink; see {self._log}")
        return next(directory.glob("*/_metadata")).parent

    def restore(self):
        """Starts a new process from the last complete checkpoint."""
        last = max((it.parent for it in self._checkpoints.glob("*/chk-*/_metadata")),
                   key=lambda it: int(it.name.removeprefix("chk-")))
        self._start({"execution.state-recovery.path": last.as_uri()})
        self.wait_until(lambda: f"restored {last.name}\n".encode() in self._log.read_bytes(),
                        f"Flink restores {last}")


def _output(partition, number):
    return b"%d %d %d" % (partition, number, number * (number + 1) // 2)


class _Pipeline:
    """Writes the input of the job, and checks its output."""

    def __init__(self, session, cluster, stack):
        self._cluster = cluster
        for topic in ("input", "output"):
            topics.create(cluster, topic, _PARTITIONS)
        self._producer = Producer({**client_settings(cluster), "enable.idempotence": True})
        self._new_reader = functools.partial(TopicReader, cluster, stack, "output")
        self._committed = self._new_reader()
        self._uncommitted = self._new_reader("read_uncommitted")
        # Each partition of the input has the numbers below this one.
        self._count = 0
        self.job = SumJob(session, cluster, stack)

    def _write(self):
        for partition in range(_PARTITIONS):
            self._producer.produce("input", f"{partition} {self._count}", partition=partition)
        self._producer.poll(0)
        self._count += 1

    @staticmethod
    def _last_numbers(reader):
        return [int(it[-1].value().split()[1]) if it else -1 for it in reader.messages()]

    def _write_until_visible(self, reader, what):
        """Writes input until the reader gets some of it from every partition of the output. Returns
        the first number that it has written."""
        first = self._count
        self.job.wait_until(lambda: self._write() or min(self._last_numbers(reader)) >= first, what)
        return first

    def write_until_commit(self):
        self._write_until_visible(self._committed, "Flink commits new records")

    @contextlib.contextmanager
    def open_transactions(self):
        """Keeps a transaction open in every partition of the output while the block runs. Yields a
        number that is part of these transactions."""
        with self.job.without_checkpoints():
            number = self._write_until_visible(self._uncommitted, "Flink writes new records")
            yield number
            assert max(self._last_numbers(self._committed)) < number, (
                "records are visible before their checkpoint")

    def verify(self, replayed):
        """Checks every record, and that Flink has written the number `replayed` twice. Returns a
        note for the table."""
        expect_equal(self._producer.flush(_TIMEOUT_S), 0, "the number of unsent records")
        self.job.wait_until(lambda: min(self._last_numbers(self._committed)) == self._count - 1,
                            "Flink commits the last records")
        self.job.wait_until(lambda: topics.committed(self._cluster, "flink", "input")
                            == dict.fromkeys(range(_PARTITIONS), self._count),
                            "Flink commits the offsets of the input")
        for reader in (self._committed, self._new_reader()):
            for partition, messages in enumerate(reader.read_to_end()):
                expect_records([it.value() for it in messages],
                               [_output(partition, it) for it in range(self._count)],
                               f"output-{partition}")
        written = [it.value() for messages in self._uncommitted.read_to_end() for it in messages]
        expect_equal([written.count(_output(it, replayed)) for it in range(_PARTITIONS)],
                     [2] * _PARTITIONS, "the copies of a record that the restore has aborted")
        records = _PARTITIONS * self._count
        return f"{records} records, {len(written) - records} aborted by the restore"


def _kill_leader(cluster, broker):
    for topic in ("input", "output"):
        assert topics.led_by(cluster, topic, broker), f"broker {broker} leads no part of {topic}"
    cluster.kill(broker)


def _continue_without(cluster, broker, pipeline):
    """Checks that the job commits while the broker is dead, and again after its restart."""
    pipeline.write_until_commit()
    expect_equal(len(cluster.ended_nodes()), 1, "the number of dead nodes")
    cluster.restart(broker)
    topics.wait_until_in_sync(cluster)
    pipeline.write_until_commit()


def _exactly_once(version, session):
    with session.cluster_with_transactions(version) as cluster, contextlib.ExitStack() as stack:
        pipeline = _Pipeline(session, cluster, stack)
        pipeline.write_until_commit()
        first, *others = cluster.brokers
        with pipeline.open_transactions() as replayed:
            _kill_leader(cluster, first)
            pipeline.job.kill()
        pipeline.job.restore()
        _continue_without(cluster, first, pipeline)
        for broker in others:
            with pipeline.open_transactions():
                _kill_leader(cluster, broker)
            _continue_without(cluster, broker, pipeline)
        return pipeline.verify(replayed)


_TESTS = {f"exactly-once-v{it}": functools.partial(_exactly_once, it) for it in (1, 2)}


def judge(session):
    session.run({name: test for name, test in _TESTS.items() if session.admit(name)}, session)

"""Runs TransactionalMessageCopier, which aborts a third of its transactions on purpose. The output
must have each input record once, in the same order."""

import contextlib
import functools
import json
import time

import topics
from programs import java
from session import expect_equal, lines_about
from waiting import wait_until

from .readers import read_with_librdkafka

_PARTITIONS = 2
_RECORDS_PER_ROUND = 3000
_RECORDS_PER_TRANSACTION = 20
_TIMEOUT_S = 300
# A copier asks for its committed offset before it fences its previous instance. If that has left
# pending offsets, the answer comes only after the transaction's timeout. The copier waits for 60 s,
# which is also the default of this timeout.
_TRANSACTION_TIMEOUT_MS = 30_000


class _Copy(contextlib.ExitStack):
    """An input topic, an output topic, and a copier for each partition."""

    def __init__(self, session, cluster, name, *options):
        super().__init__()
        self._session = session
        self._cluster = cluster
        self._name = name
        self._options = options
        self._input, self._output = (topics.create(cluster, f"{name}-{it}", _PARTITIONS)
                                     for it in ("input", "output"))
        self._values = []
        # The process and the log of each copier.
        self._copiers = {}

    def add_input(self):
        values = [b"%d" % (len(self._values) + i) for i in range(_RECORDS_PER_ROUND)]
        for partition in range(_PARTITIONS):
            for first in range(0, len(values), 100):
                topics.write(self._cluster, self._input, partition, values[first:first + 100],
                             round(time.time() * 1000))
        self._values += values

    def start(self, number):
        """Starts a copier. Kills its previous instance, if that still runs."""
        if number in self._copiers:
            self._session.programs.kill(self._copiers[number][0])
        log = self._session.new_directory(f"{self._name}-{number}") / "log"
        self._copiers[number] = self.enter_context(self._session.programs.running(java(
            "org.apache.kafka.tools.TransactionalMessageCopier", "--broker-list",
            self._cluster.bootstrap, "--input-topic", self._input, "--input-partition", number,
            "--output-topic", self._output, "--consumer-group", self._name, "--transactional-id",
            f"{self._name}-{number}", "--transaction-size", _RECORDS_PER_TRANSACTION,
            "--transaction-timeout", _TRANSACTION_TIMEOUT_MS, "--enable-random-aborts",
            *self._options), log)), log

    def start_all(self):
        for number in range(_PARTITIONS):
            self.start(number)

    def progress(self, number):
        """Returns the last report of a copier, with the numbers "consumed" and "remaining"."""
        lines = self._copiers[number][1].read_text(encoding="utf-8").split("\n")[:-1]
        reports = [line for line in lines if line.startswith("{")]
        return json.loads(reports[-1]) if reports else {"consumed": 0}

    def wait_for_commits(self, number):
        process, log = self._copiers[number]
        wait_until(lambda: self.progress(number)["consumed"] >= 5 * _RECORDS_PER_TRANSACTION
                   or process.poll() is not None, f"the copier commits; see {log}", _TIMEOUT_S)

    def wait_for_end(self):
        for process, log in self._copiers.values():
            wait_until(lambda it=process: it.poll() is not None, f"the copier ends; see {log}",
                       _TIMEOUT_S)
            assert process.returncode == 0, f"{lines_about(log, 'Exception')}\nSee {log}"

    def is_complete(self):
        return topics.committed(self._cluster, self._name, self._input) == dict.fromkeys(
            range(_PARTITIONS), len(self._values))

    def verify(self):
        """Returns a note for the table."""
        wait_until(self.is_complete, "the group has committed the end of the input")
        aborted = 0
        for partition in range(_PARTITIONS):
            read = functools.partial(read_with_librdkafka, self._cluster, self._output, partition)
            # The last marker may arrive after the copier has ended.
            wait_until(lambda it=read: it("read_committed")[-1:] == self._values[-1:],
                       "the last record is visible")
            expect_equal(read("read_committed"), self._values, f"partition {partition}")
            aborted += len(read("read_uncommitted")) - len(self._values)
        assert aborted > 0, "the output has no aborted records"
        return f"{_PARTITIONS * len(self._values)} records copied, {aborted} aborted"


def _in_group(name, session, cluster):
    with _Copy(session, cluster, name, "--group-mode", "--use-group-metadata") as copy:
        copy.add_input()
        copy.start_all()
        copy.wait_for_end()
        return copy.verify()


def _with_kills(name, session, cluster):
    """Kills each broker once while the copiers work, and one of the copiers with it."""
    with _Copy(session, cluster, name) as copy:
        for broker in cluster.brokers:
            copy.add_input()
            topics.wait_until_in_sync(cluster)
            copy.start_all()
            copy.wait_for_commits(0)
            cluster.kill(broker)
            try:
                assert copy.progress(0).get("remaining"), "the copier has ended before the kill"
                copy.start(1)
                copy.wait_for_end()
            finally:
                cluster.restart(broker)
        return copy.verify()


def tests(version):
    return {name: functools.partial(test, name) for name, test in (
        (f"copier-v{version}", _in_group), (f"copier-v{version}-with-kills", _with_kills))}

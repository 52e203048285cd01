"""What a judge gets from the run: clusters, programs, a directory, and its part of the table."""

import concurrent.futures
import contextlib
import re
import tempfile
import time
import traceback
from pathlib import Path

import topics
from clusters import TRANSACTION_VERSION, ConclaveCluster, KafkaCluster
from old_kafka import OldKafkaCluster
from processes import ProgramFailed
from rack_cluster import RackCluster
from secured_cluster import SecuredCluster
from secured_kafka import SecuredKafka
from table import FAILED, PASSED, SKIPPED

_KAFKAS = {"kafka": KafkaCluster, "old-kafka": OldKafkaCluster, "secured-kafka": SecuredKafka}


class Skipped(Exception):
    """A test has decided that it does not apply."""


def describe_failure(failure):
    if isinstance(failure, (AssertionError, ProgramFailed)) and str(failure):
        return str(failure)
    return "".join(traceback.format_exception(failure, limit=-3))


def lines_about(log, pattern):
    """Returns the first lines of a log file in which a regular expression matches, or its end."""
    text = re.sub(r"\x1b\[\d*m", "", log.read_text(encoding="utf-8", errors="replace"))
    lines = [it[0].strip()[:400] for it in re.finditer(f"(?m)^.*(?:{pattern}).*", text)]
    return "\n".join(lines[:5]) or text[-600:]


def expect_equal(actual, expected, what):
    if actual != expected:
        raise AssertionError(f"{what}: expected {str(expected)[:500]}, got {str(actual)[:500]}")


class Session:
    def __init__(self, judge, options, programs, table, directory):
        self._judge = judge
        self._table = table
        self.conclave = options.programs / "conclave"
        self.against = options.against
        self.programs = programs
        self.directory = directory

    def new_directory(self, prefix):
        return Path(tempfile.mkdtemp(prefix=f"{prefix}.", dir=self.directory))

    def cluster(self, brokers=3, settings=None, system=None):
        """Runs a new cluster of the system under test, or of `system`, while the block runs."""
        system = system or self.against
        directory = self.new_directory(system)
        cluster = (_KAFKAS[system](self.programs, directory) if system in _KAFKAS
                   else ConclaveCluster(self.programs, directory, self.conclave))
        return self._running(cluster, brokers, settings)

    def cluster_with_racks(self):
        """Runs a new RackCluster while the block runs."""
        cluster = RackCluster(self.programs, self.new_directory("racks"), self.conclave)
        return self._running(cluster, 3, None)

    @contextlib.contextmanager
    def cluster_with_transactions(self, version):
        """Like cluster(). Clients that know both transaction protocols use this version."""
        with self.cluster(settings={TRANSACTION_VERSION: version}) as cluster:
            features = topics.call(cluster, 1, "api_versions", 3, client_software_name="compat",
                                   client_software_version="1")["finalized_features"]
            expect_equal([it["max_version_level"] for it in features
                          if it["name"] == "transaction.version"], [version],
                         "the feature transaction.version")
            yield cluster

    @contextlib.contextmanager
    def _running(self, cluster, brokers, settings):
        with contextlib.closing(cluster):
            cluster.start(brokers, settings or {})
            yield cluster
            ended = cluster.ended_nodes()
            if ended:
                self.add("cluster", FAILED, f"these nodes ended by themselves: {', '.join(ended)}")

    def admit(self, test):
        """Returns true if the test is selected and not excluded."""
        return self._table.admit(f"{self._judge}:{test}")

    def may_admit(self, prefix):
        return self._table.may_admit(f"{self._judge}:{prefix}")

    def add(self, test, result, note="", seconds=None):
        self._table.add(f"{self._judge}:{test}", result, note, seconds)

    def admitted(self, functions):
        """Returns those of the functions that should run as tests, by name."""
        names = {function.__name__.replace("_", "-"): function for function in functions}
        return {name: function for name, function in names.items() if self.admit(name)}

    def run(self, tests, *arguments, jobs=1):
        """Calls each function in the dictionary `tests` with the arguments. A test fails by raising
        an exception, and may return a note for the table."""
        def run_one(name):
            begun = time.monotonic()
            try:
                result, note = PASSED, tests[name](*arguments) or ""
            except Skipped as reason:
                result, note = SKIPPED, str(reason)
            except Exception as failure:
                result, note = FAILED, describe_failure(failure)
            if not self.programs.closed:
                self.add(name, result, note, time.monotonic() - begun)

        if jobs == 1:
            for name in tests:
                run_one(name)
        else:
            in_parallel(run_one, tests, jobs)

    def run_secured(self, tests, brokers=3, settings=None, jobs=1):
        """Like run(), with a new SecuredCluster as the argument of the tests."""
        if self.against != "conclave":
            for name in tests:
                self.add(name, SKIPPED, "the harness cannot start a secured Kafka")
        elif tests:
            cluster = SecuredCluster(self.programs, self.new_directory("secured"), self.conclave)
            with self._running(cluster, brokers, settings):
                self.run(tests, cluster, jobs=jobs)


def in_parallel(function, items, jobs):
    """Returns the results for all items. After Ctrl+C, it does not wait for running calls."""
    pool = concurrent.futures.ThreadPoolExecutor(jobs)
    try:
        return list(pool.map(function, items))
    finally:
        pool.shutdown(wait=False, cancel_futures=True)

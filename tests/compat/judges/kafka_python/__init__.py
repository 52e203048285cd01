"""Runs the integration tests of kafka-python."""

import sys
from pathlib import Path
from xml.etree import ElementTree

import install
from session import in_parallel
from table import FAILED, PASSED, SKIPPED

_FILE_TIMEOUT_S = 1500


def judge(session):
    source, packages = install.kafka_python()
    env = {"PYTHONPATH": f"{source}:{packages}:{Path(__file__).parent}", "KAFKA_VERSION": install.KAFKA,
           "KAFKA_ROOT": str(session.directory),
           "PYTHONPYCACHEPREFIX": str(session.directory / "bytecode")}
    pytest = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "-p", "bootstrap_first", "-q"]
    # pytest names a test "test/integration/test_admin_integration.py::test_describe_cluster".
    files = {}
    for line in session.programs.output([*pytest, "--collect-only", "test/integration"], cwd=source,
                                        env=env).splitlines():
        path, _, test = line.partition("::")
        file = path.removeprefix("test/integration/test_").removesuffix("_integration.py")
        if test and session.admit(_name(file, test)):
            files.setdefault(file, []).append(line)

    def run_file(file):
        report, log = session.directory / f"{file}.xml", session.directory / f"{file}.log"
        # The tests expect a single broker. Some expect that no other file uses it.
        with session.cluster(1, {"num.partitions": 4}) as cluster:
            session.programs.run_logged(
                [*pytest, "--timeout=120", "--timeout-method=signal", "--log-level=INFO",
                 f"--junit-xml={report}", *files[file]], log, _FILE_TIMEOUT_S, cwd=source,
                env={**env, "KAFKA_URI": f"kafka://{cluster.bootstrap}"})
        if not report.exists():
            session.add(file, FAILED, f"pytest did not finish; see {log}")
            return
        for case in ElementTree.parse(report).iter("testcase"):
            _add_row(session, file, case)

    in_parallel(run_file, files, jobs=3)


def _name(file, test):
    return f"{file}/{test.removeprefix('test_').replace(' ', '-')}"


def _add_row(session, file, case):
    result, note = PASSED, ""
    for outcome in case:
        if outcome.tag in ("skipped", "failure", "error"):
            result = SKIPPED if outcome.tag == "skipped" else FAILED
            note = outcome.get("message", "")[:400]
    session.add(_name(file, case.get("name")), result, note, float(case.get("time")))

"""Runs the tests of franz-go's package kgo, each in its own process."""

import functools

import install
from session import Skipped, lines_about

_RECORDS = 5000
_TEST_TIMEOUT_S = 600


def _run_test(session, program, test, cluster):
    log = session.directory / f"{test}.log"
    code = session.programs.run_logged(
        [program, "-test.v", f"-test.run=^{test}$", f"-test.timeout={_TEST_TIMEOUT_S}s"], log,
        _TEST_TIMEOUT_S + 30, cwd=program.parent,
        env={"KGO_SEEDS": cluster.bootstrap, "KGO_TEST_RF": "3", "KGO_TEST_RECORDS": str(_RECORDS),
             "KGO_TEST_MAX_TOPIC_PARTS": "11", "KGO_LOG_LEVEL": "warn"})
    assert code == 0, lines_about(log, r"--- FAIL|panic:|_test\.go:\d+: ")
    if f"--- SKIP: {test} " in log.read_text(encoding="utf-8", errors="replace"):
        raise Skipped(lines_about(log, r"_test\.go:\d+: ").rpartition("\n")[2].partition(": ")[2])


def judge(session):
    program = install.franz_go() / "kgo.test"
    tests = {test: functools.partial(_run_test, session, program, test)
             for test in session.programs.output([program, "-test.list=^Test"]).split()
             if session.admit(test)}
    if tests:
        with session.cluster() as cluster:
            session.run(tests, cluster, jobs=4)

"""Runs the cluster tests from Apache Kafka's own test jars; README.md explains how.

A case must pass, or have exactly the result that expected.txt lists for it."""

import collections
import contextlib
import fnmatch
import shutil
from pathlib import Path

from session import in_parallel
from table import FAILED, PASSED, SKIPPED, read_list

from .runner import Runner, list_methods

_HERE = Path(__file__).parent
# The tests wait for most of their time.
_JOBS = 3
_PASSES = "passes"


def _read_expected():
    """Returns the pattern of the result, and the reason, for each case that does not pass."""
    return {entry.split()[0]: (entry.split(maxsplit=1)[1], reason)
            for entry, reason in read_list(_HERE / "expected.txt").items()}


def _add_row(session, case, expected):
    pattern, reason = expected.get(case.name, (_PASSES, ""))
    if not any(fnmatch.fnmatchcase(case.result, each) for each in pattern.split(" or ")):
        session.add(case.name, FAILED,
                    f"expected '{pattern}', got '{case.result}'\n{case.details}", case.seconds)
        return
    session.add(case.name, SKIPPED if reason else PASSED, reason, case.seconds)
    shutil.rmtree(session.directory / case.name)


def _run_method(session, runner, name, method, expected):
    cases = runner.run(method)
    for case in cases:
        _add_row(session, case, expected)
    listed = {case for case in expected if case.partition("@")[0] == name}
    for missing in sorted(listed - {case.name for case in cases}) if cases else [name]:
        session.add(missing, FAILED, "this case has not run")


def judge(session):
    expected = _read_expected() if session.against == "conclave" else {}
    methods = list_methods(session, list(read_list(_HERE / "classes.txt")))
    unknown = [case for case in expected if case.partition("@")[0] not in methods]
    assert not unknown, f"expected.txt lists cases that do not exist: {unknown}"
    waiting = collections.deque([*filter(session.admit, methods), *[None] * _JOBS])

    def work(_):
        with contextlib.closing(Runner(session)) as runner:
            for name in iter(waiting.popleft, None):
                _run_method(session, runner, name, methods[name], expected)

    in_parallel(work, range(_JOBS), _JOBS)

"""Runs those of librdkafka's own tests that need a broker, each in its own process.

A test that subscribes runs a second time with the consumer protocol (KIP-848). Its name then ends
with "@848"."""

import functools
import re
import shlex

import install
from programs import java, write_properties
from session import Skipped, lines_about

_TEST_TIMEOUT_S = 900
# These tests are long lists of parts, and would end at the first part that fails.
_SPLIT = ["0081", "0113"]
# These tests run in the suite's quick mode, because they would write hundreds of megabytes.
_HEAVY = ["0011", "0038", "0041", "0044", "0082"]
# The scenarios of the suite, and whether their brokers create topics on first use.
_SCENARIOS = {"default": True, "noautocreate": False}


def _numbers(source, scenario):
    """Returns the numbers of the tests that need a broker of this scenario."""
    entries = re.split(r"\b_TEST\((?=\d)", (source / "tests/test.c").read_text(encoding="utf-8")
                       .partition("struct test tests[] = {")[2].partition("{NULL}")[0])[1:]
    return sorted({entry[:4] for entry in entries
                   if not re.search(r"TEST_F_(LOCAL|MANUAL|KNOWN_ISSUE)\b|^\w+_mock\b", entry)
                   and ('"noautocreate"' in entry) == (scenario == "noautocreate")})


def _variants(source, number, scenario):
    """Yields the name and the environment of each run of a test."""
    file, = (source / "tests").glob(f"{number}-*.c*")
    text = file.read_text(encoding="utf-8", errors="replace")
    parts = [None]
    if number in _SPLIT:
        parts = [function[1] for function in re.finditer(r"(?ms)^(?:static )?void\s+(\w+)\(.*?^}", text)
                 if "SUB_TEST" in function[0] and "test_mock_cluster_new" not in function[0]]
    for part in parts:
        name = "/".join(filter(None, [file.stem, scenario != "default" and scenario, part]))
        env = {"TESTS": number, **({"SUBTESTS": f"{part}:"} if part else {})}
        yield name, env
        if re.search(r"subscribe(_txn)?\(", text):
            yield f"{name}@848", {**env, "TEST_CONSUMER_GROUP_PROTOCOL": "consumer"}


def _write_topics_script(directory):
    """Some tests call this script of a Kafka release."""
    script = directory / "bin/kafka-topics.sh"
    script.parent.mkdir()
    command = shlex.join(map(str, java("org.apache.kafka.tools.TopicCommand")))
    script.write_text(f'#!/bin/sh\nexec {command} "$@"\n', encoding="utf-8")
    script.chmod(0o755)


def _run_test(session, source, scenario, name, env, cluster):
    directory = session.new_directory(name.replace("/", "."))
    write_properties(directory / "test.conf", {
        "bootstrap.servers": cluster.bootstrap, "test.timeout.multiplier": 3,
        "test.topic.random": "true"})
    log = directory / "log"
    code = session.programs.run_logged(
        [source / "build/tests/test-runner", "-p1", "-L", "-K", "-s", scenario,
         *(["-Q"] if env["TESTS"] in _HEAVY else [])], log, _TEST_TIMEOUT_S, cwd=directory,
        env={**env, "TEST_KAFKA_VERSION": install.KAFKA, "KAFKA_PATH": str(session.directory),
             "BROKERS": cluster.bootstrap})
    assert code is not None, f"the test did not end within {_TEST_TIMEOUT_S} s; see {log}"
    assert code == 0, lines_about(log, r'### Test "\d.* failed.*\n|timed out \(')
    text = log.read_text(encoding="utf-8", errors="replace")
    if not re.search(r": PASS\b" if "SUBTESTS" in env else r" \d{4}_\S+ +\| +PASSED", text):
        reason = re.search(r"(?:SKIPPING TEST|SKIP): (?!Filtered)([^\n\x1b]*)", text)
        raise Skipped(reason[1] if reason else "the suite does not run it with this group protocol")


def judge(session):
    source = install.librdkafka()
    _write_topics_script(session.directory)
    for scenario, creates_topics in _SCENARIOS.items():
        tests = {name: functools.partial(_run_test, session, source, scenario, name, env)
                 for number in _numbers(source, scenario)
                 for name, env in _variants(source, number, scenario) if session.admit(name)}
        if tests:
            with session.cluster(3, {"num.partitions": 4,
                                     "auto.create.topics.enable": creates_topics}) as cluster:
                # The tests sleep most of the time.
                session.run(tests, cluster, jobs=12)

"""Runs those of librdkafka's own tests that need a broker, each in its own process.

A test that subscribes runs a second time with the consumer protocol (KIP-848). Its name then ends
with "@848". The tests of logins and of denials run against a secured cluster. The tests of
the share consumer come from a newer version."""

import functools
import itertools
import re
import shlex

import install
from programs import java, write_properties
from session import Skipped, in_parallel, lines_about

# Test 0174 writes its records one by one, which takes 15 minutes on a busy machine.
_TEST_TIMEOUT_S = 1800
# These tests are long lists of parts, and would end at the first part that fails.
_SPLIT = ["0045", "0081", "0113", "0137", "0142"]
# These tests run in the suite's quick mode, because they would write hundreds of megabytes.
_HEAVY = ["0011", "0038", "0041", "0044"]
_SECURED = [*install.LIBRDKAFKA_ACL_TESTS, "0135", "0142"]
# The scenarios of the suite, and whether their brokers create topics on first use.
_SCENARIOS = {"default": True, "noautocreate": False}


def _numbers(source, scenario):
    """Returns the numbers of the tests that need a broker of this scenario."""
    entries = re.split(r"\b_TEST\((?=\d)", (source / "tests/test.c").read_text(encoding="utf-8")
                       .partition("struct test tests[] = {")[2].partition("{NULL}")[0])[1:]
    return sorted({entry[:4] for entry in entries
                   if not re.search(r"TEST_F_(LOCAL|MANUAL|KNOWN_ISSUE)\b|^\w+_mock\b", entry)
                   and ('"noautocreate"' in entry) == (scenario == "noautocreate")})


def _parts(number, text):
    """Returns the filter of each part of a test, by the name of the part."""
    if number in _SPLIT:
        return {function[1]: function[1] + ":"
                for function in re.finditer(r"(?ms)^(?:static )?void\s+(\w+)\(.*?^}", text)
                if "SUB_TEST" in function[0] and "test_mock_cluster_new" not in function[0]}
    if number == "0061":
        return {f"{word}-transactions": f"{word} transactions" for word in ("without", "with")}
    return {None: None}


def _tests(source, scenario, protocol):
    """Yields the name and the environment of each test for this scenario and group protocol."""
    for number in _numbers(source, scenario):
        file, = (source / "tests").glob(f"{number}-*.c*")
        text = file.read_text(encoding="utf-8", errors="replace")
        if protocol == "consumer" and "subscribe(" not in text:
            continue
        for part, part_filter in _parts(number, text).items():
            name = "/".join(filter(None, [file.stem, scenario != "default" and scenario, part]))
            yield name + ("@848" if protocol == "consumer" else ""), {
                "TESTS": number, "TEST_CONSUMER_GROUP_PROTOCOL": protocol,
                **({"SUBTESTS": part_filter} if part else {})}


def _write_script(path, command):
    path.parent.mkdir(exist_ok=True)
    path.write_text(f'#!/bin/sh\nexec {shlex.join(map(str, command))} "$@"\n', encoding="utf-8")
    path.chmod(0o755)


def _write_scripts(directory, source, cluster):
    """Some tests call these scripts of a Kafka release, and test 0098 runs a Java producer."""
    login = ["--command-config", cluster.admin_properties] if cluster.tls else []
    for name, tool in (("topics", "TopicCommand"), ("acls", "AclCommand")):
        _write_script(directory / f"bin/kafka-{name}.sh",
                      java(f"org.apache.kafka.tools.{tool}", *login))
    # The test passes the name of the class.
    _write_script(directory / "java/run-class.sh", java(None, classes=source / "build")[:-1])


def _run_test(session, source, scenario, name, env, cluster):
    directory = session.new_directory(name.replace("/", "."))
    # When a coordinator moves, librdkafka reports an error and goes on, but its tests then fail.
    cluster.pause_balancer()
    _write_scripts(directory, source, cluster)
    write_properties(directory / "test.conf", {
        **(cluster.librdkafka_admin() if cluster.tls else {}),
        "bootstrap.servers": cluster.bootstrap, "test.timeout.multiplier": 3,
        "test.topic.random": "true"})
    log = directory / "log"
    code = session.programs.run_logged(
        [source / "build/tests/test-runner", "-p1", "-L", "-K", "-s", scenario,
         *(["-Q"] if env["TESTS"] in _HEAVY else [])], log, _TEST_TIMEOUT_S, cwd=directory,
        env={**env, "TEST_KAFKA_VERSION": install.KAFKA, "KAFKA_PATH": str(directory),
             "BROKERS": cluster.bootstrap})
    assert code is not None, f"the test did not end within {_TEST_TIMEOUT_S} s; see {log}"
    assert code == 0, lines_about(log, r'### Test "\d.* failed.*\n|timed out \(')
    text = log.read_text(encoding="utf-8", errors="replace")
    if not re.search(r": PASS\b" if "SUBTESTS" in env else r" \d{4}_\S+ +\| +PASSED", text):
        reason = re.search(r"(?:SKIPPING TEST|SKIP): (?!Filtered)([^\n\x1b]*)", text)
        raise Skipped(
            reason[1].rstrip(" ]") if reason else "it is for another scenario or group protocol")


def _judge_share_consumer(session):
    source = install.librdkafka_with_shares()
    tests = {name: functools.partial(_run_test, session, source, "default", name, env)
             for name, env in _tests(source, "default", "classic")
             if "share_consumer" in name and session.admit(name)}
    if tests:
        with session.cluster(3, {"num.partitions": 4}) as cluster:
            session.run(tests, cluster, jobs=len(tests))


def judge(session):
    source = install.librdkafka()

    def run_on_own_cluster(kind):
        scenario, protocol = kind
        settings = {"num.partitions": 4, "auto.create.topics.enable": _SCENARIOS[scenario]}
        tests, secured = {}, {}
        for name, env in _tests(source, scenario, protocol):
            if session.admit(name):
                (secured if env["TESTS"] in _SECURED else tests)[name] = functools.partial(
                    _run_test, session, source, scenario, name, env)
        if tests:
            with session.cluster(3, settings) as cluster:
                # The tests sleep most of the time.
                session.run(tests, cluster, jobs=8)
        # These tests compute SCRAM and start JVMs, so they run one by one.
        session.run_secured(secured, 3, {**settings, "connections.max.reauth.ms": 10000})

    # The two runs of a test need separate clusters, because their patterns match the same topics.
    in_parallel(run_on_own_cluster, itertools.product(_SCENARIOS, ["classic", "consumer"]), jobs=2)
    if session.may_admit("017") or session.may_admit("018"):
        _judge_share_consumer(session)

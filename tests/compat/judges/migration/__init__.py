"""Rolls groups under load from the classic protocol to KIP-848 and back, member by member.
Roll.java and roll.py check each record and each owner of a partition."""

import functools
import json
import subprocess
import sys
from pathlib import Path

import install
import topics
from programs import java
from session import expect_equal, lines_about
from waiting import wait_until

_PARTITIONS = 12
_TIMEOUT_S = 600


def _check_description(session, cluster, group):
    """Conclave's command must name the two members that still use the classic protocol."""
    if session.against != "conclave":
        return
    describe = [*cluster.command(), "group", "describe", group]
    described = json.loads(session.programs.output([*describe, "--output", "json"]))
    members = described["groups"][0]["members"]
    classic = sorted(it["member_id"] for it in members if it["is_classic"])
    expect_equal(sorted(it["client_id"] for it in members if it["is_classic"]),
                 ["classic-1", "classic-2"], "the classic members")
    listed = session.programs.output(describe).partition("classic protocol:")[2]
    expect_equal(listed.split()[:2], classic, "the classic members in the text")


def _replace_coordinator(session, cluster, group):
    broker = topics.coordinator(cluster, group)
    topics.wait_until_in_sync(cluster)
    cluster.kill(broker)
    cluster.restart(broker)


def _java(assignor, membership, *place):
    return java(Path(__file__).with_name("Roll.java"), *place, assignor, membership,
                log_level="info")


def _librdkafka(assignor, *place):
    return [sys.executable, Path(__file__).with_name("roll.py"), *place, assignor]


def _roll(name, client, while_mixed, session, cluster):
    topic = topics.create(cluster, name, _PARTITIONS)
    output, log = session.directory / f"{name}.out", session.directory / f"{name}.log"
    program, *options = client
    with (open(output, "wb") as writer,
          session.programs.running(
              program(*options, cluster.bootstrap, topic), log, stdin=subprocess.PIPE,
              stdout=writer, env={"PYTHONPATH": str(install.protocol_packages())}) as process):
        wait_until(lambda: process.poll() is not None or output.read_text(encoding="utf-8"),
                   f"the group has members of both protocols; see {log}", _TIMEOUT_S)
        if process.poll() is None:
            while_mixed(session, cluster, topic)
        process.communicate(b"\n", _TIMEOUT_S)
    assert process.returncode == 0, lines_about(log, "FAILED")
    return output.read_text(encoding="utf-8").splitlines()[-1] + ", each read once"


def judge(session):
    eager, cooperative = "RangeAssignor", "CooperativeStickyAssignor"
    cases = {
        "java-eager": ((_java, eager, "dynamic"), _check_description),
        "java-cooperative": ((_java, cooperative, "dynamic"), _check_description),
        "java-eager-static": ((_java, eager, "static"), _check_description),
        "java-cooperative-static": ((_java, cooperative, "static"), _check_description),
        "java-eager-failover": ((_java, "StickyAssignor", "dynamic"), _replace_coordinator),
        "java-cooperative-failover": ((_java, cooperative, "dynamic"), _replace_coordinator),
        "librdkafka-eager": ((_librdkafka, "range"), _check_description),
        "librdkafka-cooperative": ((_librdkafka, "cooperative-sticky"), _check_description),
    }
    tests = {name: functools.partial(_roll, name, *case) for name, case in cases.items()
             if session.admit(name)}
    if tests:
        with session.cluster() as cluster:
            session.run(tests, session, cluster)

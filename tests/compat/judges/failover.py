"""Kills the leader of a partition or the coordinator of a group with SIGKILL while a client with
its default settings produces, consumes and commits. Reports the longest pause of each.

A load program in `loads` gets the bootstrap address, the topic and the group protocol. The group
has the name of the topic. The program produces 200 numbers a second until it gets a line of input.
It prints a line for each event: its name, the time in milliseconds, the value and the offset."""

import collections
import functools
import itertools
import subprocess
import sys
import time
from pathlib import Path

import install
import topics
from processes import check_alive
from programs import java
from session import expect_equal
from waiting import wait_until

_LOADS = Path(__file__).with_name("loads")
_TIMEOUT_S = 180
_ACTIVITIES = {"acknowledged": "produce", "consumed": "consume", "committed": "commit"}

_Event = collections.namedtuple("_Event", "time value offset")


class _Output:
    """Follows the output of a load program."""

    def __init__(self, process, file, log):
        self._process = process
        self._file = file
        self._log = log
        self._rest = ""
        self.events = collections.defaultdict(list)

    def wait_until(self, condition, what):
        def check():
            check_alive(self._process, self._log)
            *lines, self._rest = (self._rest + self._file.read()).split("\n")
            for line in lines:
                name, at, value, offset = line.split(" ", 3)
                self.events[name].append(_Event(int(at), value, offset))
            return condition()

        wait_until(check, f"{what}; see {self._log}", _TIMEOUT_S)

    def wait_for_progress(self):
        """Waits until the client has produced, consumed and committed for a second from now."""
        now = time.time() * 1000
        self.wait_until(lambda: self.events["acknowledged"], "a record is acknowledged")
        last = self.events["acknowledged"][-1]
        self.wait_until(lambda: all(
            self.events[name] and self.events[name][-1].time > now + 1000
            and int(self.events[name][-1].offset) > int(last.offset) + 200 for name in _ACTIVITIES),
            "the client produces, consumes and commits")

    def longest_pause_s(self, name, since):
        times = [event.time for event in self.events[name]]
        return max(b - a for a, b in itertools.pairwise(times) if b > since) / 1000


def _verify(cluster, topic, events):
    expect_equal(events["failed"], [], "the records that the producer gave up")
    stored = {offset: value.decode() for offset, value in topics.read(cluster, topic).items()}
    expect_equal(list(stored.values()), [str(i) for i in range(len(events["acknowledged"]))],
                 "the stored records, each once and in order")
    # librdkafka reports no offset for a batch that it finds acknowledged through a later one.
    for event in events["acknowledged"] + events["consumed"]:
        if event.offset not in ("None", "-1", "-1001"):
            expect_equal(stored.get(int(event.offset)), event.value, f"offset {event.offset}")
    expect_equal(set(stored.values()) - {event.value for event in events["consumed"]}, set(),
                 "the records that were not consumed")
    assert topics.committed(cluster, topic, topic)[0] >= int(events["committed"][-1].offset), (
        "an acknowledged commit is lost")


def _kill(client, victim, protocol, session, cluster):
    topic = f"{client}-{victim}-{protocol}"
    topics.coordinator(cluster, topic)
    topics.wait_until_in_sync(cluster)
    coordinator = topics.coordinator(cluster, topic)
    replicas = sorted(cluster.brokers, key=lambda broker: broker == coordinator)
    topics.create(cluster, topic, replicas=replicas)
    program = [sys.executable, _LOADS / "load.py"]
    if client == "java":
        program = java(_LOADS / "Load.java")
    path, log = session.directory / f"{topic}.events", session.directory / f"{topic}.log"
    with (open(path, "wb") as writer, open(path, encoding="utf-8") as reader,
          session.programs.running(
              [*program, cluster.bootstrap, topic, protocol], log, stdin=subprocess.PIPE,
              stdout=writer, env={"PYTHONPATH": str(install.protocol_packages())}) as process):
        output = _Output(process, reader, log)
        output.wait_until(lambda: output.events["committed"], "the client commits")
        output.wait_for_progress()
        broker = (topics.partitions(cluster, topic)[0]["leader_id"] if victim == "leader"
                  else topics.coordinator(cluster, topic))
        killed_at = time.time() * 1000
        cluster.kill(broker)
        try:
            output.wait_for_progress()
            process.stdin.write(b"\n")
            process.stdin.flush()
            events = output.events
            output.wait_until(lambda: events["flushed"] and events["acknowledged"][-1].value
                              == events["consumed"][-1].value, "the client reads all records")
        finally:
            session.programs.kill(process)
            cluster.restart(broker)
    _verify(cluster, topic, events)
    pauses = ", ".join(f"{activity} {output.longest_pause_s(name, killed_at):.1f} s"
                       for name, activity in _ACTIVITIES.items())
    return f"pauses: {pauses}; {len(events['consumed']) - len(events['acknowledged'])} read twice"


def judge(session):
    cases = {"leader": ("leader", "classic"), "coordinator": ("coordinator", "classic"),
             "coordinator-848": ("coordinator", "consumer")}
    tests = {f"{client}-{name}": functools.partial(_kill, client, *case)
             for client in ("librdkafka", "java") for name, case in cases.items()
             if session.admit(f"{client}-{name}")}
    if tests:
        with session.cluster() as cluster:
            session.run(tests, session, cluster)

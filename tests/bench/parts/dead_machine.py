"""Measures how long a dead machine stops a producer, and counts false elections.

Three machines have a controller and a broker each. A machine is a network namespace, and a bridge
in a fourth namespace connects them with the clients. A machine whose link is down sends no TCP
reset, like one that has lost power. This needs root, `ip` and `tc`."""

import contextlib
import json
import os
import random
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from cluster_base import ClusterBase, output_of as _run
from processes import print_message
from waiting import span

MACHINES = (1, 2, 3)
TOPIC = "t"
# A broker becomes a witness one session timeout after its start.
WARM_UP_SECONDS = 7
# This is longer than the session timeout, so that a failover without witnesses is measured, too.
OUTAGE_SECONDS = 9
SLOW_LINK_SECONDS = 30
TIMEOUT_SECONDS = 120


def _address(machine):
    return f"10.76.0.{machine}"


def _endpoints(port):
    return ",".join(f"{_address(machine)}:{port}" for machine in MACHINES)


class _Machines(ClusterBase):
    """A running cluster with one topic. `cleanup` is an ExitStack that removes all of it."""

    def __init__(self, programs_dir, cleanup):
        self._programs = os.path.abspath(programs_dir)
        self.conclave, self.bootstrap = os.path.join(self._programs, "conclave"), _endpoints(7400)
        self._cleanup = cleanup
        self._directory = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="dead-machine-"))
        self._hub = os.path.basename(self._directory)
        self._processes = {}
        self._connect()
        self._start_nodes()
        self.wait_until_active(len(MACHINES))
        self.json("topic", "create", TOPIC, "--partitions", "6")

    def _connect(self):
        for namespace in [self._hub] + [self._namespace(machine) for machine in MACHINES]:
            _run("ip", "netns", "add", namespace)
            self._cleanup.callback(_run, "ip", "netns", "delete", namespace)
            _run("ip", "-n", namespace, "link", "set", "lo", "up")
        _run("ip", "-n", self._hub, "link", "add", "hub", "up", "type", "bridge")
        _run("ip", "-n", self._hub, "address", "add", f"{_address(254)}/24", "dev", "hub")
        for machine in MACHINES:
            namespace = self._namespace(machine)
            _run("ip", "-n", self._hub, "link", "add", f"port{machine}", "type", "veth", "peer",
                 "name", "eth0", "netns", namespace)
            _run("ip", "-n", self._hub, "link", "set", f"port{machine}", "master", "hub", "up")
            _run("ip", "-n", namespace, "address", "add", f"{_address(machine)}/24", "dev", "eth0")
            _run("ip", "-n", namespace, "link", "set", "eth0", "up")

    def _start_nodes(self):
        self.cluster_id = self.random_id()
        voters = self.voters_at(*_endpoints(7300).split(","))
        for machine in MACHINES:
            address = _address(machine)
            roles = {
                "controller": (voters, [f"node.id={machine}", f"listener={address}:7300"]),
                "broker": (None, [f"broker.id={machine}", f"listener={address}:7400",
                                  f"kafka.listener={address}:9092",
                                  f"controllers={_endpoints(7300)}"]),
            }
            for role, (initial_voters, settings) in roles.items():
                data = os.path.join(self._directory, f"{role}-{machine}")
                self.format_directory(data, role, machine, initial_voters)
                settings += [f"data.dir={data}", "security.insecure=true"]
                with open(f"{data}.log", "w", encoding="utf-8") as log:
                    self._processes[role, machine] = self.start(
                        [os.path.join(self._programs, f"conclave-{role}")] +
                        [f"--set={setting}" for setting in settings], machine, stdout=log,
                        stderr=log)

    def _namespace(self, machine):
        return self._hub if machine is None else f"{self._hub}-{machine}"

    def start(self, command, machine=None, **streams):
        """Starts a process on a machine, or next to the clients. It ends with the cluster."""
        process = subprocess.Popen(["ip", "netns", "exec", self._namespace(machine), *command],
                                   text=True, **streams)
        self._cleanup.enter_context(process)
        self._cleanup.callback(process.kill)
        return process

    def _output_of(self, *command, stdin=""):
        return _run("ip", "netns", "exec", self._hub, *command, stdin=stdin)

    def choose(self, has_active_controller):
        """Returns the machine with the active controller, or one of the others."""
        active = self.json("quorum", "status")["leader_id"]
        return random.choice([m for m in MACHINES if (m == active) == has_active_controller])

    def demoted_brokers(self):
        """Returns all brokers that any controller has demoted, even if that has ended."""
        logs = "".join(path.read_text() for path in Path(self._directory).glob("controller-*.log"))
        return set(map(int, re.findall(r"of broker (\d+) is demoted", logs)))

    def set_link(self, machine, state):
        _run("ip", "-n", self._hub, "link", "set", f"port{machine}", state)

    def limit_link(self, machine):
        """Limits both directions to 8 Mbit/s, with a queue of 300 ms."""
        ends = {self._hub: f"port{machine}", self._namespace(machine): "eth0"}
        for namespace, device in ends.items():
            _run("tc", "-n", namespace, "qdisc", "add", "dev", device, "root", "tbf", "rate",
                 "8mbit", "burst", "32k", "latency", "300ms")

    def send_signal(self, machine, number):
        for role in ("controller", "broker"):
            self._processes[role, machine].send_signal(number)


def _under_load(programs_dir, fault, record_size=100):
    """Calls `fault` with a new cluster to which a producer sends 300 records a second.

    Returns the result of `fault`, the gaps between acknowledgements, the number of elections, and
    the brokers that were demoted. The one handover of a demoted leader is not counted as an election.
    Raises an error unless every acknowledged record is in the log exactly once.
    """
    with contextlib.ExitStack() as cleanup:
        machines = _Machines(programs_dir, cleanup)
        producer = machines.start(
            machines.command("bench", "failover", "--output=json", f"--topic={TOPIC}", "--rate=300",
                             f"--record-size={record_size}", "--seconds=86400",
                             "--threshold-ms=200"),
            stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        # The random part spreads the faults over the interval between two heartbeats.
        span(WARM_UP_SECONDS + random.random())
        before = machines.partitions(TOPIC)
        result = fault(machines)
        producer.send_signal(signal.SIGINT)
        output, errors = producer.communicate(timeout=TIMEOUT_SECONDS)
        report = json.loads(output) if output else {}
        if not report.get("verified"):
            raise RuntimeError(f"the producer has not verified its records: {output} {errors}")
        demoted = machines.demoted_brokers()
        elections = sum(max(0, now["leader_epoch"] - old["leader_epoch"] - (old["leader"] in demoted))
                        for old, now in zip(before, machines.partitions(TOPIC)))
        return result, report["gaps"], elections, demoted


def _outage_seconds(programs_dir, has_active_controller, kills):
    """Returns the time from the death of a machine until all partitions acknowledge again."""

    def fault(machines):
        machine = machines.choose(has_active_controller)
        if kills:
            machines.send_signal(machine, signal.SIGKILL)
        else:
            machines.set_link(machine, "down")
        died_at = time.time()
        span(OUTAGE_SECONDS)
        machines.set_link(machine, "up")
        return died_at

    died_at, gaps, *_ = _under_load(programs_dir, fault)
    # The producer sends to each partition every 20 ms, so the gaps of the fault begin around it.
    ends = [(gap["begin_unix_ms"] + gap["ms"]) / 1000 for gap in gaps
            if gap["begin_unix_ms"] / 1000 < died_at + OUTAGE_SECONDS / 2]
    if not ends or max(ends) < died_at:
        raise RuntimeError(f"the producer has not noticed the fault at {died_at}: {gaps}")
    return round(max(ends) - died_at, 3)


def _expect_no_election(context, name, fault, **load):
    """`fault` returns the machine that it has made slow for good, or None. Only that one may be demoted."""
    print_message(f"false-elections: {name}")
    slowed, gaps, elections, demoted = _under_load(context.versions.directory, fault, **load)
    context.add_all({"elections": elections, "demoted brokers": len(demoted),
                     "longest pause above 200 ms, ms": max((gap["ms"] for gap in gaps), default=0)}, f"{name}: ")
    assert elections == 0, f"{name} has caused {elections} elections"
    assert demoted <= {slowed}, f"{name} has demoted the brokers {demoted}"


def _pause(machines, repeats):
    for repeat in range(repeats):
        machine = machines.choose(has_active_controller=repeat % 2 == 1)
        machines.send_signal(machine, signal.SIGSTOP)
        span(1)
        machines.send_signal(machine, signal.SIGCONT)
        span(2 + random.random())


def _slow_down_link(machines):
    machine = machines.choose(has_active_controller=False)
    machines.limit_link(machine)
    span(SLOW_LINK_SECONDS)
    return machine


def _overload(machines, seconds):
    burners = [machines.start([sys.executable, "-c", "while True: pass"])
               for _ in range(8 * len(os.sched_getaffinity(0)))]
    span(seconds)
    for burner in burners:
        burner.kill()


def outages(context):
    cases = {"link down": (False, False), "link down, with the active controller": (True, False),
             "killed, with the active controller": (True, True)}
    for name, (has_active_controller, kills) in cases.items():
        print_message(f"dead-machine: {name}")
        context.add(f"{name}: time until all partitions acknowledge, s",
                    _outage_seconds(context.versions.directory, has_active_controller, kills))


def false_elections(context):
    _expect_no_election(context, "a pause of one second", lambda machines: _pause(machines, context.amount(10, 2)))
    # These records need about one and a half times the bandwidth of the link.
    _expect_no_election(context, "a slow link", _slow_down_link, record_size=5000)
    _expect_no_election(context, "an overloaded machine",
                        lambda machines: _overload(machines, context.amount(600, 10)))

"""Measures the effects of killed leaders and stopped followers, and what idle processes use."""

import json
import os
import signal
import subprocess
import threading
import time

from cluster import started
from context import RECORD
from processes import ProgramFailed, cpu_seconds, end, resident_mib
from waiting import span, wait_until

# Shorter gaps cannot be distinguished from the normal gaps between records.
GAP_THRESHOLD_MS = 50


# Each partition must have this many new acknowledgements before the next kill. Otherwise one gap
# could belong to two kills.
RECORDS_BETWEEN_KILLS = 50


def _wait_until_all_accept_records(cluster, topic):
    """Waits until all replicas are in sync and every partition accepts records again."""
    cluster.wait_until_whole(topic, 3)
    before = {p["partition"]: p["high_watermark"] for p in cluster.partitions(topic)}
    wait_until(lambda: all((p["high_watermark"] or 0) >= before[p["partition"]] +
                           RECORDS_BETWEEN_KILLS for p in cluster.partitions(topic)),
               f"every partition of topic {topic} accepts records")


def _unix_ms():
    return time.time() * 1000


def gaps_of_kills(gaps, kills):
    """Returns the longest gap of each kill of partition 0's leader in ms, and the gaps that no kill
    has caused. `kills` contains the time of each kill, and the time when another leader was seen,
    in Unix ms."""
    found = []
    others = list(gaps)
    for killed, led_again in kills:
        # All times come from the clock of this machine. An acknowledgement that was sent before the
        # kill may arrive after it. A gap that begins after the new leader's election has another
        # cause.
        of_kill = [g for g in gaps
                   if g["begin_unix_ms"] <= led_again and g["begin_unix_ms"] + g["ms"] >= killed]
        if not any(g["partition"] == 0 for g in of_kill):
            raise ProgramFailed(
                f"partition 0's leader was killed at {killed:.0f} (Unix ms), but 'conclave bench "
                f"failover' reports no gap of {GAP_THRESHOLD_MS} ms or more there before the next "
                f"leader at {led_again:.0f}; --json writes the gaps that it has reported")
        others = [g for g in others if g not in of_kill]
        found.append(max(g["ms"] for g in of_kill))
    return found, others


def leader_kills(context):
    """Kills the leader of partition 0 with -9 several times, each time after the cluster has
    recovered."""
    with started(context) as cluster:
        cluster.create("killed")
        command = cluster.bench_command(
            "failover", "--topic", "killed", "--rate", 1200, "--seconds", 3600,
            "--threshold-ms", GAP_THRESHOLD_MS, "--record-size", RECORD, "--announce")
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True)
        try:
            # The command prints a line when the first records are acknowledged.
            if not process.stderr.readline():
                raise ProgramFailed(f"{' '.join(command)} ended before it had produced anything: "
                                    f"{process.communicate()[0]}")
            kills = []
            for _ in range(context.amount(4, 2)):
                _wait_until_all_accept_records(cluster, "killed")
                leader = cluster.partitions("killed")[0]["leader"]
                name = f"broker-{leader}"
                pid = cluster.pids()[name]
                killed_at = _unix_ms()
                os.kill(pid, signal.SIGKILL)
                wait_until(lambda dead=leader: cluster.partitions("killed")[0]["leader"]
                           not in (dead, -1), f"another leader than {name}", timeout=30)
                kills.append((killed_at, _unix_ms()))
                cluster.restart(name)
            _wait_until_all_accept_records(cluster, "killed")
            process.send_signal(signal.SIGTERM)
            out, err = process.communicate(timeout=600)
        finally:
            end(process)
        if process.returncode != 0:
            raise ProgramFailed(f"{' '.join(command)} exited {process.returncode}: {err.strip()}")
        outcome = context.keep("failover", {
            **json.loads(out), "killed_at_unix_ms": [killed for killed, _ in kills],
            "led_again_at_unix_ms": [led for _, led in kills]})
    of_kills, others = gaps_of_kills(outcome["gaps"], kills)
    for ms in of_kills:
        context.add("conclave.leader_kill_gap_ms", ms)
    # 0 means that all other gaps were below the threshold.
    context.add("conclave.other_gap_ms", max((g["ms"] for g in others), default=0))


class Watch:
    """Measures the maximum resident memory of a process while the block runs."""

    def __init__(self, pid):
        self._pid = pid
        self.before = self.greatest = resident_mib(pid)
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._measure)

    def _measure(self):
        while not self._stop.wait(0.02):
            self.greatest = max(self.greatest, resident_mib(self._pid))

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *exception):
        self._stop.set()
        self._thread.join()


def stopped_follower(context):
    """Stops a follower with SIGSTOP, which the leader cannot detect, while a producer continues."""
    with started(context) as cluster:
        # With one partition, the stopped broker leads none. With acks=1 the producer does not wait
        # for followers, so only the leader's own limits bound its memory.
        cluster.create("stopped", partitions=1, policy="replicated")

        def load(what, mib):
            return cluster.burst(f"stopped follower: {what}", mib, 3, "produce", "--topic",
                                 "stopped", "--acks", 1, "--no-verify")

        load("before", context.amount(512, 128))
        cluster.wait_until_whole("stopped", 3)
        partition = cluster.partitions("stopped")[0]
        follower = next(b for b in partition["replicas"] if b != partition["leader"])
        pids = cluster.pids()
        standing = pids[f"broker-{follower}"]
        with Watch(pids[f"broker-{partition['leader']}"]) as memory:
            os.kill(standing, signal.SIGSTOP)
            try:
                load("standing", context.amount(1024, 256))
            finally:
                os.kill(standing, signal.SIGCONT)
        context.keep("stopped follower: leader's MiB",
                     {"before": memory.before, "greatest": memory.greatest})
        context.add("conclave.stopped_follower_growth_mib", memory.greatest - memory.before)


# The cluster has started when its six processes together use less than this share of one core.
STARTED_PERCENT = 20


def _cpu_percent(pids, seconds):
    """Returns the processor time of the processes during `seconds`, in percent of one core."""
    pids = list(pids)
    before = sum(cpu_seconds(pid) for pid in pids)
    begun = time.monotonic()
    span(seconds)
    return 100 * (sum(cpu_seconds(pid) for pid in pids) - before) / (time.monotonic() - begun)


def footprint(context):
    window = context.amount(20, 5)
    with started(context) as cluster:
        brokers = cluster.pids("broker")
        everyone = cluster.pids()
        # Waits until the processes have finished starting.
        wait_until(lambda: _cpu_percent(everyone.values(), 1) < STARTED_PERCENT,
                   f"the cluster uses less than {STARTED_PERCENT} % of a core after its start")
        context.add("conclave.idle_cpu_percent", _cpu_percent(everyone.values(), window))
        context.add("conclave.idle_broker_mib", max(resident_mib(p) for p in brokers.values()))
        # Only in the first round, because creating the partitions takes longer than the rest.
        if context.round == 0:
            partitions = context.amount(2000, 500)
            cluster.create("many", partitions=partitions, policy="replicated")
            context.add(f"conclave.broker_{partitions}_partitions_mib",
                        max(resident_mib(p) for p in brokers.values()))

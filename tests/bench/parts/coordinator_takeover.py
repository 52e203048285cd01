"""Measures how long a group cannot commit after its coordinator was killed with SIGKILL.

Each measurement starts a new cluster, commits offsets for 100 partitions, and kills the coordinator
while commits continue. The pause includes the detection of the failure and the election. The part
fails if a pause exceeds one second."""

import itertools
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import grpc

from cluster import started
from reflection import Reflected

PARTITIONS = 100
WRITERS = 8
LIMIT_S = 1.0
TIMEOUT_S = 120


class Group:
    """Calls the coordinator of one group. After an error, it tries the next broker."""

    def __init__(self, cluster):
        self._nodes = [cluster.node(f"broker-{i}") for i in (1, 2, 3)]
        self._brokers = [Reflected(node["endpoint"]) for node in self._nodes]
        self._coordinator = 0

    def _call(self, method, **fields):
        deadline = time.monotonic() + TIMEOUT_S
        for attempt in itertools.count(self._coordinator):
            index = attempt % len(self._brokers)
            try:
                response = self._brokers[index].call("conclave.v1.GroupService", method,
                                                     group="g", **fields)
                self._coordinator = index
                return response
            except grpc.RpcError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.003)

    def commit(self, offset, partitions=range(PARTITIONS)):
        response = self._call("CommitOffsets", member_epoch=-1, offsets=[
            {"topic": "t", "partition": partition, "offset": offset} for partition in partitions])
        assert not any(result.error.code for result in response.offsets), response

    def committed(self):
        return {entry.partition: entry.offset for entry in self._call("FetchOffsets").offsets}

    def kill_coordinator(self):
        os.kill(self._nodes[self._coordinator]["pid"], signal.SIGKILL)


def pause_seconds(context, records):
    """Returns the seconds from the kill to the next successful commit."""
    commits = records // PARTITIONS
    with started(context) as cluster, ThreadPoolExecutor(WRITERS) as writers:
        cluster.must("topic", "create", "t", "--partitions", PARTITIONS)
        group = Group(cluster)
        list(writers.map(group.commit, range(1, commits)))
        # No later commit includes partition 0, so the new coordinator must get it from the log.
        group.commit(commits)
        others = range(1, PARTITIONS)
        running = [writers.submit(group.commit, commits + 1, others) for _ in range(100)]
        running[WRITERS].result()
        start = time.monotonic()
        group.kill_coordinator()
        group.commit(commits + 1, others)
        pause = time.monotonic() - start
        assert group.committed() == {0: commits, **dict.fromkeys(others, commits + 1)}
        return pause


def measure(context):
    pauses = {f"pause with {records:,} offset records, s": pause_seconds(context, records)
              for records in context.amount((100_000, 1_000_000, 10_000_000), (10_000,))}
    context.add_all(pauses)
    assert max(pauses.values()) <= LIMIT_S, f"a group could not commit for more than {LIMIT_S} s"

"""Measures three controllers with 10,000 partitions, at their default settings.

The part measures the memory, the disk space and the start time of a controller while the metadata
changes a million times. Then it kills the active controller twenty times, and measures how long it
takes until the next change is committed."""

import collections
import contextlib
import os
import re
import time
import urllib.request

from context import MIB
from manual_cluster import ManualCluster
from processes import print_message, resident_mib
from reflection import Reflected
from waiting import span, wait_until

TOPICS = 100
IN_FLIGHT = 200


def leader_of(cluster):
    return cluster.voters[cluster.status()["leader_id"]]


def change(cluster, numbers):
    """Makes one entry in the metadata log for each number."""
    server = Reflected(leader_of(cluster).address)
    calls = collections.deque()
    for number in numbers:
        calls.append(server.begin(
            "conclave.v1.AdminService", "AlterConfigs", resource="CONFIG_RESOURCE_TOPIC",
            name=f"t{number % TOPICS}", set={"retention.ms": str(10**9 + number)},
            allow_deletion=True))
        if len(calls) > IN_FLIGHT:
            calls.popleft().result()
    for call in calls:
        call.result()
    server.close()


def restart_follower(cluster):
    """Restarts a follower, and waits until it has applied all changes. Returns the figures."""
    leader = leader_of(cluster)
    node = next(voter for voter in cluster.voters.values() if voter is not leader)
    index = metadata_index(leader)
    disk = sum(os.path.getsize(os.path.join(path, name))
               for path, _, names in os.walk(node.dir) for name in names)
    node.kill()
    begin = time.monotonic()
    node.start()
    wait_until(lambda: metadata_index(node) >= index, "the follower is up to date")
    return {"start of a follower, s": time.monotonic() - begin, "its disk space, MiB": disk / MIB,
            "its memory, MiB": resident_mib(node.process.pid),
            "memory of the leader, MiB": resident_mib(leader.process.pid)}


def metadata_index(node):
    node.wait_for_log("metrics are at")
    url = re.search(r"metrics are at (\S+)", node.log())[1]
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as page:
        text = page.read().decode()
    return int(float(re.search(r"^conclave_metadata_index (\S+)", text, re.M)[1]))


def fail_over(cluster, number):
    cluster.wait_until_healthy()
    span(1)
    leader = leader_of(cluster)
    begin = time.monotonic()
    leader.kill()
    cluster.json("topic", "alter", "t0", "--set", f"retention.ms={10**10 + number}")
    taken = time.monotonic() - begin
    leader.start()
    return taken


def measure(context):
    with contextlib.closing(ManualCluster(brokers=3, controller_settings={})) as cluster:
        cluster.add_voters(2, 3)
        cluster.wait_until_healthy()
        for number in range(TOPICS):
            cluster.json("topic", "create", f"t{number}", "--partitions", context.amount(100, 1), "--replicas", 1)
        done = 0
        for total in context.amount((1_000, 100_000, 250_000, 500_000, 1_000_000), (1_000,)):
            print_message(f"making the changes {done + 1:,} to {total:,}")
            change(cluster, range(done, total))
            done = total
            context.add_all(restart_follower(cluster), f"after {total:,} changes: ")
        for snapshot in cluster.voters[1].snapshots()[-1:]:
            context.add("size of a snapshot, MiB", os.path.getsize(snapshot) / MIB)
        for number in range(context.amount(20, 2)):
            context.add("from kill -9 to the next commit, s", fail_over(cluster, number))

"""Measures the web console on a cluster with 10,000 partitions, 1,000 topics and 1,000 groups.

It measures how long each view takes from the start of the page, how open pages change the
acknowledgement time of a producer, and how soon a killed broker is visible. The part fails if a
view takes longer than 2 s, or the killed broker longer than 3 s. Run tools/test once before, which
installs the browser."""

import contextlib
import os
import signal
import time

from cluster import started
from console_harness import Api, Browser
from processes import print_message
from waiting import span, wait_until

TOPICS = 1000
# Each view is opened this often, and each acknowledgement time is measured this often.
REPEATS = 3
# A higher rate would saturate two cores, so that chance would decide the times.
RATE = 200
# Each view with a text that it has only when it is complete.
VIEWS = {"/": ["Each square is a replica", "The cluster is healthy", "1,000 groups", "Controller 3", " free"],
         "/topics": ["1–50 of 1,000", "KiB"], "/topics/topic-0": ["50 records shown", "KiB"],
         "/topics/topic-0/partitions": ["Start offset", "KiB"], "/topics/topic-0/settings": ["retention.ms"],
         "/topics/topic-0/groups": ["group-0"], "/groups": ["1–50 of 1,000"], "/groups/group-0": ["Committed offset"],
         "/transactions": ["No transaction is open"], "/balancer": ["Load of the brokers"], "/users": ["No users yet"],
         "/acls": ["No ACLs yet"]}
WAIT_FOR_TEXTS = """
const [texts, done] = arguments;
const check = () => texts.every((text) => document.body.textContent.includes(text))
    ? requestAnimationFrame(() => setTimeout(() => done(performance.now()))) : setTimeout(check, 20);
check();"""


def fill(cluster, partitions):
    for first in range(0, TOPICS, 100):
        names = [f"topic-{number}" for number in range(first, first + 100)]
        cluster.must("topic", "create", *names, "--partitions", partitions, "--timeout", "110")
    wait_until(lambda: span(2) or cluster.cli("cluster", "health").returncode == 0, "the cluster is healthy",
               timeout=600)
    cluster.must("bench", "produce", "--topic", "topic-0", "--records", 500, "--keys", 500)
    api = Api(cluster.console)
    for number in range(TOPICS):
        offsets = [{"topic": f"topic-{number}", "partition": index, "leaderEpoch": -1} for index in range(partitions)]
        status, answer = api.call("SetOffsets", {"group": f"group-{number}", "offsets": offsets})
        assert status == 200, answer


def view_seconds(cluster, page, path):
    page.open("about:blank")
    page.open(cluster.console + path)
    return page.driver.execute_async_script(WAIT_FOR_TEXTS, VIEWS[path]) / 1000


def acknowledgement_ms(cluster, page, path):
    page.open(cluster.console + path if path else "about:blank")
    span(3)
    return cluster.acks("topic-999", RATE, cluster.context.amount(20, 2) * RATE, "--warm-up", RATE, "--no-verify")


def seconds_until_down(cluster, page):
    view_seconds(cluster, page, "/")
    pid = cluster.node("broker-1")["pid"]
    began = time.monotonic()
    os.kill(pid, signal.SIGKILL)
    page.driver.execute_async_script(WAIT_FOR_TEXTS, ["Broker 1Down"])
    return time.monotonic() - began


def measure(context):
    with started(context, console=True) as cluster:
        print_message("creating the topics and the groups")
        fill(cluster, partitions=context.amount(10, 1))
        with contextlib.closing(Browser()) as page:
            slowest = 0
            for repeat in range(context.amount(REPEATS, 1)):
                print_message(f"opening all views, pass {repeat + 1}")
                for path in VIEWS:
                    seconds = view_seconds(cluster, page, path)
                    context.add(f"view {path}, s", seconds)
                    slowest = max(slowest, seconds)
                for path in ("", "/", "/topics", "/groups"):
                    p50, p99 = acknowledgement_ms(cluster, page, path)
                    context.add_all({"p50, ms": p50, "p99, ms": p99}, f"acknowledgement with {path or 'no page'}: ")
            down = seconds_until_down(cluster, page)
    context.add("until a killed broker is visible, s", down)
    assert slowest <= 2, f"the slowest view took {slowest:.1f} s, but the limit is 2 s"
    assert down <= 3, f"the killed broker was visible after {down:.1f} s, but the limit is 3 s"

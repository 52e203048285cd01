"""Many workers share one partition, while workers and brokers are killed. 1 % of the jobs always fail.

With CONCLAVE_FULL_SIZE=1, there are 50 workers and 100,000 jobs."""

import collections
import os
import random
import signal
import subprocess
import sys
import time
import unittest

import test_main
from conclave_cluster import Cluster, runfile
from waiting import wait_until

sys.path.insert(0, runfile("client/python/tests"))
import installed_package  # noqa: E402

from conclave import Admin, Producer, TopicPartition  # noqa: E402

IS_FULL_SIZE = bool(os.environ.get("CONCLAVE_FULL_SIZE"))
WORKERS, JOBS, ROUNDS = (50, 100_000, 10) if IS_FULL_SIZE else (4, 2000, 2)
# The small size runs beside other tests. Its limit only shows that nobody waits for the lock's end.
REDELIVERY_S = 2 if IS_FULL_SIZE else 15

# After SIGUSR1, the worker hangs in its next good job, so that it certainly dies with a lock.
WORKER = """
import os, signal, sys, threading, time
import conclave

events, hangs = os.open(sys.argv[2], os.O_WRONLY | os.O_APPEND), []

def note(kind, number):
    os.write(events, f"{kind} {int(number)} {time.monotonic()} {os.getpid()}\\n".encode())

def handle(job):
    note("begun", job.value)
    if int(job.value) % 100 == 0:
        raise conclave.Release
    if hangs:
        note("hangs", job.value)
        threading.Event().wait()
    note("done", job.value)

worker = conclave.Worker(sys.argv[1], "workers", ["jobs"],
                         on_result=lambda it: note("unconfirmed" if it.error else it.outcome, it.job.value))
signal.signal(signal.SIGUSR1, lambda *_: hangs.append(True))
signal.signal(signal.SIGTERM, lambda *_: worker.stop())
note("ready", os.getpid())
worker.run(handle)
"""


class Events:
    """Reads the file to which all workers append."""

    def __init__(self, file):
        self._file, self._rest = file, ""
        self._events = collections.defaultdict(dict)

    def of(self, kind):
        """Returns the times and process ids of the events, by the number of the job."""
        *lines, self._rest = (self._rest + self._file.read()).split("\n")
        for name, number, when, pid in map(str.split, lines):
            self._events[name].setdefault(int(number), []).append((float(when), int(pid)))
        return self._events[kind]


class QueuesKillTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(controllers=1))
        self.cluster.wait_until_active()
        self.admin = self.enterContext(Admin(self.cluster.bootstrap))
        self.producer = self.enterContext(Producer(self.cluster.bootstrap))
        self.admin.create_topic("dead", configs={"errors.deadletterqueue.group.enable": "true"})
        self.cluster.must("config", "set", "--group", "workers", "errors.deadletterqueue.topic.name=dead",
                          "share.retry.backoff.ms=20")
        self.admin.create_topic("jobs")
        self.path = os.path.join(self.cluster.dir, "events")
        self.events = Events(self.enterContext(open(self.path, "w+", encoding="utf-8")))
        self.workers, self.sent = [], 0

    def fill_up_workers(self):
        while len(self.workers) < WORKERS:
            self.workers.append(self.enterContext(subprocess.Popen(
                [sys.executable, "-c", WORKER, self.cluster.bootstrap, self.path],
                env={**os.environ, "PYTHONPATH": installed_package.PACKAGE})))
            self.addCleanup(self.workers[-1].kill)
        wait_until(lambda: all(it.pid in self.events.of("ready") for it in self.workers), "the workers run", 180)

    def send(self, count):
        for number in range(self.sent, self.sent + count):
            self.producer.send("jobs", b"%d" % number)
        self.sent += count
        self.producer.flush()

    def await_jobs(self, count):
        wait_until(lambda: len(self.events.of("begun")) >= count, f"{count} jobs have begun", 180)

    def kill_a_worker(self, count):
        """Sends jobs. Returns the seconds until another worker has the job of the killed one."""
        def hanging_job():
            return [job for job, events in self.events.of("hangs").items() if events[-1][1] == victim.pid]
        victim = self.workers.pop(0)
        victim.send_signal(signal.SIGUSR1)
        end = self.sent + count
        wait_until(lambda: hanging_job() or self.send(min(WORKERS // 4, end - self.sent)), "the worker hangs")
        self.send(end - self.sent)
        [job], killed_at = hanging_job(), time.monotonic()
        victim.kill()
        wait_until(lambda: self.events.of("begun")[job][-1][1] != victim.pid, f"job {job} comes again")
        return self.events.of("begun")[job][-1][0] - killed_at

    def kill_a_broker(self, count, is_leader):
        """Sends jobs, and kills the leader or the coordinator, and any worker, in the middle of them."""
        broker = (self.admin.describe_topic("jobs").partitions[0].leader if is_leader
                  else self.admin.describe_group("workers").coordinator)
        pid = self.cluster.node(f"broker-{broker}")["pid"]
        self.send(count)
        self.await_jobs(self.sent - count * 3 // 4)
        os.kill(pid, signal.SIGKILL)
        self.workers.pop(random.randrange(len(self.workers))).kill()
        self.await_jobs(self.sent)
        self.cluster.restart(f"broker-{broker}")
        wait_until(lambda: all(len(partition.isr) == 3 for topic in self.admin.describe_topics()
                               for partition in topic.partitions), "all replicas are in sync")

    def test_each_job_ends_as_accepted_or_as_a_dead_letter(self):
        delays, part = [], JOBS // ROUNDS // 2
        for number in range(ROUNDS):
            self.fill_up_workers()
            delays.append(self.kill_a_worker(part))
            self.kill_a_broker(part, is_leader=number % 2 == 0)

        def progress():
            return self.admin.describe_share_offsets("workers")[TopicPartition("jobs", 0)]
        wait_until(lambda: progress().start_offset == JOBS, "all jobs are finished")
        for worker in self.workers:
            worker.terminate()
        self.assertEqual({worker.wait(60) for worker in self.workers}, {0})

        dead = list(map(int, self.cluster.must("consume", "dead", "--from-beginning", "--exit-at-end").split()))
        done, failing, totals = self.events.of("done"), set(range(0, JOBS, 100)), progress()
        print(f"{len(done)} jobs were done, {sum(len(it) > 1 for it in done.values())} of them more than once. There "
              f"are {len(dead)} dead letters. Seconds until a redelivery: {[round(it, 2) for it in delays]}")
        self.assertEqual(set(dead), failing)
        self.assertEqual(set(done), set(range(JOBS)) - failing)
        self.assertEqual((totals.accepted, totals.dead_letters, totals.discarded, totals.deleted_unread),
                         (len(done), len(failing), 0, 0))
        begun = self.events.of("begun")
        self.assertEqual([job for job, accepts in self.events.of("accept").items()
                          if len(accepts) > 1 or max(begun[job]) > accepts[0]], [])
        self.assertLess(max(delays), REDELIVERY_S)


if __name__ == "__main__":
    test_main.main(__name__)

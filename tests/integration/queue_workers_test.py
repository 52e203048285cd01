"""A queue gives up no good job while some jobs crash their workers, one worker fails everything, and
the brokers restart. With CONCLAVE_FULL_SIZE=1, there are eight workers and 10,000 jobs."""

import os
import subprocess
import sys
import threading
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, runfile
from waiting import wait_until

sys.path.insert(0, runfile("client/python/tests"))
import installed_package  # noqa: E402

WORKERS, JOBS, BAD_JOBS = (8, 10_000, 10) if os.environ.get("CONCLAVE_FULL_SIZE") else (3, 1000, 2)
SCRIPT = 'read job; [ "$job" != crash ] || kill -9 $PPID; sleep 0.05'
WORKER = """
import os, sys, time
import conclave

def handle(job):
    if sys.argv[1] == "broken":
        raise OSError("the disk is not mounted")
    if job.value == b"crash":
        os._exit(9)
    time.sleep(0.05)

conclave.Worker(None, "jobs", ["jobs"], concurrency=8).run(handle)
"""


class QueueWorkersTest(unittest.TestCase):
    def supervise(self, *command):
        """Starts the command again whenever it ends."""
        environment = {**os.environ, "PYTHONPATH": installed_package.PACKAGE,
                       "CONCLAVE_CLIENT_CONFIG": self.cluster.description["client_config_file"]}
        ends = threading.Event()

        def run():
            while not ends.is_set():
                with subprocess.Popen(command, env=environment, stderr=subprocess.DEVNULL) as process:
                    while process.poll() is None and not ends.wait(0.2):
                        pass
                    process.kill()

        supervisor = threading.Thread(target=run)
        supervisor.start()
        self.addCleanup(supervisor.join)
        self.addCleanup(ends.set)

    def described(self):
        return self.cluster.json("group", "describe", "jobs")["groups"][0]

    def test_only_the_bad_jobs_become_dead_letters(self):
        cluster = self.cluster = self.enterContext(Cluster(controllers=1, secure=True))
        cluster.wait_until_active()
        cluster.must("queue", "create", "jobs", "--partitions", 12, "--retry-delay", "10ms")
        for number in range(WORKERS):
            if number % 2:
                self.supervise(CONCLAVE, "consume", "jobs", "--share-group", "jobs", "--concurrency", "8", "--exec", SCRIPT)
            else:
                self.supervise(sys.executable, "-c", WORKER, "healthy" if number else "broken")
        wait_until(lambda: len(self.described()["members"]) == WORKERS, "all workers run")
        jobs = [f'{{"key": "{number}", "value": "{"good" if number % (JOBS // BAD_JOBS) else "crash"}"}}\n' for number in range(JOBS)]
        for broker in 1, 2, 3:
            cluster.must("produce", "jobs", "--format", "json", stdin="".join(jobs[broker - 1::3]))
            cluster.kill(f"broker-{broker}", "TERM")
            cluster.restart(f"broker-{broker}")
            wait_until(lambda: all(len(it["isr"]) == 3 for topic in ("jobs", "__consumer_offsets") for it in cluster.partitions(topic)),
                       "all replicas are in sync")

        def totals():
            queue = self.described()["queue"]
            return [queue[key] for key in ("accepted", "dead_letters", "discarded", "deleted_unread")]

        wait_until(lambda: sum(totals()) >= JOBS, "all jobs are finished", 600)
        self.assertEqual(totals(), [JOBS - BAD_JOBS, BAD_JOBS, 0, 0])
        letters = cluster.json("queue", "dead-letters", "jobs")["dead_letters"]
        self.assertEqual({it["value_start"] for it in letters}, {"crash"})


if __name__ == "__main__":
    test_main.main(__name__)

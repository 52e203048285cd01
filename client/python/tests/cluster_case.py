"""What the tests with a real cluster have in common."""

import contextlib
import os
import subprocess
import sys
import textwrap
import unittest

import installed_package
from conclave_cluster import Cluster
from waiting import wait_until

from conclave import Admin, ConclaveError, Consumer, Producer, TopicPartition

TIMEOUT_S = 60

_PROLOGUE = """
import os, signal, sys, threading
from conclave import *
BOOTSTRAP, TOPIC = sys.argv[1:]
"""

# Raises KeyboardInterrupt every few hundred microseconds, but only inside the package. The test's
# own statements are never interrupted, so it knows exactly what each call has returned.
INTERRUPTS = """
import random
def interrupt(number, frame):
    inside = False
    while frame is not None:
        if frame.f_code is interrupt.__code__:
            return
        inside = inside or frame.f_globals["__name__"].startswith("conclave")
        frame = frame.f_back
    if inside and random.random() < 0.3:
        raise KeyboardInterrupt
signal.signal(signal.SIGALRM, interrupt)
signal.setitimer(signal.ITIMER_REAL, 0.0003, 0.0003)
"""


class ClusterCase(unittest.TestCase):
    """Tests that share a cluster. Each one has a topic with its own name."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster()
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.wait_until_active()
        cls.bootstrap = cls.cluster.bootstrap
        cls.admin = Admin(cls.bootstrap)
        cls.addClassCleanup(cls.admin.close)

    def create(self, partitions=1, records=0, configs=None, suffix=""):
        """Creates the test's topic, with the records b"0", b"1" and so on in each partition."""
        topic = self._testMethodName + suffix
        self.admin.create_topic(topic, partitions=partitions, replication_factor=3, configs=configs)
        with Producer(self.bootstrap) as producer:
            for partition in range(partitions):
                for number in range(records):
                    producer.send(topic, b"%d" % number, partition=partition)
        return topic

    def stored(self, topic):
        """Returns all records of a topic with one partition."""
        partition = TopicPartition(topic, 0)
        end = self.admin.list_offsets([partition])[partition]
        with Consumer(self.bootstrap, [partition], start="earliest") as consumer:
            return self.read(consumer, end)

    def values(self, topic):
        return [record.value for record in self.stored(topic)]

    def read(self, consumer, count):
        """Polls until it has exactly `count` records."""
        records = []
        wait_until(lambda: len(records) == count
                   or records.extend(consumer.poll(0.2, count - len(records))),
                   f"{count} records are read", TIMEOUT_S)
        return records

    def run_program(self, source, topic, bootstrap=None):
        """Runs a program that knows BOOTSTRAP and TOPIC, and returns its stdout and stderr."""
        result = subprocess.run(
            [sys.executable, "-c", _PROLOGUE + textwrap.dedent(source), bootstrap or self.bootstrap,
             topic], capture_output=True, text=True, timeout=TIMEOUT_S, check=False,
            cwd=installed_package.PACKAGE,
            env={**os.environ, "PYTHONPATH": installed_package.PACKAGE})
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout, result.stderr

    @contextlib.contextmanager
    def assertCode(self, code, text=""):
        with self.assertRaises(ConclaveError) as raised:
            yield
        self.assertEqual(raised.exception.code, code, raised.exception)
        self.assertIn(text, str(raised.exception))

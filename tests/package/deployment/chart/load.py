"""Writes records while a step runs, and checks that the cluster has kept them."""

import concurrent.futures
import contextlib
import subprocess
import threading
from pathlib import Path

from chart.cluster import ADMIN, admin
from steps import expect_equal

# The records that the present scenario has sent, one in each line.
SENT = Path("sent")


def create_topic():
    admin("cluster health --wait")
    admin("topic create load --partitions 8")
    SENT.write_text("".join(f"{number}\n" for number in range(100)))
    admin("produce load --key-separator :", "".join(f"{number}:{number}\n" for number in range(100)))


def expect_all_records():
    admin("cluster health --wait")
    stored, sent = admin("consume load --from-beginning --exit-at-end").split(), SENT.read_text().split()
    expect_equal(set(stored) ^ set(sent), set())
    expect_equal(len(stored), len(sent))


def send_records(pipe, stop):
    first = len(SENT.read_text().split())
    with pipe, SENT.open("a") as sent:
        while not stop.wait(0.5):
            numbers = range(first, first + 50)
            sent.writelines(f"{number}\n" for number in numbers)
            pipe.writelines(f"{number}:{number}\n" for number in numbers)
            pipe.flush()
            first = numbers.stop


@contextlib.contextmanager
def under_load():
    """The producer exits with 0 only if all in-sync replicas have acknowledged each record."""
    producer = subprocess.Popen(f"{ADMIN} produce load --key-separator :".split(), stdin=subprocess.PIPE,
                                stdout=subprocess.DEVNULL, text=True)
    stop = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as executor:
        sending = executor.submit(send_records, producer.stdin, stop)
        try:
            yield
            stop.set()
            sending.result(400)
            expect_equal(producer.wait(400), 0)
        finally:
            stop.set()
            producer.kill()
    expect_all_records()

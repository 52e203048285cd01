"""Waits for conditions, and for fixed times where a time is measured."""

import glob
import os
import select
import signal
import time


def wait_until(condition, what, timeout=60):
    """Waits until the condition is true and returns its result."""
    deadline = time.monotonic() + timeout
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AssertionError(f"after {timeout} s this is still not true: {what}")
        # Only the interval between two checks.
        select.select([], [], [], 0.02)


def pause(pid):
    """Sends SIGSTOP, and waits until all threads have stopped. On a busy machine, they continue for
    a while after the signal was sent."""
    def has_stopped(path):
        try:
            with open(path, encoding="utf-8") as file:
                return file.read().rpartition(")")[2].split()[0] == "T"
        except (FileNotFoundError, ProcessLookupError):
            return True  # The thread has ended.

    os.kill(pid, signal.SIGSTOP)
    wait_until(lambda: all(map(has_stopped, glob.glob(f"/proc/{pid}/task/*/stat"))),
               f"process {pid} has stopped")


def span(seconds):
    """Waits for a fixed time. Only for measurements, never in a test."""
    end = time.monotonic() + seconds
    wait_until(lambda: time.monotonic() >= end, "a span of time", timeout=seconds + 60)

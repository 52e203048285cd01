"""Makes one disk or one broker slow during a load."""

import contextlib
import itertools
import os
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor
from threading import Event

from comparison import volumes

# By then, the client has created its topic.
BEGINS_AFTER_S = 4


def volume_directory():
    """Returns a temporary directory in memory for the images of the volumes. On the machine's one disk,
    each stall of that disk would stop all three volumes at once."""
    return tempfile.TemporaryDirectory(prefix="bench.", dir="/dev/shm")


def _slow_disk(system, over):
    volumes.limit_writes(system.data_dirs[-1], 50)
    over.wait()


def _disk_stalls(system, over):
    for directory in itertools.cycle(system.data_dirs):
        volumes.limit_writes(directory, 1)
        over.wait(0.3)
        volumes.limit_writes(directory, 0)
        if over.wait(1.7):
            return


def _slow_broker(system, over):
    while not over.wait(0.2):
        os.kill(system.broker_pids[-1], signal.SIGSTOP)
        over.wait(0.3)
        os.kill(system.broker_pids[-1], signal.SIGCONT)


_FAULTS = {"no-trouble": lambda system, over: None, "slow-disk": _slow_disk, "disk-stalls": _disk_stalls,
           "slow-broker": _slow_broker}


@contextlib.contextmanager
def turn(name, system):
    """Gives the system its turn with the trouble of that load. The volumes have no other limit for writes."""
    over = Event()
    with system.turn(), system.tuned(uses_quorum=name == "disk-stalls"), contextlib.ExitStack() as stack:
        for directory in system.data_dirs:
            volumes.limit_writes(directory, 0)
            stack.callback(volumes.limit_writes, directory, volumes.WRITES_PER_S)
        pool = stack.enter_context(ThreadPoolExecutor(1))
        stack.callback(pool.submit(lambda: over.wait(BEGINS_AFTER_S) or _FAULTS[name](system, over)).result)
        stack.callback(over.set)
        yield

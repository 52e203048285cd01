"""The small cluster whose data directories are kept for each release."""

import os
import subprocess

from cluster_base import ClusterBase
from loopback import new_host

NODES = ("controller", "broker")
RECORDS = [f"key-{number % 7}:value-{number}" for number in range(60)]
# The broker is killed after these, so that its journal has them.
LAST_RECORDS = [f"last-{number}:value" for number in range(5)]
# The kept directories grow older each day, but their offsets and records must stay.
_NO_EXPIRY = ["offsets.retention.minutes=52596000", "log.retention.check.interval.ms=86400000"]


class SampleCluster(ClusterBase):
    """Runs one controller and one broker on the data directories below `directory`."""

    def __init__(self, programs, directory):
        self.programs, self.directory, self.host = programs, directory, new_host()
        self.processes = {}
        self.conclave, self.bootstrap = programs["conclave"], f"{self.host}:7400"

    def start(self, stderr=None):
        settings = {"controller": ["node.id=1", f"listener={self.host}:7300", f"http.listener={self.host}:7380"],
                    "broker": ["broker.id=1", f"listener={self.host}:7400", f"http.listener={self.host}:7480",
                               f"controllers={self.host}:7300", *_NO_EXPIRY]}
        for node in NODES:
            options = [f"--set={each}" for each in settings[node] + [f"data.dir={os.path.join(self.directory, node)}"]]
            self.processes[node] = subprocess.Popen([self.programs[f"conclave-{node}"], *options],
                                                    stdout=subprocess.DEVNULL, stderr=stderr)

    def kill(self):
        for process in self.processes.values():
            process.kill()
            process.wait()

"""Runs `conclave consume` for tests while they do something else."""

import signal
import subprocess
import threading

from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE


class Consuming:
    """A running `conclave consume` and the lines that it has printed so far."""

    def __init__(self, cluster, *arguments):
        self.lines = []
        self.errors = []
        self.process = subprocess.Popen(
            [CONCLAVE, "--bootstrap", cluster.bootstrap, "consume", *map(str, arguments)],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self._threads = [threading.Thread(target=self._read, args=a) for a in (
            (self.process.stdout, self.lines), (self.process.stderr, self.errors))]
        for thread in self._threads:
            thread.start()

    @staticmethod
    def _read(stream, to):
        for line in stream:
            to.append(line.rstrip(b"\n"))
        stream.close()

    def signal(self, number):
        self.process.send_signal(number)

    def wait(self):
        """Waits until the process has ended and its output is complete. Returns the exit code."""
        code = self.process.wait(COMMAND_TIMEOUT_S)
        for thread in self._threads:
            thread.join()
        return code

    def end(self):
        """Ends the process as Ctrl+C does."""
        self.signal(signal.SIGINT)
        return self.wait()

    def abandon(self):
        if self.process.poll() is None:
            self.process.kill()
        self.wait()

    def error_text(self):
        return b"\n".join(self.errors).decode()

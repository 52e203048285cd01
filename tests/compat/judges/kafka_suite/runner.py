"""Starts the adapter's JVM, and exchanges lines with it; see adapter/Main.java."""

import contextlib
import dataclasses
import os
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

import install
from loopback import new_host
from processes import ProgramFailed
from programs import java

_SOURCES = sorted((Path(__file__).parent / "adapter").glob("*.java"))
# Each case formats a new cluster, which is much faster in memory.
_MEMORY = Path("/dev/shm")
_LEAST_FREE_BYTES = 4 << 30


@dataclasses.dataclass
class Case:
    name: str
    result: str
    seconds: float
    details: str


def _command(*arguments, properties=None):
    return java("conclave.suite.Main", *arguments, jars=install.kafka_test_jars(),
                classes=install.kafka_test_adapter(_SOURCES), properties=properties)


def list_methods(session, classes):
    """Returns the tests that need a cluster, as a map from CLASS.METHOD to PACKAGE.CLASS#METHOD."""
    methods = session.programs.output(_command("list", *classes)).split()
    return {method.rpartition(".")[2].replace("#", "."): method for method in methods}


class Runner:
    """Runs one test method at a time. The JVM and its nodes have their own loopback host."""

    def __init__(self, session):
        self._session = session
        self._resources = contextlib.ExitStack()
        self._process = None
        self._log = None

    def run(self, method):
        """Returns the cases of a method, which has one for each set of parameters."""
        if self._process is None:
            self._start()
        print(method, file=self._process.stdin, flush=True)
        cases = []
        for line in self._process.stdout:
            if line == "\n":
                return cases
            name, result, seconds, details = line.rstrip("\n").split("\t")
            cases.append(Case(name, result, float(seconds), details))
            if result == "hangs":
                self.close()
                return cases
        raise ProgramFailed(f"the JVM ended during {method}; see {self._log}")

    def close(self):
        self._resources.close()
        self._process = None

    def _new_data_directory(self):
        fits = os.access(_MEMORY, os.W_OK) and shutil.disk_usage(_MEMORY).free >= _LEAST_FREE_BYTES
        directory = tempfile.TemporaryDirectory(prefix="kafka-suite.", ignore_cleanup_errors=True,
                                                dir=_MEMORY if fits else self._session.directory)
        # After Ctrl+C, the thread that owns this runner may not get to close it.
        self._session.programs.at_close(directory.cleanup)
        return Path(self._resources.enter_context(directory))

    def _start(self):
        session = self._session
        data = self._new_data_directory()
        # The tests connect to "localhost", and expect that their own address is 127.0.0.1.
        (data / "hosts").write_text(f"{new_host()} localhost\n127.0.0.1 {socket.gethostname()}\n",
                                    encoding="utf-8")
        self._log = session.new_directory("jvm") / "log"
        command = _command("run", session.directory, properties={
            "java.io.tmpdir": data, "jdk.net.hosts.file": data / "hosts",
            "suite.against": session.against, "suite.programs": session.conclave.parent})
        self._process = self._resources.enter_context(session.programs.running(
            command, self._log, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=data,
            env={"XDG_STATE_HOME": str(data), "XDG_CONFIG_HOME": str(data)}))

"""Starts the programs of a run, and makes sure that none of them outlives the run."""

import contextlib
import os
import signal
import subprocess
import threading

import install
from processes import ProgramFailed

# The programs run for a short time and share few processors, so the JVM should start fast.
_JVM = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]


def java(main, *arguments, log_level="warn", jars=None, classes=None, properties=None):
    """Returns the command that runs a class from Kafka's jars, or a source file that uses them.
    `classes` is a directory with more classes, which hide those of the jars. `properties` are
    system properties."""
    path = [*([classes] if classes else []), (jars or install.kafka_jars()) / "*"]
    return ["java", *_JVM, f"-Dorg.slf4j.simpleLogger.defaultLogLevel={log_level}",
            *(f"-D{key}={value}" for key, value in (properties or {}).items()),
            "-Dorg.slf4j.simpleLogger.showDateTime=true", "-cp", ":".join(map(str, path)), main,
            *arguments]


def write_properties(path, properties):
    """Writes a file of Java properties and returns its path."""
    path.write_text("".join(f"{key}={value}\n" for key, value in properties.items()),
                    encoding="utf-8")
    return path


class Programs:
    """Each program gets its own process group, which close() kills. Thread-safe."""

    def __init__(self):
        self._lock = threading.Lock()
        self._processes = set()
        self._cleanups = []
        self.closed = False

    def start(self, command, env=None, **options):
        options.setdefault("stdin", subprocess.DEVNULL)
        with self._lock:
            if self.closed:
                raise ProgramFailed("the run has been stopped")
            process = subprocess.Popen([str(word) for word in command], start_new_session=True,
                                       env={**os.environ, **(env or {})}, **options)
            self._processes.add(process)
        return process

    def kill(self, process):
        with self._lock:
            if process not in self._processes:
                return
            self._processes.remove(process)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    @contextlib.contextmanager
    def running(self, command, log, **options):
        """Runs a program while the block runs, and appends its output to the file `log`."""
        with open(log, "ab") as file:
            process = self.start(command, **{"stdout": file, "stderr": file, **options})
        try:
            yield process
        finally:
            self.kill(process)

    def run_logged(self, command, log, timeout, **options):
        """Runs a program until it ends. Returns its exit code, or None if it took too long."""
        with self.running(command, log, **options) as process:
            try:
                return process.wait(timeout)
            except subprocess.TimeoutExpired:
                return None

    def output(self, command, timeout=180, text_input="", **options):
        """Returns the standard output of a program. Raises ProgramFailed unless it exits with 0."""
        process = self.start(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                             stderr=subprocess.PIPE, text=True, **options)
        try:
            output, errors = process.communicate(text_input, timeout)
        except subprocess.TimeoutExpired:
            self.kill(process)
            output, errors = process.communicate()
            errors += f"\nThe program did not end within {timeout} s."
        finally:
            self.kill(process)
        if process.returncode != 0:
            raise ProgramFailed(f"{command[0]} exited {process.returncode}: {output[-1000:]}\n"
                                f"{errors[:1000]}\n{errors[1000:][-1000:]}")
        return output

    def at_close(self, function):
        """Calls the function in close(), to end a daemon that a program has left behind."""
        with self._lock:
            self._cleanups.append(function)

    def close(self):
        with self._lock:
            self.closed = True
            processes = list(self._processes)
        for process in processes:
            self.kill(process)
        for function in self._cleanups:
            function()

"""Starts the programs of a benchmark, and ends each one by its own process id."""

import contextlib
import glob
import json
import os
import subprocess
import sys

# For programs that end by themselves.
PROGRAM_TIMEOUT_S = 1800
# For programs that received SIGTERM.
END_TIMEOUT_S = 20


class ProgramFailed(Exception):
    pass


def print_message(*words):
    print(*words, file=sys.stderr, flush=True)


def output_of(*arguments, timeout=PROGRAM_TIMEOUT_S):
    """Runs a program until it ends, and returns its standard output."""
    words = [str(a) for a in arguments]
    result = subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                            stderr=subprocess.PIPE, text=True, timeout=timeout)
    if result.returncode != 0:
        raise ProgramFailed(f"{' '.join(words)} exited {result.returncode}: "
                            f"{(result.stdout + result.stderr).strip()}")
    return result.stdout


def run_json(*arguments, timeout=PROGRAM_TIMEOUT_S):
    """Runs a program until it ends, and returns the JSON object that it printed."""
    return json.loads(output_of(*arguments, timeout=timeout))


@contextlib.contextmanager
def running(arguments, log, stdin=None, stdout=None, cwd=None, env=None):
    """Runs a program while the block runs."""
    with open(log, "ab") as out:
        process = subprocess.Popen([str(a) for a in arguments], stdin=stdin,
                                   stdout=stdout or out, stderr=out, cwd=cwd, env=env)
    try:
        yield process
    finally:
        end(process)


@contextlib.contextmanager
def environment(**variables):
    """Gives these variables to all programs that start within the block."""
    previous = dict(os.environ)
    os.environ.update(variables)
    try:
        yield
    finally:
        os.environ.clear()
        os.environ.update(previous)


def end(process):
    if process.stdin:
        process.stdin.close()
    if process.poll() is None:
        process.terminate()
        try:
            process.wait(END_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
    if process.stdout:
        process.stdout.close()


def check_alive(process, log):
    if process.poll() is not None:
        with open(log, encoding="utf-8", errors="replace") as file:
            raise ProgramFailed(f"{process.args[0]} ended with {process.returncode} before it "
                                f"served: {file.read()[-2000:]}")


# --- Resources of a process

def cpu_seconds(pid):
    with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
        # The name in parentheses may contain spaces. The times come after it.
        fields = file.read().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def thread_seconds(pid):
    """Returns the CPU time of each thread of a process, by the thread's id and name."""
    times = {}
    for task in glob.glob(f"/proc/{pid}/task/*"):
        # A thread may end meanwhile.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), \
                open(f"{task}/comm", encoding="utf-8") as name, \
                open(f"{task}/schedstat", encoding="ascii") as counters:
            thread = int(os.path.basename(task)), name.read().strip()
            times[thread] = int(counters.read().split()[0]) / 1e9
    if not times:
        raise ProgramFailed(f"cannot read /proc/{pid}/task/*/schedstat: the process has ended, or "
                            "the kernel does not have these files")
    return times


def resident_mib(pid):
    with open(f"/proc/{pid}/status", encoding="ascii", errors="replace") as file:
        for line in file:
            if line.startswith("VmRSS:"):
                return int(line.split()[1]) / 1024
    raise ProgramFailed(f"process {pid} has no resident memory: it has ended")

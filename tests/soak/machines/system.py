"""Runs commands of the operating system, and isolates the soak from the rest of the machine."""

import ctypes
import os
import signal
import subprocess
import sys

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
_CLONE_NEWNS, _CLONE_NEWPID, _CLONE_NEWNET = 0x20000, 0x20000000, 0x40000000
_PR_SET_PDEATHSIG = 1
# A descriptor of the mount namespace in which the soak was started.
OUTER_MOUNTS = os.open("/proc/self/ns/mnt", os.O_RDONLY)
# Nobody can kill a process that waits for a frozen disk. This script runs outside the soak, and thaws
# all disks when its input ends. The second pass is for a disk that was just being frozen.
_THAW = """read end; for pause in 0 1; do sleep $pause; for disk in "$0"/*/disk?; do
           mountpoint -q "$disk" && fsfreeze --unfreeze "$disk"; done; done"""


class CommandFailed(Exception):
    """A command has exited with an error. `output` is its standard output."""

    def __init__(self, message, output=""):
        super().__init__(message)
        self.output = output


def run(*command, stdin="", timeout=120, pass_fds=()):
    """Returns the standard output of a command, or raises CommandFailed."""
    words = [str(word) for word in command]
    result = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=timeout,
                            pass_fds=pass_fds, start_new_session=True, check=False)
    if result.returncode != 0:
        raise CommandFailed(f"{os.path.basename(words[0])} {' '.join(words[1:])} exited "
                            f"{result.returncode}: {(result.stderr or result.stdout)[-1500:].strip()}",
                            result.stdout)
    return result.stdout


def _unshare(flags):
    if ctypes.CDLL(None, use_errno=True).unshare(flags) != 0:
        raise CommandFailed(f"Linux refuses to create namespaces: {os.strerror(ctypes.get_errno())}. "
                            "Run the soak as root; a container must be privileged.")


def enter_namespaces(directory):
    """Returns in a child process with its own network, mounts and process ids. When the child ends,
    Linux removes all its processes, mounts and links. The parent exits with the child's code."""
    _unshare(_CLONE_NEWNS | _CLONE_NEWNET)
    reader, writer = os.pipe()
    subprocess.Popen(["sh", "-c", _THAW, directory], stdin=reader, stdout=subprocess.DEVNULL,
                     stderr=subprocess.DEVNULL, start_new_session=True)
    _unshare(_CLONE_NEWPID)
    sys.stdout.flush()
    if child := os.fork():
        os.close(writer)
        for number in STOP_SIGNALS:
            signal.signal(number, lambda *_: os.kill(child, signal.SIGTERM))
        os._exit(abs(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])))
    ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGTERM)
    # Mounts must not reach the machine, but they must reach the namespaces of the nodes.
    run("mount", "--make-rprivate", "/")
    run("mount", "--make-rshared", "/")
    run("mount", "-t", "proc", "proc", "/proc")
    for name in list(os.environ):
        if name.lower().endswith("_proxy") or name.startswith("CONCLAVE_"):
            del os.environ[name]

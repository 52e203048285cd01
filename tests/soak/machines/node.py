"""A controller or a broker with its machine: a host, disks, a clock and a boot id."""

import json
import os
import signal
import struct
import subprocess
import threading
import uuid

from machines.disk import Disk
from machines.network import Host

_TIMEOUT_S = 120


class Node:
    """Only the thread that holds `owner` may change the node."""

    def __init__(self, cluster, role, node_id, disks=1):
        self.role, self.id, self.name = role, node_id, f"{cluster.prefix}{role}-{node_id}"
        self.directory = cluster.directory / self.name
        self.directory.mkdir()
        self.host = Host(cluster.network, self.name)
        self.address = f"{self.host.name}:{7400 if role == 'broker' else 7300}"
        self.disks = [Disk(self.directory / f"disk{number + 1}", cluster.device_program) for number in range(disks)]
        self.settings = {}
        self.owner = threading.Lock()
        # The exit codes with which the current process may end. A negative one is a signal.
        self.expected_exits = set()
        self._cluster, self._journal = cluster, cluster.journal
        self._process = self._watcher = None
        self._has_started = threading.Event()
        (self.directory / "clock").write_bytes(bytes(8))
        self.change_boot_id()

    def __str__(self):
        return self.name

    def start(self):
        if self.role == "broker" and self._cluster.supports_bucket():
            self.settings["bucket.allowed"] = self._cluster.store.allowed
            # A larger cache would fill during the whole soak, which looks like a leak.
            self.settings["bucket.cache.bytes"] = "4MiB"
            # This setting is as old as the bucket.
            self.settings["group.initial.rebalance.delay.ms"] = 500
        config = self.directory / "conclave.toml"
        config.write_text("".join(f'"{key}" = {json.dumps(value, default=str)}\n'
                                  for key, value in self.settings.items()))
        self.expected_exits = set()
        self._has_started.clear()
        with open(self.directory / "log", "ab") as log:
            self._process = subprocess.Popen(
                [*self.host.prefix, "sh", "-c",
                 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec env "$@"',
                 self.directory / "boot_id", f"LD_PRELOAD={':'.join(map(str, self._cluster.preloads))}",
                 f"CLOCK_SHIFT_FILE={self.directory / 'clock'}",
                 self._cluster.programs / f"conclave-{self.role}", "--config", config],
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log, start_new_session=True)
        self._watcher = threading.Thread(target=self._watch, daemon=True)
        self._watcher.start()

    def await_listener(self):
        """Waits until the process has opened its disks and handles signals."""
        self._has_started.wait(_TIMEOUT_S)

    def send_signal(self, number):
        self._process.send_signal(number)

    def kill(self):
        self.expected_exits.add(-signal.SIGKILL)
        self.send_signal(signal.SIGKILL)
        self._watcher.join(_TIMEOUT_S)

    def lose_power(self):
        # The process must not see the errors of its disks, but cannot end while it waits for a flush.
        self.expected_exits.add(-signal.SIGKILL)
        self.send_signal(signal.SIGKILL)
        for disk in self.disks:
            disk.fail()
        self.await_exit()

    def stop(self):
        self.expected_exits.add(0)
        self.send_signal(signal.SIGTERM)
        self.await_exit()

    def await_exit(self):
        self._watcher.join(_TIMEOUT_S)
        if self._watcher.is_alive():
            self._journal.fail("no progress", f"{self} has not ended within {_TIMEOUT_S} s.")
            self.kill()

    def is_running(self):
        return self._watcher.is_alive()

    def change_boot_id(self):
        (self.directory / "boot_id").write_text(f"{uuid.uuid4()}\n")

    def shift_clock(self, seconds):
        with open(self.directory / "clock", "r+b") as file:
            file.write(struct.pack("q", seconds))

    def usage(self):
        """Returns the process id and what the process uses, or None if it does not run. The memory is in MiB,
        and "paths" has the target of each file descriptor."""
        if self._process is None or self._process.returncode is not None:
            return None
        pid = self._process.pid
        try:
            with open(f"/proc/{pid}/status", encoding="ascii") as file:
                status = dict(line.split(":", 1) for line in file)
            # A call of readlink() for each descriptor would wait for Python's global lock each time.
            paths = subprocess.run(["find", f"/proc/{pid}/fd", "-type", "l", "-printf", r"%l\n"], text=True,
                                   capture_output=True, check=False).stdout.splitlines()
            usage = {"memory": int(status["RssAnon"].split()[0]) / 1024, "threads": int(status["Threads"]), "paths": paths}
            # The list is incomplete if the process has ended meanwhile, and empty if `find` has failed.
            return (pid, usage) if paths and os.listdir(f"/proc/{pid}/fd") else None
        except (FileNotFoundError, ProcessLookupError, KeyError):  # The process has just ended.
            return None

    def _watch(self):
        with self._process.stdout as lines:
            for _ in lines:
                self._has_started.set()
        code = self._process.wait()
        self._has_started.set()
        if code not in self.expected_exits:
            how = f"the signal {signal.Signals(-code).name}" if code < 0 else f"the exit code {code}"
            if code == -signal.SIGKILL:
                how += ". If no fault has sent it, look for Linux's OOM killer in dmesg"
            last_lines = (self.directory / "log").read_text(errors="replace").splitlines()[-10:]
            self._journal.fail("crash", "\n".join([f"{self} has ended with {how}. {self}/log ends:", *last_lines]))

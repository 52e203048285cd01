"""Describes the machine, and reads the counters of its processors and disks."""

import datetime
import os
import platform
import re
import subprocess

from processes import ProgramFailed


def _first_line(*command):
    try:
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                text=True, timeout=30, check=False)
    except OSError:
        return None
    return result.stdout.splitlines()[0].strip() if result.stdout.strip() else None


def _cpu_model():
    with open("/proc/cpuinfo", encoding="utf-8") as file:
        found = re.search(r"model name\s*:\s*(.+)", file.read())
    return found[1] if found else platform.machine()


def _memory_gib():
    return os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30


def _filesystem(directory):
    best = ("", "unknown")
    with open("/proc/mounts", encoding="utf-8") as file:
        for line in file:
            _, where, kind = line.split()[:3]
            inside = os.path.realpath(directory).startswith(where.rstrip("/") + "/")
            if inside and len(where) >= len(best[0]):
                best = (where, kind)
    return best[1]


def _package(name):
    version = _first_line("dpkg-query", "-W", "-f", "${Version}", name)
    return version if version and "no packages" not in version else None


def describe(directory, root, programs):
    """Returns the description for the report. `directory` is where the data is written, and
    `programs` is the directory that was given with --programs, or None."""
    commit = _first_line("git", "-C", root, "rev-parse", "--short=12", "HEAD")
    changed = _first_line("git", "-C", root, "status", "--porcelain", "--untracked-files=no")
    return {
        "date": datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%d %H:%M UTC"),
        "cpu": f"{os.cpu_count()} x {_cpu_model()}",
        "memory": f"{_memory_gib():.0f} GiB",
        "kernel": platform.release(),
        "filesystem": _filesystem(directory),
        "compiler": _first_line("clang-19", "--version"),
        "grpc": _package("libgrpc++1.51"),
        "Conclave": _first_line(os.path.join(programs, "conclave"), "--version") if programs
        else (commit or "unknown") + (" with changes" if changed else ""),
    }


def cpu_ticks():
    """Returns the ticks of all processors together: (taken by the host, busy, total)."""
    with open("/proc/stat", encoding="ascii") as file:
        fields = [int(f) for f in file.readline().split()[1:9]]
    return fields[7], sum(fields) - fields[3] - fields[4], sum(fields)


def shares(before, after):
    """Returns the share of the time that the host took, and the busy share, between two results of
    cpu_ticks(). The busy time includes the time that the host took."""
    total = max(1, after[2] - before[2])
    return (after[0] - before[0]) / total, (after[1] - before[1]) / total


def disk_counters(directory):
    """Returns the writes, the written bytes and the busy seconds of the disk with this directory."""
    device = os.stat(directory).st_dev
    path = f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat"
    if not os.path.exists(path):
        raise ProgramFailed(f"the kernel has no disk counters for {directory}; use --dir to choose a "
                            "directory on a block device, for example with ext4 or XFS")
    with open(path, encoding="ascii") as file:
        fields = [int(field) for field in file.read().split()]
    return fields[4], fields[6] * 512, fields[9] / 1000

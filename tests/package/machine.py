"""Boots a Debian root with systemd as an unprivileged machine, in which podman and a kubelet run.

The machine has its own user, mount, network, process and cgroup namespaces. Its root is an ordinary
user outside, so the kernel refuses changes to the host."""

import contextlib
import os
import signal
import subprocess
from pathlib import Path

from containers import HERE, children, create_debian_root, process_name, run, wait_until

FIRST_ID = 1000000
ID_COUNT = 300000
PACKAGES = ("systemd-sysv dbus podman crun runc netavark aardvark-dns containerd containernetworking-plugins catatonit "
            "iptables nftables iproute2 dnsmasq-base curl jq openssl kcat python3-yaml").split()
CGROUPS = Path("/sys/fs/cgroup")
# Waits until the ids are mapped, and runs its arguments as the root of the machine.
BECOME_ROOT = 'read -r _ && exec setpriv --reuid=0 --regid=0 --clear-groups --inh-caps=-all "$@"'


def shift_owners(directory):
    for parent, directories, files in os.walk(directory):
        for path in (os.path.join(parent, name) for name in directories + files):
            status = os.lstat(path)
            # A file with several links is visited more than once.
            os.lchown(path, FIRST_ID + status.st_uid % FIRST_ID, FIRST_ID + status.st_gid % FIRST_ID)
    os.chown(directory, FIRST_ID, FIRST_ID)


def parent_cgroups():
    """Returns a control group in each hierarchy, below which the machine gets its own."""
    if (CGROUPS / "cgroup.controllers").exists():
        # With version 2, a group that has processes cannot pass controllers on to its children.
        return [CGROUPS]
    entries = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    return [CGROUPS / (kind.removeprefix("name=") or "unified") / path[1:] for _, kind, path in entries]


@contextlib.contextmanager
def cgroup(path):
    path.mkdir()
    try:
        if path.is_relative_to(CGROUPS / "cpuset"):
            for name in ("cpuset.cpus", "cpuset.mems"):
                (path / name).write_text((path.parent / name).read_text())
        shift_owners(path)
        yield path
    finally:
        wait_until(lambda: run("find", str(path), "-depth", "-type", "d", "-delete", check=False).returncode == 0,
                   f"{path} has no processes")


class Machine:
    def __init__(self, pid):
        self._enter = ["nsenter", f"--target={pid}", "--all", "--root", "--wd", "env", "-i", "PATH=/usr/sbin:/usr/bin"]

    def has_booted(self):
        return run(*self._enter, "systemctl", "is-system-running", check=False).stdout.strip() in ("running", "degraded")

    def call(self, command, path, timeout):
        """Runs a command as a service with this process's output, and returns its exit code."""
        return subprocess.call([*self._enter, "systemd-run", "--quiet", "--pipe", "--wait", "--working-directory=/root",
                                "--setenv=HOME=/root", f"--setenv=PATH={path}", *command],
                               stdin=subprocess.DEVNULL, timeout=timeout)


def power_off(unshare, first_pid):
    """Ends all processes of the machine. unshare ends first, because it reports a killed child as its own error."""
    if unshare.poll() is None:
        unshare.kill()
        os.kill(first_pid, signal.SIGKILL)


@contextlib.contextmanager
def boot(work, shared):
    """Yields a running machine. `shared` maps paths in it to directories of the host, which it can only read.

    The calling process must have its own mount namespace."""
    root = f"{work}/root"
    os.chmod(work, 0o711)
    create_debian_root(root, "bookworm", "apt", *PACKAGES)
    shift_owners(root)
    with contextlib.ExitStack() as stack:
        for target, source in shared.items():
            run("mount", "--mkdir", "--bind", "--read-only", source, root + target)
            stack.callback(run, "umount", root + target)
        groups = [stack.enter_context(cgroup(parent / os.path.basename(work))) for parent in parent_cgroups()]
        process = stack.enter_context(subprocess.Popen(
            ["unshare", "--user", "--keep-caps", "--mount", "--net", "--pid", "--ipc", "--uts", "--cgroup", "--fork",
             "sh", "-c", BECOME_ROOT, "sh", "bash", "-c", Path(HERE, "boot_machine.sh").read_text(), "boot", root],
            stdin=subprocess.PIPE, preexec_fn=lambda: [(group / "cgroup.procs").write_text("0") for group in groups]))
        (pid,) = wait_until(lambda: children(process.pid), "the machine exists")
        stack.callback(power_off, process, pid)
        for name in ("uid_map", "gid_map"):
            Path(f"/proc/{pid}/{name}").write_text(f"0 {FIRST_ID} {ID_COUNT}")
        process.stdin.write(b"mapped\n")
        process.stdin.close()
        wait_until(lambda: process_name(pid) == "systemd", "systemd runs")
        machine = Machine(pid)
        wait_until(machine.has_booted, "the machine has booted", timeout=300)
        yield machine

"""Runs a command as a container runtime would, with bubblewrap."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from steps import PROGRAMS, run

IMAGE_USER = 10001


@dataclass
class Mount:
    source: Path
    target: str
    read_only: bool


@dataclass
class ContainerSpec:
    image: str
    command: list
    environment: dict
    mounts: list
    user: int = IMAGE_USER
    capabilities: list = field(default_factory=list)
    directory: str = "/"


class Runtime:
    """Starts containers. Their root file system is read-only. Like the image, it has the programs
    and BusyBox. The libraries are those of this machine, and its commands are in /host."""

    def __init__(self, work, network):
        self.logs = work / "logs"
        self.logs.mkdir()
        busybox = work / "busybox"
        run(f"""install -D /bin/busybox {busybox}/busybox
                for name in $(busybox --list | grep -vx busybox); do ln -s busybox {busybox}/$name; done""")
        self._root = ["--proc", "/proc", "--dev", "/dev", "--dir", "/etc", "--dir", "/usr",
                      "--ro-bind", busybox, "/usr/bin", "--ro-bind", "/usr/lib", "/usr/lib",
                      "--ro-bind", "/usr/lib64", "/usr/lib64", "--ro-bind", "/usr/bin", "/host",
                      "--ro-bind", network.inside.path, "/etc/hosts",
                      "--ro-bind", "/etc/resolv.conf", "/etc/resolv.conf"]
        for name in ["bin", "lib", "lib64"]:
            self._root += ["--symlink", f"usr/{name}", f"/{name}"]

    def start(self, name, spec, interface):
        """Starts a container. Without an interface, it has no network."""
        arguments = ["bwrap", "--unshare-pid", "--as-pid-1", *self._root, *_image_files(spec.image)]
        for mount in spec.mounts:
            # Otherwise only root could enter the directories that bubblewrap creates.
            for parent in reversed(Path(mount.target).parents[:-1]):
                arguments += ["--dir", parent]
            arguments += ["--ro-bind" if mount.read_only else "--bind", mount.source, mount.target]
        arguments += ["--remount-ro", "/", "--chdir", spec.directory]
        if interface:
            arguments = ["nsenter", f"--net=/run/netns/{interface.namespace}", *arguments]
        else:
            arguments.append("--unshare-net")
        return Container(arguments, spec, self.logs / f"{name}.log")


def _image_files(image):
    directories = ["--dir", "/opt", "--dir", "/opt/image"]
    if "/kubectl:" in image:
        kubectl = Path(shutil.which("kube-apiserver")).with_name("kubectl")
        return [*directories, "--dir", "/opt/image/bin", "--ro-bind", kubectl, "/opt/image/bin/kubectl"]
    assert image.rpartition("/")[2].startswith("conclave:"), f"the image {image} is unknown"
    # The programs of the archive need the libraries beside their directory.
    if PROGRAMS.name == "bin":
        return [*directories, "--ro-bind", PROGRAMS.parent, "/opt/image"]
    return [*directories, "--ro-bind", PROGRAMS, "/opt/image/bin"]


class Container:
    """A running or ended container. Its command is the first process of its namespace."""

    def __init__(self, sandbox, spec, log):
        self.log = log
        kept = "".join(f",+{each.lower()}" for each in spec.capabilities)
        variables = {"PATH": "/opt/image/bin:/usr/bin", **spec.environment}
        self._as_user = ["/host/setpriv", f"--reuid={spec.user}", f"--regid={spec.user}", "--clear-groups",
                         "--no-new-privs", "--inh-caps=-all", f"--bounding-set=-all{kept}",
                         "/bin/env", "-i", *[f"{name}={value}" for name, value in variables.items()]]
        reader, writer = os.pipe()
        with log.open("a") as output:
            self._process = subprocess.Popen(
                [*sandbox, "--info-fd", str(writer), *self._as_user, *spec.command], pass_fds=[writer],
                stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        os.close(writer)
        with open(reader, encoding="utf-8") as info:
            self._pid = json.load(info)["child-pid"]

    def exit_code(self):
        """Returns None while the container runs."""
        return self._process.poll()

    def wait(self, timeout=120):
        return self._process.wait(timeout)

    def exec_prefix(self):
        """Returns the arguments that run a further command in this container."""
        return ["nsenter", f"--target={self._pid}", "--mount", "--net", "--pid", *self._as_user]

    def stop(self, grace_seconds):
        """Sends SIGTERM, and SIGKILL after the grace period. Returns the exit code."""
        for number, timeout in [(signal.SIGTERM, grace_seconds), (signal.SIGKILL, 30)]:
            with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                if self.exit_code() is None:
                    os.kill(self._pid, number)
                self.wait(timeout)
        return self.wait(1)

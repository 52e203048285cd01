"""What the tests of the packages share: the files in dist/, fresh Debian roots, and containers."""

import contextlib
import glob
import os
import shutil
import signal
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
sys.path.insert(1, os.path.join(ROOT, "tests/integration"))
from waiting import wait_until  # noqa: E402

PATH = "/usr/sbin:/usr/bin:/sbin:/bin"


def expect(holds, what, details=""):
    print(("ok      " if holds else "FAILED  ") + what, flush=True)
    if not holds:
        sys.exit(str(details) or 1)


def run(*command, check=True, stdin="", timeout=300):
    """Runs a command and returns its result. With `check`, an error ends the test."""
    result = subprocess.run(command, input=stdin, text=True, capture_output=True, timeout=timeout, check=False)
    if check and result.returncode != 0:
        expect(False, f"{' '.join(command)} exits with {result.returncode}", result.stdout + result.stderr)
    return result


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def write(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def packaged(pattern):
    """Returns the path of the one file in dist/ that matches the pattern."""
    found = glob.glob(os.path.join(glob.escape(ROOT), "dist", pattern))
    if len(found) != 1:
        sys.exit(f"dist/ has {len(found)} files named {pattern} instead of one; run tools/package")
    return found[0]


def install_packages(*packages):
    subprocess.run(["bash", "-c", '. tools/lib/common.sh; install_packages "$@"', "bash", *packages], cwd=ROOT, check=True)


@contextlib.contextmanager
def work_directory(*packages):
    """Checks that the test runs as root, installs the packages, and yields a temporary directory."""
    if os.geteuid() != 0:
        sys.exit("this test creates namespaces: run it as root")
    install_packages("iproute2", *packages)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="conclave-package.") as directory:
        yield directory


def debian_mirror():
    """Returns the address from which this machine gets Debian's packages."""
    for line in run("apt-get", "indextargets", "--format", "$(LABEL) $(REPO_URI)").stdout.splitlines():
        label, _, address = line.rpartition(" ")
        if label == "Debian":
            return address
    sys.exit("apt knows no mirror of Debian; run apt-get update")


def create_debian_root(directory, suite, variant, *packages):
    """Installs a fresh Debian. If CONCLAVE_ROOTS_CACHE names a directory, it keeps a copy there."""
    install_packages("mmdebstrap")
    cache = os.environ.get("CONCLAVE_ROOTS_CACHE") or os.path.dirname(directory)
    archive = os.path.join(cache, "-".join([suite, variant, *packages]) + ".tar")
    if not os.path.exists(archive):
        run("mmdebstrap", "--quiet", "--format=tar", f"--variant={variant}", *(f"--include={name}" for name in packages),
            suite, f"{archive}.new", debian_mirror(), timeout=1800)
        shutil.move(f"{archive}.new", archive)
    os.mkdir(directory)
    run("tar", "--extract", "--numeric-owner", "--file", archive, "--directory", directory)


def children(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return [int(child) for child in read(f"/proc/{pid}/task/{pid}/children").split()]
    return []


def process_name(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return read(f"/proc/{pid}/comm").strip()
    return ""


class Container:
    """A command that runs as process 1 of its own namespaces, with only a loopback network.

    `options` are those of enter_root. `cgroup` is the directory of a control group for the
    container. Leaving the `with` block kills all its processes."""

    def __init__(self, root, command, *options, cgroup=None):
        self._log = tempfile.TemporaryFile("a+")
        self._process = subprocess.Popen(
            ["unshare", "--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child",
             os.path.join(HERE, "enter_root"), "--root", root, *options, "--", *command],
            stdin=subprocess.DEVNULL, stdout=self._log, stderr=self._log,
            preexec_fn=cgroup and (lambda: write(f"{cgroup}/cgroup.procs", "0")))
        self.pid = wait_until(lambda: children(self._process.pid), "the container exists")[0]
        wait_until(lambda: process_name(self.pid) not in ("unshare", "enter_root"), "the container's command runs")

    def __enter__(self):
        return self

    def __exit__(self, error, *_):
        if self._process.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGKILL)
        self.wait()
        if error:
            print(self.log()[-6000:], file=sys.stderr)
        self._log.close()

    def wait(self):
        """Waits until the container ends, and returns its exit code."""
        return self._process.wait(60)

    def log(self):
        self._log.seek(0)
        return self._log.read()

    def run(self, *command, uid=0, env=(), host_network=False, **options):
        """Runs one of the container's programs, with an environment that has only PATH and `env`."""
        return run("nsenter", f"--target={self.pid}", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--root", "--wd",
                   *([] if host_network else ["--net"]), f"--setuid={uid}", f"--setgid={uid}",
                   "/usr/bin/env", "-i", f"PATH={PATH}", *env, *command, **options)

    def run_client(self, *command, **options):
        """Runs one of this machine's programs in the container's network."""
        return run("nsenter", f"--target={self.pid}", "--net", *command, **options)

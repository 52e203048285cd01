"""Runs everything that a release must pass, and prints one table. It needs root, a clone without
changes, and the programs in tests/compat/README.md. It takes several hours. After an interruption or
a failure, run it again: it continues with the parts that have not passed for this commit. The exit
code is 0 only if all parts have passed, also if you name only some. The results are in
~/.cache/conclave-release-check/COMMIT; remove PART.json there to repeat a part. Clones of the same
commit share them, so several clones can run different parts at the same time."""

import argparse
import collections
import contextlib
import fcntl
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Each command may use the directory $OUTPUT, which does not exist yet. The simulations and the
# fuzzers count seeds and inputs, so that a busy machine does not make them weaker.
PARTS = {
    "tests": "tools/test",
    "current-libraries": "tools/test --current-libraries",
    "current-python": "tools/test --current-python",
    "root-tests": "tests/root/run",
    "style": "tools/lib/checks style",
    "includes": "tools/lib/checks includes --all",
    "address-sanitizer": "tools/lib/checks address",
    "thread-sanitizer": "tools/lib/checks threads",
    "protocol-fuzzer": "tests/compat/fuzz",
    "data-fuzzer": "tests/fuzz/run",
    "memory": ". tools/lib/common.sh; run_bazel test //tests/integration:memory_test "
              "--test_env=CONCLAVE_FULL_SIZE=1 --test_filter=HostileUserTest --test_timeout=3600",
    "leaks": 'tests/leaks/run --dir "$OUTPUT"',
    "model": "tests/model/run",
    "simulation": "tools/simulate --seeds 1000",
    "link-simulation": "tools/simulate --link --seeds 200",
    "operator-simulation": "tools/simulate --operator --seeds 500",
    "soak": 'tools/soak --minutes 30 --dir "$OUTPUT"',
    # Not every power loss shows the bug. The soak ends at the first one that does.
    "soak-canary": 'tools/soak --quick --minutes 15 --plant-bug --faults power_loss --dir "$OUTPUT"; '
                   'grep "FAILED, lost record" "$OUTPUT/journal.txt"',
    "judges": "tests/compat/run",
    "object-stores": "tests/bucket/run",
    "packages": "tests/package/run",
    "upgrade": 'release=$(tools/lib/build-release) && tests/upgrade/run "$release"/*.tar.gz',
}
_LIMIT = "4h"
# The sanitizers and the judges need these packages. They are installed before the first part, because
# apt may upgrade the C library with them, and Bazel then builds everything again.
_INSTALL = (". tools/lib/common.sh; "
            "install_packages libclang-rt-19-dev llvm-19 python3-kafka rapidjson-dev testssl.sh")


def _git(root, *arguments):
    return subprocess.check_output(["git", *arguments], cwd=root, text=True).strip()


def _commit_of(root):
    return _git(root, "rev-parse", "--short=12", "HEAD")


def _has_changes(root):
    return bool(_git(root, "status", "--porcelain"))


def _last_line(log):
    return log.read_text(errors="replace").strip().rpartition("\n")[2][:100]


@contextlib.contextmanager
def _try_lock(path, flags=os.O_CREAT):
    """Yields whether this process holds the lock of a file or a directory."""
    descriptor = os.open(path, os.O_RDONLY | flags, 0o644)
    try:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            is_locked = True
        except BlockingIOError:
            is_locked = False
        yield is_locked
    finally:
        os.close(descriptor)


class ReleaseCheck:
    """Keeps the log and the result of each attempt in a directory for the commit, below `state`."""

    def __init__(self, parts, root, state):
        self._parts, self._root, self._commit = parts, root, _commit_of(root)
        self.directory = state / self._commit
        self.directory.mkdir(parents=True, exist_ok=True)

    def has_passed(self, part):
        return [it["result"] for it in self._attempts(part)][-1:] == ["passed"]

    def run(self, part):
        """Does nothing if the part has passed, or if another process runs it."""
        with _try_lock(self.directory / f"{part}.lock") as is_locked:
            if is_locked and not self.has_passed(part):
                self._attempt(part)

    def _attempt(self, part):
        attempts = [*self._attempts(part), {"result": "INTERRUPTED", "seconds": 0, "summary": ""}]
        self._store(part, attempts)
        output = self.directory / f"{part}.{len(attempts)}"
        log, begin = Path(f"{output}.log"), time.monotonic()
        print(f"== {part}; its output is in {log}", flush=True)
        passed = self._execute(self._parts[part], output, log) == 0
        summary = _last_line(log)
        if _has_changes(self._root) or _commit_of(self._root) != self._commit:
            passed, summary = False, "The files of the clone have changed during the check."
        attempts[-1] = {"result": "passed" if passed else "FAILED", "seconds": time.monotonic() - begin,
                        "summary": summary}
        self._store(part, attempts)
        print(self._row(part), flush=True)

    def table(self):
        """A part that has not run counts as failed."""
        passed = sum(map(self.has_passed, self._parts))
        missing = sum(not self._attempts(part) for part in self._parts)
        return "\n".join([f"The logs for the commit {self._commit} are in {self.directory}.",
                          *([f"Parts that have not run count as failed: {missing}. "
                             "tools/release-check without arguments runs them."] if missing else []),
                          f"{'PART':18} {'RESULT':11} MINUTES  LAST LINE", *map(self._row, self._parts),
                          f"{passed} passed, {len(self._parts) - passed} failed"])

    def _execute(self, command, output, log):
        # `timeout` passes each signal on to all processes of the part.
        with open(log, "wb") as file, subprocess.Popen(
                ["timeout", "--verbose", "--kill-after=120", _LIMIT, "bash", "-c", command], cwd=self._root,
                env={**os.environ, "OUTPUT": str(output)}, stdin=subprocess.DEVNULL, stdout=file,
                stderr=file) as process:
            try:
                while True:
                    try:
                        return process.wait(60)
                    except subprocess.TimeoutExpired:
                        print(f"   {_last_line(log)}", flush=True)
            finally:
                process.terminate()
                process.wait()

    def _row(self, part):
        *earlier, last = self._attempts(part) or [{"result": "NOT RUN", "seconds": 0, "summary": ""}]
        if last["result"] == "INTERRUPTED":
            with _try_lock(self.directory / f"{part}.lock") as is_locked:
                last["result"] = "INTERRUPTED" if is_locked else "RUNNING"
        # A part that passes only sometimes has found a fault, so the table does not forget failures.
        # An attempt may also have been interrupted because some of its tests had failed.
        counts = collections.Counter(it["result"].lower() for it in earlier)
        remark = "".join(f" ({result} attempts before: {count})" for result, count in sorted(counts.items()))
        return f"{part:18} {last['result']:11} {last['seconds'] / 60:7.1f}  {last['summary']}{remark}".rstrip()

    def _attempts(self, part):
        file = self.directory / f"{part}.json"
        return json.loads(file.read_text()) if file.exists() else []

    def _store(self, part, attempts):
        (self.directory / f"{part}.new").write_text(json.dumps(attempts))
        (self.directory / f"{part}.new").replace(self.directory / f"{part}.json")


def main():
    parser = argparse.ArgumentParser(prog="tools/release-check", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"run only these parts now: {', '.join(PARTS)}")
    parser.add_argument("--status", action="store_true", help="print the table, and run nothing")
    options = parser.parse_args()
    for part in set(options.parts) - set(PARTS):
        parser.error(f"there is no part '{part}'; choose from {', '.join(PARTS)}")
    if os.geteuid() != 0:
        parser.error("several parts create namespaces and mount file systems; run it as root")
    if _has_changes(ROOT) and not options.status:
        parser.error("the results belong to a commit; commit or remove the changes that 'git status' shows")
    check = ReleaseCheck(PARTS, ROOT, Path.home() / ".cache/conclave-release-check")
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    # Two parts cannot share a clone, because each build replaces the link bazel-bin.
    with _try_lock(ROOT, os.O_DIRECTORY) as is_locked:
        if not is_locked and not options.status:
            sys.exit("tools/release-check is already running in this clone; --status shows how far it is")
        if not options.status and subprocess.call(["bash", "-c", _INSTALL], cwd=ROOT) != 0:
            sys.exit(1)
        try:
            for part in [] if options.status else options.parts or PARTS:
                check.run(part)
        except KeyboardInterrupt:
            print("A signal has stopped the check. Run it again to continue.")
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    print(f"\n{check.table()}")
    sys.exit(0 if all(map(check.has_passed, PARTS)) else 1)


if __name__ == "__main__":
    main()

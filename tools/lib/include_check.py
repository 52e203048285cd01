"""Compiles source files one by one, to find the missing includes that the unity build hides.

usage: include_check.py DIRECTORY [COMMIT RECORD] <ACTIONS

ACTIONS are the compilations of a finished build, as `bazel aquery --output=jsonproto` prints them.
They run in DIRECTORY. With COMMIT and RECORD, the check skips a file if it has passed before with the
same text and the same header. All files of COMMIT have passed, and the file RECORD lists later ones.
"""

import concurrent.futures
import hashlib
import json
import os
import subprocess
import sys
from pathlib import Path

from compile_commands import split


def commands_by_file(actions, directory):
    """Leaves out the first file of each group, because the build compiles nothing before it."""
    commands = {}
    for action in actions:
        words, files = split(action, directory)
        for file in files[1:]:
            commands[file] = [*words, "-fsyntax-only", file]
    return commands


class PassedFiles:
    """Knows which source files of the clone in `root` have passed the check in their present form."""

    def __init__(self, root, commit, record):
        self._root, self._record = root, record
        self._fingerprints = set(record.read_text().split()) if record.exists() else set()
        try:
            self._unchanged = (self._stems("ls-tree", "-r", "--name-only", commit) -
                               self._stems("diff", "--no-renames", "--name-only", commit, "--"))
        except subprocess.CalledProcessError:
            print(f"All files count as changed, because this clone lacks the commit {commit}.")
            self._unchanged = set()

    def __contains__(self, file):
        return Path(file).with_suffix("") in self._unchanged or self._fingerprint(file) in self._fingerprints

    def add(self, file):
        self._record.parent.mkdir(parents=True, exist_ok=True)
        with self._record.open("a") as record:
            print(self._fingerprint(file), file=record)

    def _stems(self, *arguments):
        names = subprocess.check_output(["git", *arguments], cwd=self._root, text=True)
        return {Path(name).with_suffix("") for name in names.splitlines()}

    def _fingerprint(self, file):
        paths = [self._root / file, (self._root / file).with_suffix(".h")]
        return hashlib.sha256(b"\0".join(path.read_bytes() for path in paths if path.exists())).hexdigest()


def check(commands, directory, passed):
    """Compiles the files that are not in `passed`, and adds them to it. Returns those with errors."""
    def compiles(file):
        return subprocess.call(commands[file], cwd=directory) == 0

    files, failed = [file for file in commands if file not in passed], []
    print(f"checking the includes of {len(files)} of {len(commands)} files", flush=True)
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for count, (file, is_correct) in enumerate(zip(files, pool.map(compiles, files)), 1):
            (passed.add if is_correct else failed.append)(file)
            if count % 50 == 0 or count == len(files):
                print(f"checked {count} of {len(files)} files; {len(failed)} do not compile alone", flush=True)
    return failed


def main(directory, commit=None, record=None):
    commands = commands_by_file(json.load(sys.stdin)["actions"], Path(directory))
    if not commands:
        sys.exit("the build has no groups of source files; compare this script with _unity() in conclave.bzl")
    passed = PassedFiles(Path.cwd(), commit, Path(record)) if commit else set()
    if failed := check(commands, directory, passed):
        sys.exit(f"these files do not compile alone; add their missing includes: {' '.join(failed)}")


if __name__ == "__main__":
    main(*sys.argv[1:])

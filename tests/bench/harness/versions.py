"""Chooses the version of Conclave that the next cluster runs."""

import contextlib
import os
import subprocess

from processes import ProgramFailed

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__)))))
BAZEL_BIN = os.path.join(ROOT, "bazel-bin")
# These are the paths of Conclave's programs in bazel-bin.
PROGRAMS = ("tools/conclave", "broker/conclave-broker", "controller/conclave-controller")
# The reports use these names for the measured version, and for the one given with --before.
CURRENT, BEFORE = "Conclave", "before"


def locate(path, directory):
    """Returns the program with this name in `directory` if there is one, or else `path` in bazel-bin."""
    given = directory and os.path.join(directory, os.path.basename(path))
    return given if given and os.path.isfile(given) else os.path.join(BAZEL_BIN, path)


def build(paths, directory):
    """Builds those programs that are not in `directory`."""
    targets = ["//" + ":".join(os.path.split(path)) for path in paths
               if locate(path, directory) == locate(path, None)]
    command = ["bash", "-c", '. tools/lib/common.sh; run_bazel build "$@"', "bash", *targets]
    if targets and subprocess.run(command, cwd=ROOT, check=False).returncode != 0:
        raise ProgramFailed("the build has failed; 'tools/test' installs the required packages")


def check_built(paths, directory):
    """Reports a missing program at once, and not in the middle of a long run."""
    missing = [path for path in paths if not os.path.isfile(locate(path, directory))]
    if missing:
        raise ProgramFailed(f"bazel-bin does not have {', '.join(missing)}; run the command without --no-build")


class Versions:
    """The modules of the integration tests read the paths of the programs once, at their import.
    This class makes these paths symbolic links, so create it before you import those modules."""

    def __init__(self, work_directory, current, before):
        """`current` and `before` are directories with the programs, or None."""
        self._directories = {CURRENT: current, **({BEFORE: before} if before else {})}
        self.names = list(self._directories)
        # This directory has the three programs of the selected version.
        self.directory = os.path.join(work_directory, "programs")
        os.environ.update(TEST_SRCDIR=work_directory, TEST_WORKSPACE="programs", TEST_TMPDIR=work_directory)
        self.select(CURRENT)

    def select(self, name):
        self.selected = name
        for path in PROGRAMS:
            for link in (os.path.join(self.directory, it) for it in (path, os.path.basename(path))):
                os.makedirs(os.path.dirname(link), exist_ok=True)
                with contextlib.suppress(FileNotFoundError):
                    os.unlink(link)
                os.symlink(locate(path, self._directories[name]), link)

    def program(self, path):
        """Returns a program of the selected version, or one of the benchmark's own programs."""
        if path in PROGRAMS:
            return os.path.join(self.directory, path)
        return locate(path, self._directories[CURRENT])

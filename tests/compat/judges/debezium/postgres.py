"""Runs a private server from Debian's package postgresql."""

import os
import pwd
import signal
import tempfile
from pathlib import Path

from loopback import unused_address
from processes import PROGRAM_TIMEOUT_S, ProgramFailed, check_alive
from waiting import wait_until


def _program_directory():
    found = sorted(Path("/usr/lib/postgresql").glob("*/bin/postgres"))
    if not found:
        raise ProgramFailed("postgresql is not installed; see tests/compat/README.md")
    return found[-1].parent


def _assign_owner(directory):
    """Returns the options of Popen for the directory's owner. PostgreSQL refuses to run as root, so
    root gives the directory to the user nobody."""
    if os.geteuid() != 0:
        return {}
    nobody = pwd.getpwnam("nobody")
    os.chown(directory, nobody.pw_uid, nobody.pw_gid)
    return {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}


class Postgres:
    """Serves the database postgres to the user postgres, until the exit stack is closed."""

    def __init__(self, session, stack):
        self._programs = session.programs
        self._bin = _program_directory()
        self.host, self.port = unused_address().split(":")
        # Other users cannot enter the directory of the judge.
        data = stack.enter_context(tempfile.TemporaryDirectory(prefix="conclave-postgres."))
        options = {"cwd": data, **_assign_owner(data)}
        self._programs.output([self._bin / "initdb", "--no-sync", "--no-locale", "--encoding=UTF8",
                               "--auth=trust", "--username=postgres", data], **options)
        log = session.new_directory("postgres") / "log"
        self._process = stack.enter_context(self._programs.running(
            [self._bin / "postgres", "-D", data, "-h", self.host, "-p", self.port, "-k", "",
             "--wal_level=logical", "--fsync=off"], log, **options))
        stack.callback(self._stop)
        wait_until(lambda: check_alive(self._process, log)
                   or b"ready to accept connections" in log.read_bytes(),
                   f"PostgreSQL is ready; see {log}")

    def _stop(self):
        # Unlike SIGKILL, this signal lets the server end its children and free its shared memory.
        self._process.send_signal(signal.SIGQUIT)
        self._process.wait(PROGRAM_TIMEOUT_S)

    def execute(self, statements):
        self._programs.output([self._bin / "psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1",
                               f"postgresql://postgres@{self.host}:{self.port}/postgres"],
                              text_input=statements)

"""Tests which results the check for releases accepts and remembers."""

import os
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402
from release_check import ReleaseCheck  # noqa: E402


class ReleaseCheckTest(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet", self.directory / "clone"], check=True)
        self.commit()

    def commit(self):
        subprocess.run("git -c user.name=a -c user.email=a@example.com commit --quiet --allow-empty -m change".split(),
                       cwd=self.directory / "clone", check=True)

    def check(self, **parts):
        return ReleaseCheck(parts, self.directory / "clone", self.directory / "state")

    def test_a_part_that_has_not_run_is_a_failure(self):
        check = self.check(first="echo fine", second="true")
        check.run("first")
        self.assertRegex(check.table(), r"first +passed .* fine\nsecond +NOT RUN .*\n1 passed, 1 failed$")
        self.assertIn("have not run count as failed: 1.", check.table())

    def test_a_result_holds_only_for_its_commit(self):
        self.check(part="true").run("part")
        self.assertTrue(self.check(part="true").has_passed("part"))
        self.commit()
        self.assertFalse(self.check(part="true").has_passed("part"))

    def test_a_changed_file_fails_the_part(self):
        check = self.check(part="touch new-file")
        check.run("part")
        self.assertRegex(check.table(), "part +FAILED .* have changed")

    def test_the_table_shows_earlier_failures(self):
        self.check(part="false").run("part")
        self.check(part="true").run("part")
        self.assertRegex(self.check(part="true").table(), "passed .*failed attempts before: 1")

    def test_a_part_runs_only_once(self):
        os.mkfifo(self.directory / "pipe")
        first = threading.Thread(target=self.check(part="cat ../pipe").run, args=["part"])
        first.start()
        second = self.check(part="false")
        with open(self.directory / "pipe", "wb"):
            second.run("part")
            self.assertRegex(second.table(), "part +RUNNING .*\n0 passed, 1 failed")
        first.join()
        second.run("part")
        self.assertTrue(second.has_passed("part"))

    def test_an_interrupted_part_has_not_passed(self):
        signal.signal(signal.SIGUSR1, signal.default_int_handler)
        check = self.check(part=f"kill -USR1 {os.getpid()}")
        self.assertRaises(KeyboardInterrupt, check.run, "part")
        self.assertRegex(check.table(), "part +INTERRUPTED .*\n0 passed, 1 failed")
        self.check(part="true").run("part")
        self.assertRegex(check.table(), "passed .*interrupted attempts before: 1")


if __name__ == "__main__":
    test_main.main(__name__)

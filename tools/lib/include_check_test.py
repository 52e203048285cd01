"""Tests which files the check of includes compiles, and that it finds a missing include."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402
from include_check import PassedFiles, check, commands_by_file  # noqa: E402


class IncludeCheckTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("group.cc", '#line 1 "a.cc"\n#line 1 "b.cc"\n')
        self.write("b.h", "struct B {};")
        self.write("b.cc", '#include "b.h"\nB b;')
        subprocess.run("git init --quiet && git add . && "
                       "git -c user.name=a -c user.email=a@example.com commit --quiet -m checked",
                       shell=True, cwd=self.root, check=True)
        self.commands = commands_by_file(
            [{"arguments": "clang-19 -MD -MF group.d -c group.cc -o group.o".split()}], self.root)

    def write(self, name, text):
        (self.root / name).write_text(text)

    def passed(self, commit="HEAD"):
        return PassedFiles(self.root, commit, self.root / "cache/record")

    def test_the_first_file_of_a_group_needs_no_check(self):
        self.assertEqual(self.commands, {"b.cc": ["clang-19", "-fsyntax-only", "b.cc"]})

    def test_only_the_files_of_the_commit_have_passed(self):
        self.write("new.cc", "")
        self.assertIn("b.cc", self.passed())
        self.assertNotIn("new.cc", self.passed())
        self.assertNotIn("b.cc", self.passed("0123abcd"))

    def test_a_missing_include_fails_each_time(self):
        self.write("b.cc", "B b;")
        for _ in range(2):
            self.assertEqual(check(self.commands, self.root, self.passed()), ["b.cc"])

    def test_a_result_holds_until_the_header_changes(self):
        self.write("b.h", "class B {};")
        self.assertNotIn("b.cc", self.passed())
        self.assertEqual(check(self.commands, self.root, self.passed()), [])
        self.assertIn("b.cc", self.passed())
        self.write("b.h", "")
        self.assertEqual(check(self.commands, self.root, self.passed()), ["b.cc"])


if __name__ == "__main__":
    test_main.main(__name__)

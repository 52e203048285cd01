"""Tests how the reports of several programs become the coverage of the original files."""

import os
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402
from line_coverage import count  # noqa: E402


class LineCoverageTest(unittest.TestCase):
    def test_the_lines_of_a_group_count_for_its_files(self):
        group = Path(self.enterContext(tempfile.TemporaryDirectory()), "x.unity_0.cc")
        group.write_text('#line 1 "raft/a.cc"\n\none\n#line 1 "raft/b.cc"\ntwo\n')
        self.assertEqual(count([f"SF:{group}", "DA:3,7", "DA:5,0"]), {"raft/a.cc": {2: 7}, "raft/b.cc": {1: 0}})

    def test_programs_add_up(self):
        self.assertEqual(count(["SF:/proc/self/cwd/raft/a.h", "DA:1,2"] * 2), {"raft/a.h": {1: 4}})

    def test_tests_and_foreign_code_are_left_out(self):
        for path in ("/usr/include/a.h", "bazel-out/a.pb.cc", "tests/a.cc", "raft/a_test.cc", "raft/testing/a.h"):
            self.assertEqual(count([f"SF:{path}", "DA:1,1"]), {})


if __name__ == "__main__":
    test_main.main(__name__)

"""Tests that the compilation database names the original files, and needs no precompiled header."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402
from compile_commands import entries  # noqa: E402

ACTION = {"arguments": "wrapper -MD -MF g.d -fmodule-map-file=m -include-pch p.pch -c group.cc -o g.o".split()}


class CompileCommandsTest(unittest.TestCase):
    def compile(self, in_groups):
        """Returns the exit code for each entry. b.cc compiles only after a.cc."""
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in {"group.cc": '#line 1 "a.cc"\n#line 1 "b.cc"\n', "a.cc": "struct A {};", "b.cc": "A a;"}.items():
            (root / name).write_text(text)
        return {it["file"]: subprocess.call(it["arguments"], cwd=it["directory"]) for it in entries([ACTION], root, in_groups)}

    def test_each_file_has_its_own_command(self):
        self.assertEqual(self.compile(in_groups=False), {"a.cc": 0, "b.cc": 1})

    def test_the_command_of_a_group_includes_its_other_files(self):
        self.assertEqual(self.compile(in_groups=True), {"b.cc": 0})


if __name__ == "__main__":
    test_main.main(__name__)

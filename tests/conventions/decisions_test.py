"""Checks the index of docs/decisions."""

import os
import re
import sys
import unittest

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402


class DecisionsTest(unittest.TestCase):
    def test_the_index_lists_every_decision_once(self):
        folder = os.path.join(ROOT, "docs/decisions")
        with open(os.path.join(folder, "README.md"), encoding="utf-8") as index:
            listed = re.findall(r"^- \[\d+\]\((.+?)\)", index.read(), re.MULTILINE)
        self.assertCountEqual(listed, set(os.listdir(folder)) - {"README.md"})


if __name__ == "__main__":
    test_main.main(__name__)

"""Checks that the names of each release still exist. docs/stability.md has the promise."""

import os
import sys
import tomllib
import unittest
from pathlib import Path

sys.path.insert(1, os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"], "tests/integration"))
import names  # noqa: E402
import test_main  # noqa: E402
import tour  # noqa: E402
from conclave_cluster import BROKER, CONCLAVE, CONTROLLER, runfile  # noqa: E402
from waiting import wait_until  # noqa: E402

PROGRAMS = {"conclave": CONCLAVE, "conclave-broker": BROKER, "conclave-controller": CONTROLLER}
ROOT = Path(runfile(""))
RELEASED = {name for path in ROOT.glob("tests/upgrade/releases/*/names.txt") for name in path.read_text("utf-8").splitlines()}
RETIRED = tomllib.loads((ROOT / "tests/upgrade/retired.toml").read_text("utf-8"))["retired"]
PROMISED = RELEASED.difference(*(entry["names"] for entry in RETIRED))
COMMANDS = {name for name in PROMISED if name.startswith(("command ", "option "))}


class NamesTest(unittest.TestCase):
    def expect_none(self, missing):
        if missing:
            self.fail("A release has these names. Restore them, or see tests/upgrade/retired.toml:\n" + "\n".join(sorted(missing)))

    def test_every_kind_is_recorded(self):
        self.assertEqual({name.split()[0] for name in PROMISED},
                         {"command", "option", "json", "metric", "label", "setting", "alert"})

    def test_commands_and_options_are_accepted(self):
        self.expect_none([name for name in COMMANDS if not names.is_accepted(PROGRAMS, name)])

    def test_all_other_names_appear(self):
        missing = PROMISED - COMMANDS - names.in_files(ROOT)

        def has_shown_all():
            missing.difference_update(cluster.view())
            return not missing

        with tour.started(CONCLAVE) as cluster:
            missing -= cluster.change()
            try:
                wait_until(has_shown_all, "the cluster has shown all names")
            finally:
                self.expect_none(missing)

    def test_the_changelog_has_each_retirement(self):
        changelog = (ROOT / "CHANGELOG.md").read_text("utf-8")
        for entry in RETIRED:
            self.assertTrue(entry["reason"] and entry["changelog"] and entry["changelog"] in changelog, entry)

    def test_unknown_and_refused_words_are_noticed(self):
        for name in ("command conclave topic paint", "option conclave topic list --colour", "option conclave topic list -z",
                     "option conclave cluster stop --bootstrap", "option conclave-broker --colour"):
            self.assertFalse(names.is_accepted(PROGRAMS, name), name)


if __name__ == "__main__":
    test_main.main(__name__)

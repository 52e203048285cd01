"""Checks the marks of stored fields, and compares the .proto files with those of each release."""

import copy
import glob
import json
import os
import sys
import unittest

sys.path.insert(1, os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"], "tests/integration"))
import protocol  # noqa: E402
import test_main  # noqa: E402
from conclave_cluster import runfile  # noqa: E402

CURRENT = protocol.describe(runfile("proto"))


class ProtocolTest(unittest.TestCase):
    def test_every_stored_field_has_its_level(self):
        self.assertEqual(protocol.wrong_marks(CURRENT), [])

    def test_nothing_breaks_a_release(self):
        paths = glob.glob(runfile("tests/upgrade/releases") + "/*/protocol.json")
        self.assertNotEqual(paths, [])
        for path in paths:
            with self.subTest(path), open(path, encoding="utf-8") as file:
                self.assertEqual(protocol.breaking_changes(json.load(file), CURRENT), [])

    def test_the_checks_notice_mistakes(self):
        def problems_after(change):
            changed = copy.deepcopy(CURRENT)
            change(changed["types"], changed["methods"])
            return " ".join(protocol.wrong_marks(changed) + protocol.breaking_changes(CURRENT, changed))

        def add(message, level):
            return lambda types, _: types[message].update(
                {"99": {"name": "added", "type": "bool", "form": "single", "level": level}})

        next_level = protocol.highest_level(CURRENT) + 1
        self.assertEqual(problems_after(add("Replica", next_level)), "")
        self.assertEqual(problems_after(add("ProduceRequest", None)), "")
        self.assertIn("has no level", problems_after(add("Replica", None)))
        self.assertIn("must be higher", problems_after(add("AclOperation", 1)))
        self.assertIn("no gate", problems_after(add("JournalOffset", next_level)))
        self.assertIn("is now missing", problems_after(lambda types, _: types["ProduceRequest"].pop("1")))
        self.assertIn("'bytes'", problems_after(lambda types, _: types["Replica"]["1"].update(type="bytes")))
        self.assertIn("the method", problems_after(lambda _, methods: methods.pop("AdminService/CreateTopics")))


if __name__ == "__main__":
    test_main.main(__name__)

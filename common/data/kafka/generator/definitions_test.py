"""Tests that mistakes in a definition are reported with their line."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(__file__))
from definitions import DefinitionError, parse  # noqa: E402


def parse_request(*lines):
    return parse("example", "\n".join(["api Example key=1 versions=1-5 flexible=3+", "request",
                                       *lines, "response"])).messages[0]


class DefinitionsTest(unittest.TestCase):
    def test_parses_options_and_structs(self):
        request = parse_request("  # Why.", "  a []Item versions=2+ nullable=4", "    b int32",
                                "  c Item")
        field = request.fields[0]
        self.assertEqual((field.versions, field.nullable, field.is_array, field.comment),
                         (range(2, 6), range(4, 5), True, ["Why."]))
        self.assertEqual([inner.name for inner in request.structs["Item"]], ["b"])

    def test_reports_mistakes(self):
        for lines, error in [
            (["  a int33"], "3: unknown type 'int33'"),
            (["   a int32"], "3: indent each level"),
            (["  a int32 version=2+"], "3: unknown option 'version'"),
            (["  a int32 versions=0+"], "3: the versions 0. are not within 1-5"),
            (["  a int32 nullable"], "3: a has a type that cannot be null"),
            (["  a int32 tag=0"], "3: a has a tag, so all its versions must be flexible"),
            (["  a string default=5"], "3: a cannot have the default '5'"),
            (["  a int32", "  a bool"], "4: there is already a field a"),
            (["  a A", "    x bool", "  b A", "    y bool"], "5: A is already defined"),
        ]:
            with self.subTest(error), self.assertRaisesRegex(DefinitionError, error):
                parse_request(*lines)


if __name__ == "__main__":
    unittest.main()

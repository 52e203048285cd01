"""Tests what the README's two commands do if they need the development container and cannot have it."""

import os
import subprocess
import sys
import tempfile
import unittest

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402


class ContainerTest(unittest.TestCase):
    def test_without_an_engine_the_commands_explain_and_change_nothing(self):
        for command in ("tools/quickstart", "tools/quickstart --check", "tools/test --current-libraries"):
            with self.subTest(command), tempfile.TemporaryDirectory() as home:
                env = {"PATH": os.environ["PATH"], "HOME": home, "TMPDIR": home, "CONCLAVE_CONTAINER": "no-engine"}
                result = subprocess.run(command.split(), cwd=ROOT, env=env, capture_output=True, text=True, check=False)
                self.assertIn("needs no-engine; install it", result.stderr)
                self.assertEqual((result.returncode, os.listdir(home)), (1, []))


if __name__ == "__main__":
    test_main.main(__name__)

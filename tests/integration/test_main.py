"""Runs the unittest cases of a module and writes the JUnit file from which tools/test counts
them."""

import os
import sys
import time
import unittest
from xml.sax.saxutils import quoteattr


class _Recorder(unittest.TextTestResult):
    def __init__(self, *arguments, **keywords):
        super().__init__(*arguments, **keywords)
        self.cases = []

    def startTest(self, test):
        self._began = time.monotonic()
        super().startTest(test)

    def stopTest(self, test):
        outcome = ""
        if any(test is t for t, _ in self.failures + self.errors):
            outcome = '<failure message="see the log"/>'
        elif any(test is t for t, _ in self.skipped):
            outcome = "<skipped/>"
        self.cases.append((test.id(), time.monotonic() - self._began, outcome))
        super().stopTest(test)


def _hide_the_users_cluster():
    """Makes sure that a command without --bootstrap finds no cluster, and no credentials."""
    os.environ.pop("CONCLAVE_BOOTSTRAP", None)
    os.environ.pop("CONCLAVE_CLIENT_CONFIG", None)
    os.environ["XDG_CONFIG_HOME"] = os.devnull
    if os.path.lexists(".conclave"):
        sys.exit(f"The tests could change the cluster in {os.path.abspath('.conclave')}. Run them "
                 "with Bazel, or in another directory.")


def main(module_name):
    _hide_the_users_cluster()
    module = sys.modules[module_name]
    # Bazel's --test_filter may name classes or methods, separated by commas.
    names = os.environ.get("TESTBRIDGE_TEST_ONLY")
    loader = unittest.defaultTestLoader
    suite = loader.loadTestsFromNames(names.split(","), module) if names else loader.loadTestsFromModule(module)
    result = unittest.TextTestRunner(verbosity=2, resultclass=_Recorder).run(suite)
    path = os.environ.get("XML_OUTPUT_FILE")
    if path:
        with open(path, "w", encoding="utf-8") as file:
            file.write('<?xml version="1.0"?>\n<testsuites><testsuite name="integration">\n')
            for name, seconds, outcome in result.cases:
                file.write(f'<testcase name={quoteattr(name)} time="{seconds:.3f}">{outcome}</testcase>\n')
            file.write("</testsuite></testsuites>\n")
    sys.exit(0 if result.wasSuccessful() and result.cases else 1)

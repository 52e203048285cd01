"""Tests the estimate of the remaining time."""

import json
import os
import sys
import unittest

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import progress  # noqa: E402
import test_main  # noqa: E402


def event(kind, label=None, **payload):
    return json.dumps({"id": {kind: {"label": label}}, **payload}).encode() + b"\n"


def announced(command, *options):
    work = progress.Work()
    work.read(event("started", started={"command": command}))
    work.read(event("optionsParsed", optionsParsed={"cmdLine": options}))
    for label, kind, size in (("//:files", "filegroup", None), ("//:library", "cc_library", None),
                              ("//:unit", "cc_test", "SMALL"), ("//:cluster", "sh_test", "LARGE")):
        work.read(event("targetConfigured", label, configured={"targetKind": kind + " rule", "testSize": size}))
    return work


class WorkTest(unittest.TestCase):
    def test_counts_builds_and_tests_from_events_that_arrive_in_pieces(self):
        work = announced("test")
        for byte in event("targetCompleted", "//:unit", completed={"success": True}) + event("testSummary", "//:cluster"):
            work.read(bytes([byte]))
        self.assertEqual(progress.describe(work, 65, 290),
                         "[1:05] 1 of 2 targets built, 1 of 2 tests run; about 5 minutes left")

    def test_does_not_wait_for_tests_that_will_not_run(self):
        self.assertEqual(announced("build").tests, {})
        work = announced("test", "--test_size_filters=small")
        work.read(event("targetCompleted", "//:unit", completed={}))
        self.assertEqual(work.remaining(), progress.BUILD_COST)


class EstimatorTest(unittest.TestCase):
    def estimate(self, cores, seconds, remaining_at):
        estimator = progress.Estimator(cores)
        return [estimator.seconds_left(now, remaining_at(now)) for now in range(0, seconds + 1, 15)][-1]

    def test_the_first_estimate_depends_on_the_cores(self):
        self.assertEqual(self.estimate(2, 0, lambda now: 1440), 720)
        self.assertEqual(self.estimate(8, 0, lambda now: 1440), 180)
        self.assertEqual(self.estimate(64, 0, lambda now: 1440), 120)

    def test_learns_that_a_machine_is_slow(self):
        self.assertAlmostEqual(self.estimate(2, 3000, lambda now: 5000 - now), 2000, delta=300)

    def test_cached_targets_do_not_make_the_rest_look_fast(self):
        self.assertEqual(self.estimate(2, 60, lambda now: 5000 if now < 30 else 720 - 2 * now), 300)

    def test_the_estimate_grows_slowly_while_nothing_finishes(self):
        self.assertEqual(self.estimate(2, 345, lambda now: 600), 450)


if __name__ == "__main__":
    test_main.main(__name__)

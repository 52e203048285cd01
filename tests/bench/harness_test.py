"""Tests the logic of tests/bench/run: ratios, limits, the warm-up, the reports and the options."""

import contextlib
import io
import json
import os
import sys
import tempfile
import unittest
from unittest import mock
from xml.etree import ElementTree

for folder in ("tests/integration", "tests/bench/harness", "tests/bench"):
    sys.path.insert(0, os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"], folder))
import options  # noqa: E402
import report  # noqa: E402
import tables  # noqa: E402
import test_main  # noqa: E402
import versions  # noqa: E402
import warm_up  # noqa: E402
from comparison import loads, usage  # noqa: E402
from context import Context, in_turns  # noqa: E402
from parts import GROUPS, PARTS  # noqa: E402
from parts.native import failures  # noqa: E402
from processes import ProgramFailed  # noqa: E402


def write_programs(directory):
    os.makedirs(directory)
    for path in versions.PROGRAMS:
        os.close(os.open(os.path.join(directory, os.path.basename(path)), os.O_CREAT, 0o755))
    return directory


class WarmUpTest(unittest.TestCase):

    def test_kafka_is_warm_after_two_passes_without_a_gain(self):
        self.assertFalse(warm_up.is_warm([10, 10], 0))
        self.assertFalse(warm_up.is_warm([10, 5, 5], 0))
        self.assertTrue(warm_up.is_warm([10, 5, 4.9, 5.2], 0))

    def test_small_gains_add_up(self):
        self.assertFalse(warm_up.is_warm([10, 5, 4.85, 4.7], 0))

    def test_one_bad_pass_does_not_end_the_warm_up(self):
        self.assertFalse(warm_up.is_warm([10, 5, 9, 4], 0))

    def test_kafka_is_not_warm_while_the_compiler_is_busy(self):
        self.assertFalse(warm_up.is_warm([5, 5, 5], 0.3))

    def sentence(self, costs, limit_seconds):
        passes = iter(costs)
        threads = ({(1, "C2 CompilerThre"): i, (2, "data-plane-kafk"): 99 * i} for i in range(100))
        with mock.patch.object(warm_up, "thread_seconds", lambda _: next(threads)), \
                contextlib.redirect_stderr(io.StringIO()):
            return warm_up.warm_up("Kafka", [1], lambda: [next(passes)], limit_seconds)

    def test_the_report_says_how_the_warm_up_has_ended(self):
        self.assertRegex(self.sentence([8, 4, 4, 4, 1], 600),
                         "stopped improving.* 1.00, 0.50, 0.50, 0.50 times.* took 1%")
        self.assertIn("may not be warm yet", self.sentence([8, 4], 0))


class UsageTest(unittest.TestCase):

    @staticmethod
    def figures(busy_ticks=100, broker_cpu=5, client_cpu=2, disk=(0, 0, 0), on_volumes=False):
        """Returns the figures of 10,000 records in 10 s, of which 200 ticks would fill all processors."""
        return usage.figures_of({"records": 10_000, "bytes": 1e7, "seconds": 10, "ack_p50_ms": 3},
                                usage.Counters(5, 1, 1, (0, 0, 0), [(0, 0, 0)]),
                                usage.Counters(15, 1 + broker_cpu, 1 + client_cpu, (0, busy_ticks, 200), [disk]),
                                on_volumes)

    def test_figures_come_from_the_difference_of_the_counters(self):
        figures = self.figures(disk=(3000, 6e7, 4))
        for name, value in {"mb_s": 1, "cpu_ms_per_record": 0.5, "cpu_s_per_gb": 500, "cpu_busy": 0.5, "ack_p50_ms": 3,
                            "disk_busy": 0.4, "disk_writes_s": 100, "disk_bytes_per_byte": 2}.items():
            self.assertAlmostEqual(figures[name], value, msg=name)

    def test_the_fullest_resource_is_the_limit(self):
        self.assertEqual(usage.limit_of(self.figures(busy_ticks=190, disk=(0, 0, 9)), 0), "CPU")
        self.assertEqual(usage.limit_of(self.figures(busy_ticks=180, disk=(0, 0, 9.9)), 0), "disk")
        self.assertEqual(usage.limit_of(self.figures(busy_ticks=190, client_cpu=12), 0), "client (CPU)")

    def test_a_volume_is_full_at_either_of_its_limits(self):
        for disk in ((9_500, 0, 1), (0, 390e6, 1)):
            self.assertEqual(usage.limit_of(self.figures(disk=disk, on_volumes=True), 0), "disk")

    def test_the_rate_is_the_limit_only_if_it_was_kept_and_nothing_was_full(self):
        self.assertEqual(usage.limit_of(self.figures(), 1000), "fixed rate")
        self.assertEqual(usage.limit_of(self.figures(busy_ticks=190), 1000), "CPU")
        for rate in (0, 2000):
            self.assertEqual(usage.limit_of(self.figures(), rate), "client (waits)")


class ReportTest(unittest.TestCase):

    def setUp(self):
        self.context = Context(None, mock.Mock(selected="Conclave"), None)
        self.context.part = "comparison"
        self.run = {"machine": {"cpu": "2 x fast", "Kafka": "4.4.0"}, "notes": self.context.notes,
                    "figures": self.context.figures}

    def add(self, variant, load, system, *mb_s, **others):
        for self.context.round, value in enumerate(mb_s):
            self.context.add_all({**UsageTest.figures(busy_ticks=190), "mb_s": value, **others},
                                 loads.figure_name(variant, load), system)

    def add_keyed(self):
        self.add("plain", "keyed", "Conclave", 150, 70, 160)
        self.add("plain", "keyed", "before", 90, 40, 70)
        self.add("plain", "keyed", "Kafka", 100, 50, 100, disk_busy=1)

    def test_a_ratio_needs_both_values_of_a_round(self):
        self.assertEqual(tables.ratios([[0, 6], [1, 9], [2, 1], [2, 3]], [[0, 3], [2, 4]]), [2, 0.5])
        self.assertEqual(tables.ratios([[0, 6]], None), [])

    def test_the_aims_show_both_versions_and_the_limit(self):
        self.add_keyed()
        self.assertIn("| `keyed` | MB/s, times Kafka | 0.8 (0.7 to 0.9) | 1.5 (1.4 to 1.6) | ≥ 1 | yes | "
                      "Conclave: CPU; before: CPU; Kafka: disk |", report.for_terminal(self.run))

    def test_an_aim_for_a_cost_is_a_maximum(self):
        self.add("plain", "services", "Conclave", 1, ack_p50_ms=1.3, ack_p99_ms=9)
        self.add("plain", "services", "Kafka", 1, ack_p50_ms=1, ack_p99_ms=9)
        self.assertIn("| 1.3 | ≤ 0.25 | **no** | CPU |", report.for_terminal(self.run))

    def test_a_run_without_kafka_compares_the_versions_and_has_no_page(self):
        self.add("plain", "keyed", "Conclave", 100)
        self.add("plain", "keyed", "before", 50)
        text = report.for_terminal(self.run)
        self.assertIn("| MB/s | 100 | 50 | 2 | CPU |", text)
        self.assertNotIn("times Kafka", text)
        with self.assertRaisesRegex(ProgramFailed, "both Conclave and Kafka"):
            report.for_docs(self.run)

    def test_many_shards_are_compared_with_the_default(self):
        self.add("plain", "default-batches", "Conclave", 100)
        self.add("shards", "default-batches", "Conclave", 80)
        self.assertIn("| MB/s | 80 | 0.8 | CPU |", report.for_terminal(self.run))

    def test_the_page_and_the_chart_have_only_the_present_version(self):
        self.add_keyed()
        page, drawing = report.for_docs(self.run)
        self.assertNotRegex(page, r"\| before|times before|before:")
        bars = [it.get("width") for it in ElementTree.fromstring(drawing) if it.get("height") == "15"]
        self.assertEqual(bars[:2], ["400.0", "266.7"])

    def test_only_measured_aims_are_shown(self):
        self.context.part = "slow-disk"
        self.context.add("conclave.ack_slow_1000_p99_syncs", 7)
        text = report.for_terminal(self.run)
        self.assertIn("| 7 | ≤ 6 | **no** |", text)
        self.assertEqual(text.count("≤"), 1)

    def test_a_failure_is_reported_and_the_run_continues(self):
        with contextlib.redirect_stderr(io.StringIO()), self.context.attempt("The load"):
            raise ProgramFailed("no disk")
        self.assertTrue(self.context.has_failed)
        self.assertIn("The load has failed:** no disk", report.for_terminal(self.run))


class VersionsTest(unittest.TestCase):

    def test_the_same_path_leads_to_the_selected_version(self):
        with tempfile.TemporaryDirectory() as folder, mock.patch.dict(os.environ):
            both = versions.Versions(folder, write_programs(f"{folder}/new"), write_programs(f"{folder}/old"))
            path = both.program("broker/conclave-broker")
            self.assertEqual(os.readlink(path), f"{folder}/new/conclave-broker")
            both.select("before")
            self.assertEqual(os.readlink(path), f"{folder}/old/conclave-broker")
            self.assertEqual(both.program("tests/x"), f"{versions.BAZEL_BIN}/tests/x")

    def test_the_order_changes_with_each_round(self):
        self.assertEqual([in_turns("ab", number) for number in range(3)], [["a", "b"], ["b", "a"], ["a", "b"]])


class GapsOfKillsTest(unittest.TestCase):

    KILLS = [(1_000, 1_300), (5_000, 5_400)]

    @staticmethod
    def gap(begin, ms, partition=0):
        return {"begin_unix_ms": begin, "ms": ms, "partition": partition}

    def test_each_kill_has_the_greatest_of_its_gaps(self):
        # The last acknowledgement may be a little older than the kill. All partitions count.
        first = [self.gap(980, 250), self.gap(1_010, 400, partition=3)]
        second = [self.gap(5_001, 300)]
        other = [self.gap(3_000, 60)]
        self.assertEqual(failures.gaps_of_kills(first + other + second, self.KILLS),
                         ([400, 300], other))

    def test_a_gap_before_a_kill_or_after_the_next_leader_is_not_its_own(self):
        others = [self.gap(700, 299), self.gap(1_301, 900)]
        kept = [self.gap(1_000, 200), self.gap(5_000, 100)]
        self.assertEqual(failures.gaps_of_kills(kept + others, self.KILLS), ([200, 100], others))

    def test_a_kill_without_a_gap_is_an_error(self):
        gaps = [self.gap(1_000, 200), self.gap(5_000, 100, partition=2)]
        with self.assertRaisesRegex(ProgramFailed, "killed at 5000 .*no gap of 50 ms"):
            failures.gaps_of_kills(gaps, self.KILLS)


class OptionsTest(unittest.TestCase):

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def parse(self, *words):
        return options.parse("measures", ["--dir", self.folder, *words])

    def refused(self, *words):
        errors = io.StringIO()
        with contextlib.redirect_stderr(errors), self.assertRaises(SystemExit) as ended:
            self.parse(*words)
        self.assertEqual(ended.exception.code, 2)
        return errors.getvalue()

    def path(self, name, text=None):
        path = os.path.join(self.folder, name)
        if text is not None:
            with open(path, "w", encoding="utf-8") as file:
                file.write(text)
        return path

    def test_defaults(self):
        chosen = self.parse()
        self.assertEqual((chosen.parts, chosen.warm_up), ({"comparison": 3}, options.WARM_UP_MINUTES))
        self.assertEqual(self.parse("--quick").parts, {"comparison": 1})
        self.assertEqual(self.parse("tls", "--quick", "quorum", "--rounds", "2").parts, {"quorum": 2, "tls": 2})

    def test_parts_and_groups(self):
        self.assertEqual(list(self.parse("failover", "native").parts), GROUPS["native"])
        self.assertIn("there is no part 'speed'", self.refused("speed"))
        for name in PARTS:
            self.assertIn(f"\n{name} ", options.listing())

    def test_rows_can_be_narrowed(self):
        self.assertEqual(self.parse("--loads", "keyed").rows, [("plain", "keyed"), ("volumes", "keyed")])
        self.assertCountEqual(self.parse("--aims").rows, [aim[:2] for aim in loads.AIMS])
        self.assertIn("'loud' is unknown; choose from quiet", self.refused("--loads", "quiet,loud"))
        self.assertIn("no row of the comparison", self.refused("--loads", "fan-out", "--variants", "tls"))

    def test_too_few_rounds_are_refused(self):
        for rounds in ("0", "-1"):
            self.assertIn(f"--rounds: {rounds} is too small", self.refused("--rounds", rounds))

    def test_an_output_file_that_cannot_be_written_is_refused(self):
        self.assertEqual(self.parse("--json", self.path("new.json")).json, self.path("new.json"))
        self.assertIn("is not the name of a file", self.refused("--json", self.folder))
        self.assertIn("there is no directory", self.refused("--json", self.path("none/run.json")))

    def test_missing_directories_are_refused(self):
        self.assertIn("there is no directory", self.refused("--dir", self.path("none")))
        self.assertIn("there is no program conclave in", self.refused("--before", self.folder))

    def test_the_page_needs_kafka(self):
        self.assertIn("--docs needs the comparison with Kafka", self.refused("--docs", "--no-kafka"))

    def test_earlier_runs_are_merged(self):
        words = []
        for part in ("tls", "quotas"):
            run = {"machine": {}, "notes": {}, "figures": {part: {}}}
            words += ["--from", self.path(part, json.dumps(run))]
        self.assertEqual(self.parse(*words).earlier["figures"], {"tls": {}, "quotas": {}})
        self.assertIn("cannot read", self.refused("--from", self.path("none")))
        self.assertIn("was not written by --json", self.refused("--from", self.path("bad", "{")))
        del run["figures"]
        self.assertIn("it lacks figures",
                      self.refused("--from", self.path("part", json.dumps(run))))


if __name__ == "__main__":
    test_main.main(__name__)

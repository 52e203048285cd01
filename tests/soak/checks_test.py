"""Tests that each check of the soak fails for its fault, and only for it."""

import io
import os
import random
import sys
import types
import unittest
from pathlib import Path

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402
from checks.completeness import check_completeness  # noqa: E402
from checks.errors import ErrorJudge  # noqa: E402
from checks.growth import Growth  # noqa: E402
from checks.health import HealthProbe  # noqa: E402
from checks.jobs import Attempt, Letter, job_violations  # noqa: E402
from checks.ledger import Ledger, Outcome, Record, Write  # noqa: E402
from checks.progress import LIMIT_S, Progress  # noqa: E402
from checks.single_fault import Observation, Observer, SingleFaultCheck  # noqa: E402
from deck import Deck  # noqa: E402
from journal import Journal  # noqa: E402
from machines.load import MachineLoad  # noqa: E402
from machines.system import CommandFailed  # noqa: E402

BROKER = types.SimpleNamespace(role="broker", id=1)


def log(names):
    """Returns one record for each letter. A dash is an offset without a record."""
    return [Record(0, offset, name, name) for offset, name in enumerate(names) if name != "-"]


def violations(final, reads=(), outcome=Outcome.ACKNOWLEDGED, start=0, **fields):
    """Returns the kinds of violations after a producer has sent a, b and c."""
    kinds = []
    ledger = Ledger(lambda kind, _: kinds.append(kind))
    for name in "abc":
        ledger.add_write(Write("producer", 0, name, outcome=outcome, **fields), name)
    ledger.start_group_at("group", {0: start})
    for names in reads:
        ledger.add_reads("consumer", "group", log(names))
    ledger.check(log(final))
    return kinds


class LedgerTest(unittest.TestCase):
    def test_gaps_and_repeated_reads_are_allowed(self):
        self.assertEqual(violations("a-bc", ["a-b", "a-bc"]), [])

    def test_an_acknowledged_record_must_stay(self):
        self.assertEqual(violations("ac"), ["lost record"])

    def test_a_record_with_an_unknown_outcome_must_stay_once_it_was_read(self):
        self.assertEqual(violations("a", outcome=Outcome.UNKNOWN), [])
        self.assertEqual(violations("a", ["ab"], Outcome.UNKNOWN), ["lost record"])
        self.assertEqual(violations("ac", ["ab"], Outcome.UNKNOWN), ["lost record"])

    def test_a_transaction_with_an_unknown_outcome_is_atomic(self):
        for final, expected in (("", []), ("abc", []), ("ab", ["lost record"])):
            self.assertEqual(violations(final, outcome=Outcome.UNKNOWN, transaction="t"), expected)

    def test_only_a_producer_without_idempotence_may_double_a_record(self):
        self.assertEqual(violations("abbc"), ["doubled record"])
        self.assertEqual(violations("abbc", idempotent=False), [])

    def test_the_log_and_the_groups_keep_the_order(self):
        self.assertEqual(violations("acb"), ["reordered record"])
        self.assertEqual(violations("abc", ["a-c", "-b"]), ["reordered record"])

    def test_a_failover_may_lose_only_what_the_copy_has_lacked(self):
        for final, reads, expected in (("ade", "-de", []), ("-de", "-de", ["lost record"]), ("ade", "--e", ["skipped record"])):
            kinds = []
            ledger = Ledger(lambda kind, _: kinds.append(kind))
            for name in "ab":
                ledger.add_write(Write("producer", 0, name, outcome=Outcome.ACKNOWLEDGED), name)
            ledger.add_reads("consumer", "group", log("ab"))
            ledger.check(log("ab"))
            ledger.fail_over(log("a"))
            for name in "de":
                ledger.add_write(Write("successor", 0, name, outcome=Outcome.ACKNOWLEDGED), name)
            ledger.add_reads("consumer", "group", log(reads))
            ledger.check(log(final))
            self.assertEqual(kinds, expected)

    def test_a_group_skips_nothing(self):
        self.assertEqual(violations("abc", ["a-c"]), ["skipped record"])

    def test_a_group_begins_exactly_where_the_operator_has_set_it(self):
        for reads, expected in (("-bc", []), ("abc", ["lost offset"]), ("--c", ["skipped record"])):
            self.assertEqual(violations("abc", [reads], start=1), expected)

    def test_nobody_reads_an_aborted_record(self):
        self.assertEqual(violations("", outcome=Outcome.UNCOMMITTED), [])
        self.assertEqual(violations("a", outcome=Outcome.UNCOMMITTED), ["aborted record"])

    def test_nobody_reads_a_record_that_was_not_sent(self):
        self.assertEqual(violations("abcd"), ["invented record"])

    def test_a_record_has_its_acknowledged_offset(self):
        self.assertEqual(violations("abc", offset=0), ["wrong offset"])

    def test_retention_explains_no_hole(self):
        ledger = Ledger(None)
        for name in "abcd":
            ledger.add_write(Write("producer", 0, name, outcome=Outcome.ACKNOWLEDGED), name)
        self.assertEqual([it.name for it in ledger.writes_before(log("-b-d"))], ["a"])


class TimedChecksTest(unittest.TestCase):
    def setUp(self):
        self.time = 0
        self.journal = Journal(io.StringIO(), lambda: self.time)

    def take_failures(self):
        failures, self.journal.failures = self.journal.failures, []
        return [kind for _, kind, _ in failures]

    def test_the_limit_for_progress_begins_after_the_last_fault(self):
        progress = Progress(self.journal)
        with progress.expect("a client returns"):
            with progress.hindered():
                self.time += 1000
                progress.check()
            self.time += LIMIT_S
            progress.check()
            self.assertEqual(self.take_failures(), [])
            self.time += 1
            progress.check()
            self.assertEqual(self.take_failures(), ["no progress"])

    def test_a_round_explains_only_some_errors_of_the_calls_that_it_overlaps(self):
        with self.journal.period(self.journal.rounds, "round", "Round 1 begins."):
            self.time = 10
        for op, begin, error, fails in (("send", 9, "timed out", False), ("send", 11, "timed out", True),
                                        ("send", 9, "OutOfOrderSequenceException", True),
                                        ("poll", 9, "the user name or the password is wrong", True),
                                        ("commit_offsets", 11, "REBALANCE_IN_PROGRESS", False)):
            ErrorJudge(self.journal).judge("client", op, begin, error, user_added=-1)
            self.assertEqual(self.take_failures(), ["unexplained error"] * fails, error)

    def test_a_workload_that_has_not_run_is_a_failure(self):
        self.journal.count("times that a new client has confirmed 'healthy'")
        self.journal.count("episodes of the workload 'groups'")
        check_completeness(self.journal, 120, ["groups", "retention"], ["kill"])
        self.assertEqual(self.take_failures(), ["incomplete"])

    def test_steady_growth_is_a_leak_but_peaks_and_a_full_cache_are_not(self):
        for memory, fails in ((lambda time: time / 60, True), (lambda time: min(time, 600), False),
                              (lambda time: time * (time % 100), False)):
            growth = Growth(self.journal)
            for self.time in range(0, 1800, 2):
                growth.add("broker-1", 7, set(), memory=memory(self.time), threads=40, paths=["/dev/null"])
            growth.check()
            self.assertEqual(self.take_failures(), ["growth"] * fails)

    def test_more_open_files_are_a_leak_unless_they_are_segments_of_a_topic_in_use(self):
        for pattern, kind in (("/disk1/used-0/{:020}.log", None), ("/disk1/used~HOV-y3-0/{:020}.timeindex", None),
                              ("/disk1/purged-0/{:020}.log", "purged-N/N.log"), ("/disk1/used-0/0.log", "used-N/N.log"),
                              ("/disk1/used-0/{:020}.log (deleted)", "used-N/N.log (deleted)"),
                              ("socket:[{}]", "socket:[N]")):
            growth = Growth(self.journal)
            for self.time in range(0, 1800, 5):
                growth.add("broker-1", 7, {"used"}, memory=50, threads=40,
                           paths=[pattern.format(it) for it in range(self.time // 25)])
            growth.check()
            self.assertEqual([text.partition("first one: ")[2] for _, _, text in self.journal.failures],
                             [f"{{'{kind}': 45}}."] if kind else [])
            self.take_failures()

    def test_the_load_names_the_processes_that_were_busy_since_the_last_description(self):
        proc = Path(os.environ["TEST_TMPDIR"]) / "proc"

        def write(machine, processes):
            for pid, (name, ticks) in processes.items():
                (proc / str(pid)).mkdir(parents=True, exist_ok=True)
                (proc / str(pid) / "stat").write_text(f"{pid} ({name}) S {'0 ' * 10}{ticks} {ticks} 999 999\n")
            (proc / "stat").write_text(f"cpu  {machine} 0 0\n")

        write("500 0 0 500 0 0 0 0", {7: ("conclave-broker", 10), 8: ("idle", 200)})
        load = MachineLoad(proc)
        write("1100 50 100 650 50 0 0 50", {7: ("conclave-broker", 60), 9: ("a (new) one", 250)})
        self.assertRegex(load.describe({7: "broker-1"}),
                         r"were 80% busy, .* taken 5% of .* were a \(new\) one \(9\) 50%, broker-1 10%\.$")

    def test_a_cluster_whose_clients_keep_failing_must_not_be_healthy(self):
        def fail(*_, **__):
            raise CommandFailed("timed out")

        for healthy in (False, True):
            cluster = types.SimpleNamespace(health=lambda: {"healthy": healthy}, must=fail)
            probe = HealthProbe(types.SimpleNamespace(cluster=cluster, journal=self.journal, repeat=lambda *_, **__: ""))
            for self.time in range(0, 60, 10):
                probe.check()
            self.assertEqual(self.take_failures(), ["wrong health"] * healthy)

    def test_the_cluster_must_work_steadily_soon_after_a_single_fault(self):
        """The ranges are the seconds with a stall, and those with wrong health."""
        for kind, stalled, wrong, expected in (("cut", range(25), range(10), []),
                                               ("cut", range(40), (), ["no progress"]),
                                               ("cut", range(7, 99), (), ["no progress"]),
                                               ("cut", range(0, 99, 10), (), ["no progress"]),
                                               ("cut", (), range(99), ["wrong health"]),
                                               ("slow_disk", range(99), range(99), ["no progress", "wrong health"])):
            self.time = 0
            check = SingleFaultCheck(self.journal, kind, BROKER)
            while not check.add(self.time, Observation(self.time in stalled, self.time in wrong)):
                self.time += 1
            self.assertEqual(self.take_failures(), expected, (stalled, wrong))


class ObservationTest(unittest.TestCase):
    def test_health_must_name_the_right_node_and_all_partitions_must_work(self):
        for problem, cause, waited, expected in (("partitions_at_minimum", "broker 1 is down", 0, [False, False]),
                                                 ("partitions_at_minimum", "broker 1 is down", 6, [True, False]),
                                                 ("partitions_offline", "broker 1 is down", 0, [True, False]),
                                                 ("partitions_at_minimum", "broker 12 and controller 1", 0, [False, True])):
            report = {"findings": [{"problem": problem, "what": "2 partitions", "cause": cause}]}
            topic = types.SimpleNamespace(name="topic", longest_write=lambda _: waited)
            cluster = types.SimpleNamespace(health=lambda: report, must=lambda *_, **__: "")
            soak = types.SimpleNamespace(cluster=cluster, topics=lambda: [topic], journal=Journal(io.StringIO()))
            observed = Observer(soak, BROKER).observe()
            self.assertEqual(list(map(bool, observed)), expected, observed)


class DeckTest(unittest.TestCase):
    def test_each_kind_occurs_by_its_weight_and_once_in_a_round(self):
        deck = Deck({"cut": 2, "kill": 1, "upgrade": 0}, random.Random(1))
        self.assertCountEqual([deck.draw(1)[0] for _ in range(3)], ["cut", "cut", "kill"])
        self.assertCountEqual(deck.draw(3), ["cut", "kill"])
        deck.put_back(["kill"])
        self.assertEqual(deck.draw(1), ["kill"])


class JobsTest(unittest.TestCase):
    def test_each_rule(self):
        """An attempt has a count, an outcome, a begin and an error. It takes 2 s, and the limit is 2."""
        [record] = log("a")
        for attempts, letters, expected in (
                ([(1, "release", 0, ""), (2, "accept", 3, "")], [], []),
                ([(1, "accept", 0, "lost"), (1, "accept", 1, "")], [], []),
                ([(1, "reject", 0, "")], [1, 1], []),
                ([(1, "accept", 0, ""), (2, "accept", 3, "")], [], ["wrong delivery"]),
                ([(1, "release", 0, ""), (2, "accept", 1, "")], [], ["wrong delivery"]),
                ([(1, "release", 0, ""), (1, "accept", 3, "")], [], ["wrong delivery"]),
                ([(3, "accept", 0, "")], [], ["wrong delivery"]),
                ([(2, "accept", 0, "")], [2], ["wrong dead letter"]),
                ([(1, "release", 0, "")], [1], ["wrong dead letter"]),
                ([(1, "accept", 0, "lost"), (2, "release", 3, "")], [], ["skipped record"]),
                ([], [], ["skipped record"])):
            tried = [Attempt(record, count, outcome, begin, begin + 2, error) for count, outcome, begin, error in attempts]
            found = job_violations([record], {0: 1}, tried, [Letter(record, it) for it in letters], 2)
            self.assertEqual([kind for kind, _ in found], expected, attempts)
        self.assertIn("invented record", dict(job_violations([], {0: 1}, [Attempt(record, 1, "accept", 0, 1, "")], [], 2)))
        # A Kafka client may acknowledge an older delivery late, but must get no newer one.
        for count, expected in ((1, []), (3, ["wrong delivery"])):
            tried = [Attempt(record, 2, "accept", 0, 1, "", 2), Attempt(record, count, "accept", 3, 4, "", 5)]
            self.assertEqual([kind for kind, _ in job_violations([record], {0: 1}, tried, [], 4)], expected)


if __name__ == "__main__":
    test_main.main(__name__)

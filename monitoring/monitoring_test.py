"""Compares the alert rules and the dashboard with the metrics, the commands and the documentation.
Also checks the queries and runs the tests of the alerts with promtool."""

import itertools
import json
import os
import re
import shutil
import subprocess
import sys
import unittest

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
sys.path.insert(0, os.path.join(ROOT, "tests/integration"))
import test_main  # noqa: E402

# Prometheus adds this metric to every target.
OWN_METRICS = {"up"}
# The pages whose sections a description may name.
RUNBOOKS = ("docs/operations.md", "docs/emergencies.md")
ALERT_TESTS = ("monitoring/alerts_test.yml", "monitoring/slow_alerts_test.yml")


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


def alerts():
    """Returns the text of each rule by its name. Python has no parser for YAML without another
    package, so this depends on the order of the keys in the file."""
    rules = re.split(r"^ *- alert: (\w+)\n", read("monitoring/alerts.yml"), flags=re.MULTILINE)
    return {name: " ".join(text.split()) for name, text in zip(rules[1::2], rules[2::2])}


def panels():
    return [panel for panel in json.loads(read("monitoring/dashboard.json"))["panels"]
            if panel["type"] != "row"]


def queries():
    """Returns the queries of all alerts and panels."""
    found = [re.search(r"expr: (?:>- )?(.+?) (?:for|labels): ", rule).group(1)
             for rule in alerts().values()]
    return found + [target["expr"] for panel in panels() for target in panel["targets"]]


def descriptions():
    found = {name: re.search(r"description: >- (.+?)(?: # ---|$)", rule).group(1)
             for name, rule in alerts().items()}
    return found | {panel["title"]: panel["description"] for panel in panels()}


def metrics_in(query):
    """Returns each metric of a query with the function that is applied to it directly."""
    for clause in (r'"[^"]*"', r"\{[^}]*\}", r"\[[^]]*\]",
                   r"\b(by|on|without|ignoring|group_left|group_right) *\([^)]*\)"):
        query = re.sub(clause, "", query)
    for found in re.finditer(r"\b[a-zA-Z_]\w*\b(?! *\()", query):
        if found.group() not in ("and", "or", "unless", "bool"):
            function = re.search(r"(\w+)\( *$", query[:found.start()])
            yield found.group(), function.group(1) if function else ""


def misuse(metric, function, types):
    """Returns what is wrong with the use of a metric in a query; None if it is right."""
    if metric in OWN_METRICS:
        return None
    kind = types.get(metric)
    if types.get(re.sub("_(bucket|sum|count)$", "", metric)) == "histogram":
        kind = "counter" if kind is None else None
    if kind is None:
        return (f"docs/metrics.md does not list {metric}. Histograms have only the series _bucket, "
                "_sum and _count")
    if (kind == "counter") != (function in ("rate", "increase")):
        return f"{metric} is a {kind}, but the query applies {function or 'no function'} to it"
    return None


class MonitoringTest(unittest.TestCase):
    types = dict(re.findall(r"^\| `(\w+)` \| (\w+) \|", read("docs/metrics.md"), re.MULTILINE))

    def test_queries_use_existing_metrics_according_to_their_type(self):
        self.assertGreater(len(self.types), 30, "the tables in docs/metrics.md were not recognized")
        for query in queries():
            with self.subTest(query=query):
                used = list(metrics_in(query))
                self.assertNotEqual(used, [])
                self.assertEqual([misuse(*use, self.types) for use in used], [None] * len(used))

    def test_wrong_uses_of_metrics_are_found(self):
        types = {"a_total": "counter", "b": "gauge", "c_seconds": "histogram"}
        for query, right in (
                ("sum by (x) (rate(a_total{y=\"z\"}[5m])) > 1", True), ("max(a_total)", False),
                ("max(b) > 0 and on (x) b", True), ("rate(b[5m])", False), ("b_count", False),
                ("rate(c_seconds_count[5m])", True), ("rate(c_seconds[5m])", False),
                ("c_seconds_bucket", False), ("d", False)):
            with self.subTest(query=query):
                found = [misuse(*use, types) for use in metrics_in(query)]
                self.assertEqual(not any(found), right, found)

    def test_alerts_are_complete_and_tested(self):
        tests = "".join(map(read, ALERT_TESTS))
        self.assertGreater(len(alerts()), 10)
        for name, rule in alerts().items():
            with self.subTest(alert=name):
                self.assertRegex(rule, r"labels: \{severity: (critical|warning)\} "
                                       r"annotations: summary: .+ description: ")
                # Each description names a next step.
                self.assertRegex(descriptions()[name],
                                 r"'conclave |' in docs/(operations|emergencies)\.md")
                self.assertIn(f'alertname="{name}"', tests)

    def test_panels_are_complete(self):
        self.assertGreater(len(panels()), 10)
        for panel in panels():
            with self.subTest(panel=panel.get("title")):
                self.assertTrue(panel["title"] and panel["description"])
                self.assertTrue(panel["fieldConfig"]["defaults"]["unit"])
                self.assertTrue(panel["targets"] and all(t["expr"] for t in panel["targets"]))

    def test_descriptions_name_existing_commands(self):
        for name, text in descriptions().items():
            for command in re.findall(r"'conclave ([^']+)'", text):
                with self.subTest(description=name, command=command):
                    words = command.split()
                    path = itertools.takewhile(re.compile("[a-z][a-z-]*$").match, words)
                    shown = subprocess.run(
                        [os.path.join(ROOT, "tools/conclave"), "help", *path], text=True,
                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
                    self.assertEqual(shown.returncode, 0, shown.stdout)
                    for option in (word for word in words if word.startswith("--")):
                        self.assertIn(f" {option} ", shown.stdout)

    def test_descriptions_name_existing_sections(self):
        for page in RUNBOOKS:
            sections = re.findall("^## (.+)$", read(page), re.MULTILINE)
            for name, text in descriptions().items():
                named = re.findall(rf"'([^']+)' in {re.escape(page)}", text)
                with self.subTest(page=page, description=name):
                    self.assertEqual(len(named), text.count(page))
                    self.assertLessEqual(set(named), set(sections))

    def test_promtool_accepts_the_rules_and_the_queries_of_the_dashboard(self):
        self.promtool("check", "rules", os.path.join(ROOT, "monitoring/alerts.yml"))
        self.promtool("test", "rules", *(os.path.join(ROOT, path) for path in ALERT_TESTS))
        # promtool checks only rules, so each query becomes one. JSON is valid YAML.
        rules = [{"record": f"query:{number}", "expr": query.replace("$__rate_interval", "5m")}
                 for number, query in enumerate(queries())]
        path = os.path.join(os.environ["TEST_TMPDIR"], "queries.yml")
        with open(path, "w", encoding="utf-8") as file:
            json.dump({"groups": [{"name": "queries", "rules": rules}]}, file)
        self.promtool("check", "rules", path)

    def promtool(self, *arguments):
        if shutil.which("promtool") is None:
            self.fail("promtool is not installed. Install the package prometheus (Debian 12) or "
                      "promtool (Debian 13).")
        result = subprocess.run(["promtool", *arguments], text=True, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, check=False)
        self.assertEqual(result.returncode, 0, result.stdout)


if __name__ == "__main__":
    test_main.main(__name__)

"""Checks the health commands and the pages for monitoring systems on real clusters."""

import json
import shutil
import subprocess
import time
import unittest
import urllib.error
import urllib.request

from prometheus_client.parser import text_string_to_metric_families

import test_main
from conclave_cluster import CONCLAVE, Cluster, run
from loopback import unused_address
from waiting import wait_until


def get(address, page):
    """Returns the status and the text of a page."""
    try:
        with urllib.request.urlopen(f"http://{address}{page}", timeout=30) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def metrics(address, page="/metrics"):
    """Returns the samples of a node as {(name, labels): value}."""
    status, text = get(address, page)
    assert status == 200, text
    check = subprocess.run(["promtool", "check", "metrics"], input=text, text=True,
                           stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert check.returncode == 0, check.stdout
    return {(sample.name, tuple(sorted(sample.labels.items()))): sample.value
            for family in text_string_to_metric_families(text) for sample in family.samples}


class HealthTest(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster(controllers=3, brokers=3)
        self.addCleanup(self.cluster.close)

    def command(self, *arguments):
        """Returns the exit code and the JSON output of a command."""
        result = run(CONCLAVE, "--bootstrap", self.cluster.bootstrap, "--output", "json", *arguments)
        return result.returncode, json.loads(result.stdout or "null"), result.stderr

    def http(self, name):
        return self.cluster.node(name)["http"]

    def test_health_explains_a_dead_broker_until_it_is_back(self):
        self.cluster.must("topic", "create", "t", "--partitions", 6, "--replicas", 3)
        code, health, _ = self.command("cluster", "health", "--wait")
        self.assertEqual((code, health["findings"]), (0, []))
        self.assertEqual(self.command("broker", "safe-to-stop", 3)[0], 0)

        self.cluster.kill("broker-3")

        def problems_with_a_dead_broker():
            code, health, _ = self.command("cluster", "health")
            problems = {finding["problem"]: finding for finding in health["findings"]}
            return problems if code == 1 and "broker_down" in problems else None
        problems = wait_until(problems_with_a_dead_broker, "the dead broker is found")
        self.assertEqual(problems["broker_down"]["broker_id"], 3)
        few = problems["partitions_at_minimum"]
        self.assertEqual(few["partitions"], [{"topic": "t", "partitions": [0, 1, 2, 3, 4, 5]}])
        self.assertIn("broker 3 is down", few["cause"])
        code, check, _ = self.command("broker", "safe-to-stop", 2)
        self.assertEqual((code, check["safe"]), (1, False))
        self.assertEqual(check["obstacles"][0]["problem"], "partitions_under_minimum")
        text = run(CONCLAVE, "--bootstrap", self.cluster.bootstrap, "cluster", "health").stdout
        self.assertIn("broker 3", text)
        self.assertIn("next step:", text)

        self.cluster.restart("broker-3")
        self.assertEqual(self.command("cluster", "health", "--wait")[0], 0)

    def test_health_names_the_controllers_when_their_majority_is_lost(self):
        self.assertEqual(self.command("quorum", "safe-to-stop", 1)[0], 0)
        self.cluster.kill("controller-1")
        wait_until(lambda: self.command("cluster", "health")[0] == 1, "a finding")
        wait_until(lambda: self.command("quorum", "safe-to-stop", 2)[0] == 1, "an obstacle")
        self.cluster.kill("controller-2")

        def message():
            code, _, error = self.command("--timeout", 5, "cluster", "health")
            return error if code == 3 and "2 of the 3 controllers are needed" in error else None
        self.assertRegex(wait_until(message, "the missing majority"),
                         r"controller 1 .* does not answer\n.*controller 2 .* does not answer\n"
                         r".*controller 3 .* is running, and reports: .*does not hear from controller 1")

    def test_a_rolling_restart_loses_no_record(self):
        self.cluster.must("topic", "create", "t", "--partitions", 6, "--replicas", 3)
        producer = subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", "t"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        sent = 0

        def send():
            nonlocal sent
            for _ in range(100):
                producer.stdin.write(f"record {sent}\n")
                sent += 1
            producer.stdin.flush()

        for broker in (1, 2, 3):
            name = f"broker-{broker}"
            send()
            self.assertEqual(self.command("broker", "safe-to-stop", broker, "--wait")[0], 0)
            self.cluster.kill(name, signal="TERM")
            send()
            wait_until(lambda: self.cluster.node(name)["pid"] is None, f"the end of {name}")
            self.cluster.restart(name)
            self.assertEqual(self.command("cluster", "health", "--wait")[0], 0)
        output, errors = producer.communicate(timeout=120)
        self.assertEqual(producer.returncode, 0, output + errors)
        records = self.cluster.must("consume", "t", "--from-beginning", "--exit-at-end")
        self.assertEqual(sorted(records.splitlines()), sorted(f"record {i}" for i in range(sent)))

    def test_every_node_serves_valid_metrics(self):
        self.cluster.must("topic", "create", "t", "--partitions", 6, "--replicas", 3)
        self.assertEqual(self.command("cluster", "health", "--wait")[0], 0)

        def produce(lines):
            result = subprocess.run(
                [CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", "t"], input=lines,
                text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE, check=False)
            self.assertEqual(result.returncode, 0, result.stderr)

        produce("a\nb\nc\n")
        self.cluster.must("consume", "t", "--group", "g", "--from-beginning", "--exit-at-end")
        produce("d\ne\n")

        brokers = [metrics(self.http(f"broker-{i}")) for i in (1, 2, 3)]
        topic = (("topic", "t"),)
        self.assertEqual(sum(b["conclave_received_records_total", topic] for b in brokers), 5)
        self.assertGreater(sum(b["conclave_sent_bytes_total", topic] for b in brokers), 0)
        lag = ("conclave_group_lag_records", (("group", "g"), ("topic", "t")))
        self.assertEqual([b[lag] for b in brokers if lag in b], [2], "without a member")
        self.assertEqual([b["conclave_broker_active", ()] for b in brokers], [1, 1, 1])

        controllers = [metrics(self.http(f"controller-{i}")) for i in (1, 2, 3)]
        self.assertEqual(sum(c["conclave_controller_active", ()] for c in controllers), 1)
        active = next(c for c in controllers if c["conclave_controller_active", ()] == 1)
        self.assertEqual(active["conclave_partitions_offline", ()], 0)
        self.assertEqual(sum(b["conclave_leader_partitions", ()] for b in brokers),
                         active["conclave_partitions", ()])
        self.assertEqual(active["conclave_brokers", (("state", "active"),)], 3)
        self.assertGreater(active["conclave_sync_duration_seconds_count", (("log", "raft"),)], 0)

    def test_single_partitions_have_series_only_on_request(self):
        self.cluster.must("topic", "create", "t", "--partitions", 120, "--replicas", 2)
        subprocess.run([CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", "t",
                        "--partition", "119"], input="a\nb\nc\n", text=True, check=True)
        self.cluster.must("topic", "delete-records", "t", "--partition", 119, "--before", 1)
        brokers = [self.http(f"broker-{number}") for number in (1, 2, 3)]

        def values(name, partition):
            key = (f"conclave_partition_{name}", (("partition", str(partition)), ("topic", "t")))
            pages = [metrics(broker, "/metrics/partitions?topic=t&topic=u") for broker in brokers]
            return sorted(page[key] for page in pages if key in page)
        for name, expected in {"leader": [0, 1], "in_sync": [1, 1], "log_start_offset": [1, 1],
                               "high_watermark": [3, 3], "log_end_offset": [3, 3]}.items():
            wait_until(lambda: values(name, 119) == expected, f"{name} = {expected}")
        self.assertGreater(min(values("size_bytes", 119)), 0)
        wait_until(lambda: values("size_bytes", 0) == [0, 0], "two empty replicas")
        self.assertNotIn("conclave_partition_", get(brokers[0], "/metrics")[1])
        self.assertEqual(get(brokers[0], "/metrics/partitions?topic=unknown"), (200, ""))

    def test_nodes_export_their_version_connections_and_disk_size(self):
        version = (("version", run(CONCLAVE, "--version").stdout.split()[1]),)
        self.cluster.must("topic", "create", "t", "--partitions", 6, "--replicas", 3)
        for name in ("broker-1", "controller-1"):
            address = self.http(name)
            self.assertEqual(metrics(address)["conclave_build_info", version], 1)
            wait_until(lambda: metrics(address)["conclave_metadata_index", ()] > 0, "metadata")
            wait_until(lambda: metrics(address)["conclave_connections", ()] > 0, "a connection")
        broker = metrics(self.http("broker-1"))
        self.assertEqual(broker["conclave_disk_total_bytes", ()],
                         shutil.disk_usage(self.cluster.dir).total)
        self.assertEqual(broker["conclave_replication_lag_records", ()], 0)

    def test_group_lag_in_seconds_is_the_age_of_the_first_unread_record(self):
        self.cluster.must("topic", "create", "t", "--partitions", 1, "--replicas", 3)
        start = int(time.time())
        self.cluster.must("offsets", "set", "g", "t", "--to", "beginning")
        for age in (7200, 3600):
            record = json.dumps({"value": "v", "timestamp": (start - age) * 1000})
            subprocess.run(
                [CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", "t", "--format", "json"],
                input=record, text=True, check=True)
        addresses = [self.http(f"broker-{i}") for i in (1, 2, 3)]

        def value(name, labels=(("group", "g"), ("topic", "t"))):
            key = (f"conclave_group_{name}", labels)
            return wait_until(lambda: [m[key] for m in map(metrics, addresses) if key in m], name)[0]

        self.assertTrue(7200 <= value("lag_seconds") <= 7200 + time.time() - start)
        self.cluster.must("topic", "delete-records", "t", "--partition", 0, "--before", 1)
        self.assertTrue(3600 <= value("lag_seconds") <= 3600 + time.time() - start)
        self.assertEqual(value("unread_deleted_records"), 1)
        self.cluster.must("offsets", "set", "g", "t", "--to", "end")
        self.assertEqual(value("lag_seconds"), 0)
        self.assertGreaterEqual(value("last_commit_timestamp_seconds", (("group", "g"),)), start)

    def test_group_list_shows_the_other_groups_while_a_broker_does_not_answer(self):
        self.cluster.must("topic", "create", "t", "--partitions", 1, "--replicas", 3)
        self.cluster.must("offsets", "set", "g", "t", "--to", "beginning")
        self.cluster.kill("broker-3")
        self.cluster.configure("broker-3", "broker.id",
                               f'advertised.listener = "{unused_address()}"\nbroker.id')
        self.cluster.restart("broker-3")
        self.cluster.wait_until_active()

        def listing():
            result = self.command("group", "list")
            return result if result[1] and result[1]["groups"] else None
        code, listed, error = wait_until(listing, "the groups of the other brokers")
        self.assertEqual([group["group"] for group in listed["groups"]], ["g"])
        self.assertEqual((code, listed["missing_brokers"]), (3, [3]))
        self.assertIn("broker 3 did not return", error)

    def test_readiness_follows_the_state_of_the_node(self):
        self.cluster.must("topic", "create", "t", "--partitions", 6, "--replicas", 3)
        self.assertEqual(self.command("cluster", "health", "--wait")[0], 0)
        address = self.http("broker-1")
        self.assertEqual(get(address, "/livez"), (200, "ok\n"))
        wait_until(lambda: get(address, "/readyz") == (200, "ready\n"), "readiness")
        wait_until(lambda: get(address, "/readyz?in-sync=1")[0] == 200, "all replicas in sync")
        self.assertEqual(get(address, "/other")[0], 404)
        for controller in (1, 2, 3):
            self.cluster.kill(f"controller-{controller}", signal="STOP")
        # Without controllers, the broker still lives.
        self.assertEqual(get(address, "/livez")[0], 200)
        for controller in (1, 2, 3):
            self.cluster.kill(f"controller-{controller}", signal="CONT")
        wait_until(lambda: get(address, "/readyz")[0] == 200, "readiness")


if __name__ == "__main__":
    test_main.main(__name__)

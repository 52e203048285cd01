"""Tests what scripts rely on: exit codes, JSON output, and helpful errors."""

import json
import os
import signal
import socket
import subprocess
import tempfile
import unittest

import test_main
from conclave_cluster import BROKER, CONCLAVE, CONTROLLER, Cluster, run, wait_until
from loopback import unused_address
from waiting import pause


class CliTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster()

    @classmethod
    def tearDownClass(cls):
        cls.cluster.close()

    def refused(self, *arguments, code=1):
        result = self.cluster.cli(*arguments)
        self.assertEqual(result.returncode, code, result.stderr)
        self.assertEqual(result.stdout, "")
        return result.stderr

    def test_topic_describe_has_the_fields_scripts_rely_on(self):
        self.cluster.must("topic", "create", "fields", "--partitions", 2, "--config",
                          "retention.ms=1000")
        topic = self.cluster.json("topic", "describe", "fields")["topics"][0]
        self.assertEqual(set(topic), {"name", "topic_id", "partitions", "config"})
        self.assertEqual(len(topic["topic_id"]), 22)
        self.assertEqual(set(topic["partitions"][0]), {
            "partition", "leader", "leader_epoch", "partition_epoch", "replicas", "isr", "elr",
            "flush_policy", "log_start_offset", "high_watermark", "log_end_offset"})
        self.assertEqual(sorted(topic["partitions"][0]["replicas"]), [1, 2, 3])
        self.assertEqual(sorted(topic["partitions"][0]["isr"]), [1, 2, 3])
        self.assertEqual(topic["config"]["retention.ms"], {"value": "1000", "origin": "topic"})
        self.assertEqual(topic["config"]["min.insync.replicas"],
                         {"value": "2", "origin": "default"})

    def test_topic_list_has_the_fields_scripts_rely_on(self):
        self.cluster.must("topic", "create", "listed", "--partitions", 2)
        self.cluster.must("produce", "listed", "--file", __file__)
        with open(__file__, encoding="utf-8") as file:
            lines = len(file.readlines())
        topic = self.listed("listed")
        self.assertEqual(set(topic), {
            "name", "topic_id", "partitions", "replication_factor", "problems", "size_bytes",
            "records", "partitions_without_size", "read_only_copy"})
        self.assertEqual((topic["partitions"], topic["replication_factor"], topic["problems"],
                          topic["records"], topic["partitions_without_size"]),
                         (2, 3, {}, lines, 0))
        self.assertGreater(topic["size_bytes"], 0)
        table = self.cluster.must("topic", "list").splitlines()
        row = next(line for line in table if line.startswith("listed "))
        self.assertRegex(row, rf"^listed +2 +3 +ok +[\d.]+ KiB +{lines} +{topic['topic_id']}$")

    def listed(self, name):
        topics = self.cluster.json("topic", "list")["topics"]
        return next(t for t in topics if t["name"] == name)

    def test_quorum_status_has_the_fields_scripts_rely_on(self):
        quorum = self.cluster.quorum()
        self.assertEqual(set(quorum), {"cluster_id", "leader_id", "term", "commit_index", "voters",
                                       "observers", "quorum_id", "snapshot_index",
                                       "log_start_index"})
        self.assertEqual(quorum["cluster_id"], self.cluster.cluster_id)
        self.assertEqual([v["node_id"] for v in quorum["voters"]], [1, 2, 3])
        self.assertEqual(set(quorum["voters"][0]), {
            "node_id", "directory_id", "endpoint", "state", "last_index", "last_contact_ms"})
        self.assertEqual(quorum["observers"], [])

    def test_broker_list_has_the_fields_scripts_rely_on(self):
        brokers = self.cluster.json("broker", "list")["brokers"]
        self.assertEqual([b["id"] for b in brokers], [1, 2, 3])
        self.assertEqual(set(brokers[0]), {"id", "endpoint", "state", "broker_epoch", "leads", "demoted",
                                           "replicas", "listeners", "rack", "decommissioned"})
        self.assertRegex(brokers[0]["listeners"][0], r"^kafka=kafka://127\.[0-9.]+:\d+$")
        self.assertEqual({b["state"] for b in brokers}, {"active"})

    def test_cluster_status_has_the_fields_scripts_rely_on(self):
        status = self.cluster.json("cluster", "status", "--dir", self.cluster.dir)
        self.assertEqual(status["bootstrap"].count(":"), 3)
        self.assertEqual([n["name"] for n in status["nodes"]],
                         ["controller-1", "controller-2", "controller-3",
                          "broker-1", "broker-2", "broker-3"])
        for node in status["nodes"]:
            self.assertLessEqual({"name", "role", "id", "pid", "endpoint", "data_dir", "log_file"},
                                 set(node))
            os.kill(node["pid"], 0)

    def test_R38_names_and_counts(self):
        for name in ("", ".", "..", "a/b", "a" * 250, "nul\\0", "ü", "__consumer_offsets", "a b"):
            self.assertIn("INVALID_TOPIC", self.refused("topic", "create", "--", name), name)
        for arguments, code in (
                (["--partitions", "0"], "INVALID_PARTITIONS"),
                (["--partitions", "-1"], "INVALID_PARTITIONS"),
                (["--replication-factor", "0"], "INVALID_REPLICATION_FACTOR"),
                (["--replication-factor", "4"], "INVALID_REPLICATION_FACTOR"),
                (["--config", "flush.policy=memory"], "INVALID_CONFIG"),
                (["--config", "retention.mss=5"], "INVALID_CONFIG")):
            self.assertIn(code, self.refused("topic", "create", "counts", *arguments))
        self.refused("topic", "create", "counts", "--partitions", str(2**31), code=2)
        self.cluster.must("topic", "create", "a" * 249)
        self.cluster.must("topic", "create", "a.b")
        self.assertIn("collides", self.refused("topic", "create", "a_b"))
        topics = self.cluster.topics()
        self.assertNotIn("counts", topics)
        self.assertNotIn("a_b", topics)
        self.assertIn("a.b", topics)
        self.assertIn("retention.ms", self.refused("topic", "create", "counts", "--config",
                                                   "retention.mss=5"))

    def test_topics_are_created_once_and_deleted(self):
        self.cluster.must("topic", "create", "once")
        self.assertIn("TOPIC_ALREADY_EXISTS", self.refused("topic", "create", "once"))
        self.assertEqual(self.cluster.must("topic", "delete", "once"), "deleted once\n")
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", self.refused("topic", "delete", "once"))
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", self.refused("topic", "describe", "once"))
        before = self.cluster.topics()
        self.cluster.must("topic", "create", "checked", "--dry-run")
        self.assertEqual(self.cluster.topics(), before)

    def test_new_partitions_take_records_when_the_command_returns(self):
        def unserved():
            return [p["partition"] for p in self.cluster.json(
                "topic", "describe", "served")["topics"][0]["partitions"]
                    if p["high_watermark"] is None]
        self.cluster.must("topic", "create", "served", "--partitions", 100)
        self.assertEqual(unserved(), [])
        self.cluster.must("topic", "alter", "served", "--partitions", 200)
        self.assertEqual(unserved(), [])

    def test_wrong_usage_is_exit_code_2(self):
        for arguments in ([], ["topic"], ["topic", "create"], ["topic", "frobnicate"],
                          ["topic", "list", "--output", "xml"], ["cluster", "kill", "--signal", "HUP"],
                          ["topic", "list", "--timeout", "0"]):
            result = run(CONCLAVE, *arguments)
            self.assertEqual(result.returncode, 2, arguments)
            self.assertNotEqual(result.stderr, "")
        self.assertEqual(run(CONCLAVE, "--help").returncode, 0)

    def test_no_answer_is_exit_code_3(self):
        nobody = unused_address()
        result = run(CONCLAVE, "topic", "list", "--bootstrap", nobody, "--timeout", 1)
        self.assertEqual(result.returncode, 3)
        self.assertIn(nobody, result.stderr)

    def test_without_a_cluster_the_error_explains_how_to_choose_one(self):
        with tempfile.TemporaryDirectory() as empty:
            result = run(CONCLAVE, "topic", "list", cwd=empty)
        self.assertEqual(result.returncode, 2)
        self.assertIn("--bootstrap", result.stderr)

    def test_every_node_can_be_the_bootstrap_address(self):
        for node in self.cluster.json("cluster", "status", "--dir", self.cluster.dir)["nodes"]:
            for command in (["broker", "list"], ["topic", "list"], ["quorum", "status"]):
                result = run(CONCLAVE, *command, "--bootstrap", node["endpoint"])
                self.assertEqual(result.returncode, 0, result.stderr)

    def test_a_closed_pipe_is_no_error_message(self):
        process = subprocess.Popen(
            [CONCLAVE, "topic", "describe", "--bootstrap", self.cluster.bootstrap, "pipe"],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        process.stdout.close()
        self.cluster.must("topic", "create", "pipe2")
        errors = process.stderr.read()
        process.wait()
        process.stderr.close()
        self.assertNotIn(b"terminate", errors)

    def test_dump_reads_the_log_and_the_metadata(self):
        self.cluster.must("topic", "create", "dumped")
        self.cluster.wait_until_caught_up()
        data = self.cluster.node("controller-2")["data_dir"]
        lines = [json.loads(line) for line in
                 self.cluster.must("dump", "raft", "--data-dir", data).splitlines()]
        self.assertGreaterEqual(lines[0]["hard_state"]["term"], 2)
        self.assertEqual([e["index"] for e in lines[1:]], list(range(1, len(lines))))
        self.assertEqual(lines[1]["kind"], "voters")
        self.assertEqual(len(lines[1]["voters"]), 3)
        image = json.loads(self.cluster.must("dump", "metadata", "--data-dir", data))["image"]
        self.assertIn("dumped", [t["name"] for t in image["topics"]])
        self.assertEqual(image["cluster_id"], self.cluster.cluster_id)

    def test_storage_info_and_refusals(self):
        data = self.cluster.node("broker-2")["data_dir"]
        info = self.cluster.json("storage", "info", "--data-dir", data)
        self.assertEqual((info["role"], info["node_id"], info["cluster_id"]),
                         ("broker", 2, self.cluster.cluster_id))
        self.assertIn("is not formatted",
                      self.refused("storage", "info", "--data-dir", "/nonexistent"))
        again = self.refused("storage", "format", "--role", "broker", "--node-id", 2, "--data-dir",
                             data, "--cluster-id", self.cluster.cluster_id)
        self.assertIn("formatted already", again)

    def test_cluster_commands_explain_their_errors(self):
        directory = ["--dir", self.cluster.dir]
        self.assertIn("broker-3", self.refused("cluster", "kill", "broker-9", *directory))
        self.assertIn("--all", self.refused("cluster", "kill", *directory))
        for verb in (["status"], ["stop"], ["kill", "--all"]):
            error = self.refused("cluster", *verb, "--dir", "/nonexistent")
            self.assertIn("INVALID_REQUEST", error)
            self.assertIn("cluster start", error)
        self.assertFalse(os.path.exists("/nonexistent"))


    def test_settings_of_a_topic_are_changed_later(self):
        self.cluster.must("topic", "create", "altered", "--config", "segment.ms=1000")
        altered = self.cluster.json("topic", "alter", "altered", "--set", "retention.ms=5000",
                                    "--set", "max.message.bytes=4096", "--unset", "segment.ms",
                                    "--allow-deletion")
        self.assertEqual(altered["name"], "altered")
        self.assertEqual(altered["config"]["retention.ms"], {"value": "5000", "origin": "topic"})
        self.assertEqual(altered["config"]["segment.ms"]["origin"], "default")
        described = self.cluster.json("topic", "describe", "altered")["topics"][0]
        self.assertEqual(described["config"], altered["config"])
        self.assertIn("retention.ms", self.refused("topic", "alter", "altered", "--set",
                                                   "retention.mss=1"))
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", self.refused("topic", "alter", "nothing",
                                                                 "--unset", "retention.ms"))
        self.refused("topic", "alter", "altered", code=2)

    def test_settings_of_several_topics_are_changed_at_once(self):
        self.cluster.must("topic", "create", "several1", "several2")
        result = self.cluster.cli("topic", "alter", "several1", "missing", "several2", "--set",
                                  "retention.ms=5000", "--allow-deletion", "--output", "json")
        self.assertEqual(result.returncode, 1)
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", result.stderr)
        self.assertEqual({t["name"]: t["config"]["retention.ms"]["value"]
                          for t in json.loads(result.stdout)["topics"]},
                         {"several1": "5000", "several2": "5000"})
        table = self.cluster.must("topic", "alter", "several1", "several2", "--unset",
                                  "retention.ms").splitlines()
        self.assertEqual([line.split()[:2] for line in table],
                         [["TOPIC", "SETTING"], ["several1", "retention.ms"],
                          ["several2", "retention.ms"]])
        self.refused("topic", "alter", "several1", "several2", "--partitions", 3, code=2)

    def test_describe_without_a_name_describes_all_topics(self):
        self.cluster.must("topic", "create", "every1", "every2")
        topics = self.cluster.json("topic", "describe")["topics"]
        self.assertLessEqual({"every1", "every2"}, {t["name"] for t in topics})
        self.assertEqual([t["name"] for t in topics], list(self.cluster.topics()))
        text = self.cluster.must("topic", "describe")
        self.assertIn("topic every1, id", text)
        self.assertIn("topic every2, id", text)

    def test_the_error_for_colliding_names_contains_both(self):
        result = self.cluster.cli("topic", "create", "x.y", "x_y")
        self.assertEqual(result.returncode, 1)
        self.assertIn("x_y collides with topic x.y", result.stderr)

    def test_the_error_for_an_unknown_topic_suggests_a_similar_one(self):
        self.cluster.must("topic", "create", "payments")
        for command in (["topic", "describe"], ["topic", "delete"],
                        ["topic", "elect-leader", "--preferred"],
                        ["topic", "alter", "--partitions", 9],
                        ["topic", "alter", "--set", "retention.ms=1d"],
                        ["topic", "delete-records", "--partition", 0, "--before", "end"],
                        ["produce"], ["consume"], ["consume", "--group", "g"]):
            error = self.refused(*command, "paymets")
            self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", error)
            self.assertIn("Did you mean topic 'payments'?", error)
        self.assertNotIn("mean", self.refused("topic", "describe", "clicks"))

    def test_the_error_for_an_unknown_command_or_option_suggests_a_similar_one(self):
        for arguments, near in ((["topic", "descibe", "t"], "'describe'"),
                                (["brokre", "list"], "'broker'"),
                                (["topic", "create", "t", "--partition", "3"], "'--partitions'"),
                                (["topic"], "create, list")):
            result = run(CONCLAVE, *arguments)
            self.assertEqual(result.returncode, 2, arguments)
            self.assertIn(near, result.stderr)

    def test_version_and_help(self):
        self.assertRegex(run(CONCLAVE, "--version").stdout, r"^conclave \d")
        self.assertEqual(run(CONCLAVE, "help").stdout, run(CONCLAVE, "--help").stdout)
        self.assertIn("--partitions", run(CONCLAVE, "help", "topic", "create").stdout)
        self.assertEqual(run(CONCLAVE, "help", "topci").returncode, 2)

    def test_servers_help_with_their_settings(self):
        for program, setting in ((BROKER, "broker.id"), (CONTROLLER, "node.id")):
            text = run(program, "--help").stdout
            self.assertIn("docs/configuration.md", text)
            self.assertIn(f"--set {setting}=1", text)
            self.assertIn("data.dir: a path", text)
        refused = run(BROKER, "--set", "retention.ms=5")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("conclave config set log.retention.ms=5", refused.stderr)
        refused = run(BROKER, "--set", "preallocate=true")
        self.assertEqual(refused.returncode, 1)
        self.assertIn("topic setting", refused.stderr)
        self.assertIn("topic alter", refused.stderr)

    def test_data_commands_need_a_broker(self):
        controller = self.cluster.node("controller-1")["endpoint"]
        for command in (["produce", "t"], ["consume", "t"]):
            result = run(CONCLAVE, *command, "--bootstrap", controller)
            self.assertEqual(result.returncode, 1, result.stderr)
            self.assertIn(controller, result.stderr)
            self.assertIn("this server has no method /conclave.v1.", result.stderr)
            self.assertIn("use the addresses of brokers", result.stderr)

    def test_dump_prints_indexes_and_reports_missing_files(self):
        self.cluster.must("topic", "create", "files")
        self.cluster.must("produce", "files", "--file", __file__)
        leader = self.cluster.json("topic", "describe", "files")["topics"][0]["partitions"][0][
            "leader"]
        partition = os.path.join(self.cluster.node(f"broker-{leader}")["data_dir"], "files-0")
        for suffix in ("index", "timeindex"):
            path = os.path.join(partition, "0" * 20 + "." + suffix)
            self.assertEqual(self.cluster.must("dump", "segment", path),
                             self.cluster.must("dump", "index", path))
        error = self.refused("dump", "segment", os.path.join(partition, "nosuch.log"))
        self.assertIn("INVALID_REQUEST", error)
        self.assertIn("nosuch.log", error)


class LocalClusterTest(unittest.TestCase):
    """Tests commands that find the cluster through ./.conclave."""

    def setUp(self):
        self.here = tempfile.TemporaryDirectory()
        self.addCleanup(self.here.cleanup)

    def make(self, **nodes):
        cluster = Cluster(**nodes)
        self.addCleanup(cluster.close)
        return cluster

    def local(self, cluster, *arguments):
        link = os.path.join(self.here.name, ".conclave")
        if not os.path.islink(link):
            os.symlink(cluster.dir, link)
        return run(CONCLAVE, *arguments, cwd=self.here.name)

    def states(self, cluster):
        nodes = cluster.json("cluster", "status", "--dir", cluster.dir)["nodes"]
        return {n["name"]: n["state"] for n in nodes}

    def test_commands_report_that_the_cluster_is_stopped(self):
        cluster = self.make(controllers=1, brokers=2)
        self.assertEqual(self.local(cluster, "topic", "list").returncode, 0)
        cluster.kill("broker-1")
        result = self.local(cluster, "topic", "create", "t")
        self.assertEqual(result.returncode, 0, result.stderr)
        cluster.must("cluster", "stop", "--dir", cluster.dir)
        for command in (["topic", "list"], ["produce", "t"], ["group", "list"]):
            result = self.local(cluster, *command)
            self.assertEqual(result.returncode, 3, result.stderr)
            self.assertIn("is stopped", result.stderr)
            self.assertIn("conclave cluster start", result.stderr)

    def test_another_cluster_in_its_place_is_left_alone(self):
        cluster = self.make(controllers=1, brokers=1)
        other = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(run, CONCLAVE, "cluster", "kill", "--all", "--dir", other)
        started = run(CONCLAVE, "cluster", "start", "--dir", other, "--controllers", 1,
                      "--brokers", 1, "--host", cluster.host, "--output", "json")
        self.assertEqual(started.returncode, 0, started.stderr)
        self.assertIn("free ones were chosen", started.stderr)
        description = json.loads(started.stdout)
        nodes = cluster.json("cluster", "status", "--dir", cluster.dir)["nodes"]
        for node, elsewhere in zip(nodes, description["nodes"]):
            self.assertNotEqual(node["endpoint"], elsewhere["endpoint"])
            cluster.configure(node["name"], node["endpoint"], elsewhere["endpoint"])
        for command in (["topic", "create", "t"], ["cluster", "start", "--timeout", 1]):
            result = self.local(cluster, *command)
            self.assertEqual(result.returncode, 1, result.stderr)
            self.assertIn("INCONSISTENT_CLUSTER_ID", result.stderr)
            self.assertIn(description["cluster_id"], result.stderr)
        topics = run(CONCLAVE, "topic", "list", "--bootstrap", description["bootstrap"],
                     "--output", "json")
        self.assertEqual(json.loads(topics.stdout)["topics"], [])

    def test_start_reports_a_port_that_is_in_use(self):
        cluster = self.make(controllers=1, brokers=1)
        cluster.must("cluster", "stop", "--dir", cluster.dir)
        endpoint = cluster.node("broker-1")["endpoint"]
        host, port = endpoint.split(":")
        for command in (["start"], ["restart", "broker-1"]):
            with socket.socket() as taken:
                taken.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                taken.bind((host, int(port)))
                taken.listen()
                result = cluster.cli("cluster", *command, "--dir", cluster.dir)
            self.assertEqual(result.returncode, 1, result.stderr)
            for part in (endpoint, "broker-1", "--dir"):
                self.assertIn(part, result.stderr)
            self.assertEqual(set(self.states(cluster).values()), {"stopped"})
        cluster.must("cluster", "start", "--dir", cluster.dir)

    def test_start_shows_the_error_of_a_node_that_ended(self):
        cluster = self.make(controllers=1, brokers=2)
        cluster.must("cluster", "stop", "--dir", cluster.dir)
        with open(os.path.join(cluster.dir, "broker-2", "conclave.toml"), "a",
                  encoding="utf-8") as config:
            config.write("nonsense = 1\n")
        result = cluster.cli("cluster", "start", "--dir", cluster.dir)
        self.assertEqual(result.returncode, 1)
        self.assertEqual(result.stdout, "")
        self.assertIn("NOT_READY: broker-2 has ended: INVALID_CONFIG", result.stderr)
        self.assertIn("nonsense", result.stderr)
        self.assertEqual(set(self.states(cluster).values()), {"stopped"})

    def test_a_cluster_keeps_its_number_of_nodes(self):
        cluster = self.make(controllers=1, brokers=1)
        for option, there in (("--brokers", 1), ("--controllers", 1)):
            refused = cluster.cli("cluster", "start", "--dir", cluster.dir, option, 3)
            self.assertEqual(refused.returncode, 1)
            self.assertIn(f"{option} {there}, which cannot be changed", refused.stderr)
            cluster.must("cluster", "start", "--dir", cluster.dir, option, there)

    def test_restarted_brokers_are_active(self):
        cluster = self.make(controllers=1, brokers=3)
        cluster.must("cluster", "kill", "broker-1", "broker-3", "--dir", cluster.dir)
        self.assertEqual(self.states(cluster)["broker-2"], "running")
        result = cluster.cli("cluster", "kill", "broker-1", "broker-2", "--dir", cluster.dir)
        self.assertEqual(result.returncode, 1)
        self.assertIn("broker-1 is not running; the signal was sent to the others", result.stderr)
        cluster.must("cluster", "restart", "broker-1", "broker-2", "broker-3", "--dir",
                     cluster.dir)
        states = [b["state"] for b in cluster.json("broker", "list")["brokers"]]
        self.assertEqual(states, 3 * ["active"])

    def test_a_broker_whose_process_cannot_be_recorded_does_not_run(self):
        cluster = self.make(controllers=1, brokers=1)
        cluster.kill("broker-1", "TERM")
        # Makes writing the state fail, as on a full disk.
        in_the_way = os.path.join(cluster.dir, "cluster.json.new")
        os.mkdir(in_the_way)
        result = cluster.cli("cluster", "restart", "broker-1", "--dir", cluster.dir)
        self.assertEqual(result.returncode, 1)
        self.assertIn("cluster.json.new", result.stderr)
        self.assertEqual(self.states(cluster)["broker-1"], "stopped")
        os.rmdir(in_the_way)
        cluster.must("cluster", "restart", "broker-1", "--dir", cluster.dir)

    def test_restart_finds_a_broker_at_its_new_address(self):
        cluster = self.make(controllers=1, brokers=1)
        advertised = unused_address()
        with open(os.path.join(cluster.dir, "broker-1", "conclave.toml"), "a",
                  encoding="utf-8") as config:
            config.write(f'advertised.listener = "{advertised}"\n')
        cluster.kill("broker-1", "TERM")
        cluster.must("cluster", "restart", "broker-1", "--dir", cluster.dir)
        cluster.must("cluster", "start", "--dir", cluster.dir)
        self.assertEqual([b["endpoint"] for b in cluster.json("broker", "list")["brokers"]],
                         [advertised])

    def test_create_reports_fewer_replicas_than_usual(self):
        cluster = self.make(controllers=1, brokers=2)
        result = cluster.cli("topic", "create", "two", "--output", "json")
        self.assertEqual(json.loads(result.stdout)["topics"][0]["replication_factor"], 2)
        self.assertIn("2 replicas", result.stderr)
        self.assertEqual(cluster.cli("topic", "create", "said", "--replicas", 2).stderr, "")


class LostBrokerTest(unittest.TestCase):
    """Tests what an operator sees while one of three brokers is down."""

    def test_lists_show_which_partitions_have_a_problem(self):
        with Cluster() as cluster:
            cluster.must("topic", "create", "whole", "--partitions", 3)
            cluster.must("topic", "create", "single", "--partitions", 3, "--replicas", 1)
            cluster.must("topic", "reassign", "single", "--partition", 0, "--to", 2)
            cluster.must("topic", "reassign", "single", "--partition", 1, "--to", 1)
            cluster.must("topic", "reassign", "single", "--partition", 2, "--to", 3)
            describe = lambda *options: cluster.json("topic", "describe", *options)["topics"]
            wait_until(lambda: [p["replicas"] for p in describe("single")[0]["partitions"]]
                       == [[2], [1], [3]], "the replicas have moved")
            for option in ("--offline", "--under-replicated"):
                self.assertEqual(describe(option), [])
                self.assertIn("no partition is", cluster.must("topic", "describe", option))
            cluster.kill("broker-2")
            listed = lambda: {t["name"]: t for t in cluster.json("topic", "list")["topics"]}
            wait_until(lambda: listed()["single"]["problems"] == {"partitions_offline": 1} and
                       listed()["whole"]["problems"] == {"partitions_at_minimum": 3},
                       "the list shows the problems")
            self.assertEqual(listed()["single"]["partitions_without_size"], 1)
            table = cluster.must("topic", "list")
            self.assertRegex(table, r"single +3 +1 +1 offline +>=")
            self.assertRegex(table, r"whole +3 +3 +3 under-replicated +\d")
            selected = lambda *options: {
                t["name"]: [p["partition"] for p in t["partitions"]] for t in describe(*options)}
            self.assertEqual(selected("--offline"), {"single": [0]})
            self.assertEqual(selected("--under-replicated"), {"single": [0], "whole": [0, 1, 2]})
            self.assertEqual(selected("--offline", "whole"), {})
            row = cluster.must("topic", "describe", "--offline").splitlines()[1]
            self.assertEqual(row.split()[:4], ["single", "0", "offline", "none"])

            elected = cluster.cli("topic", "elect-leader", "--all", "--preferred", "--output",
                                  "json")
            self.assertEqual(elected.returncode, 1)
            result = json.loads(elected.stdout)
            self.assertEqual(result["elected"], 0)
            self.assertEqual(result["failed"], len(result["partitions"]))
            self.assertIn(("single", 0), [(p["topic"], p["partition"])
                                          for p in result["partitions"]])
            cluster.restart("broker-2")
            wait_until(lambda: describe("--under-replicated") == [], "all replicas are in sync")
            result = cluster.json("topic", "elect-leader", "--all", "--preferred")
            self.assertEqual((result["elected"], result["failed"]), (1, 0))
            self.assertEqual(result["partitions"][0]["leader"], 2)
            self.assertEqual(cluster.must("topic", "elect-leader", "--all", "--preferred"),
                             "leaders elected: 0, failed: 0, not needed: 6\n")


class LifecycleTest(unittest.TestCase):

    def test_start_waits_for_a_node_that_is_still_stopping(self):
        with Cluster(controllers=1, brokers=1) as cluster:
            pid = cluster.node("broker-1")["pid"]
            # A paused process cannot stop in time.
            pause(pid)
            stopped = cluster.cli("cluster", "kill", "broker-1", "--signal", "TERM", "--dir",
                                  cluster.dir, "--timeout", 1)
            self.assertIn("is still running", stopped.stderr)
            with subprocess.Popen([CONCLAVE, "cluster", "start", "--dir", cluster.dir],
                                  stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                                  text=True) as start:
                self.assertIn("waiting until broker-1 has stopped", start.stderr.readline())
                os.kill(pid, signal.SIGCONT)
                self.assertEqual(start.wait(), 0, start.stderr.read())
            self.assertEqual(cluster.node("broker-1")["state"], "running")
            self.assertNotEqual(cluster.node("broker-1")["pid"], pid)

    def test_stop_and_start_keep_ports_directories_and_data(self):
        with Cluster() as cluster:
            cluster.must("topic", "create", "kept")
            before = cluster.json("cluster", "status", "--dir", cluster.dir)
            stopped = cluster.json("cluster", "stop", "--dir", cluster.dir)
            self.assertEqual({n["state"] for n in stopped["nodes"]}, {"stopped"})
            for node in before["nodes"]:
                # A process that has ended exists until its parent has collected its exit code.
                wait_until(lambda: not os.path.exists(f"/proc/{node['pid']}"),
                           f"{node['name']} is gone")
            started = cluster.json("cluster", "start", "--dir", cluster.dir)
            keys = ("name", "endpoint", "data_dir")
            self.assertEqual([[n[k] for k in keys] for n in started["nodes"]],
                             [[n[k] for k in keys] for n in before["nodes"]])
            self.assertIn("kept", cluster.topics())

    def test_a_broker_moves_its_leaderships_away_before_it_stops(self):
        with Cluster() as cluster:
            cluster.must("topic", "create", "moves", "--partitions", 6)
            cluster.kill("broker-2", "TERM")
            log = cluster.node("broker-2")["log_file"]
            with open(log, encoding="utf-8") as file:
                self.assertNotIn("has not moved all leaderships", file.read())
            partitions = cluster.json("topic", "describe", "moves")["topics"][0]["partitions"]
            self.assertNotIn(2, [p["leader"] for p in partitions])
            self.assertTrue(all(p["leader"] >= 0 for p in partitions))

    def test_a_paused_broker_is_fenced_and_comes_back(self):
        with Cluster() as cluster:
            cluster.must("topic", "create", "paused", "--partitions", 6)
            cluster.kill("broker-1", "STOP")
            states = lambda: {b["id"]: b["state"] for b in cluster.json(
                "broker", "list", "--bootstrap",
                cluster.node("broker-2")["endpoint"])["brokers"]}
            wait_until(lambda: states()[1] == "fenced", "the paused broker is fenced")
            cluster.kill("broker-1", "CONT")
            wait_until(lambda: states()[1] == "active", "the broker is back")


if __name__ == "__main__":
    test_main.main(__name__)

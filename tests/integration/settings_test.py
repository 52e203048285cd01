"""Changes the settings of real clusters while they run, and checks that the changes take effect."""

import os
import re
import socket
import subprocess
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import Cluster, run
from loopback import new_addresses
from waiting import wait_until

LINES = "".join(f"GET /orders/{number} HTTP/1.1 200 {'x' * 80}\n" for number in range(5000))


def kcat(bootstrap, *arguments, text=""):
    return subprocess.run(["kcat", "-b", bootstrap, "-q", *arguments], input=text, text=True,
                          capture_output=True, timeout=COMMAND_TIMEOUT_S, check=False)


class SettingsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(controllers=1, brokers=2))
        cls.kafka = cls.cluster.description["kafka_bootstrap"]

    def set(self, *settings, target=()):
        """Sets the settings until the end of the test, and waits until the brokers have them."""
        self.cluster.must("config", "set", "--allow-deletion", *target, *settings)
        self.addCleanup(self.cluster.must, "config", "unset", "--allow-deletion", *target,
                        *(setting.partition("=")[0] for setting in settings))
        # Brokers apply metadata in order, and the command waits until both serve this topic.
        self.cluster.must("topic", "create", f"after-{os.urandom(4).hex()}", "--partitions", 2)

    def log_of(self, name):
        with open(self.cluster.node(name)["log_file"], encoding="utf-8") as file:
            return file.read()

    def read(self, topic):
        return self.cluster.must("consume", topic, "--from-beginning", "--exit-at-end")

    def bytes_of(self, topic):
        return sum(os.path.getsize(os.path.join(folder, name))
                   for folder, _, names in os.walk(os.path.join(self.cluster.dir, "broker-1"))
                   for name in names if os.path.basename(folder).startswith(topic) and name.endswith(".log"))

    def test_each_value_shows_its_origin(self):
        self.set("replica.lag.time.max.ms=20s")
        self.set("replica.lag.time.max.ms=1m", target=("--broker", 2))
        self.assertNotIn(" default ", self.cluster.must("config", "list"))
        listed = self.cluster.must("config", "list", "--all")
        for row in ("replica.lag.time.max.ms +20s +cluster +broker 1 +no", "replica.lag.time.max.ms +1m +broker +broker 2 +no",
                    "broker.threads +4 +file +brokers +yes", "log.retention.ms +7d +default +topics +no",
                    "node.id +1 +file +controllers +yes"):
            self.assertRegex(listed, f"(?m)^{row}$")
        self.assertIn("Default: 10s", self.cluster.must("config", "get", "replica.lag.time.max.ms"))
        wait_until(lambda: "replica.lag.time.max.ms=20000" in self.log_of("controller-1"), "the controller follows")

    def test_a_shorter_retention_lists_its_topics_and_then_deletes_records(self):
        self.cluster.must("topic", "create", "aging", "--config", "segment.ms=1ms")
        self.cluster.must("topic", "create", "kept", "--config", "retention.ms=-1")
        for topic in ("aging", "kept"):
            self.cluster.must("produce", topic, stdin="old\n")
        refused = self.cluster.cli("config", "set", "log.retention.ms=1ms")
        self.assertEqual(refused.returncode, 1)
        self.assertRegex(refused.stderr, r"(?s)older than 1ms.*\n  aging\n.*--allow-deletion")
        self.assertNotIn("kept", refused.stderr)
        self.set("log.retention.ms=1ms", "log.retention.check.interval.ms=100ms")
        self.assertRegex(self.cluster.must("topic", "describe", "aging"), "retention.ms +1ms +cluster")
        wait_until(lambda: self.read("aging") == "", "the brokers delete the record long before the old interval ends")
        self.assertEqual(self.read("kept"), "old\n")

    def test_settings_survive_a_restart_of_all_nodes(self):
        self.set("message.max.bytes=200", "num.partitions=3")
        self.cluster.must("cluster", "stop", "--dir", self.cluster.dir)
        self.cluster.must("cluster", "start", "--dir", self.cluster.dir, "--no-console")
        self.assertEqual(kcat(self.kafka, "-P", "-t", "first-use", text="small\n").returncode, 0)
        self.assertIn("with 3 partitions", kcat(self.kafka, "-L", "-t", "first-use").stdout)
        self.assertIn("MESSAGE_TOO_LARGE", self.cluster.cli("produce", "first-use", stdin=os.urandom(300).hex() + "\n").stderr)

    def test_limits_and_the_log_level_need_no_restart(self):
        self.cluster.must("topic", "create", "limited")
        self.set("kafka.connections.max.idle.ms=200ms", "log.dir.free.bytes.min=1000TiB")
        host, port = self.kafka.split(",")[0].rsplit(":", 1)
        with socket.create_connection((host, int(port)), timeout=COMMAND_TIMEOUT_S) as idle:
            self.assertEqual(idle.recv(1), b"")
        wait_until(lambda: "log.dir.free.bytes.min" in self.log_of("broker-1"), "the disk counts as full")
        self.doCleanups()
        self.cluster.must("produce", "limited", stdin="again\n")
        self.set("log.level=error", target=("--broker", 1))
        self.cluster.must("topic", "create", "quiet", "--partitions", 2)
        wait_until(lambda: "quiet-" in self.log_of("broker-2"), "the other broker logs the topic")
        self.assertNotIn("quiet-", self.log_of("broker-1"))

    def test_the_codec_of_a_topic_takes_effect(self):
        self.cluster.must("topic", "create", "plain")
        self.cluster.must("topic", "create", "packed", "--config", "compression.type=zstd")
        for topic in ("plain", "packed"):
            for options in (["-X", "acks=1"], ["-X", "enable.idempotence=true", "-z", "lz4"], ["-X", "transactional.id=t"]):
                sent = kcat(self.kafka, "-P", "-t", topic, "-X", "batch.num.messages=100", *options, text=LINES)
                self.assertEqual(sent.returncode, 0, sent.stderr)
            wait_until(lambda: self.read(topic) == LINES * 3, "all records are there, in their order")
        self.assertEqual(kcat(self.kafka, "-C", "-t", "packed", "-e").stdout, LINES * 3)
        self.assertLess(self.bytes_of("packed") * 5, self.bytes_of("plain"))

    def test_mistakes_get_advice(self):
        for code, advice, *arguments in (
                (1, "log.retention.ms=720h", "set", "log.retention.hours=720"),
                (1, "restart the node", "set", "rack=a"),
                (1, "leave out --broker", "set", "--broker", 1, "log.retention.ms=30d"),
                (2, "Add a unit", "set", "log.retention.ms=30"),
                (1, "nearest name is 'log.level'", "get", "log.levl"),
                (1, "not registered", "list", "--broker", 9)):
            result = self.cluster.cli("config", *arguments)
            self.assertEqual(result.returncode, code, arguments)
            self.assertIn(advice, result.stderr)

    def test_a_group_has_settings(self):
        self.set("consumer.session.timeout.ms=1m", target=("--group", "g"))
        self.assertRegex(self.cluster.must("config", "list", "--group", "g"), "consumer.session.timeout.ms +1m +group")


class SecuredSettingsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(controllers=1, brokers=1, secure=True, shards=None))
        cls.plain = next(new_addresses())
        cls.cluster.kill("broker-1", "TERM")
        cls.cluster.configure("broker-1", "broker.id =",
                              f'listeners = "plain=kafka://{cls.plain}"\nsasl.plaintext.listeners = "plain"\nbroker.id =')
        cls.cluster.must("cluster", "start", "--dir", cls.cluster.dir, "--no-console")
        cls.cluster.must("topic", "create", "open", "secret")

    def test_sasl_plaintext_needs_a_login_and_checks_permissions(self):
        self.cluster.add_user("shop", "--producer", "--topic", "open")
        with open(os.path.join(self.cluster.dir, "shop.password"), encoding="utf-8") as file:
            password = file.read().strip()

        def send(topic, secret=password, address=self.plain, mechanism="SCRAM-SHA-512", protocol="SASL_PLAINTEXT"):
            return kcat(address, "-P", "-t", topic, "-X", "message.timeout.ms=2000", "-X", f"security.protocol={protocol}",
                        "-X", f"sasl.mechanism={mechanism}", "-X", "sasl.username=shop", "-X", f"sasl.password={secret}",
                        text=f"{mechanism}\n").returncode == 0

        wait_until(lambda: send("open"), "the user may write")
        self.assertTrue(send("open", mechanism="PLAIN"))
        self.assertFalse(send("secret"))
        self.assertFalse(send("open", secret="wrong"))
        self.assertFalse(send("open", protocol="PLAINTEXT"))
        self.assertFalse(send("open", address=self.cluster.description["kafka_bootstrap"]))
        self.assertEqual(self.cluster.must("consume", "open", "--from-beginning", "--exit-at-end"), "SCRAM-SHA-512\nPLAIN\n")
        self.assertIn('the listener "plain" of broker 1 does not encrypt', self.cluster.must("cluster", "health"))

    def test_a_refusal_names_only_topics_that_the_user_may_see(self):
        login = self.cluster.add_user("tuner", "--cluster", "--operation", "alter-configs")
        self.cluster.must("acl", "add", "--user", "tuner", "--topic", "open", "--operation", "describe")
        refused = wait_until(lambda: re.search(r"(?s).*\n  open\n.*", self.cluster.cli(
            "config", "set", "log.retention.ms=1h", "--client-config", login).stderr), "the user sees its topic")[0]
        self.assertNotIn("secret", refused)
        self.assertIn("are not listed: 1", refused)

    def test_a_running_node_can_check_its_next_configuration(self):
        broker = os.path.join(os.path.dirname(self.cluster.node("broker-1")["log_file"]), "conclave.toml")
        program = os.path.realpath(f"/proc/{self.cluster.node('broker-1')['pid']}/exe")
        self.assertIn("is valid", run(program, "--config", broker, "--check").stdout)
        for setting, error in (("log.retention.ms=30d", "conclave config set log.retention.ms=30d"),
                               ("broker.id=2", "broker 1"), ("advertised.listener=other.example:1", "other.example"),
                               ("sasl.plaintext.listeners=grpc", "is no Kafka listener")):
            result = run(program, "--config", broker, "--check", "--set", setting)
            self.assertEqual(result.returncode, 1, setting)
            self.assertIn(error, result.stderr)


if __name__ == "__main__":
    test_main.main(__name__)

"""The command line and the Python package on a cluster of 'conclave cluster start --secure'."""

import base64
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import termios
import time
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, files_of, run, runfile
from terminal import open_terminal
from waiting import wait_until

sys.path.insert(0, runfile("client/python/tests"))
import installed_package  # noqa: E402,F401

from conclave import (Admin, AuthenticationError, AuthorizationError, ClientConfig,  # noqa: E402
                      Consumer, GroupConsumer, Producer)

# A denial must not wait for this time limit. The tests would fail by their own limit first.
LONG = ("--timeout", "1h")


def write_private(path, text):
    path = pathlib.Path(path)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.touch(0o600)
    path.write_text(text)
    return str(path)


class SecureClientsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=2, secure=True)
        cls.addClassCleanup(cls.cluster.close)
        cls.ca_file = cls.cluster.description["ca_file"]

    def path(self, name):
        return os.path.join(self.cluster.dir, name)

    def add_user(self, name, *acl):
        """Returns the credentials file of a new user, when all brokers know the user."""
        config = self.cluster.add_user(name, *acl)
        self.wait_for_brokers()
        return config

    def wait_for_brokers(self):
        """Waits until all brokers have the earlier changes. The creation of a topic does that."""
        self.cluster.must("topic", "create", f"barrier-{time.monotonic_ns()}", "--partitions", 2,
                          "--replicas", 1)

    def create(self, *topics):
        self.cluster.must("topic", "create", *topics, "--replicas", 2)

    def must(self, config, *arguments, stdin=""):
        return self.cluster.must(*arguments, "--client-config", config, stdin=stdin)

    def assert_denied(self, config, code, *arguments, stdin=""):
        result = self.cluster.cli(*arguments, "--client-config", config, *LONG, stdin=stdin)
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertIn(code, result.stderr)
        return result.stderr

    def acls(self, *options):
        return {(acl["operation"], acl["name"])
                for acl in self.cluster.json("acl", "list", *options)["acls"]}

    def poll_until_denied(self, consumer, kind):
        with self.assertRaises(kind):
            wait_until(lambda: consumer.poll(0.2) and False, "the consumer is denied")

    def read(self, consumer, count):
        """Returns the next values, and ignores denials meanwhile."""
        values = []

        def step():
            try:
                values.extend(record.value for record in consumer.poll(0.2))
            except (AuthenticationError, AuthorizationError):
                pass
            return len(values) >= count
        wait_until(step, f"{count} records are read")
        return values

    # --- Commands

    def test_the_short_forms_are_enough_for_producers_and_consumers(self):
        self.create("orders", "payroll")
        shop = self.add_user("shop", "--producer", "--topic", "orders")
        billing = self.add_user("billing", "--consumer", "--topic", "orders", "--group", "billing")
        self.must(shop, "produce", "orders", stdin="a\nb\n")
        for group in ((), ("--group", "billing")):
            self.assertEqual(self.must(billing, "consume", "orders", "--from-beginning",
                                       "--exit-at-end", *group), "a\nb\n")

        def shown(*arguments):
            return json.loads(self.must(billing, *arguments, "--output", "json"))
        self.assertEqual([t["name"] for t in shown("topic", "list")["topics"]], ["orders"])
        [topic] = shown("topic", "describe", "orders")["topics"]
        self.assertEqual((topic["partitions"][0]["high_watermark"], topic["config"]), (2, {}))
        self.assertIn("describe-configs", topic["config_error"])
        for command in (("list",), ("describe", "--all")):
            self.assertEqual([(g["group"], g["lag"]) for g in shown("group", *command)["groups"]],
                             [("billing", 0)])
        with Admin(config=billing) as admin:
            self.assertEqual([group.group for group in admin.list_groups()], ["billing"])
            self.assertTrue(admin.describe_topic("orders").configs_error)
            self.assertRaises(AuthorizationError, admin.describe_cluster)

        self.assert_denied(shop, "TOPIC_AUTHORIZATION_FAILED", "produce", "payroll", stdin="x\n")
        self.assert_denied(shop, "TOPIC_AUTHORIZATION_FAILED", "consume", "orders")
        self.assert_denied(billing, "AUTHORIZATION_FAILED", "produce", "orders", stdin="x\n")
        self.assert_denied(billing, "GROUP_AUTHORIZATION_FAILED", "consume", "orders",
                           "--group", "g")
        self.assert_denied(billing, "CLUSTER_AUTHORIZATION_FAILED", "cluster", "health", "--wait")
        self.assert_denied(billing, "CLUSTER_AUTHORIZATION_FAILED", "acl", "list")
        self.cluster.must("acl", "add", "--user", "shop", "--producer", "--topic-prefix", "shop-")
        self.must(shop, "topic", "create", "shop-new", "--replicas", 2)

    def test_explain_prints_the_command_that_helps(self):
        question = ("acl", "explain", "--user", "eve", "--operation", "describe-configs", "--topic",
                    "logs", "--output", "json")

        def follow_advice():
            result = self.cluster.cli(*question)
            self.assertEqual(result.returncode, 1, result.stderr)
            self.cluster.must(*json.loads(result.stdout)["decisions"][0]["command"].split()[1:])
            self.assertTrue(json.loads(self.cluster.must(*question))["allowed"])
        follow_advice()
        self.cluster.must("acl", "add", "--user", "eve", "--deny", "--operation", "all",
                          "--topic-prefix", "lo")
        follow_advice()

    def test_remove_takes_only_what_was_named(self):
        self.cluster.must("acl", "add", "--user", "bob", "--operation", "read,write",
                          "--topic", "a", "--topic-prefix", "b")
        for slip, code in {("--user", "bob"): 2, ("--user", "bob", "--topic", "a"): 2,
                           ("--all", "--yes"): 2, ("--user", "", "--all", "--yes"): 2,
                           ("--user", "bob", "--all"): 1,
                           ("--user", "bob", "--operation", "all", "--topic", "*"): 1}.items():
            self.assertEqual(self.cluster.cli("acl", "remove", *slip).returncode, code, slip)
        self.cluster.must("acl", "remove", "--user", "bob", "--operation", "read", "--topic", "a")
        self.assertEqual(self.acls("--user", "bob"),
                         {("write", "a"), ("read", "b"), ("write", "b")})
        self.assertEqual(self.acls("--user", "bob", "--topic", "bx"),
                         {("read", "b"), ("write", "b")})
        self.cluster.must("acl", "remove", "--user", "bob", "--all", "--yes")
        self.assertEqual(self.acls("--user", "bob"), set())
        self.assertEqual(self.acls("--user", "admin"), {("all", "*"), ("all", "kafka-cluster")})

    def test_passwords_work_and_appear_nowhere(self):
        first, second = "first secret \u00e4", "second-secret"
        outputs = [self.cluster.must("user", "add", "carol", stdin=first + "\n")]
        self.assertIn("exists already", self.cluster.cli("user", "add", "carol", stdin="x").stderr)
        self.assertIn("no user", self.cluster.cli("user", "passwd", "karol", stdin="x").stderr)
        self.assertIn({"name": "carol", "mechanisms": ["SCRAM-SHA-256", "SCRAM-SHA-512"], "roles": []},
                      self.cluster.json("user", "list")["users"])
        write_private(self.path("carol.password"), first)
        config = write_private(self.path("carol.toml"), f'ca.file = "{self.ca_file}"\n'
                               'user = "carol"\npassword.file = "carol.password"')
        self.wait_for_brokers()
        self.must(config, "group", "list")
        outputs.append(self.type_password("carol", second))
        self.wait_for_brokers()
        for command in (("topic", "list"), ("produce", "t"), ("consume", "t"),
                        ("consume", "t", "--group", "g"), ("group", "describe", "g")):
            outputs.append(self.assert_denied(config, "AUTHENTICATION_FAILED", *command))
        write_private(self.path("carol.password"), second)
        self.must(config, "topic", "list")

        for kind in ("metadata", "raft"):
            dump = self.cluster.must("dump", kind, "--data-dir", self.path("controller-1/data"))
            self.assertIn("carol", dump)
            self.assertNotRegex(dump, '"(salt|stored_key|server_key)"')
        self.cluster.must("user", "remove", "carol")
        outputs.append(self.cluster.must("cluster", "status", "--dir", self.cluster.dir))
        everything = "".join(outputs).encode() + b"".join(
            content for node in self.cluster.description["nodes"]
            for content in self.logs_of(node))
        admin = pathlib.Path(self.cluster.description["admin_password_file"]).read_text().strip()
        for user, secret in (("carol", first), ("carol", second), ("admin", admin)):
            self.assertNotIn(secret.encode(), everything)
            self.assertNotIn(base64.b64encode(f"{user}:{secret}".encode()), everything)

    @staticmethod
    def logs_of(node):
        return [pathlib.Path(node["log_file"]).read_bytes(),
                *files_of(os.path.join(node["data_dir"], "audit")).values()]

    def type_password(self, user, password):
        """Changes a password at a terminal. Returns what the terminal has shown."""
        terminal, side = open_terminal()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, side)
        with subprocess.Popen([CONCLAVE, "user", "passwd", user, "--client-config",
                               self.cluster.description["client_config_file"]],
                              stdin=side, stdout=side, stderr=side) as command:
            wait_until(lambda: not termios.tcgetattr(side)[3] & termios.ECHO, "the echo is off")
            os.write(terminal, f"{password}\n{password}\n".encode())
            self.assertEqual(command.wait(60), 0)
        self.assertTrue(termios.tcgetattr(side)[3] & termios.ECHO)
        return os.read(terminal, 4096).decode()

    def test_a_revoked_permission_ends_a_running_command(self):
        self.create("news")
        acl = ("--consumer", "--topic", "news", "--group", "readers")
        config = self.add_user("reader", *acl)
        self.cluster.must("produce", "news", stdin="first\n")
        commands = [self.enterContext(subprocess.Popen(
            [CONCLAVE, "consume", "news", "--from-beginning", "--client-config", config, *group],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
            for group in ((), ("--group", "readers"))]
        for command in commands:
            self.addCleanup(command.kill)
            self.assertEqual(command.stdout.readline(), "first\n")
        self.cluster.must("acl", "remove", "--user", "reader", *acl)
        for command in commands:
            self.assertIn("AUTHORIZATION_FAILED", command.communicate(timeout=60)[1])
            self.assertEqual(command.returncode, 1)

    def test_a_running_consume_survives_a_new_password(self):
        self.create("rotated")
        config = self.add_user("rotator", "--consumer", "--topic", "rotated", "--group", "rotators")
        self.cluster.must("produce", "rotated", stdin="first\n")
        commands = [self.enterContext(subprocess.Popen(
            [CONCLAVE, "consume", "rotated", "--from-beginning", "--client-config", config, *LONG,
             *group], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
            for group in ((), ("--group", "rotators"))]
        for command in commands:
            self.addCleanup(command.kill)
            self.assertEqual(command.stdout.readline(), "first\n")
        self.cluster.must("user", "passwd", "rotator", "--generate-password", self.path("rotator.new"))
        for command in commands:
            self.assertTrue(any("no longer accepts the credentials" in line for line in command.stderr))
        os.replace(self.path("rotator.new"), self.path("rotator.password"))
        self.cluster.must("produce", "rotated", stdin="second\n")
        for command in commands:
            self.assertIn("second\n", command.stdout)

    def test_a_quota_slows_clients_without_errors(self):
        self.create("slow")
        config = self.add_user("slow", "--operation", "read,write", "--topic", "slow")
        self.cluster.must("quota", "set", "--default-client-id", "--fetch", "1GiB")
        self.cluster.must("quota", "set", "--user", "slow", "--produce", "200KiB",
                          "--fetch", "400KiB")
        self.assertEqual(self.cluster.json("quota", "remove", "--default-client-id")["quotas"], [])
        self.assertEqual(self.cluster.json("quota", "list")["quotas"], [{
            "user": "slow", "client_id": None, "ip": None, "produce_bytes_per_second": 204800,
            "fetch_bytes_per_second": 409600, "requests_per_second": None, "connections_per_second": None}])
        self.wait_for_brokers()
        began = time.monotonic()
        self.must(config, "produce", "slow", stdin=("x" * 1023 + "\n") * 1000)
        with Producer(config=config) as producer:
            producer.send("slow", b"last").result()
        self.assertGreater(time.monotonic() - began, 1)
        events = []
        with Consumer(None, ["slow"], config=config, start="earliest",
                      on_event=events.append) as consumer:
            self.assertEqual(len(self.read(consumer, 1001)), 1001)
        self.assertEqual(events, [])

    def test_commands_find_the_credentials_of_the_local_cluster(self):
        here = self.enterContext(tempfile.TemporaryDirectory())
        os.symlink(self.cluster.dir, os.path.join(here, ".conclave"))
        config = self.add_user("nobody")
        self.cluster.kill("broker-2", "TERM")
        self.cluster.restart("broker-2")
        self.assertTrue(self.cluster.json("cluster", "start", "--dir", self.cluster.dir)["secure"])
        for options in ((), ("--bootstrap", self.cluster.bootstrap)):
            result = run(CONCLAVE, "cluster", "health", "--wait", *options, cwd=here)
            self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertIn("AUTHORIZATION_FAILED",
                      run(CONCLAVE, "user", "list", "--client-config", config, cwd=here).stderr)

        # The user's own file applies to the secure cluster, but not to one without TLS.
        environment = {**os.environ, "XDG_CONFIG_HOME": here}
        write_private(f"{here}/conclave/client.toml", pathlib.Path(config).read_text().replace(
            "nobody.password", self.path("nobody.password")))
        self.assertIn("AUTHORIZATION_FAILED", run(CONCLAVE, "user", "list", env=environment).stderr)
        with Cluster(controllers=1, brokers=0) as plain:
            result = run(CONCLAVE, "broker", "list", "--bootstrap", plain.bootstrap, cwd=here,
                         env=environment)
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertIn("without --secure", plain.cli("cluster", "start", "--dir", plain.dir,
                                                        "--secure").stderr)

    # --- Python

    def test_python_survives_a_new_password(self):
        self.create("events")
        config = self.add_user("app", "--producer", "--consumer", "--topic", "events",
                               "--group", "app")
        with Producer(config=config) as producer, GroupConsumer(
                None, "app", ["events"], config=config, reset="earliest",
                session_timeout=2) as consumer:
            producer.send("events", b"1").result()
            self.assertEqual(self.read(consumer, 1), [b"1"])
            consumer.commit()
            self.cluster.must("user", "passwd", "app", "--generate-password", self.path("app.new"))
            self.wait_for_brokers()
            self.assertIsInstance(producer.send("events", b"refused").exception(30),
                                  AuthenticationError)
            self.poll_until_denied(consumer, AuthenticationError)
            with Producer(config=config) as new:
                self.assertIsInstance(new.send("events", b"").exception(30), AuthenticationError)
            self.assertRaises(AuthenticationError, Consumer, None, ["events"], config=config)
            os.replace(self.path("app.new"), self.path("app.password"))
            producer.send("events", b"2").result()
            self.assertEqual(self.read(consumer, 1), [b"2"])

    def test_python_continues_with_other_topics_after_a_revocation(self):
        self.create("kept", "revoked")
        revoked = ("--operation", "read,write", "--topic", "revoked")
        config = self.add_user("both", *revoked, "--topic", "kept")
        with Producer(config=config) as producer, Consumer(
                None, ["kept", "revoked"], config=config, start="earliest") as consumer:
            producer.send("revoked", b"1").result()
            self.assertEqual(self.read(consumer, 1), [b"1"])
            self.cluster.must("acl", "remove", "--user", "both", *revoked)
            self.wait_for_brokers()
            self.cluster.must("produce", "revoked", stdin="2\n")
            self.poll_until_denied(consumer, AuthorizationError)
            for _ in range(2):
                self.assertIsInstance(producer.send("revoked", b"").exception(30),
                                      AuthorizationError)
            producer.send("kept", b"k").result()
            self.assertEqual(self.read(consumer, 1), [b"k"])
            self.cluster.must("acl", "add", "--user", "both", *revoked)
            self.wait_for_brokers()
            producer.send("revoked", b"3").result()
            self.assertEqual(self.read(consumer, 2), [b"2", b"3"])

    def test_a_member_reads_again_if_its_permission_returns_after_a_rebalance(self):
        self.cluster.must("topic", "create", "returning", "--partitions", 1)
        revoked = ("--operation", "read", "--topic", "returning")
        config = self.add_user("returner", *revoked, "--group", "returners")
        self.cluster.must("produce", "returning", stdin="before\n")
        with GroupConsumer(None, "returners", ["returning"], config=config, reset="earliest") as member:
            self.assertEqual(self.read(member, 1), [b"before"])
            member.commit()
            self.cluster.must("acl", "remove", "--user", "returner", *revoked)
            self.wait_for_brokers()
            self.cluster.must("topic", "alter", "returning", "--partitions", 2)
            wait_until(lambda: not member.assignment(), "the member gets an assignment without the topic")
            self.cluster.must("acl", "add", "--user", "returner", *revoked)
            self.cluster.must("produce", "returning", "--partition", 1, stdin="after\n")
            wait_until(lambda: len(member.assignment()) == 2, "the member gets its partitions")
            self.assertEqual(self.read(member, 1), [b"after"])

    def test_python_follows_a_new_certificate(self):
        self.create("signed")
        self.cluster.must("acl", "add", "--user", "after", "--producer", "--topic", "signed")
        self.wait_for_brokers()
        for user in ("before", "after"):
            result = run(CONCLAVE, "cert", "client", self.path(user), "--user", user,
                         "--authority", self.cluster.description["authority_dir"])
            self.assertEqual(result.returncode, 0, result.stderr)
        config = ClientConfig(ca_file=self.ca_file, cert_file=self.path("before/tls.crt"),
                              key_file=self.path("before/tls.key"))
        with Producer(self.cluster.bootstrap, config=config) as producer:
            self.assertIn("before", producer.send("signed", b"").exception(30).message)
            for name in ("tls.key", "tls.crt"):
                shutil.copy(self.path(f"after/{name}"), self.path(f"before/{name}"))
            wait_until(lambda: producer.send("signed", b"").exception(30) is None,
                       "the producer uses the new certificate")


if __name__ == "__main__":
    test_main.main(__name__)

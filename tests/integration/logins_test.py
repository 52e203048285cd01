"""Logs in with every mechanism, through librdkafka, kcat, gRPC and HTTP."""

import base64
import json
import os
import time
import unittest
import urllib.error
import urllib.request

import confluent_kafka

import test_main
from conclave_cluster import CONCLAVE, files_of, run
from oidc_provider import Provider
from tls_cluster import TlsCluster
from waiting import wait_until

PASSWORD = "correct horse, battery=staple"


class LoginsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = TlsCluster(brokers=1)
        cls.addClassCleanup(cluster.close)
        cls.broker = cluster.brokers[0]
        cls.provider = Provider(os.path.join(cluster.dir, "provider.key"))
        cls.broker.settings.update({"oidc.issuer": "https://id.example", "oidc.audience": "conclave",
                                    "oidc.keys.file": cls.write("keys.json", cls.provider.key_set())})
        cluster.start()
        cls.kafka = {"bootstrap.servers": cls.broker.settings["kafka.listener"], "security.protocol": "SASL_SSL",
                     "ssl.ca.location": os.path.join(cluster.authority, "ca.crt")}
        cluster.json("topic", "create", "t")
        cluster.json("acl", "add", "--user", "ada", "--producer", "--consumer", "--topic", "t", "--group", "g")
        cluster.json("acl", "add", "--principal", r"User:1.2.840.113549.1.9.1=#1603614062,CN=app,O=Zürich\, Inc.", "--operation", "describe", "--cluster")
        cluster.json("user", "add", "ada", "--password-file", cls.write("password", PASSWORD))
        wait_until(lambda: cls.status_of("/metrics", f"ada:{PASSWORD}") == 403, "the broker knows the user")

    @classmethod
    def write(cls, name, text):
        path = os.path.join(cls.cluster.dir, name)
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8") as file:
            file.write(text)
        return path

    @classmethod
    def status_of(cls, path, login=None):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                             urllib.request.HTTPSHandler(context=cls.cluster.context()))
        headers = {"Authorization": b"Basic " + base64.b64encode(login.encode())} if login else {}
        try:
            with opener.open(urllib.request.Request(
                    f"https://{cls.broker.settings['http.listener']}{path}", headers=headers), timeout=30) as page:
                return page.status
        except urllib.error.HTTPError as error:
            with error:
                return error.code

    def kcat(self, mechanism, password, *arguments, stdin=""):
        settings = {**self.kafka, "sasl.mechanism": mechanism, "sasl.username": "ada", "sasl.password": password}
        path = self.write("kcat.conf", "".join(f"{key}={value}\n" for key, value in settings.items()))
        return run("kcat", "-F", path, *arguments, stdin=stdin)

    def produce_with_token(self, token):
        config = self.write("token.toml", f'ca.file = "ca/ca.crt"\ntoken.file = "{self.write("token", token)}"\n')
        return run(CONCLAVE, "--bootstrap", self.broker.address, "--client-config", config, "produce", "t", stdin="x\n")

    def test_one_password_works_with_every_mechanism_and_is_written_nowhere(self):
        for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"):
            produced = self.kcat(mechanism, PASSWORD, "-P", "-t", "t", "-X", "enable.idempotence=true", stdin=mechanism)
            self.assertEqual(produced.returncode, 0, produced.stderr)
            self.assertIn("the user name or the password is wrong", self.kcat(mechanism, "wrong", "-L", "-m", 1).stderr)
        read = self.kcat("SCRAM-SHA-512", PASSWORD, "-G", "g", "-e", "-X", "auto.offset.reset=earliest", "t")
        self.assertIn("SCRAM-SHA-256\nSCRAM-SHA-512\nPLAIN\n", read.stdout, read.stderr)
        wait_until(lambda: {("PLAIN", "ok"), ("SCRAM-SHA-256", "failed")} <= {
            (event.get("method"), event["outcome"]) for event in self.cluster.audited(self.broker)}, "the audit log")
        changes = [event for event in self.cluster.audited(self.cluster.controller) if event["event"] == "change"]
        self.assertEqual([(event["principal"], event["method"]) for event in changes],
                         [("User:root", method) for method in ("CreateTopics", "CreateAcls", "CreateAcls", "AlterUsers")])
        self.assertNotIn("salt", json.dumps(changes))
        for node in self.cluster.nodes:
            self.assertNotIn(PASSWORD.encode(), b"".join(files_of(node.dir).values()) + node.log().encode())

    def test_an_acl_can_name_a_subject_as_kafka_writes_it(self):
        base = os.path.join(self.cluster.dir, "subject")
        authority = os.path.join(self.cluster.authority, "ca")
        made = run("openssl", "req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-utf8",
                   "-subj", "/O=Zürich, Inc./CN=app/emailAddress=a@b", "-addext", "extendedKeyUsage=clientAuth",
                   "-addext", "basicConstraints=CA:FALSE", "-CA", authority + ".crt", "-CAkey", authority + ".key",
                   "-keyout", base + ".key", "-out", base + ".crt")
        self.assertEqual(made.returncode, 0, made.stderr)
        config = self.write("subject.toml", 'ca.file = "ca/ca.crt"\ncert.file = "subject.crt"\nkey.file = "subject.key"\n')
        # The broker forwards this request, so the controller must learn the subject.
        described = run(CONCLAVE, "--bootstrap", self.broker.address, "--client-config", config, "acl", "list")
        self.assertEqual(described.returncode, 0, described.stderr)
        self.assertIn("give permissions to certificates", json.dumps(self.cluster.json("cluster", "health")))

    def test_a_reset_of_offsets_is_audited(self):
        self.cluster.json("offsets", "set", "billing", "t", "--to", "end")
        wait_until(lambda: ("change", "User:root", "group:billing") in {
            (event["event"], event.get("principal"), event.get("resource")) for event in self.cluster.audited(self.broker)}, "the audit log")

    def test_a_kafka_client_outlives_its_tokens(self):
        tokens = []

        def next_token(_):
            tokens.append(self.provider.token(2))
            return tokens[-1], time.time() + 2
        producer = confluent_kafka.Producer({**self.kafka, "sasl.mechanism": "OAUTHBEARER", "oauth_cb": next_token,
                                             "enable.idempotence": True, "log_level": 0})
        errors = []
        while len(tokens) < 3:
            producer.poll(0.1)
            producer.produce("t", b"token", on_delivery=lambda error, _: errors.append(error))
            self.assertEqual(producer.flush(30), 0)
        self.assertEqual(set(errors), {None})

    def test_tokens_follow_the_file_with_the_keys(self):
        self.assertEqual(self.produce_with_token(self.provider.token(60)).returncode, 0)
        self.assertIn("has expired", self.produce_with_token(self.provider.token(-1)).stderr)
        other = Provider(os.path.join(self.cluster.dir, "other.key"))
        self.assertIn("none of the keys", self.produce_with_token(other.token(60)).stderr)
        self.write("keys.json", "{")
        wait_until(lambda: self.cluster.metric(self.broker, "conclave_oidc_keys_failing"), "the metric")
        self.assertEqual(self.produce_with_token(self.provider.token(60)).returncode, 0)
        both = [json.loads(provider.key_set())["keys"][0] for provider in (self.provider, other)]
        self.write("keys.json", json.dumps({"keys": both}))
        wait_until(lambda: self.produce_with_token(other.token(60)).returncode == 0, "the new key works")

    def test_only_the_probes_need_no_login(self):
        self.assertEqual([self.status_of(path) for path in ("/livez", "/readyz", "/metrics", "/metrics/partitions?topic=t")],
                         [200, 200, 401, 401])
        self.assertEqual(self.status_of("/metrics", "ada:wrong"), 401)


if __name__ == "__main__":
    test_main.main(__name__)

"""Checks keys from an OIDC issuer, groups, roles and revoked certificates, with both protocols."""

import os
import ssl
import subprocess
import unittest
from pathlib import Path

import test_main
from conclave_cluster import CONCLAVE, run
from kafka_wire import KafkaConnection
from oidc_provider import Issuer, Provider
from tls_cluster import TlsCluster
from waiting import wait_until

P256_ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551


def with_other_signature(pem):
    """Turns the ECDSA signature (r, s) of a certificate into (r, -s), which is valid, too."""
    def element(tag, body):
        return bytes([tag, len(body)]) + body

    body = ssl.PEM_cert_to_DER_cert(pem)[4:]
    algorithm = 4 + int.from_bytes(body[2:4], "big")
    signature = algorithm + 2 + body[algorithm + 1]
    numbers = body[signature + 5:]
    r = numbers[:2 + numbers[1]]
    s = P256_ORDER - int.from_bytes(numbers[len(r) + 2:], "big")
    pair = element(0x30, r + element(2, s.to_bytes(s.bit_length() // 8 + 1, "big")))
    body = body[:signature] + element(3, b"\0" + pair)
    return ssl.DER_cert_to_PEM_cert(b"\x30\x82" + len(body).to_bytes(2, "big") + body)


class AccountsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = TlsCluster(brokers=1)
        cls.addClassCleanup(cluster.close)
        cls.dir = Path(cluster.dir)
        cls.broker = cluster.brokers[0]
        cls.admin = os.path.join(cluster.admin, "client.toml")
        host = cls.broker.address.split(":")[0]
        cluster.json("cert", "server", cls.dir / "issuer", "--authority", cluster.authority, "--host", host)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(cls.dir / "issuer/tls.crt", cls.dir / "issuer/tls.key")
        cls.issuer = Issuer(host, Provider(cls.dir / "first.key"), tls)
        cls.addClassCleanup(cls.issuer.close)
        cls.broker.settings.update({
            "oidc.issuer": cls.issuer.url, "oidc.audience": "conclave", "oidc.groups.claim": "groups",
            "oidc.ca.file": cls.dir / "ca/ca.crt", "oidc.keys.refresh.ms": 2000})
        cluster.start()
        cluster.json("acl", "add", "--token-group", "staff", "--role", "ops", "--admin")
        cluster.json("acl", "add", "--token-group", "guests", "--role", "guest", "--admin", "--deny")
        cluster.json("topic", "create", "t")
        cls.cli(cls.admin, "produce", "t", stdin="first\n").check_returncode()
        wait_until(lambda: cluster.metric(cls.broker, "conclave_oidc_keys_remaining_seconds"), "the broker has keys")

    @classmethod
    def cli(cls, config, *arguments, node=None, stdin=""):
        return run(CONCLAVE, "--bootstrap", (node or cls.broker).address, "--client-config", config,
                   *arguments, stdin=stdin)

    def write(self, name, text):
        (self.dir / name).touch(0o600)
        (self.dir / name).write_text(text, encoding="utf-8")
        return self.dir / name

    def with_token(self, token):
        return self.write("token.toml", f'ca.file = "ca/ca.crt"\ntoken.file = "{self.write("token", token)}"\n')

    def certificate(self, name):
        self.cluster.json("cert", "client", self.dir / name, "--authority", self.cluster.authority,
                          "--user", "root", "--admin")
        return self.dir / name

    def kafka(self, mechanism, message):
        connection = self.enterContext(KafkaConnection(self.broker.settings["kafka.listener"], self.cluster.context()))
        connection.ask("SaslHandshake", 1, mechanism=mechanism)
        self.assertIn(("error_code", 0), connection.ask("SaslAuthenticate", auth_bytes=message.encode()))
        return connection

    def kafka_with_token(self, token):
        return self.kafka("OAUTHBEARER", f"n,,\1auth=Bearer {token}\1\1")

    @staticmethod
    def sees_topic(connection):
        return {value for name, value in connection.ask("Metadata", 1, name="t") if name == "error_code"} == {0}

    def consumer(self, config):
        """Returns a process with an open stream."""
        process = self.enterContext(subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.broker.address, "--client-config", config, "consume", "t",
             "--from-beginning"], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        self.assertEqual(process.stdout.readline(), "first\n")
        return process

    def test_the_groups_of_a_token_allow_and_deny(self):
        many = [f"team-{i}" for i in range(800)]
        for groups, is_allowed in [([*many, "staff"], True), (["staff", "guests"], False), (["ops"], False)]:
            token = self.issuer.token(groups=groups)
            self.assertEqual(self.sees_topic(self.kafka_with_token(token)), is_allowed)
            # The broker forwards this request, so the controller must learn the groups.
            self.assertEqual(self.cli(self.with_token(token), "acl", "list").returncode == 0, is_allowed)
            explained = self.cli(self.admin, "acl", "explain", "--user", "ada", "--operation", "read", "--topic", "t",
                                 *(f"--token-group={group}" for group in groups[-2:]))
            self.assertEqual(explained.stdout.split(":")[0], "Allowed" if is_allowed else "Denied")

    def test_a_token_without_a_list_of_groups_escapes_no_denial(self):
        self.cluster.json("acl", "add", "--user", "eve", "--admin")
        member_of_none = self.kafka_with_token(self.issuer.token(sub="eve", groups=[]))
        wait_until(lambda: self.sees_topic(member_of_none), "the ACL takes effect")
        token = self.issuer.token(sub="eve")
        self.assertFalse(self.sees_topic(self.kafka_with_token(token)))
        self.assertIn("lists no groups", self.cli(self.with_token(token), "acl", "list").stderr)

    def test_a_fingerprint_is_not_taken_for_the_id_of_a_certificate(self):
        self.assertIn("48 hexadecimal digits", self.cli(self.admin, "cert", "revoke", "--id", "a" * 64).stderr)

    def test_kafka_s_protocol_manages_the_acls_of_groups(self):
        admin = self.kafka_with_token(self.issuer.token(groups=["staff"]))
        self.assertIn(("error_code", 0), admin.ask(
            "CreateAcls", resource_type=2, resource_name="t", resource_pattern_type=3,
            principal="Group:CN=Team A, O=shop", host="*", operation=3, permission_type=3))
        member = self.kafka_with_token(self.issuer.token(groups=["CN=Team A, O=shop"]))
        wait_until(lambda: self.sees_topic(member), "the ACL takes effect")

    def test_roles_reach_open_connections_and_are_exported(self):
        must = self.cluster.json
        must("user", "add", "bob", "--password-file", self.write("password", "first password"))
        must("user", "add-role", "bob", "ops")
        must("user", "passwd", "bob", "--password-file", self.write("password", "correct horse"))
        bob = self.write("bob.toml", 'ca.file = "ca/ca.crt"\nuser = "bob"\npassword.file = "password"\n')
        wait_until(lambda: "Role:ops" in self.cli(bob, "acl", "list", "--user", "bob").stdout, "bob has the role")
        exported = self.write("cluster.toml", self.cli(self.admin, "export").stdout)
        kafka, consumer = self.kafka("PLAIN", "\0bob\0correct horse"), self.consumer(bob)
        self.assertTrue(self.sees_topic(kafka))
        must("user", "add-role", "bob", "guest")
        self.assertIn("lacks", consumer.communicate(timeout=60)[1])
        self.assertFalse(self.sees_topic(kafka))
        self.assertIn("would gain permissions", self.cli(self.admin, "user", "remove", "bob").stderr)
        self.assertIn("lacks the permission alter", self.cli(bob, "user", "remove-role", "bob", "guest").stderr)
        self.assertEqual([change["name"] for change in must("apply", exported)["changes"]], ["guest of user bob"])
        wait_until(lambda: self.sees_topic(kafka), "the denial has ended")
        must("user", "remove", "bob")
        must("user", "add", "bob", "--password-file", self.dir / "password")
        self.assertEqual(must("user", "list")["users"][0]["roles"], [])

    def test_a_rotation_ends_the_logins_with_the_old_key(self):
        old = self.issuer.token(groups=["staff"])
        kafka, consumer = self.kafka_with_token(old), self.consumer(self.with_token(old))
        self.issuer.provider = Provider(self.dir / "second.key")
        self.assertIn("none of the keys", consumer.communicate(timeout=60)[1])
        self.assertRaises(OSError, self.sees_topic, kafka)
        self.issuer.provider = Provider(self.dir / "third.key")
        self.cli(self.with_token(self.issuer.token(groups=["staff"])), "acl", "list").check_returncode()

    def test_a_broker_restarts_during_an_outage_of_the_provider(self):
        stored = Path(self.broker.dir, "oidc-keys")
        wait_until(lambda: stored.exists() and self.issuer.provider.key_set() in stored.read_text("utf-8"),
                   "the broker has stored the keys")
        self.issuer.is_down = True
        self.broker.kill()
        self.broker.start().wait_for_log("the HTTP status is 503")
        self.assertIn("will refuse all tokens in 23 hours", str(self.cluster.wait_until_healthy()))
        self.assertEqual(self.cluster.metric(self.broker, "conclave_oidc_keys_failing"), 1)
        self.consumer(self.with_token(self.issuer.token(groups=["staff"])))
        self.issuer.is_down = False
        wait_until(lambda: not self.cluster.metric(self.broker, "conclave_oidc_keys_failing"), "the outage has ended")

    def test_a_revocation_ends_connections_and_can_be_undone(self):
        stolen = self.certificate("stolen")
        config, file = stolen / "client.toml", stolen / "tls.crt"
        tls = self.cluster.context()
        tls.load_cert_chain(file, stolen / "tls.key")
        kafka = self.enterContext(KafkaConnection(self.broker.settings["kafka.listener"], tls))
        self.assertTrue(self.sees_topic(kafka))
        consumer = self.consumer(config)
        revoked = self.cluster.json("cert", "revoke", stolen)["id"]
        kafka.wait_for_end()
        self.assertIn("has been revoked", consumer.communicate(timeout=60)[1])
        file.write_text(with_other_signature(file.read_text("ascii")), "ascii")
        for node in self.cluster.nodes:
            self.assertIn("has been revoked", self.cli(config, "acl", "list", node=node).stderr)
        self.assertIn(revoked, self.cli(self.admin, "cert", "revoked").stdout)
        wait_until(lambda: any(event.get("certificate_id") == revoked for event in self.cluster.audited(self.broker)),
                   "the audit log has the id")
        self.cluster.json("cert", "revoke", "--undo", "--id", revoked)
        wait_until(lambda: self.cli(config, "acl", "list").returncode == 0, "the certificate works again")

    def test_a_broker_remembers_revocations_without_a_controller(self):
        lost = self.certificate("lost")
        revoked = self.cluster.json("cert", "revoke", lost)["id"]
        wait_until(lambda: "has been revoked" in self.cli(lost / "client.toml", "acl", "list").stderr, "the revocation")
        self.broker.process.terminate()
        self.broker.process.wait(60)
        for node in self.cluster.nodes:
            node.kill()
        self.addCleanup(self.cluster.wait_until_healthy)
        self.addCleanup(self.cluster.controller.start)
        self.broker.start()
        self.assertIn(f"{revoked} has been revoked", self.cli(lost / "client.toml", "acl", "list").stderr)

    def start_two_controllers(self, settings):
        """Returns the cluster, and the credentials of an administrator whose certificate is revoked."""
        cluster = TlsCluster(controllers=2, brokers=1)
        self.addCleanup(cluster.close)
        cluster.controller.settings.update(settings)
        cluster.start()
        lost = Path(cluster.dir) / "lost"
        cluster.json("cert", "client", lost, "--authority", cluster.authority, "--user", "root", "--admin")
        cluster.json("cert", "revoke", lost)
        return cluster, lost / "client.toml"

    def test_a_controller_remembers_revocations_without_a_quorum(self):
        cluster, lost = self.start_two_controllers({})
        for node in cluster.nodes:
            node.kill()
        cluster.controller.start()
        self.assertIn("has been revoked", self.cli(lost, "acl", "list", node=cluster.controller).stderr)

    def test_a_controller_without_its_snapshots_accepts_no_certificate_until_it_has_a_copy(self):
        cluster, lost = self.start_two_controllers({"metadata.log.max.record.bytes.between.snapshots": 1000,
                                                    "metadata.log.retained.entries": 2})
        for number in range(30):
            cluster.json("topic", "create", f"t{number}")
        node = cluster.controller
        wait_until(lambda: len(node.snapshots()) == 2, "two snapshots")

        def refusal():
            return self.cli(lost, "--timeout", "3", "acl", "list", node=node).stderr

        for each in cluster.nodes:
            each.kill()
        node.start()
        self.assertIn("has been revoked", refusal())
        node.kill()
        for path in node.snapshots():
            os.truncate(path, 10)
        node.start()
        self.assertIn("cannot check whether a certificate is revoked", refusal())
        for each in cluster.nodes:
            if each is not node:
                each.start()
        wait_until(lambda: "has been revoked" in refusal(), "the controller has a snapshot again")
        self.cli(Path(cluster.admin) / "client.toml", "acl", "list", node=node).check_returncode()

    def test_a_role_is_not_accepted_as_a_user(self):
        self.assertIn("with --role", self.cli(self.admin, "acl", "add", "--user", "Role:ops", "--admin", "--deny").stderr)

    def test_a_revocation_cannot_lock_out_the_operator_or_a_node(self):
        self.assertIn("lock yourself out", self.cli(self.admin, "cert", "revoke", self.cluster.admin).stderr)
        self.assertIn("belongs to a node", self.cli(self.admin, "cert", "revoke", self.broker.settings["tls.dir"]).stderr)


if __name__ == "__main__":
    test_main.main(__name__)

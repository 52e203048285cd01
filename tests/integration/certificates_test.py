"""Tests 'conclave cert', and what running nodes do with new files."""

import os
import shutil
import unittest

import test_main
from conclave_cluster import CONCLAVE, run
from manual_cluster import must
from tls_cluster import TlsCluster
from waiting import wait_until


class CertificatesTest(unittest.TestCase):

    def setUp(self):
        self.cluster = TlsCluster(brokers=1)
        self.addCleanup(self.cluster.close)
        self.broker = self.cluster.brokers[0]

    def wait_for_broker(self):
        wait_until(lambda: self.cluster.metric(self.broker, "conclave_broker_active"), "a broker")

    def refusal(self, **settings):
        """Returns the log of a broker that does not start with these settings."""
        usual = self.broker.settings
        self.broker.settings = {key: value for key, value in {**usual, **settings}.items() if value}
        self.assertEqual(self.broker.start().process.wait(30), 1)
        self.broker.kill()
        self.broker.settings = usual
        return self.broker.log()

    def test_a_node_explains_why_it_does_not_start(self):
        self.assertIn("or set security.insecure=true",
                      self.refusal(**{"tls.dir": None, "http.listener": "0.0.0.0:0"}))
        self.assertIn("is the certificate of controller 1",
                      self.refusal(**{"tls.dir": self.cluster.controller.settings["tls.dir"]}))
        self.assertIn("is not valid for elsewhere",
                      self.refusal(**{"kafka.advertised.listener": "elsewhere:1"}))

    def test_the_command_refuses_slips(self):
        new = os.path.join(self.cluster.dir, "new")
        for arguments, code, text in (
                (["authority", new], 2, "exactly one of"),
                (["authority", self.cluster.authority, "--new-cluster"], 1, "never overwritten"),
                (["node", new, "--authority", self.cluster.authority, "--role", "broker",
                  "--node-id", 1, "--host", "b1:7400"], 1, "without a port"),
                (["client", new, "--authority", self.cluster.admin, "--user", "a"], 1, "no ca.key"),
                (["show", new], 1, "No such file")):
            result = run(CONCLAVE, "cert", *arguments)
            self.assertEqual(result.returncode, code, result.stderr)
            self.assertIn(text, result.stderr)
        self.assertFalse(os.path.exists(new))

    def test_the_certificate_of_a_console_is_no_login(self):
        self.cluster.start()
        console = os.path.join(self.cluster.dir, "console")
        created = must("cert", "server", console, "--authority", self.cluster.authority,
                       "--host", "console.example.com")
        self.assertEqual(created["certificates"][0]["hosts"], ["console.example.com"])
        shutil.copy(os.path.join(self.cluster.admin, "client.toml"), console)
        # A user without ACLs would get an empty list.
        refused = run(CONCLAVE, "--bootstrap", self.broker.address, "--timeout", 5,
                      "--client-config", os.path.join(console, "client.toml"), "topic", "list")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("certificate", refused.stderr)

    def test_a_bad_file_leaves_the_old_certificate_in_use(self):
        self.broker.start()
        directory = self.broker.settings["tls.dir"]
        shutil.copy(os.path.join(self.cluster.admin, "tls.key"), directory)
        wait_until(lambda: self.cluster.metric(self.broker, "conclave_tls_reload_failing"),
                   "the metric")
        self.broker.wait_for_log("does not belong to the certificate")
        must("cert", "renew", "--authority", self.cluster.authority, directory)
        wait_until(lambda: not self.cluster.metric(self.broker, "conclave_tls_reload_failing"),
                   "the end of the problem")

    def test_running_nodes_move_to_a_new_authority(self):
        for node in self.cluster.nodes:
            node.start()
        self.wait_for_broker()
        old, new = self.cluster.authority, os.path.join(self.cluster.dir, "ca2")
        directories = [self.cluster.admin, *(n.settings["tls.dir"] for n in self.cluster.nodes)]
        must("cert", "authority", new, "--replaces", old)
        for loads, step in enumerate((["trust", "--authority", old, "--authority", new],
                                      ["renew", "--authority", new],
                                      ["trust", "--authority", new]), start=2):
            must("cert", *step, *directories)
            wait_until(lambda n=loads: all(node.log().count("TLS uses") == n
                                           for node in self.cluster.nodes), "a reload")
            self.wait_for_broker()
        self.broker.kill()
        self.broker.start()
        self.wait_for_broker()


if __name__ == "__main__":
    test_main.main(__name__)

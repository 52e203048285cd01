"""Sets a secured cluster up on six addresses with 'conclave cluster prepare' and 'conclave node'."""

import json
import os
import shutil
import socket
import subprocess
import tempfile
import unittest

import test_main
from conclave_cluster import CONCLAVE, run
from loopback import new_host, unused_address


class PreparedClusterTest(unittest.TestCase):

    def setUp(self):
        directory = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(directory.cleanup)
        self.dir = directory.name
        controllers, brokers = (",".join(unused_address() for _ in range(3)) for _ in range(2))
        prepared = run(CONCLAVE, "cluster", "prepare", self.dir, "--controllers", controllers,
                       "--brokers", brokers, "--output", "json")
        self.assertEqual(prepared.returncode, 0, prepared.stderr)
        self.cluster = json.loads(prepared.stdout)
        self.processes = {}

    def start(self, name, **variables):
        process = subprocess.Popen([CONCLAVE, "node", "run", name], cwd=self.dir,
                                   env={**os.environ, **variables})
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        self.processes[name] = process

    def lose_disk(self, name):
        self.processes[name].kill()
        self.processes[name].wait()
        shutil.rmtree(os.path.join(self.dir, name, "data"))

    def refusal(self, name, *options):
        result = run(CONCLAVE, "node", "run", name, *options, cwd=self.dir)
        self.assertNotEqual(result.returncode, 0)
        self.assertFalse(os.path.exists(os.path.join(self.dir, name, "data")))
        return result.stderr

    def must(self, *arguments, stdin=""):
        login = () if arguments[0] == "node" else ("--client-config", self.cluster["client_config_file"])
        result = run(CONCLAVE, *login, "--timeout", 90, *arguments, stdin=stdin)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout

    def start_and_wait(self, name, **variables):
        """Starts a node as systemd does, and returns when it reports that it is ready."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind("")
            manager.settimeout(90)
            self.start(name, NOTIFY_SOCKET="@" + manager.getsockname()[1:].decode(), **variables)
            self.assertEqual(manager.recv(1000).split(b"\n")[0], b"READY=1")

    def test_nodes_form_a_cluster_and_format_a_lost_disk_only_on_request(self):
        self.assertIn("a new broker needs an answer", self.refusal("broker-1", "--timeout", "4"))
        for name in ("controller-1", "controller-2", "controller-3", "broker-1", "broker-2"):
            self.start_and_wait(name)
        kafka = self.cluster["nodes"][-1]["kafka"].split(":")[0] + ":1"
        self.start_and_wait("broker-3", CONCLAVE_SET_KAFKA_ADVERTISED_LISTENER=kafka)
        self.must("cluster", "health", "--wait")
        self.must("topic", "create", "t", "--replicas", 3)
        self.must("produce", "t", stdin="first\n")
        self.assertIn(kafka, self.must("broker", "list", "--output", "json"))
        self.assertNotEqual(run(CONCLAVE, "topic", "list", "--timeout", 2, "--bootstrap",
                                self.cluster["nodes"][-1]["endpoint"]).returncode, 0)

        self.lose_disk("broker-2")
        self.assertIn("the cluster knows this broker already", self.refusal("broker-2"))
        self.must("node", "format", os.path.join(self.dir, "broker-2"), "--replace-lost-disk")
        self.start_and_wait("broker-2")
        self.must("cluster", "health", "--wait")

        self.lose_disk("controller-3")
        self.assertIn("it is not new", self.refusal("controller-3"))
        self.must("node", "format", os.path.join(self.dir, "controller-3"), "--replace-lost-disk")
        self.start_and_wait("controller-3")
        self.must("quorum", "replace-voter", 3)
        self.must("cluster", "health", "--wait")
        self.assertEqual(self.must("consume", "t", "--from-beginning", "--exit-at-end"), "first\n")

    def test_a_variable_cannot_open_a_secure_local_cluster(self):
        directory = os.path.join(self.dir, "local")
        self.addCleanup(run, CONCLAVE, "cluster", "kill", "--all", "--dir", directory)
        started = run(CONCLAVE, "cluster", "start", "--secure", "--dir", directory, "--host", new_host(),
                      "--controllers", 1, "--brokers", 1, "--output", "json",
                      env={**os.environ, "CONCLAVE_SET_SECURITY_INSECURE": "true"})
        refused = run(CONCLAVE, "topic", "list", "--timeout", 5, "--bootstrap", json.loads(started.stdout)["bootstrap"])
        self.assertIn("needs TLS", refused.stderr)


if __name__ == "__main__":
    test_main.main(__name__)

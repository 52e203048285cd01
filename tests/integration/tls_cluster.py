"""A cluster of single processes whose certificates come from 'conclave cert'."""

import json
import os
import shutil
import ssl
import tempfile
import urllib.request

from loopback import new_addresses
from manual_cluster import Node, must, random_id
from waiting import wait_until


class TlsCluster:
    """Controllers and brokers, formatted but not started. Each has a certificate."""

    def __init__(self, brokers, controllers=1):
        self.dir = tempfile.mkdtemp(prefix="cluster.", dir=os.environ.get("TEST_TMPDIR"))
        self.authority = os.path.join(self.dir, "ca")
        created = must("cert", "authority", self.authority, "--new-cluster")
        self.id = created["certificates"][0]["cluster_id"]
        self.addresses = new_addresses()
        self.nodes = []
        self.controllers = [Node(self, "controller", i + 1, {}) for i in range(controllers)]
        voters = ",".join(f"{node.id}@{node.address}#{random_id()}" for node in self.controllers)
        for node in self.controllers:
            node.format(voters)
        self.controller = self.controllers[0]
        controllers = ",".join(node.address for node in self.controllers)
        self.brokers = [
            Node(self, "broker", i + 1, {"controllers": controllers,
                                         "group.initial.rebalance.delay.ms": 500,
                                         "kafka.listener": next(self.addresses)}).format()
            for i in range(brokers)]
        for node in self.nodes:
            node.settings["tls.dir"] = node.dir + ".tls"
            must("cert", "node", node.settings["tls.dir"], "--authority", self.authority,
                 "--role", node.role, "--node-id", node.id,
                 "--host", node.address.split(":")[0])
        self.admin = os.path.join(self.dir, "admin")
        must("cert", "client", self.admin, "--authority", self.authority, "--user", "root",
             "--admin")

    def close(self):
        for node in self.nodes:
            node.kill()
        shutil.rmtree(self.dir, ignore_errors=True)

    def must(self, *arguments):
        """Runs a command as the administrator, and returns its JSON output."""
        return must("--bootstrap", ",".join(node.address for node in self.brokers),
                    "--client-config", os.path.join(self.admin, "client.toml"), *arguments)

    def start(self):
        for node in self.nodes:
            node.start()
        self.wait_until_healthy()

    def wait_until_healthy(self):
        wait_until(lambda: len(self.must("broker", "list")["brokers"]) == len(self.brokers),
                   "all brokers are registered")
        return self.must("--timeout", 100, "cluster", "health", "--wait")

    def audited(self, node):
        """Returns the events in the node's audit log."""
        with open(os.path.join(node.dir, "audit/audit.jsonl"), encoding="utf-8") as file:
            # The node may be writing the last line. A loop over the file could get it in two parts.
            return [json.loads(line) for line in file.read().split("\n")[:-1]]

    def context(self, as_admin=False):
        """Returns the TLS settings of the administrator, or of a client without a certificate."""
        context = ssl.create_default_context(cafile=os.path.join(self.admin, "ca.crt"))
        if as_admin:
            context.load_cert_chain(os.path.join(self.admin, "tls.crt"),
                                    os.path.join(self.admin, "tls.key"))
        return context

    def get(self, node, path):
        """Returns a page of the node's HTTP listener, as the administrator."""
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=self.context(as_admin=True)))
        with opener.open(f"https://{node.settings['http.listener']}{path}", timeout=30) as page:
            return page.read().decode()

    def metric(self, node, series):
        """Returns the value of a series, such as 'name{label="value"}'."""
        return next(float(line.split()[-1]) for line in self.get(node, "/metrics").splitlines()
                    if line.startswith(series + " "))

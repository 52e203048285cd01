"""A cluster of single processes whose certificates come from 'conclave cert'."""

import os
import shutil
import ssl
import tempfile
import urllib.request

from loopback import new_addresses
from manual_cluster import Node, must, random_id


class TlsCluster:
    """One controller and some brokers, formatted but not started. Each has a certificate."""

    def __init__(self, brokers):
        self.dir = tempfile.mkdtemp(prefix="cluster.", dir=os.environ.get("TEST_TMPDIR"))
        self.authority = os.path.join(self.dir, "ca")
        created = must("cert", "authority", self.authority, "--new-cluster")
        self.id = created["certificates"][0]["cluster_id"]
        self.addresses = new_addresses()
        self.nodes = []
        self.controller = Node(self, "controller", 1, {})
        self.controller.format(f"1@{self.controller.address}#{random_id()}")
        self.brokers = [
            Node(self, "broker", i + 1, {"controllers": self.controller.address,
                                         "kafka.listener": next(self.addresses)}).format()
            for i in range(brokers)]
        for node in self.nodes:
            node.settings["tls.dir"] = node.dir + ".tls"
            must("cert", "node", node.settings["tls.dir"], "--authority", self.authority, "--role",
                 node.role, "--node-id", node.id, "--host", node.address.split(":")[0])
        self.admin = os.path.join(self.dir, "admin")
        must("cert", "client", self.admin, "--authority", self.authority, "--user", "root",
             "--admin")

    def close(self):
        for node in self.nodes:
            node.kill()
        shutil.rmtree(self.dir, ignore_errors=True)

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

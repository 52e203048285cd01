"""A cluster of single processes whose certificates come from 'conclave cert'."""

import json
import os
import ssl
import urllib.request

from manual_cluster import Node, NodeCluster


class TlsCluster(NodeCluster):
    """Controllers and brokers, formatted but not started. Each has a certificate."""

    def __init__(self, brokers, controllers=1):
        super().__init__()
        self.admin = os.path.join(self.dir, "admin")
        self.create_authority(os.path.join(self.dir, "ca"), self.admin)
        self.controllers = [Node(self, "controller", i + 1, {}) for i in range(controllers)]
        voters = self.voters_at(*(node.address for node in self.controllers))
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
            self.create_certificate(node.settings["tls.dir"], node.role, node.id, node.address.split(":")[0])

    def start(self):
        for node in self.nodes:
            node.start()
        self.wait_until_healthy()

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

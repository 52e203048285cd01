"""Upgrades the nodes one by one from the last release, as docs/upgrading.md says."""

# Only the first round has this fault.
WEIGHT = 0


def inject(fault):
    cluster, soak = fault.cluster, fault.soak
    with fault.planned("The operator upgrades all nodes."):
        for node in cluster.nodes():
            soak.repeat("broker" if node.role == "broker" else "quorum", "safe-to-stop", node.id, "--wait")
            with fault.borrow(node):
                node.stop()
                node.start()
        soak.repeat("cluster", "upgrade")

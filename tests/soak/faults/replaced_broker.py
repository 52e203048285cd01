"""Adds a broker, and decommissions another one of that rack. The balancer moves the replicas."""

from machines.cluster import RACKS


def inject(fault):
    cluster, soak = fault.cluster, fault.soak
    # Clients must keep one of the addresses with which they have started.
    old = fault.take("broker", lambda node: node.settings["rack"] != RACKS[-1])
    with fault.planned(f"A new broker replaces {old}."):
        new = cluster.start_broker(old.settings["rack"])
        soak.await_active([new])
        cluster.brokers = [*cluster.brokers, new]
        old.expected_exits.add(0)
        soak.repeat("broker", "decommission", old.id, "--no-wait", done_if="not registered")
        soak.progress.until(lambda: not old.is_running(), f"{old} is decommissioned")
        cluster.brokers = [it for it in cluster.brokers if it is not old]
        for disk in old.disks:
            disk.discard()

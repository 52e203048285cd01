"""Demotes a broker for some time. Other faults may meanwhile hit the replicas that remain in sync."""


def inject(fault):
    if not fault.cluster.supports_demotion():
        return
    broker = fault.take("broker")
    with fault.planned(f"An operator demotes {broker}."):
        fault.soak.repeat("broker", "demote", broker.id, cluster=fault.cluster)
        fault.hold()
        fault.soak.repeat("broker", "demote", broker.id, "--undo", done_if="finds it slow", cluster=fault.cluster)

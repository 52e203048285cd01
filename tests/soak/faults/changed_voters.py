"""Removes a controller from the voters, and adds it again."""


def inject(fault):
    node = fault.take("controller")
    with fault.planned(f"{node} is no voter for a while."):
        fault.soak.repeat("quorum", "remove-voter", node.id, cluster=fault.cluster)
        fault.hold()
        fault.soak.repeat("quorum", "add-voter", node.id, cluster=fault.cluster)

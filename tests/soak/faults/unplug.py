"""Separates a node from all other nodes and from the clients."""

SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take()
    with fault.active(f"{node} has no network."), node.host.unplugged():
        fault.hold()

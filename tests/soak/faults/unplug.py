"""Separates a node from all other nodes and from the clients."""


def inject(fault):
    node = fault.take()
    with fault.active(f"{node} has no network."), node.host.unplugged():
        fault.hold()

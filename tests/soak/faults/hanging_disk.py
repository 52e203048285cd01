"""Makes all writes to one disk wait."""

SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take()
    disk = fault.random.choice(node.disks)
    with fault.active(f"{disk.path.name} of {node} hangs."), disk.frozen():
        fault.hold()

"""Fills one disk of a broker, nearly or to the last byte."""

SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take("broker")
    disk, free_mib = fault.random.choice(node.disks), fault.random.choice([0, 30])
    with fault.active(f"{disk.path.name} of {node} has {free_mib} MiB free."), disk.filled(free_mib << 20):
        fault.hold()

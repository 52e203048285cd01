"""Makes each flush of one disk slow. A disk counts as hanging only if a sync takes 5 s."""

SINGLE_WEIGHT = 1


def inject(fault):
    node, seconds = fault.take(), fault.random.choice([0.1, 0.6, 1.5])
    disk = fault.random.choice(node.disks)
    with fault.active(f"{disk.path.name} of {node} needs {seconds} s for a flush."), disk.slowed(seconds):
        # No record waits for the disk of a controller.
        fault.hold(must_be_named=node.role == "broker")

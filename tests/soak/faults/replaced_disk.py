"""Destroys one disk of a broker. The operator replaces it by an empty one."""

SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take("broker")
    disk = fault.random.choice(node.disks)
    with fault.active(f"{disk.path.name} of {node} fails, and is replaced."):
        # A broker ends if it has no other disk, or cannot report the disk to a controller.
        node.expected_exits.add(1)
        disk.fail()
        fault.hold()
        node.stop()
        disk.replace()
        fault.cluster.format_directory(disk.path, node.role, node.id)
        node.start()

"""Makes each access to one disk of a broker fail. The operator then repairs it."""

SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take("broker")
    disk = fault.random.choice(node.disks)
    with fault.active(f"{disk.path.name} of {node} fails, and returns with a restart."):
        # A broker ends if it has no other disk, or cannot report the disk to a controller.
        node.expected_exits.add(1)
        disk.fail()
        fault.hold()
        node.stop()
        disk.remount()
        node.start()

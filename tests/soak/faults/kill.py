"""Kills a node, and starts it again at once or later."""

WEIGHT = 3
SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take()
    with fault.active(f"{node} is killed."):
        node.kill()
        if fault.is_single or fault.random.random() < 0.7:
            fault.hold()
        node.start()

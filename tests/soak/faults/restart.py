"""Stops a node with SIGTERM, without asking whether that is safe."""


def inject(fault):
    node = fault.take()
    with fault.active(f"{node} is stopped and started."):
        node.stop()
        node.start()

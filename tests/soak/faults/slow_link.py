"""Makes the link of a broker slow."""

SINGLE_WEIGHT = 1


def inject(fault):
    node, kilobits = fault.take("broker"), 1000 if fault.is_single else fault.random.choice([1000, 2000, 8000])
    with fault.active(f"The link of {node} carries {kilobits} kbit/s."), node.host.slowed(kilobits):
        fault.hold()

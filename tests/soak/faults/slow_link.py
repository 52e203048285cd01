"""Makes the link of a broker slow."""


def inject(fault):
    node, kilobits = fault.take("broker"), fault.random.choice([1000, 2000, 8000])
    with fault.active(f"The link of {node} carries {kilobits} kbit/s."), node.host.slowed(kilobits):
        fault.hold()

"""Makes the link of a broker slow."""

import contextlib

SINGLE_WEIGHT = 1


def inject(fault):
    node, kilobits = fault.take("broker"), 1000 if fault.is_single else fault.random.choice([1000, 2000, 8000])
    # A thin link may be enough for a demoted broker. It then seems well, and returns after the recovery time.
    recovery = fault.soak.default_recovery_time() if fault.is_single else contextlib.nullcontext()
    with recovery, fault.active(f"The link of {node} carries {kilobits} kbit/s."), node.host.slowed(kilobits):
        fault.hold()

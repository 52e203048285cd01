"""Sets the clock of a node forward or back, and corrects it later."""

SINGLE_WEIGHT = 1


def inject(fault):
    node, seconds = fault.take(), fault.random.choice([-300, -30, 30, 300])
    with fault.active(f"The clock of {node} jumps by {seconds:+} s."):
        node.shift_clock(seconds)
        # Leaderships and sessions do not depend on this clock.
        fault.hold(must_be_named=False)
        node.shift_clock(0)

"""Sets the clock of a node forward or back, and corrects it later."""


def inject(fault):
    node, seconds = fault.take(), fault.random.choice([-300, -30, 30, 300])
    with fault.active(f"The clock of {node} jumps by {seconds:+} s."):
        node.shift_clock(seconds)
        fault.hold()
        node.shift_clock(0)

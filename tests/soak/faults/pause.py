"""Pauses the process of a node."""

import signal

SINGLE_WEIGHT = 1


def inject(fault):
    node = fault.take()
    with fault.active(f"{node} is paused."):
        node.send_signal(signal.SIGSTOP)
        fault.hold()
        node.send_signal(signal.SIGCONT)

"""Takes the power from one, two or all machines at the same moment."""

import contextlib
import signal

WEIGHT = 2


def inject(fault):
    nodes = fault.take_up_to(100 if fault.is_final else fault.random.choice([1, 2, 100]))
    with fault.active(f"The power fails for {', '.join(map(str, nodes))}."):
        for node in nodes:
            node.send_signal(signal.SIGSTOP)
        with contextlib.ExitStack() as links:
            for node in nodes:
                links.enter_context(node.host.unplugged())
                for disk in node.disks:
                    disk.fail()
                node.kill()
            fault.hold()
        for node in nodes:
            for disk in node.disks:
                disk.remount()
            node.change_boot_id()
            node.start()

"""Takes the power from one, two or all machines at the same moment."""

import contextlib
import time

WEIGHT = 2
SINGLE_WEIGHT = 1


def inject(fault):
    nodes = fault.take_up_to(100 if fault.is_final else fault.random.choice([1, 2, 100]))
    with fault.active(f"The power fails for {', '.join(map(str, nodes))}."):
        brokers = [node for node in nodes if node.role == "broker"]
        if brokers and fault.soak.flush_policy == "quorum":
            # The others go on, so this broker will lack acknowledged records.
            for disk in fault.random.choice(brokers).disks:
                disk.stop_flushing()
            time.sleep(fault.random.uniform(0.3, 3))
        for node in nodes:
            for disk in node.disks:
                disk.stop_flushing()
        time.sleep(0.2)
        with contextlib.ExitStack() as links:
            for node in nodes:
                links.enter_context(node.host.unplugged())
            for node in nodes:
                node.lose_power()
            fault.hold()
        for node in nodes:
            for disk in node.disks:
                disk.remount()
            node.change_boot_id()
            node.start()

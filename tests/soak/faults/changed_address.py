"""Restarts nodes at other IP addresses, as Kubernetes does. Old addresses go to other nodes."""


def inject(fault):
    nodes = fault.take_up_to(2, fault.random.choice(["broker", "broker", "controller"]))
    with fault.active(f"The address changes for {' and '.join(map(str, nodes))}."):
        for node in nodes:
            node.kill()
            node.host.change_address()
            node.start()

"""Kills a majority of the controllers, and often a broker, so that leaders lose their confirmation."""


def inject(fault):
    nodes = [fault.take("controller"), fault.take("controller")]
    if fault.random.random() < 0.7:
        nodes.append(fault.take("broker"))
    with fault.active(f"The quorum is lost: {', '.join(map(str, nodes))} are killed."):
        for node in nodes:
            node.kill()
        fault.hold(at_least=10)
        for node in nodes:
            node.start()

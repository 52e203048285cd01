"""Restarts some nodes with `conclave cluster rolling-restart`."""

import shlex


def inject(fault):
    soak, nodes = fault.soak, fault.take_up_to(3)
    # Only the soak can restart a node. The command creates a file to ask for that, and waits until it is gone.
    command = (f"cd {shlex.quote(str(soak.directory))}/$CONCLAVE_NODE_ROLE-$CONCLAVE_NODE_ID && touch restart && "
               "while [ -e restart ]; do sleep 0.2; done")
    with fault.planned(f"The operator restarts {', '.join(map(str, nodes))} one by one."):
        operator = soak.spawn(soak.repeat, "cluster", "rolling-restart", "--command", command,
                              "--nodes", ",".join(map(str, nodes)))
        while operator.is_alive():
            operator.join(0.2)
            for node in nodes:
                if (request := node.directory / "restart").exists():
                    node.stop()
                    node.start()
                    node.await_listener()
                    request.unlink()

"""Gives each test network addresses that nothing else on the machine uses. Run as a program, this
module prints a new host for a shell script.

Linux treats all of 127.0.0.0/8 as loopback. A test takes one of these 16 million hosts at random,
so its ports stay free while its nodes are down. Other clusters use other hosts, and outgoing
connections use 127.0.0.1."""

import itertools
import socket
from random import SystemRandom

# These ports are below the range from which the kernel chooses, and none is a default of Conclave.
_FIRST_PORT = 21000


def new_host():
    """Returns a random loopback host outside 127.0.0.0/16, where other programs usually listen."""
    random = SystemRandom()
    return "127." + ".".join(str(random.randint(1, 254)) for _ in range(3))


def new_addresses():
    """Yields different addresses (host:port) of one new host, on which a server can listen."""
    host = new_host()
    for port in itertools.count(_FIRST_PORT):
        # A program that listens on 0.0.0.0 has its port on every host.
        if not listens(f"{host}:{port}"):
            yield f"{host}:{port}"


def unused_address():
    """Returns an address (host:port) at which nobody listens, unless the caller does."""
    return next(new_addresses())


def listens(address):
    """Returns true if a server accepts connections at the address (host:port)."""
    host, port = address.split(":")
    with socket.socket() as probe:
        probe.settimeout(10)
        return probe.connect_ex((host, int(port))) == 0


if __name__ == "__main__":
    print(new_host())

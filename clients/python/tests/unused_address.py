"""Addresses for tests of clients that reach no broker."""

import socket


def unused_address(test):
    """Returns an address at which nobody listens until the test ends."""
    unused = test.enterContext(socket.socket())
    unused.bind(("127.0.0.1", 0))
    return f"127.0.0.1:{unused.getsockname()[1]}"

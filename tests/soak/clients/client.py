"""One producer, consumer or both, in the driver of a library."""

import contextlib
import json
import socket

_CLOSE_TIMEOUT_S = 10


class ClientError(Exception):
    """An error that the library has given to the application. `records` came with it."""

    def __init__(self, text, records=()):
        super().__init__(text)
        self.records = records
        self.is_fatal = "fatal" in text.lower()


class Client:
    """Reports each error, and each call that does not return. One thread uses a client."""

    def __init__(self, soak, library, name, user_added):
        self.library, self.name = library, name
        # True if the soak itself causes the next error, for example by fencing this client.
        self.must_fail = False
        self._soak, self._user_added = soak, user_added
        self._socket = soak.drivers[library.name].connect()
        self._lines = self._socket.makefile("rb")

    def call(self, op, **arguments):
        """Returns the response of the driver, or raises ClientError."""
        begin = self._soak.journal.now()
        with self._soak.progress.expect(f"{self.name} returns from '{op}'", on_overdue=self._give_up):
            try:
                self._socket.sendall(json.dumps({"op": op, **arguments}).encode() + b"\n")
                response = json.loads(self._lines.readline())
            except (OSError, ValueError):
                response = {"error": "fatal: the driver has ended the connection"}
        if "error" in response:
            if not self.must_fail:
                self._soak.errors.judge(self.name, op, begin, response["error"], self._user_added)
            raise ClientError(response["error"], response.get("records", ()))
        return response

    def _give_up(self):
        self.must_fail = True
        with contextlib.suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)

    def close(self):
        """Waits only briefly for the library, like a program that is being stopped."""
        with self._socket, self._lines, contextlib.suppress(OSError):
            self._socket.shutdown(socket.SHUT_WR)
            self._socket.settimeout(_CLOSE_TIMEOUT_S)
            self._socket.recv(1)

"""Handles fork() and the exit of the interpreter for all clients of the process."""

from __future__ import annotations

import atexit
import os
import sys
import time
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from conclave._base.event_loop import EventLoopThread

EXIT_TIMEOUT = 10.0
"""How long the exit of the interpreter waits for clients that the program has not closed."""
# How long a client may take after that to report what it could not do.
_REPORT_TIMEOUT = 2.0

FORK_ADVICE = ("gRPC does not work in a process that was forked after its parent had used it. Use "
               'clients only after the fork, or start the process with the method "spawn" of '
               'multiprocessing. The method "forkserver" may import the main module before it forks')


class _Process:
    """Knows the clients whose threads have started. Thread-safe."""

    def __init__(self) -> None:
        self.inherited_grpc = False
        """True if a client had started before this process was forked. The child then shares gRPC's
        file descriptors with its parent, and lacks gRPC's threads."""
        self.exiting = False
        """True after the clients were closed for the exit of the interpreter."""
        self._used_grpc = False
        self._clients: set[EventLoopThread[Any]] = set()
        self._knows_multiprocessing = False
        atexit.register(self._close_all)
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._forked)

    def add(self, client: EventLoopThread[Any]) -> None:
        self._clients.add(client)
        self._used_grpc = True
        if not self._knows_multiprocessing and "multiprocessing.util" in sys.modules:
            from multiprocessing import util
            # A worker imports the program's modules first. It then removes all finalizers, and
            # calls the functions that are registered here.
            util.register_after_fork(self, _Process._close_at_end_of_worker)
            self._close_at_end_of_worker()
            self._knows_multiprocessing = True

    def _close_at_end_of_worker(self) -> None:
        """A worker of multiprocessing ends with os._exit(), which skips atexit."""
        from multiprocessing import parent_process, util
        if parent_process() is not None:
            util.Finalize(None, self._close_all, exitpriority=0)

    def remove(self, client: EventLoopThread[Any]) -> None:
        self._clients.discard(client)

    def _forked(self) -> None:
        self.inherited_grpc = self._used_grpc
        for client in self._clients:
            client.forked()
            client.channels.never_destroy()

    def _close_all(self) -> None:
        if self.inherited_grpc:
            return  # The clients and their records belong to the parent.
        self.exiting = True
        clients = list(self._clients)
        try:
            self._close(clients, EXIT_TIMEOUT)
        except BaseException:
            self._close(clients, 0)  # After Ctrl+C the clients still report what they give up.
            raise

    def _close(self, clients: list[EventLoopThread[Any]], timeout: float) -> None:
        deadline = time.monotonic() + timeout + _REPORT_TIMEOUT
        for client in clients:
            client.abandon(timeout, "the program ended without close()")
        for client in clients:
            client.finished.wait(deadline - time.monotonic())


process = _Process()

"""The process that runs all clients of one library; see ../drivers/README.md."""

import socket
import subprocess
import threading

from machines.system import CommandFailed


class Driver:
    """Reports a crash of the process, and starts it again for the next client. Thread-safe."""

    def __init__(self, name, command, directory, journal):
        self._name, self._journal = name, journal
        self._command = [str(word) for word in command]
        self._log = directory / f"{name}.log"
        self._lock = threading.Lock()
        self._start()

    def connect(self):
        with self._lock:
            if self._process.poll() is not None:
                self._start()
        connection = socket.create_connection(("127.0.0.1", self._port))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return connection

    def _start(self):
        with open(self._log, "ab") as log:
            self._process = subprocess.Popen(self._command, stdin=subprocess.DEVNULL,
                                             stdout=subprocess.PIPE, stderr=log, start_new_session=True)
        port = self._process.stdout.readline()
        if not port:
            raise CommandFailed(f"the driver of {self._name} does not start; see {self._log}")
        self._port = int(port)
        threading.Thread(target=self._watch, args=[self._process], daemon=True).start()

    def _watch(self, process):
        self._journal.fail("crash", f"The process with the clients of {self._name} has ended with the "
                                    f"code {process.wait()}; see {self._log.name}.")

"""Runs MinIO behind a proxy that delays each request, like a store in a cloud."""

import contextlib
import os
import secrets
import socket
import subprocess
import threading
import time
from pathlib import Path

from processes import end, environment
from waiting import span

DELAY_S = 0.03
_INSTALL = Path(__file__).resolve().parents[3] / "tools/lib/install-minio"


def _forward(source, destination, on_data):
    """Copies in the kernel, so that the proxy needs little CPU time."""
    reader, writer = os.pipe()
    with contextlib.suppress(OSError):
        while size := os.splice(source.fileno(), writer, 1 << 20):
            on_data()
            while size:
                size -= os.splice(reader, destination.fileno(), size)
    os.close(reader)
    os.close(writer)
    with contextlib.suppress(OSError):
        destination.shutdown(socket.SHUT_RDWR)


def _serve(client, address):
    """The first bytes after an answer begin the next request."""
    answered = threading.Event()
    answered.set()

    def delay():
        if answered.is_set():
            answered.clear()
            span(DELAY_S)

    with contextlib.suppress(OSError), client, socket.create_connection(address) as server:
        for each in (client, server):
            each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        answers = threading.Thread(target=_forward, args=(server, client, answered.set), daemon=True)
        answers.start()
        _forward(client, server, delay)
        answers.join()


def _accept(listener, address):
    with contextlib.suppress(OSError):
        while True:
            threading.Thread(target=_serve, args=(listener.accept()[0], address), daemon=True).start()


class SlowStore:
    def __init__(self, directory, endpoint, secret):
        self._directory = Path(directory)
        self._endpoint, self.url = endpoint, f"s3://bench/cluster?endpoint={endpoint}"
        self._curl = ["/usr/bin/curl", "--silent", "--show-error", "--fail", "--noproxy", "*", "--user", f"bench:{secret}",
                      "--aws-sigv4", "aws:amz:us-east-1:s3", "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]

    def create_bucket(self):
        subprocess.run([*self._curl, "--retry", "60", "--retry-delay", "1", "--retry-all-errors", "--request", "PUT",
                        f"{self._endpoint}/bench"], stderr=subprocess.DEVNULL, check=True)

    def record_keys(self):
        return {str(it.relative_to(self._directory)) for it in self._directory.glob("bench/cluster/topics/*/*/records/*")}

    def download(self, keys, parallel):
        """Returns the MB/s of plain downloads of these objects."""
        begun = time.monotonic()
        sizes = subprocess.check_output(
            [*self._curl, "--no-progress-meter", "--parallel", "--parallel-immediate", "--parallel-max", str(parallel), "--write-out",
             "%{size_download} ", *(word for key in keys for word in ("--output", os.devnull, f"{self._endpoint}/{key}"))])
        return sum(map(int, sizes.split())) / 1e6 / (time.monotonic() - begun)


@contextlib.contextmanager
def slow_store(context):
    """Yields a SlowStore. Programs that start meanwhile get its credentials from the environment."""
    program, secret = subprocess.check_output([_INSTALL], text=True).strip(), secrets.token_hex(16)
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = free.getsockname()
    with context.scratch("store") as directory, socket.create_server(("127.0.0.1", 0)) as listener, \
            environment(AWS_ACCESS_KEY_ID="bench", AWS_SECRET_ACCESS_KEY=secret, no_proxy="127.0.0.1"):
        minio = subprocess.Popen(
            [program, "server", "--quiet", "--address", "%s:%d" % address, directory], stdout=subprocess.DEVNULL,
            env={**os.environ, "MINIO_ROOT_USER": "bench", "MINIO_ROOT_PASSWORD": secret, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"})
        try:
            threading.Thread(target=_accept, args=(listener, address), daemon=True).start()
            store = SlowStore(directory, "http://%s:%d" % listener.getsockname(), secret)
            store.create_bucket()
            yield store
        finally:
            end(minio)

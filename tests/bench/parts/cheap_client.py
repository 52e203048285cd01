"""Clients of Kafka's protocol that need almost no CPU time. The producer sends the same prepared
batch again and again, and the consumer reads only the headers of batches. Each object is one
connection to the leader of its partitions."""

import contextlib
import socket
import struct
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from processes import ProgramFailed

TIMEOUT_S = 60
PRODUCE, FETCH = (0, 3), (1, 4)  # The API keys, and the oldest versions that brokers serve.
FETCH_BYTES = 1 << 20


class _Client:
    def __init__(self, address, topic, partitions):
        host, port = address.rsplit(":", 1)
        self._socket = socket.create_connection((host, int(port)), timeout=TIMEOUT_S)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = self._socket.makefile("rb")
        # Requests and responses have these bytes before their list of partitions.
        self._topic = struct.pack(f">ih{len(topic)}si", 1, len(topic), topic.encode(), len(partitions))
        self._name = f"topic {topic} at {address}"
        # The number of batches that the broker has acknowledged or returned.
        self.batches = 0

    def close(self):
        self._input.close()
        self._socket.close()

    @staticmethod
    def _frame(api, body):
        return struct.pack(">ihhih", 10 + len(body), *api, 1, 0) + body

    def _receive(self):
        """Returns the next response without its header."""
        length = int.from_bytes(self._input.read(4), "big")
        response = self._input.read(length)
        if not response or len(response) < length:
            raise ProgramFailed(f"the broker has closed the connection for {self._name}")
        return memoryview(response)[4:]

    def _check(self, partition, error):
        if error:
            raise ProgramFailed(f"partition {partition} of {self._name} has Kafka's error {error}")


class Producer(_Client):
    """Each request has one batch for each partition, and acks=all. A request starts `interval`
    seconds after the previous one at the earliest."""

    def __init__(self, address, topic, partitions, batch, in_flight=1, interval=0):
        super().__init__(address, topic, partitions)
        self._request = self._frame(
            PRODUCE, struct.pack(">hhi", -1, -1, TIMEOUT_S * 1000) + self._topic +
            b"".join(struct.pack(">ii", partition, len(batch)) + batch for partition in partitions))
        self._in_flight, self._interval = in_flight, interval

    def run(self, stop):
        for _ in range(self._in_flight - 1):
            self._socket.sendall(self._request)
        due = time.monotonic()
        while not stop.wait(max(due - time.monotonic(), 0)):
            due += self._interval
            self._socket.sendall(self._request)
            for partition, error in struct.iter_unpack(">ih16x", self._receive()[len(self._topic):-4]):
                self._check(partition, error)
                self.batches += 1


class Consumer(_Client):
    """Reads its partitions from offset 0."""

    def __init__(self, address, topic, partitions):
        super().__init__(address, topic, partitions)
        self._offsets = dict.fromkeys(partitions, 0)

    def run(self, stop):
        while not stop.is_set():
            self._socket.sendall(self._frame(
                FETCH, struct.pack(">iiiib", -1, 500, 1, 8 * FETCH_BYTES, 0) + self._topic +
                b"".join(struct.pack(">iqi", *position, FETCH_BYTES) for position in self._offsets.items())))
            rest = self._receive()[4 + len(self._topic):]
            while rest:
                partition, error, size = struct.unpack_from(">ih20xi", rest)
                self._check(partition, error)
                self._advance(partition, rest[30:30 + size])
                rest = rest[30 + size:]

    def _advance(self, partition, batches):
        while batches:
            base_offset, length, last_offset_delta = struct.unpack_from(">qi11xi", batches)
            self._offsets[partition] = base_offset + last_offset_delta + 1
            self.batches += 1
            batches = batches[12 + length:]


@contextlib.contextmanager
def running(clients):
    """Runs each client on a thread while the block runs. Raises their errors afterwards."""
    stop = threading.Event()
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(len(clients)) as threads:
        runs = [threads.submit(stack.enter_context(contextlib.closing(client)).run, stop) for client in clients]
        try:
            yield
        finally:
            stop.set()
        for run in runs:
            run.result()

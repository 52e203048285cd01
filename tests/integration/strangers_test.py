"""Attacks a broker before the login (docs/decisions/0051). Each attack must add less than 100 MiB
to its memory, and other clients must still be served."""

import contextlib
import itertools
import os
import re
import resource
import select
import socket
import ssl
import struct
import unittest

import h2.connection
import h2.events
import hpack

import test_main
from conclave_cluster import current_grpc_prefix
from tls_cluster import TlsCluster
from waiting import wait_until

LIMIT_MIB = 100
HEALTH = "/grpc.health.v1.Health/Check"
PRODUCE = "/conclave.v1.ProduceService/Produce"
# The types and flags of HTTP/2 frames (RFC 9113).
DATA, HEADERS, RST_STREAM, SETTINGS, PING, CONTINUATION = 0, 1, 3, 4, 6, 9
ACK, END_HEADERS = 1, 4
API_VERSIONS_REQUEST = struct.pack(">ihhih", 10, 18, 0, 7, 0)


def frame(kind, flags, stream, payload=b""):
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def request(path, *more):
    return [(":method", "POST"), (":scheme", "https"), (":path", path), (":authority", "broker"),
            ("content-type", "application/grpc"), ("te", "trailers"), *more]


def encoded(headers):
    """Encodes headers so that the block can be sent any number of times."""
    return hpack.Encoder().encode([hpack.NeverIndexedHeaderTuple(*each) for each in headers],
                                  huffman=False)


def repeated(piece, total_bytes):
    return (piece for _ in range(total_bytes // len(piece)))


class StrangersTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        cls.cluster = TlsCluster(brokers=1)
        cls.addClassCleanup(cls.cluster.close)
        cls.broker = cls.cluster.brokers[0]
        for node in cls.cluster.nodes:
            node.start()
        wait_until(lambda: cls.cluster.metric(cls.broker, "conclave_broker_active"), "a broker")
        cls.grpc, cls.kafka = cls.broker.address, cls.broker.settings["kafka.listener"]
        cls.http = cls.broker.settings["http.listener"]
        cls.context = cls.cluster.context()
        cls.context.set_alpn_protocols(["h2"])

    def connect(self, address, source="127.0.0.1", tls=True):
        host, port = address.split(":")
        connection = socket.create_connection((host, int(port)), 30, (source, 0))
        if tls:
            connection = self.context.wrap_socket(connection, server_hostname=host)
        self.addCleanup(connection.close)
        return connection

    def http2(self, acknowledges=True):
        """Returns a connection that is ready for the first HEADERS frame."""
        connection = self.connect(self.grpc)
        connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0))
        connection.recv(1024)
        if acknowledges:
            connection.sendall(frame(SETTINGS, ACK, 0))
        return connection

    def call(self, path, *headers):
        """Makes a call with an empty message, and returns its gRPC status."""
        connection, client = self.connect(self.grpc), h2.connection.H2Connection()
        client.initiate_connection()
        client.send_headers(1, request(path, *headers))
        client.send_data(1, bytes(5), end_stream=True)
        connection.sendall(client.data_to_send())
        while received := connection.recv(65536):
            for event in client.receive_data(received):
                if isinstance(event, (h2.events.ResponseReceived, h2.events.TrailersReceived)):
                    if status := dict(event.headers).get(b"grpc-status"):
                        return int(status)
        return None

    def assert_serves_others(self):
        self.assertEqual(self.call(HEALTH), 0)
        kafka = self.connect(self.kafka)
        kafka.sendall(API_VERSIONS_REQUEST)
        self.assertEqual(kafka.recv(10)[4:], struct.pack(">ih", 7, 0))
        self.assertEqual(self.cluster.metric(self.broker, "conclave_broker_active"), 1)

    def memory_mib(self, field):
        with open(f"/proc/{self.broker.process.pid}/status", encoding="utf-8") as status:
            return int(re.search(field + r":\s*(\d+)", status.read()).group(1)) / 1024

    @contextlib.contextmanager
    def attack(self, name):
        with open(f"/proc/{self.broker.process.pid}/clear_refs", "w", encoding="utf-8") as file:
            file.write("5")  # Resets the peak of the memory.
        before = self.memory_mib("VmRSS")
        yield
        self.assert_serves_others()
        added = self.memory_mib("VmHWM") - before
        print(f"{name}: {added:.0f} MiB added to {before:.0f} MiB")
        self.assertLess(added, LIMIT_MIB, name)

    def is_cut_off(self, connection, first, pieces):
        """Sends the bytes. Returns false if the broker has accepted all of them."""
        # If the broker closes a connection while its window is zero, Linux sends no reset. So the
        # test does not block in a write, and also watches for the end of the input.
        connection.setblocking(False)
        events = select.poll()
        events.register(connection, select.POLLOUT | select.POLLRDHUP)
        for unsent in map(memoryview, itertools.chain([first], pieces)):
            while unsent:
                try:
                    unsent = unsent[connection.send(unsent):]
                except ssl.SSLWantWriteError:
                    ready = events.poll(30_000)
                    self.assertTrue(ready, "the broker has neither read the bytes nor closed the connection")
                    if ready[0][1] & select.POLLRDHUP:
                        return True
                except OSError:
                    return True
        return False

    def assert_is_cut_off(self, connection, first, pieces):
        self.assertTrue(self.is_cut_off(connection, first, pieces), "the broker has accepted all bytes")

    def send_large_header(self, connection, first, pieces):
        # A current gRPC keeps reading such a header. The broker counts the bytes of strangers only every
        # 100 ms, and a fast machine sends 100 MB sooner. The limit for the memory still applies.
        send = self.is_cut_off if current_grpc_prefix() else self.assert_is_cut_off
        send(connection, first, pieces)

    def test_a_token_of_16_kib_arrives(self):
        # This character has a long Huffman code, so the header needs a CONTINUATION frame.
        self.assertEqual(self.call(HEALTH, ("token", "X" * (17 << 10))), 0)

    def test_a_header_of_100_mb(self):
        length = hpack.hpack.encode_integer(100_000_000, 7)
        first = frame(HEADERS, 0, 1, encoded(request(HEALTH)) + b"\x00\x01x" + length)
        for acknowledges in (True, False):
            with self.attack("a header of 100 MB"):
                self.send_large_header(self.http2(acknowledges), first,
                                       repeated(frame(CONTINUATION, 0, 1, b"x" * 16384), 10**8))

    def test_a_header_of_100_mb_on_a_stream_that_grpc_ignores(self):
        # A client must not use even ids. gRPC joins such frames, although each ends its headers.
        first = frame(HEADERS, END_HEADERS, 2, b"\x00\x01x" + hpack.hpack.encode_integer(10**8, 7))
        with self.attack("an ignored header of 100 MB"):
            self.send_large_header(self.http2(), first,
                                   repeated(frame(HEADERS, END_HEADERS, 2, b"x" * 16384), 10**8))

    def test_endless_continuation_frames(self):
        for payload in (b"", encoded([("a", "b")]), encoded([("a", "b" * 4000)])):
            with self.attack("endless CONTINUATION frames"):
                self.assert_is_cut_off(self.http2(), frame(HEADERS, 0, 1, encoded(request(HEALTH))),
                                       repeated(frame(CONTINUATION, 0, 1, payload) * 100, 10**9))

    def test_streams_in_a_loop(self):
        def streams(headers, resets):
            block = encoded(headers)
            for first in range(1, 4_000_000, 4000):
                yield b"".join(frame(HEADERS, END_HEADERS, stream, block) +
                               (frame(RST_STREAM, 0, stream, b"\0\0\0\x08") if resets else b"")
                               for stream in range(first, first + 4000, 2))

        for name, headers, resets, acknowledges in (
                ("resets in a loop", request(PRODUCE), True, True),
                ("open streams in a loop", request(HEALTH), False, True),
                ("streams without acknowledged settings", request(HEALTH), False, False)):
            with self.attack(name):
                for _ in range(5):
                    self.assert_is_cut_off(self.http2(acknowledges), b"", streams(headers, resets))

    def cpu_seconds(self):
        with open(f"/proc/{self.broker.process.pid}/stat", encoding="utf-8") as stat:
            return sum(map(int, stat.read().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")

    @unittest.skipIf(current_grpc_prefix(), "only the build with gRPC 1.51 counts frames; see docs/decisions/0084")
    def test_floods_of_small_frames_cost_little_time(self):
        # HTTP/2 requires a server to ignore frames of an unknown type, such as 99.
        for name, piece in (("pings", frame(PING, 0, 0, bytes(8))), ("settings", frame(SETTINGS, 0, 0)),
                            ("unknown frames", frame(99, 0, 0))):
            with self.attack(f"a flood of {name}"):
                before = self.cpu_seconds()
                for _ in range(50):
                    with self.http2() as connection:
                        self.assert_is_cut_off(connection, b"", repeated(piece * 100_000, 30 << 20))
                self.assertLess(self.cpu_seconds() - before, 5, name)

    def test_a_grpc_message_of_4_gib(self):
        for path in (PRODUCE, HEALTH, "/grpc.health.v1.Health/Watch",
                     "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"):
            with self.attack(f"a message of 4 GiB to {path}"):
                first = (frame(HEADERS, END_HEADERS, 1, encoded(request(path))) +
                         frame(DATA, 0, 1, b"\0\xff\xff\xff\xff"))
                self.assert_is_cut_off(self.http2(), first,
                                       repeated(frame(DATA, 0, 1, bytes(16384)) * 16, 4 << 30))

    def test_large_kafka_frames(self):
        for size in (2**31 - 1, 100_000_000):
            with self.attack(f"a Kafka frame of {size} bytes"):
                self.assert_is_cut_off(self.connect(self.kafka), struct.pack(">i", size),
                                       repeated(bytes(1 << 16), size))

    def test_5000_silent_connections(self):
        def closed():
            # On a slow machine, connections reach their time limit before they are evicted.
            return sum(self.cluster.metric(self.broker, f'conclave_connections_refused_total{{reason="{reason}"}}')
                       for reason in ("evicted", "timeout"))

        # Handshakes take long, and the memory stops growing with the first eviction.
        for name, address, tls, count in (
                ("gRPC", self.grpc, False, 5000), ("gRPC", self.grpc, True, 1000),
                ("Kafka", self.kafka, False, 5000), ("Kafka", self.kafka, True, 1000),
                ("HTTP", self.http, False, 5000)):
            with self.attack(f"{count} silent connections to {name}, handshake: {tls}"):
                least = closed() + count // 5
                for i in range(count):
                    self.connect(address, f"127.0.9.{1 + i % 100}", tls)
                wait_until(lambda n=least: closed() > n, "the broker closes connections")
            self.doCleanups()

    def test_one_address_cannot_connect_too_often(self):
        refused = 'conclave_connections_refused_total{reason="rate"}'

        def is_refused():
            for _ in range(300):
                self.connect(self.kafka, "127.0.8.1", tls=False).close()
            return self.cluster.metric(self.broker, refused)

        wait_until(is_refused, "a refused connection")
        self.assert_serves_others()


if __name__ == "__main__":
    test_main.main(__name__)

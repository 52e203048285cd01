"""Attacks the memory and the connections of nodes after the login (docs/decisions/0061).

The requests come from the definitions of both protocols, so a new field cannot be forgotten. By
default, the test sends a sample of them. With CONCLAVE_FULL_SIZE=1, it sends all."""

import contextlib
import os
import pathlib
import queue
import re
import socket
import struct
import unittest
import zlib

import grpc
import h2.connection
import h2.exceptions

import test_main
from conclave_cluster import current_grpc_prefix
from inflated_requests import DISTINCT, NAME, GrpcRequests, KafkaRequests, TooLarge, delimited
from kafka_wire import APIS, ERRORS, KafkaConnection
from manual_cluster import must
from reflection import Reflected
from tls_cluster import TlsCluster
from waiting import wait_until

# docs/operations.md names this limit for one request.
REQUEST_MIB = 300
BUFFER_MIB = 80
CONNECTIONS = 100
# Some requests take minutes, because the broker asks the controller once for each item. The test
# gives up on a request after this time. The nodes must serve others in any case.
PATIENCE_S = 5
SAMPLE = 1 if os.environ.get("CONCLAVE_FULL_SIZE") else 80
# These cases have found faults, so every sample has them.
ALWAYS = [("FetchOffsets", {".topics[].partitions[]": 99_000}),
          ("CreateTopics", {".topics[].configs[]": 55_000, DISTINCT: True}),
          ("AlterUsers", {".changes[].remove[]": 2_000_000})]
PRODUCE, FETCH = "/conclave.v1.ProduceService/Produce", "/conclave.v1.FetchService/Fetch"
# The nodes return free memory at once, so that one request cannot hide in that of another.
os.environ["MALLOC_CONF"] = "dirty_decay_ms:0"


def memory_mib(node, field):
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text(encoding="utf-8")
    return int(re.search(field + r":\s*(\d+)", status).group(1)) // 1024


class MemoryTest(unittest.TestCase):

    def setUp(self):
        self.cluster = cluster = TlsCluster(brokers=1)
        self.addCleanup(cluster.close)
        self.broker = cluster.brokers[0]
        self.broker.settings.update({
            "broker.threads": 2, "grpc.buffer.bytes": BUFFER_MIB << 20,
            "grpc.max.connections": CONNECTIONS, "kafka.max.connections": CONNECTIONS,
            "security.connections.per.second": 10_000})
        cluster.start()
        must("cert", "client", os.path.join(cluster.dir, "nobody"), "--authority",
             cluster.authority, "--user", "nobody")
        cluster.must("topic", "create", NAME.decode(), "--partitions", 20)
        self.contexts = {user: self.context(user) for user in ("admin", "nobody")}
        self.channels = {user: self.enterContext(grpc.secure_channel(
            self.broker.address, self.credentials(user), [("grpc.enable_http_proxy", 0)]))
            for user in self.contexts}
        wait_until(lambda: self.error_of("FindCoordinator", key=NAME) == "NONE" == self.commit(),
                   "the group has an offset")

    def tearDown(self):
        self.cluster.wait_until_healthy()

    def files(self, user):
        return [pathlib.Path(self.cluster.dir, user, name) for name in ("ca.crt", "tls.key", "tls.crt")]

    def credentials(self, user):
        return grpc.ssl_channel_credentials(*(file.read_bytes() for file in self.files(user)))

    def context(self, user):
        context = self.cluster.context()
        _, key, certificate = self.files(user)
        context.load_cert_chain(certificate, key)
        context.set_alpn_protocols(["h2"])
        return context

    def kafka(self, user="admin", source=None):
        connection = KafkaConnection(self.broker.settings["kafka.listener"], self.contexts[user], source)
        # The first request is the login. Until then, the broker accepts only small requests.
        connection.ask("ApiVersions")
        return connection

    def error_of(self, api, source=None, **values):
        with self.kafka(source=source) as connection:
            return ERRORS[dict(connection.ask(api, **values))["error_code"]]

    def commit(self):
        return self.error_of("OffsetCommit", group_id=NAME, name=NAME, committed_metadata="m" * 4000,
                             generation_id_or_member_epoch=-1)

    def metric(self, series):
        return self.cluster.metric(self.broker, series)

    def times_at_limit(self, setting):
        return self.metric(f'conclave_client_limit_reached_total{{setting="{setting}"}}')

    @contextlib.contextmanager
    def within(self, limit_mib):
        """Fails if the block adds more to the memory of any node, even for a moment."""
        for node in self.cluster.nodes:
            # This resets the peak.
            pathlib.Path(f"/proc/{node.process.pid}/clear_refs").write_text("5", encoding="utf-8")
        before = {node: memory_mib(node, "VmRSS") for node in self.cluster.nodes}
        yield
        added = {node.role: memory_mib(node, "VmHWM") - before[node] for node in before}
        self.assertLess(max(added.values()), limit_mib, added)

    # --- Single requests

    def assert_serves_others(self):
        """The controller answers the first call, and all shards of the broker answer the second."""
        def is_answered(method):
            call = self.channels["admin"].unary_unary(f"/conclave.v1.{method}")
            return call.future(b"", timeout=30).exception() is None

        for method in ("AdminService/DescribeCluster", "GroupService/ListGroups"):
            wait_until(lambda it=method: is_answered(it), f"{method} is answered", timeout=30)

    def inflate(self, kinds, send):
        self.has_given_up = False
        # The topic and the group should exist for as long as possible.
        for requests in sorted(kinds, key=lambda it: (it.name.startswith("Delete"), it.name)):
            for case in requests.cases():
                is_sampled = zlib.crc32(f"{requests.name} {case}".encode()) % SAMPLE == 0
                if not is_sampled and (requests.name, case) not in ALWAYS:
                    continue
                try:
                    body = requests.encode(case)
                except TooLarge:
                    continue
                for user in self.contexts:
                    with self.subTest(requests.name, case=case, user=user), self.within(REQUEST_MIB):
                        send(user, requests, body)
                        self.assert_serves_others()
                    self.assertEqual([node.process.poll() for node in self.cluster.nodes], [None, None])
                    if self.has_given_up:
                        self.restart_broker()
        self.assertEqual(self.times_at_limit("request.memory.bytes"), 0, "some requests did not run")

    def restart_broker(self):
        """Ends an unfinished request, for whose memory the broker would refuse the next ones."""
        self.has_given_up = False
        self.broker.kill()
        self.broker.start()
        self.assert_serves_others()
        self.cluster.wait_until_healthy()

    def test_inflated_kafka_requests(self):
        def send(user, requests, body):
            with self.kafka(user) as connection:
                try:
                    connection.exchange(requests.api, requests.version, body, PATIENCE_S)
                except OSError as error:
                    self.has_given_up = isinstance(error, TimeoutError)

        # Versions with the same lists and strings need only one test.
        kinds = [KafkaRequests(api, version) for api in APIS.values() for version in api.versions]
        oldest = {(it.api.name, str(it.cases())): it for it in reversed(kinds)}
        self.inflate(oldest.values(), send)

    def test_inflated_grpc_requests(self):
        def send(user, requests, body):
            # The stream stays open, because a member that ends its side gets no answer.
            messages = queue.SimpleQueue()
            messages.put(body)
            call = self.channels[user].stream_stream(requests.path)(iter(messages.get, None), PATIENCE_S)
            with contextlib.suppress(grpc.RpcError):
                next(call, None)
            call.cancel()
            messages.put(None)

        def is_for_users(method):
            # The only option is `access`. Its tag and its length have four bytes.
            rule = server.message_class("conclave.v1.AccessRule").FromString(
                method.GetOptions().SerializeToString()[4:])
            return rule.callers == rule.USERS

        server = Reflected(self.broker.address, self.credentials("admin"))
        self.addCleanup(server.close)
        self.inflate(map(GrpcRequests, filter(is_for_users, server.methods())), send)

    # --- Many requests

    def http2(self, user, source=None):
        host, port = self.broker.address.split(":")
        plain = socket.create_connection((host, int(port)), 30, source and (source, 0))
        connection = self.enterContext(self.contexts[user].wrap_socket(plain, server_hostname=host))
        client = h2.connection.H2Connection()
        client.initiate_connection()
        connection.sendall(client.data_to_send())
        self.receive(connection, client)
        return connection, client

    @staticmethod
    def receive(connection, client):
        if not (received := connection.recv(65536)):
            raise ConnectionResetError()
        client.receive_data(received)
        connection.sendall(client.data_to_send())

    def start_call(self, connection, client, path, announced_bytes, data):
        stream = client.get_next_available_stream_id()
        client.send_headers(stream, [
            (":method", "POST"), (":scheme", "https"), (":path", path), (":authority", "broker"),
            ("content-type", "application/grpc"), ("te", "trailers")])
        unsent = memoryview(struct.pack(">BI", 0, announced_bytes) + data)
        while unsent:
            size = min(client.local_flow_control_window(stream), client.max_outbound_frame_size)
            if size <= 0:
                self.receive(connection, client)
                continue
            client.send_data(stream, bytes(unsent[:size]))
            connection.sendall(client.data_to_send())
            unsent = unsent[size:]

    def test_the_buffers_of_grpc_are_limited(self):
        produce = self.channels["admin"].unary_unary(PRODUCE)
        for codec in (grpc.Compression.Gzip, grpc.Compression.Deflate):
            with self.within(20), self.assertRaisesRegex(grpc.RpcError, "gRPC's compression"):
                produce(bytes(60 << 20), compression=codec)

        record = delimited(1, NAME) + delimited(5, delimited(2, bytes(900_000)))
        produce(delimited(4, record))
        fetch = delimited(1, delimited(1, NAME))
        attacks = {"a huge message": ("nobody", 1, PRODUCE, 2**31, bytes(200 << 20)),
                   "unfinished messages": ("nobody", 100, PRODUCE, 4 << 20, bytes(3 << 20)),
                   "unread responses": ("admin", 300, FETCH, len(fetch), fetch)}
        for name, (user, calls, *call) in attacks.items():
            with self.subTest(name), self.within(2 * BUFFER_MIB):
                number = self.times_at_limit("grpc.buffer.bytes") + 1
                connection, client = self.http2(user, "127.0.0.9")
                with contextlib.suppress(OSError, h2.exceptions.ProtocolError):
                    for _ in range(calls):
                        self.start_call(connection, client, *call)
                # A current gRPC ends a stream as soon as it announces a message that is too large.
                if name != "a huge message" or client.open_outbound_streams or not current_grpc_prefix():
                    wait_until(lambda it=number: self.times_at_limit("grpc.buffer.bytes") == it,
                               "the broker closes the connection")
                wait_until(lambda: self.metric("conclave_grpc_buffer_bytes") < 1 << 20,
                           "the memory is free")

    def test_one_user_cannot_take_all_memory_for_requests(self):
        fetch = self.channels["admin"].unary_stream(FETCH + "Stream")
        # The client's rack makes the request heavy, but cheap to answer.
        request = delimited(1, delimited(1, NAME)) + delimited(7, b"r" * (8 << 20))
        streams = []
        with self.assertRaisesRegex(grpc.RpcError, "request.memory.bytes"):
            while len(streams) < 8:
                streams.append(fetch(request))
                next(streams[-1])
        self.channels["nobody"].unary_unary(FETCH)(request)
        self.assertEqual(self.commit(), "NONE")
        for stream in streams:
            stream.cancel()
        wait_until(lambda: self.metric("conclave_request_memory_bytes") < 1 << 20, "the memory is free")

    def test_one_host_cannot_take_all_memory_for_groups(self):
        def join(group, source):
            return self.error_of(
                "JoinGroup", source, version=2, group_id=group, session_timeout_ms=600_000,
                rebalance_timeout_ms=600_000, protocol_type="consumer", name="range",
                metadata=bytes(7 << 20))

        with self.within(500):
            refused = next(group for group in "abcdefghijkl"
                           if join(group, "127.0.0.9") == "COORDINATOR_NOT_AVAILABLE")
        self.assertEqual(join(refused, "127.0.0.10"), "NONE")

    def test_one_host_cannot_take_all_connections(self):
        def kafka(source):
            self.enterContext(self.kafka("nobody", source))

        def native(source):
            connection, client = self.http2("nobody", source)
            # A call is the login, without which the broker would soon close the connection.
            self.start_call(connection, client, FETCH, 1, b"")

        for connect in (kafka, native):
            with self.assertRaises(OSError):
                for _ in range(CONNECTIONS):
                    connect("127.0.0.9")
            connect("127.0.0.10")
        self.assertEqual(self.times_at_limit("grpc.max.connections"), 1)


if __name__ == "__main__":
    test_main.main(__name__)

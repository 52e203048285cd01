"""Attacks the memory and the connections of nodes after the login (docs/decisions/0061).

The requests come from the definitions of both protocols, so a new field or method cannot be
forgotten. By default, the test sends a sample of the large requests, and short floods. With
CONCLAVE_FULL_SIZE=1, it sends all of them, and long floods."""

import contextlib
import itertools
import os
import pathlib
import queue
import re
import select
import socket
import struct
import unittest
import zlib

import grpc
import h2.connection
import h2.events
import h2.exceptions

import test_main
from conclave_cluster import current_grpc_prefix
from inflated_requests import DISTINCT, NAME, NEW_NAME, GrpcRequests, KafkaRequests, TooLarge, delimited, varint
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
FULL_SIZE = bool(os.environ.get("CONCLAVE_FULL_SIZE"))
SAMPLE = 1 if FULL_SIZE else 80
# The connections of a flood, and the requests on each.
GRPC_FLOOD = (12, 300) if FULL_SIZE else (3, 50)
KAFKA_FLOOD = (70, 100) if FULL_SIZE else (12, 5)
# All floods of a test together may add this much to a node.
FLOOD_MIB = 600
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


class AttackedCluster(unittest.TestCase):
    """The user "nobody" has no permission."""

    SETTINGS = {}
    USERS = ("nobody",)

    def setUp(self):
        self.cluster = cluster = TlsCluster(brokers=1)
        self.addCleanup(cluster.close)
        self.broker = cluster.brokers[0]
        self.broker.settings.update({
            "broker.threads": 2, "grpc.buffer.bytes": BUFFER_MIB << 20,
            "grpc.max.connections": CONNECTIONS, "kafka.max.connections": CONNECTIONS,
            "security.connections.per.second": 10_000, **self.SETTINGS})
        cluster.start()
        for user in self.USERS:
            must("cert", "client", os.path.join(cluster.dir, user), "--authority",
                 cluster.authority, "--user", user)
        cluster.json("topic", "create", NAME.decode(), "--partitions", 20)
        self.contexts = {user: self.context(user) for user in ("admin", *self.USERS)}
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

    def error_of(self, api, user="admin", source=None, **values):
        with self.kafka(user, source) as connection:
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

    def assert_serves_others(self):
        """The controller answers the first call, and all shards of the broker answer the second."""
        def is_answered(method):
            call = self.channels["admin"].unary_unary(f"/conclave.v1.{method}")
            return call.future(b"", timeout=30).exception() is None

        for method in ("AdminService/DescribeCluster", "GroupService/ListGroups"):
            wait_until(lambda it=method: is_answered(it), f"{method} is answered", timeout=30)

    def grpc_requests(self):
        def is_for_users(method):
            # The only option is `access`. Its tag and its length have four bytes.
            rule = server.message_class("conclave.v1.AccessRule").FromString(
                method.GetOptions().SerializeToString()[4:])
            return rule.callers == rule.USERS

        server = Reflected(self.broker.address, self.credentials("admin"))
        self.addCleanup(server.close)
        return [GrpcRequests(method) for method in server.methods() if is_for_users(method)]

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
        events = client.receive_data(received)
        connection.sendall(client.data_to_send())
        return events

    def start_call(self, connection, client, path, announced_bytes, data):
        stream = client.get_next_available_stream_id()
        client.send_headers(stream, [
            (":method", "POST"), (":scheme", "https"), (":path", path), (":authority", "broker"),
            ("content-type", "application/grpc"), ("te", "trailers")])
        unsent = memoryview(struct.pack(">BI", 0, announced_bytes) + data)
        while unsent:
            size = min(client.local_flow_control_window(stream), client.max_outbound_frame_size)
            if size <= 0:
                # The server grants no further bytes for a stream that it has ended.
                if client.streams[stream].closed:
                    raise h2.exceptions.StreamClosedError(stream)
                self.receive(connection, client)
                continue
            client.send_data(stream, bytes(unsent[:size]))
            connection.sendall(client.data_to_send())
            unsent = unsent[size:]


class MemoryTest(AttackedCluster):

    # --- Single requests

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

        self.inflate(self.grpc_requests(), send)

    # --- Many requests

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

    def test_one_host_cannot_take_all_connections(self):
        def kafka(source):
            self.enterContext(self.kafka("nobody", source))

        def native(source):
            # The broker closes a connection that leaves a ping unanswered for five seconds.
            for connection in select.select(clients, [], [], 0)[0]:
                self.receive(connection, clients[connection])
            connection, client = self.http2("nobody", source)
            # A call is the login, without which the broker would soon close the connection.
            self.start_call(connection, client, FETCH, 1, b"")
            clients[connection] = client

        clients = {}
        for connect in (kafka, native):
            with self.assertRaises(OSError):
                for _ in range(CONNECTIONS):
                    connect("127.0.0.9")
            connect("127.0.0.10")
        self.assertEqual(self.times_at_limit("grpc.max.connections"), 1)


class HostileUserTest(AttackedCluster):
    """The user "app" has the permissions of an application and of a monitor. The administrator stands
    for all other users, because it has no privilege in any budget."""

    SETTINGS = {"request.memory.bytes": 160 << 20, "coordinator.stored.bytes": 4 << 20,
                "coordinator.active.bytes": 128 << 20, "group.initial.rebalance.delay.ms": 0}
    USERS = ("app",)

    def setUp(self):
        super().setUp()
        allow = ("acl", "add", "--user", "app", "--operation")
        self.cluster.json(*allow, "all", "--group-prefix", "n", "--transactional-id-prefix", "n")
        for operation in ("read", "write", "describe-configs"):
            self.cluster.json(*allow, operation, "--topic", NAME.decode())
        self.cluster.json(*allow, "describe", "--cluster")
        self.names = (b"n%07d" % number for number in itertools.count(1))
        wait_until(lambda: self.store_id("app") == "NONE" == self.store_offset("app"), "the user can work")
        self.cluster.wait_until_healthy()

    def store_offset(self, user, group=None):
        return self.error_of("OffsetCommit", user, group_id=group or next(self.names), name=NAME,
                             committed_metadata="m" * 4000, generation_id_or_member_epoch=-1)

    def store_id(self, user, name=None):
        return self.error_of("InitProducerId", user, transaction_timeout_ms=1000,
                             transactional_id=(name or next(self.names)) * 400)

    @staticmethod
    def join(connection, group, metadata, version=2):
        return dict(connection.ask(
            "JoinGroup", version=version, group_id=group, session_timeout_ms=1_800_000,
            rebalance_timeout_ms=1_800_000, protocol_type="other", name="p", metadata=metadata))

    def assert_others_can_start(self):
        self.assertEqual([node.process.poll() for node in self.cluster.nodes], [None, None])
        self.assert_serves_others()
        group = next(self.names)
        wait_until(lambda: self.store_offset("admin", group) == "NONE", "another user starts a group")
        self.error_of("DeleteGroups", groups_names=[group])

    # --- Every method, repeated and on many connections

    def flood(self, kinds, send):
        """`send` gets an endless supply of requests. It registers its connections in a stack."""
        with self.kafka("app") as connection:
            # Now a small request can have a large response.
            joined = self.join(connection, NAME, bytes(7 << 20))
            synced = connection.ask("SyncGroup", group_id=NAME, generation_id=joined["generation_id"],
                                    member_id=joined["member_id"], assignment=bytes(1 << 20))
            self.assertEqual(ERRORS[dict(synced)["error_code"]], "NONE")
        self.channels["admin"].unary_unary(PRODUCE)(
            delimited(4, delimited(1, NAME) + delimited(5, delimited(2, bytes(900_000)))))
        before = {node: memory_mib(node, "VmRSS") for node in self.cluster.nodes}
        for requests in sorted(kinds, key=lambda it: (it.name.startswith("Delete"), it.name)):
            for body in dict.fromkeys(requests.encode(case) for case in ({}, {NEW_NAME: True})):
                with contextlib.ExitStack() as connections:
                    send(requests, (body.replace(NEW_NAME.encode(), name) for name in self.names), connections)
                    with self.subTest(requests.name):
                        self.assert_others_can_start()
                for node, mib in before.items():
                    self.assertLess(memory_mib(node, "VmHWM") - mib, FLOOD_MIB, (requests.name, node.role))
        self.assertEqual(self.metric("conclave_broker_active"), 1)

    def test_floods_of_grpc_calls(self):
        def send(requests, bodies, connections):
            count, calls = GRPC_FLOOD
            clients = [self.http2("app", "127.0.0.9") for _ in range(count)]
            for connection, client in clients:
                connections.callback(connection.close)
                with contextlib.suppress(OSError, h2.exceptions.ProtocolError):
                    for body in itertools.islice(bodies, calls):
                        self.start_call(connection, client, requests.path, len(body), body)
            # The client grants no window, so large responses stay at the broker. Some calls wait for
            # other members, or for a further message.
            for connection, client in clients:
                connection.settimeout(1)
                last = client.highest_outbound_stream_id
                with contextlib.suppress(OSError, h2.exceptions.ProtocolError):
                    while not any(isinstance(event, h2.events.ResponseReceived) and event.stream_id == last
                                  for event in self.receive(connection, client)):
                        pass

        self.flood(self.grpc_requests(), send)

    def test_floods_of_kafka_requests(self):
        def send(requests, bodies, connections):
            count, calls = KAFKA_FLOOD
            clients = [connections.enter_context(self.kafka("app", "127.0.0.9")) for _ in range(count)]
            for client in clients:
                with contextlib.suppress(OSError):
                    for body in itertools.islice(bodies, calls):
                        client.send(requests.api, requests.version, body)
            for client in clients:
                if not client.has_response(PATIENCE_S):
                    break

        self.flood([KafkaRequests(api, version) for api in APIS.values()
                    for version in {api.versions[0], api.versions[-1 if FULL_SIZE else 0]}], send)

    # --- State that stays

    def check_stored_share(self, store):
        first = next(self.names)
        self.assertEqual(store("app", first), "NONE")
        self.assertIn("POLICY_VIOLATION", (store("app") for _ in range(300)))
        # The state is beyond the new limit. It must load all the same, and keep its owner.
        self.broker.kill()
        self.broker.settings["coordinator.stored.bytes"] = 1 << 20
        self.broker.start()
        wait_until(lambda: self.metric('conclave_coordinator_memory_bytes{setting="coordinator.stored.bytes"}')
                   > 2_000_000, "the state is loaded")
        [finding] = self.cluster.wait_until_healthy()["findings"]
        self.assertEqual(finding["problem"], "coordinator_memory")
        self.assertIn("User:app", finding["what"])
        wait_until(lambda: store("app") == "POLICY_VIOLATION", "the user still has no room")
        wait_until(lambda: store("app", first) == "NONE", "what exists keeps working")
        wait_until(lambda: store("admin") == "NONE", "another user has room")

    def test_one_user_cannot_take_all_memory_for_offsets(self):
        self.check_stored_share(self.store_offset)

    def test_one_user_cannot_take_all_memory_for_transactional_ids(self):
        self.check_stored_share(self.store_id)

    def new_producer(self, name):
        """Returns the fields with which a gRPC request names a new transactional producer of "app"."""
        def is_created():
            with self.kafka("app") as connection:
                producer.update(connection.ask(
                    "InitProducerId", transactional_id=name, transaction_timeout_ms=600_000,
                    producer_id=-1, producer_epoch=-1))
            return ERRORS[producer["error_code"]] == "NONE"

        producer = {}
        wait_until(is_created, "the transactional id has no unfinished transaction", timeout=120)
        return (delimited(1, name) + b"\x10" + varint(producer["producer_id"])
                + b"\x18" + varint(producer["producer_epoch"]))

    def transaction_call(self, method):
        return self.channels["app"].unary_unary(f"/conclave.v1.TransactionService/{method}")

    def test_the_markers_of_many_transactions_need_little_memory(self):
        names = list(itertools.islice(self.names, 200))
        producers = [self.new_producer(name) for name in names]
        groups = b"".join(delimited(5, b"n%d" % number) for number in range(100))
        for producer in producers:
            self.transaction_call("AddToTransaction")(producer + groups, timeout=30)
        with self.within(100):
            for abort in [self.transaction_call("EndTransaction").future(it, timeout=60) for it in producers]:
                abort.result()
            self.assert_serves_others()
            for name in names:
                self.new_producer(name)

    def test_the_produce_quota_limits_empty_transactions(self):
        def is_refused():
            add = self.transaction_call("AddToTransaction")
            error = add.future(self.new_producer(next(self.names)) + partitions, timeout=30).exception()
            return error is not None and "produce quota" in error.details()

        partitions = b"".join(delimited(4, delimited(1, NAME) + b"\x18" + varint(i)) for i in range(20))
        self.cluster.json("quota", "set", "--user", "app", "--produce", "1KiB")
        wait_until(is_refused, "the markers exceed the quota")

    def test_one_user_cannot_take_all_memory_for_members(self):
        def join(user, source, size):
            with self.kafka(user, source) as connection:
                return ERRORS[self.join(connection, next(self.names), bytes(size))["error_code"]]

        with self.within(200):
            self.assertIn("COORDINATOR_NOT_AVAILABLE", (join("app", f"127.0.0.{9 + i}", 7 << 20) for i in range(4)))
        self.assertEqual(join("admin", "127.0.0.9", 7 << 20), "NONE")

    def test_members_that_never_use_their_ids_count(self):
        self.cluster.json("config", "set", f"coordinator.active.bytes={1 << 20}")
        with self.kafka("app") as connection:
            codes = (self.join(connection, b"n%d" % (i // 500), b"", version=4)["error_code"] for i in range(20_000))
            self.assertIn("COORDINATOR_NOT_AVAILABLE", map(ERRORS.get, codes))

    def test_one_user_cannot_take_all_memory_for_sessions(self):
        def open_session(user):
            connection = self.enterContext(self.kafka(user))
            response = connection.exchange(fetch.api, fetch.version, body)
            return len(response.read()) > 1000

        fetch = KafkaRequests(APIS["Fetch"], 7)
        body = fetch.encode({".topics[]": 20_000, ".forgotten_topics_data[]": 0, DISTINCT: True})
        for _ in range(6):
            with contextlib.suppress(OSError):
                open_session("app")
        refusals = self.times_at_limit("request.memory.bytes")
        self.assertGreater(refusals, 0)
        self.assertTrue(open_session("admin"))
        self.assertEqual(self.times_at_limit("request.memory.bytes"), refusals)

    def test_a_long_error_reaches_its_client_and_ends_nothing(self):
        with self.assertRaisesRegex(grpc.RpcError, "bytes left out"):
            self.channels["admin"].unary_unary("/conclave.v1.LinkService/GetLinks")(
                delimited(2, "\u00e4".encode() * 20_000), timeout=30)
        self.assert_others_can_start()


if __name__ == "__main__":
    test_main.main(__name__)

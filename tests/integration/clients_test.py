"""Checks 'conclave client list', 'conclave client list --watch', and the quotas for requests and connections."""

import contextlib
import json
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, Producer, TopicPartition

import test_main
from conclave_cluster import Cluster
from kafka_wire import KafkaConnection
from waiting import wait_until


@contextlib.contextmanager
def repeating(step):
    """Calls `step` again and again on another thread. An exception in it fails the test."""
    stop = threading.Event()

    def loop():
        while not stop.is_set():
            step()

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(loop)
        try:
            yield
        finally:
            stop.set()
            running.result()


def waste_of(client):
    return {waste["kind"] for waste in client["waste"]}


class ClientsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(controllers=1, brokers=2, shards=2))
        cls.bootstrap = cls.cluster.description["kafka_bootstrap"]
        cls.cluster.must("topic", "create", "orders", "--partitions", 4)

    def connect(self, client_id, source=None):
        return KafkaConnection(self.bootstrap.split(",")[0], None, source, client_id)

    def producer(self, client_id):
        return Producer({"bootstrap.servers": self.bootstrap, "client.id": client_id, "linger.ms": 0})

    def send(self, producer, value, topic="orders", **options):
        producer.produce(topic, value, **options)
        self.assertEqual(producer.flush(60), 0)

    def client(self, client_id):
        clients = self.cluster.json("client", "list", "--client-id", client_id)["clients"]
        return clients[0] if clients else {"waste": []}

    def set_quota(self, entity, *limits):
        self.cluster.must("quota", "set", *entity, *limits)
        self.addCleanup(self.cluster.must, "quota", "remove", *entity)

    def test_among_200_clients_the_busy_one_is_at_the_top_within_10_seconds(self):
        quiet = [self.enterContext(self.connect(f"quiet-{number}")) for number in range(199)]

        def ask_with_all():
            for connection in quiet:
                connection.ask("Metadata", version=1, name="orders")

        def top():
            return json.loads(self.cluster.must("top", "--count", 1, "--output", "json"))["clients"][0]

        ask_with_all()
        busy = self.producer("busy")
        with repeating(ask_with_all), repeating(lambda: self.send(busy, b"x" * 500_000)):
            wait_until(lambda: top()["client_id"] == "busy", "the busy client is at the top", timeout=10)
            screen = self.cluster.must("top", "--count", 1)
        self.assertRegex(screen.splitlines()[3], r"^\d+% +ANONYMOUS +busy +127\.\S+ .* orders$")
        self.assertRegex(self.client("busy")["library"], r"^confluent-kafka-python/\d")
        listed = [client["client_id"] for client in self.cluster.json("client", "list")["clients"]]
        self.assertEqual(sum(name.startswith("quiet-") for name in listed), 199)

    def test_records_count_once_on_all_shards_and_brokers(self):
        self.cluster.must("topic", "create", "exact", "--partitions", 4)
        producer = self.producer("writer")
        for partition in range(4):
            self.send(producer, b"x" * 1000, "exact", partition=partition)
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "client.id": "reader", "group.id": "g"})
        self.addCleanup(consumer.close)
        consumer.assign([TopicPartition("exact", partition, 0) for partition in range(4)])
        self.assertEqual(len(consumer.consume(4, 60)), 4)
        writer, reader = self.client("writer"), self.client("reader")
        self.assertEqual((writer["total"]["produced_records"], writer["brokers"]), (4, [1, 2]))
        self.assertEqual(reader["total"]["fetched_bytes"], writer["total"]["produced_bytes"])
        self.assertEqual([topic["name"] for topic in reader["topics"]], ["exact"])

        def native_records():
            clients = self.cluster.json("client", "list")["clients"]
            return sum(client["total"]["produced_records"] for client in clients if client["protocol"] == "grpc")

        # The commands of all tests count as one client.
        before = native_records()
        self.cluster.must("produce", "exact", stdin="a\nb\nc\n")
        native, = [client for client in self.cluster.json("client", "list", "--topic", "exact")["clients"]
                   if client["protocol"] == "grpc"]
        self.assertRegex(native["library"], r"^conclave-cpp/\d")
        self.assertEqual(native_records() - before, 3)

    def test_short_lived_producers_are_pointed_out(self):
        def start_producer():
            with self.connect("wasteful") as connection:
                connection.ask("InitProducerId")

        with repeating(start_producer):
            wait_until(lambda: {"short-lived-producers", "short-lived-connections"} <= waste_of(self.client("wasteful")),
                       "the waste is found")
            wait_until(lambda: "Create one producer" in self.cluster.must("client", "list"), "the list has advice")

    def test_a_quota_slows_requests_but_not_the_operator(self):
        self.set_quota(["--default-user"], "--requests", 5)
        with self.connect("hasty") as connection:
            def is_throttled():
                for _ in range(10):
                    connection.ask("Metadata", version=1, name="orders")
                return self.client("hasty")["total"]["throttled"] > 0

            wait_until(is_throttled, "the broker applies the quota")
            began = time.monotonic()
            for _ in range(20):
                connection.ask("Metadata", version=1, name="orders")
            self.assertGreater(time.monotonic() - began, 2)
        self.cluster.must("topic", "create", "slowed")
        self.cluster.must("produce", "slowed", stdin="a\nb\n")
        self.assertEqual(self.cluster.must("consume", "slowed", "--from-beginning", "--exit-at-end").split(), ["a", "b"])

    def test_a_quota_refuses_the_connections_of_one_address(self):
        self.set_quota(["--ip", "127.9.9.9"], "--connections", 1)

        def refusals(source):
            with contextlib.ExitStack() as stack:
                count = 0
                for connection in [stack.enter_context(self.connect("storm", source)) for _ in range(10)]:
                    try:
                        connection.ask("ApiVersions")
                    except OSError:
                        count += 1
                return count

        wait_until(lambda: refusals("127.9.9.9") > 0, "the broker applies the quota")
        self.assertEqual(refusals("127.9.9.8"), 0)


class SecuredClientsTest(unittest.TestCase):
    def test_a_user_sees_only_the_topics_that_it_may_describe(self):
        with Cluster(controllers=1, brokers=1, secure=True, shards=None) as cluster:
            shop = cluster.add_user("shop", "--producer", "--topic", "secret", "--topic", "public")
            viewer = cluster.add_user("viewer", "--operation", "describe", "--cluster", "--topic", "public")
            for topic in ("secret", "public"):
                cluster.must("topic", "create", topic)
                cluster.must("--client-config", shop, "produce", topic, stdin="a\n")

            def topics(*options):
                client, = cluster.json(*options, "client", "list", "--user", "shop")["clients"]
                return {topic["name"] for topic in client["topics"]}

            self.assertEqual(topics(), {"secret", "public"})
            self.assertEqual(topics("--client-config", viewer), {"public"})
            self.assertIn("CLUSTER_AUTHORIZATION_FAILED", cluster.cli("--client-config", shop, "top").stderr)


if __name__ == "__main__":
    test_main.main(__name__)

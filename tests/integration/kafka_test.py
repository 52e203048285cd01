"""Drives real clusters with Debian's Kafka clients: kcat and confluent-kafka."""

import json
import socket
import subprocess
import unittest

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster, run
from loopback import new_host
from waiting import wait_until


class KafkaCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(controllers=1))
        cls.bootstrap = cls.cluster.description["kafka_bootstrap"]

    def kcat(self, *arguments, text="", bootstrap=None):
        result = subprocess.run(["kcat", "-b", bootstrap or self.bootstrap, "-q", *arguments],
                                input=text, text=True, capture_output=True,
                                timeout=COMMAND_TIMEOUT_S, check=False)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def consumer(self, group):
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "group.id": group,
                             "auto.offset.reset": "earliest", "enable.auto.commit": False,
                             "heartbeat.interval.ms": 200})
        self.addCleanup(consumer.close)
        return consumer

    def read_natively(self, topic):
        return self.cluster.must("consume", topic, "--from-beginning", "--exit-at-end").split()

    def log_of(self, name):
        with open(self.cluster.node(name)["log_file"], encoding="utf-8") as file:
            return file.read()


class KafkaClientsTest(KafkaCase):
    def test_both_protocols_see_the_same_records(self):
        self.cluster.must("topic", "create", "both")
        lines = []
        for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
            lines += [codec + "x" * 200] * 3
            self.kcat("-P", "-t", "both", "-z", codec, text="\n".join(lines[-3:]) + "\n")
        subprocess.run([CONCLAVE, "--bootstrap", self.cluster.bootstrap, "produce", "both"],
                       input=b"native\n", check=True, capture_output=True, timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(self.read_natively("both"), lines + ["native"])
        self.assertEqual(self.kcat("-C", "-t", "both", "-e").split(), lines + ["native"])

    def test_a_topic_is_created_on_first_use_only_for_kafka_clients(self):
        self.assertEqual(self.cluster.cli("consume", "first-use", "--exit-at-end").returncode, 1)
        self.kcat("-P", "-t", "first-use", text="a\n")
        self.assertEqual(self.read_natively("first-use"), ["a"])

    def test_records_with_acks_0_are_stored_although_the_client_leaves_at_once(self):
        self.cluster.must("topic", "create", "silent")
        self.kcat("-P", "-t", "silent", text="first\n")
        lines = [str(i) for i in range(20000)]
        self.kcat("-P", "-t", "silent", "-X", "acks=0", "-X", "batch.num.messages=50",
                  text="\n".join(lines) + "\n")
        wait_until(lambda: self.read_natively("silent")[1:] == lines, "all records are stored")

    def test_offsets_by_time(self):
        self.cluster.must("topic", "create", "times", "--config", "retention.ms=-1")
        producer = Producer({"bootstrap.servers": self.bootstrap, "compression.type": "lz4"})
        for timestamp in (1000, 3000, 2000):
            producer.produce("times", b"v" * 100, timestamp=timestamp)
        self.assertEqual(producer.flush(COMMAND_TIMEOUT_S), 0)
        consumer = self.consumer("times")
        found = [consumer.offsets_for_times([TopicPartition("times", 0, timestamp)],
                                            COMMAND_TIMEOUT_S)[0].offset
                 for timestamp in (0, 1001, 3001)]
        self.assertEqual(found, [0, 1, -1])

    def test_administration(self):
        admin = AdminClient({"bootstrap.servers": self.bootstrap})
        topic = NewTopic("managed", 2, 3, config={"retention.ms": "86400000", "preallocate": "true"})
        admin.create_topics([topic])["managed"].result()
        admin.create_partitions([NewPartitions("managed", 3, [[3, 2, 1]])])["managed"].result()
        described = self.cluster.json("topic", "describe", "managed")["topics"][0]
        self.assertEqual(described["partitions"][2]["replicas"], [3, 2, 1])
        resource = ConfigResource("topic", "managed")
        settings = admin.describe_configs([resource])[resource].result()
        self.assertEqual(settings["retention.ms"].value, "86400000")
        self.assertFalse(settings["retention.ms"].is_default)
        self.assertTrue(settings["segment.jitter.ms"].is_default)
        error = admin.create_topics([topic])["managed"].exception().args[0]
        self.assertEqual(error.code(), KafkaError.TOPIC_ALREADY_EXISTS)
        admin.delete_topics(["managed"])["managed"].result()
        self.assertNotIn("managed", self.cluster.topics())

    def test_a_group_shares_partitions_and_its_offsets_outlive_its_protocol(self):
        self.cluster.must("topic", "create", "shared", "--partitions", 4)
        self.kcat("-P", "-t", "shared", "-K:", text="".join(f"{i}:{i}\n" for i in range(40)))
        members = [Consumer({"bootstrap.servers": self.bootstrap, "group.id": "team",
                             "auto.offset.reset": "earliest", "heartbeat.interval.ms": 200})
                   for _ in range(2)]
        values = set()

        def is_shared_and_read():
            for member in members:
                values.update(m.value() for m in member.consume(100, 0.02) if not m.error())
            return len(values) == 40 and [len(m.assignment()) for m in members] == [2, 2]

        for member in members:
            member.subscribe(["shared"])
        wait_until(is_shared_and_read, "two members have two partitions each, and all records")
        described = self.cluster.must("group", "describe", "team")
        self.assertIn("rdkafka", described)
        self.assertRegex(described, ", protocol (classic, generation|KIP-848, epoch) ")
        for member in members:
            member.close()
        self.kcat("-P", "-t", "shared", text="later\n")
        self.assertEqual(
            self.cluster.must("consume", "shared", "--group", "team", "--exit-at-end"), "later\n")

    def test_the_command_recognizes_a_kafka_port(self):
        for command in (("topic", "list"), ("consume", "t")):
            result = self.cluster.cli(*command, "--bootstrap", self.cluster.node("broker-1")["kafka"])
            self.assertEqual(result.returncode, 2, result.stderr)
            self.assertIn("looks like a port for Kafka clients", result.stderr)

    def test_the_log_names_clients_of_other_protocols(self):
        node = self.cluster.node("broker-1")
        for address, first_bytes, expected in (
                (node["kafka"], b"GET / HTTP/1.1\r\n\r\n", "the client uses HTTP"),
                (node["kafka"], b"\x16\x03\x01\x02\x00\x01", "the client uses TLS"),
                (node["kafka"], b"PRI * HTTP/2.0\r\n", "the client uses gRPC"),
                (node["endpoint"], bytes([0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0]),
                 "a Kafka client at")):
            host, port = address.split(":")
            with socket.create_connection((host, int(port))) as connection:
                connection.sendall(first_bytes)
                wait_until(lambda text=expected: text in self.log_of("broker-1"), expected)


class KafkaFailoverTest(KafkaCase):
    def test_an_idempotent_producer_loses_and_repeats_nothing_when_its_leader_is_killed(self):
        self.cluster.must("topic", "create", "t")
        leader = self.cluster.json("topic", "describe", "t")["topics"][0]["partitions"][0]["leader"]
        producer = Producer({"bootstrap.servers": self.bootstrap, "enable.idempotence": True,
                             "batch.num.messages": 10, "log_level": 0})
        results = []
        for i in range(20000):
            producer.produce("t", str(i), on_delivery=lambda error, _: results.append(error))
        wait_until(lambda: producer.poll(0) or results, "the first acknowledgement")
        self.cluster.kill(f"broker-{leader}")
        self.assertEqual(producer.flush(COMMAND_TIMEOUT_S), 0)
        self.assertEqual(set(results), {None})
        self.assertEqual(self.kcat("-C", "-t", "t", "-e").split(), [str(i) for i in range(20000)])


class ListenersTest(KafkaCase):
    def add_listeners(self, name, host):
        number = int(name[-1])
        self.cluster.kill(name, signal="TERM")
        self.cluster.configure(
            name, "kafka.listener =",
            f'listeners = "far=kafka://{host}:{2000 + number}, far-grpc=grpc://{host}:{3000 + number}"'
            "\nkafka.listener =")
        self.cluster.restart(name)

    def test_clients_are_told_the_addresses_of_their_listener(self):
        host = new_host()
        self.add_listeners("broker-1", host)
        self.assertIn('the listener "far" cannot use broker 2',
                      self.cluster.cli("cluster", "health").stdout)
        self.add_listeners("broker-2", host)
        self.add_listeners("broker-3", host)
        self.cluster.must("cluster", "health", "--wait")

        def told():
            listed = json.loads(self.kcat("-L", "-J", bootstrap=f"{host}:2001"))["brokers"]
            return sorted(broker["name"] for broker in listed)
        wait_until(lambda: told() == [f"{host}:{2000 + i}" for i in (1, 2, 3)], "three addresses")
        listed = run(CONCLAVE, "--bootstrap", f"{host}:3001", "broker", "list", "--output", "json")
        self.assertEqual([broker["endpoint"] for broker in json.loads(listed.stdout)["brokers"]],
                         [f"{host}:{3000 + i}" for i in (1, 2, 3)])
        self.assertNotIn(host, self.kcat("-L"))


if __name__ == "__main__":
    test_main.main(__name__)

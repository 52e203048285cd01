"""Tests that clients with one bootstrap address leave a broker that is silent or cut off."""

import concurrent.futures
import os
import signal
import unittest
from unittest import mock

import grpc
import installed_package  # noqa: F401  (makes the following modules importable)
import test_main
from cluster_case import TIMEOUT_S, ClusterCase
from waiting import pause, wait_until

from conclave import Admin, Consumer, GroupConsumer, Producer, TopicPartition
from conclave._base import messages


class SilentBrokerTest(ClusterCase):

    def test_all_clients_continue_at_other_brokers(self):
        topic = self.create(3)
        self.admin.set_offsets(topic, {TopicPartition(topic, p): 0 for p in range(3)})
        node = self.cluster.node(f"broker-{self.admin.describe_group(topic).coordinator}")
        address = node["endpoint"]
        with (Producer(address) as producer, Admin(address, timeout=TIMEOUT_S) as admin,
              Consumer(address, [topic], start="earliest") as consumer,
              GroupConsumer(address, topic, [topic], session_timeout=300,
                            commit_timeout=TIMEOUT_S) as member):
            def exchange(offset):
                results = [producer.send(topic, b"v", partition=p) for p in range(3)]
                self.assertEqual([r.result(TIMEOUT_S).offset for r in results], [offset] * 3)
                for reader in (consumer, member):
                    self.assertEqual([r.offset for r in self.read(reader, 3)], [offset] * 3)
                member.commit()
                self.assertEqual(len(admin.describe_topic(topic).partitions), 3)
                self.assertEqual(list(admin.describe_group(topic).offsets.values()),
                                 [offset + 1] * 3)

            exchange(0)
            self.addCleanup(os.kill, node["pid"], signal.SIGCONT)
            pause(node["pid"])
            exchange(1)

    def test_a_member_returns_no_records_while_its_coordinator_is_silent(self):
        topic, events = self.create(records=2), []
        member = self.enterContext(GroupConsumer(
            self.bootstrap, topic, [topic], reset="earliest", session_timeout=4, auto_commit=False,
            on_event=lambda event: events.append(str(event.error))))
        self.assertEqual(len(member.poll(TIMEOUT_S, 1)), 1)
        pids = [self.cluster.node(f"broker-{number}")["pid"] for number in (1, 2, 3)]
        try:
            for pid in pids:
                pause(pid)
            wait_until(lambda: any("returns no records" in it for it in events), "it has stopped")
            self.assertEqual(member.poll(0.1), [])
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)
        self.assertNotEqual(member.poll(TIMEOUT_S), [])

    def test_a_missing_partition_does_not_look_like_an_empty_one(self):
        topic = self.create()
        events = []
        with (mock.patch("conclave._read.reader._SILENCE", 0.1),
              Consumer(self.bootstrap, [(topic, 1)], on_event=events.append)):
            wait_until(lambda: events, "the consumer reports the partition")
        self.assertIn(f"{topic}-1 does not exist", events[0].error.message)


class ScriptedBroker:
    """A gRPC server with the metadata of a broker in a state that the test chooses. The offset that
    it returns for a partition is its own id."""

    def __init__(self, test, number, brokers):
        self.index, self.leader, self.epoch = 1, 1, 1
        self.leads = True
        self.questions = 0
        self._number, self._brokers = number, brokers
        self._server = grpc.server(concurrent.futures.ThreadPoolExecutor(2))
        self._serve("MetadataService", "GetMetadata", self._metadata)
        self._serve("FetchService", "ListOffsets", self._offsets)
        self.endpoint = f"127.0.0.1:{self._server.add_insecure_port('127.0.0.1:0')}"
        self._server.start()
        test.addCleanup(self._server.stop, None)

    def _serve(self, service, name, answer):
        method = messages.method(service, name)
        handler = grpc.unary_unary_rpc_method_handler(
            lambda *_: method.response(**answer()), method.request.FromString,
            method.response.SerializeToString)
        self._server.add_generic_rpc_handlers(
            [grpc.method_handlers_generic_handler(f"conclave.v1.{service}", {name: handler})])

    def _metadata(self):
        self.questions += 1
        return {"cluster_id": b"c" * 16, "metadata_index": self.index,
                "brokers": [{"broker_id": n, "endpoint": b.endpoint}
                            for n, b in self._brokers.items()],
                "topics": [{"name": "t", "topic_id": b"t" * 16, "partitions": [
                    {"leader": self.leader, "leader_epoch": self.epoch}]}]}

    def _offsets(self):
        if self.leads:
            return {"partitions": [{"offset": self._number}]}
        return {"partitions": [{"error": {"code": "NOT_LEADER_OR_FOLLOWER"}}]}


class OutdatedMetadataTest(unittest.TestCase):

    def setUp(self):
        brokers = {}
        brokers.update({number: ScriptedBroker(self, number, brokers) for number in (1, 2)})
        self.old, self.new = brokers.values()
        self.admin = self.enterContext(Admin(self.old.endpoint, timeout=TIMEOUT_S))
        self.assertEqual(self.answering_broker(), 1)
        self.new.index, self.new.leader, self.new.epoch = 2, 2, 2

    def answering_broker(self):
        return self.admin.list_offsets([("t", 0)])["t", 0]

    def test_a_broker_that_names_no_leader_is_left(self):
        self.old.leads, self.old.leader = False, -1
        self.assertEqual(self.answering_broker(), 2)

    def test_a_broker_that_names_the_old_leader_is_left(self):
        self.old.leads = False
        self.assertEqual(self.answering_broker(), 2)

    def test_older_metadata_does_not_replace_newer_metadata(self):
        self.old.leads = False
        self.assertEqual(self.answering_broker(), 2)
        self.old.leads, self.new.leads, self.old.questions = True, False, 0
        with concurrent.futures.ThreadPoolExecutor() as pool:
            answer = pool.submit(self.answering_broker)
            wait_until(lambda: self.old.questions >= 2, "the old broker is asked again")
            self.new.leads = True
            self.assertEqual(answer.result(), 2)


if __name__ == "__main__":
    test_main.main(__name__)

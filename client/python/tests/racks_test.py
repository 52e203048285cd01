"""Tests that consumers read from a replica in their own rack. The brokers are fakes."""

import asyncio
import unittest
from unittest import mock

import installed_package  # noqa: F401  (makes the following modules importable)
import test_main
from waiting import wait_until

from conclave import ConclaveError, Consumer, ErrorCode
from conclave._base import messages
from conclave._base.channels import Channels
from conclave._read import fetcher, reader, replica_choice

LEADER, FOLLOWER = 1, 2


class FakeBrokers:
    """Three brokers with one partition. Each record has the id of the broker that sent it as its
    value. The log always has one more record."""

    def __init__(self):
        self.racks = {1: "a", 2: "b", 3: "c"}
        self.isr = [1, 2, 3]
        self.down = set()
        self.hung = set()
        self.follower_error = ErrorCode.NONE
        self.fetches = []

    async def call(self, endpoint, _method, request, _timeout, _broker=None):
        broker = int(endpoint.rpartition(":")[2])
        if broker in self.down:
            raise ConclaveError(ErrorCode.NETWORK_EXCEPTION, "the fake broker is down")
        if isinstance(request, messages.GetMetadataRequest):
            return self._metadata()
        self.fetches.append((broker, request))
        if broker in self.hung:
            await asyncio.Event().wait()
        return self._fetch(broker, request)

    def _metadata(self):
        partition = {"leader": LEADER, "replicas": [1, 2, 3], "isr": self.isr}
        return messages.GetMetadataResponse(
            cluster_id=b"c", topics=[{"name": "t", "topic_id": b"t", "partitions": [partition]}],
            brokers=[{"broker_id": broker, "endpoint": f"fake:{broker}", "rack": rack}
                     for broker, rack in self.racks.items() if broker not in self.down])

    def _fetch(self, broker, request):
        offset = request.partitions[0].offset
        response = messages.FetchResponse()
        result = response.partitions.add(topic="t", high_watermark=offset + 1)
        if broker != LEADER:
            may_serve = broker in self.isr and request.client_rack == self.racks[broker]
            result.error.code = (self.follower_error if may_serve
                                 else ErrorCode.NOT_LEADER_OR_FOLLOWER)
        if result.error.code == ErrorCode.NONE:
            # A record of this size fills the consumer's buffer, so the consumer cannot read ahead.
            result.records.add(offset=offset, value=b"%d" % broker,
                               key=bytes(fetcher.PARTITION_BYTES))
            result.next_offset = offset + 1
        return response


class ConsumerTest(unittest.TestCase):

    def setUp(self):
        self.brokers = FakeBrokers()
        self.enterContext(mock.patch.object(Channels, "call", self.brokers.call))
        self.enterContext(mock.patch.multiple(replica_choice, _FIRST_PAUSE=0.2, _LONGEST_PAUSE=0.2))
        self.enterContext(mock.patch.object(reader, "_FOLLOWER_REFRESH", 0.05))
        self.events = []
        self.sources = []

    def start(self, rack="b"):
        self.consumer = self.enterContext(
            Consumer("fake:1", ["t"], start=0, rack=rack, on_event=self.events.append))

    def wait_for_record_from(self, broker):
        def arrives():
            records = self.consumer.poll(timeout=0.1)
            for record in records:
                self.assertEqual(record.offset, len(self.sources))
                self.sources.append(int(record.value))
            return records and self.sources[-1] == broker

        wait_until(arrives, f"broker {broker} serves the consumer")
        self.assertEqual(self.events, [])

    def test_the_first_fetch_goes_to_the_follower(self):
        self.start()
        self.wait_for_record_from(FOLLOWER)
        self.assertEqual({(broker, request.client_rack, request.accepts_redirect)
                          for broker, request in self.brokers.fetches}, {(FOLLOWER, "b", False)})

    def test_reads_from_the_leader_unless_a_follower_saves_traffic(self):
        self.brokers.racks = {1: "a", 2: "a", 3: ""}
        for rack in ("a", "elsewhere", ""):
            self.sources.clear()
            self.start(rack)
            self.wait_for_record_from(LEADER)
        self.assertEqual({broker for broker, _ in self.brokers.fetches}, {LEADER})

    def test_reads_from_the_leader_while_the_follower_is_down(self):
        self.start()
        self.wait_for_record_from(FOLLOWER)
        self.brokers.down = {FOLLOWER}
        self.wait_for_record_from(LEADER)
        self.brokers.down = set()
        self.wait_for_record_from(FOLLOWER)

    def test_reads_from_the_leader_while_the_follower_is_out_of_sync(self):
        self.brokers.isr = [1, 3]
        self.start()
        self.wait_for_record_from(LEADER)
        self.brokers.isr = [1, 2, 3]
        self.wait_for_record_from(FOLLOWER)
        self.brokers.isr = [1, 3]
        self.wait_for_record_from(LEADER)

    def test_no_error_of_a_follower_reaches_the_program(self):
        self.start()
        for code in (ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.OFFSET_OUT_OF_RANGE,
                     ErrorCode.STORAGE_ERROR, ErrorCode.TOPIC_AUTHORIZATION_FAILED):
            self.wait_for_record_from(FOLLOWER)
            self.brokers.follower_error = code
            self.wait_for_record_from(LEADER)
            self.brokers.follower_error = ErrorCode.NONE

    def test_leaves_a_follower_that_hangs(self):
        self.enterContext(mock.patch.multiple(fetcher, _LONGEST_FETCH=0.05, _GRACE=0.05))
        self.brokers.hung = {FOLLOWER}
        self.start()
        self.wait_for_record_from(LEADER)


class ReplicaChoiceTest(unittest.TestCase):

    def test_doubles_the_pause_until_a_follower_works_for_a_while(self):
        choice, now = replica_choice.ReplicaChoice(), 0
        for pause in (2, 4, 8, 16, 30, 30):
            choice.follower_failed(now)
            now += pause
            self.assertEqual(choice.retry_at, now)
        choice.follower_failed(now + 30)
        self.assertEqual(choice.retry_at, now + 32)


if __name__ == "__main__":
    test_main.main(__name__)

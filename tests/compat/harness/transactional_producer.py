"""Writes transactions with single requests, so that a test decides what a partition contains."""

import collections
import time

import kafka_format
import topics
from waiting import wait_until

_RETRIABLE = ["CONCURRENT_TRANSACTIONS", "COORDINATOR_LOAD_IN_PROGRESS", "NOT_COORDINATOR",
              "COORDINATOR_NOT_AVAILABLE", "NOT_LEADER_OR_FOLLOWER", "NOT_ENOUGH_REPLICAS"]


class TransactionalProducer:
    """Uses the first transaction protocol, and writes to partition 0. Most methods return the
    producer. Its transactions have a timeout of ten minutes."""

    def __init__(self, cluster, name):
        self._cluster = cluster
        self._name = name
        self._sequences = collections.Counter()
        response = self._ask_coordinator("init_producer_id", 4, transactional_id=name,
                                         transaction_timeout=600_000)
        self.id, self._epoch = response["producer_id"], response["producer_epoch"]

    def add(self, topic):
        self._ask_coordinator(
            "add_partitions_to_txn", 3, v3_and_below_transactional_id=self._name,
            v3_and_below_producer_id=self.id, v3_and_below_producer_epoch=self._epoch,
            v3_and_below_topics=[{"name": topic, "partitions": [0]}])
        return self

    def write(self, topic, *values):
        """Adds the partition to the transaction, and writes one batch."""
        now = round(time.time() * 1000)
        self.write_records(topic, [kafka_format.Record(now, None, it) for it in values])
        return self

    def write_records(self, topic, records, codec="none"):
        """Works like write(), but returns the offset of the batch."""
        self.add(topic)
        batch = kafka_format.encode_batch(
            records, codec=codec, producer=(self.id, self._epoch, self._sequences[topic]),
            transactional=True)
        response = self._ask(
            lambda: topics.partitions(self._cluster, topic)[0]["leader_id"], "produce", 9,
            transactional_id=self._name, acks=-1, timeout=30000,
            topic_data=[{"name": topic, "partition_data": [{"index": 0, "records": batch}]}])
        self._sequences[topic] += len(records)
        return response["responses"][0]["partition_responses"][0]["base_offset"]

    def end(self, commit):
        """Returns when the markers have been written."""
        self._ask_coordinator("end_txn", 3, transactional_id=self._name, producer_id=self.id,
                              producer_epoch=self._epoch, committed=commit)
        wait_until(lambda: self._ask_coordinator(
            "describe_transactions", 0, transactional_ids=[self._name])["transaction_states"][0][
                "transaction_state"].startswith("Complete"), f"{self._name} ends its transaction")
        return self

    def _ask_coordinator(self, api, version, /, **fields):
        return self._ask(lambda: topics.coordinator(self._cluster, self._name, key_type=1), api,
                         version, **fields)

    def _ask(self, find_broker, api, version, /, **fields):
        def ask():
            response = topics.call(self._cluster, find_broker(), api, version, **fields)
            return not any(code in str(response) for code in _RETRIABLE) and response

        response = wait_until(ask, f"{api} of {self._name} gets a final answer")
        assert "error_code': 'NONE'" in str(response), f"{api} of {self._name} fails: {response}"
        return response

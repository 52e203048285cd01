"""Follows a topic with librdkafka while an application writes to it and brokers are killed."""

import itertools

import topics  # This import also installs confluent-kafka.
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, TopicPartition
from waiting import wait_until


def client_settings(cluster):
    """Returns settings with which librdkafka reconnects soon and does not log dead brokers."""
    return {"bootstrap.servers": cluster.bootstrap, "log_level": 2,
            "reconnect.backoff.max.ms": 500}


class TopicReader:
    """Reads all partitions from their beginning, until the exit stack is closed."""

    def __init__(self, cluster, stack, topic, isolation="read_committed"):
        self._cluster = cluster
        self._topic = topic
        self._messages = [[] for _ in topics.partitions(cluster, topic)]
        self._ends = [0] * len(self._messages)
        self._consumer = Consumer({
            **client_settings(cluster), "group.id": "unused", "enable.auto.commit": False,
            "isolation.level": isolation, "enable.partition.eof": True,
            "auto.offset.reset": "error"})
        stack.callback(self._consumer.close)
        self._consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING)
                               for partition in range(len(self._messages))])

    def messages(self):
        """Returns a list for each partition with all messages that have arrived so far."""
        while (message := self._consumer.poll(0)) is not None:
            if message.error():
                assert message.error().code() == KafkaError._PARTITION_EOF, (
                    f"cannot read {self._topic}: {message.error()}")
                self._ends[message.partition()] = message.offset()
            else:
                self._messages[message.partition()].append(message)
        return self._messages

    def read_to_end(self):
        """Returns messages() at the high watermarks. With read_committed, this fails if a
        transaction stays open. All brokers must be running."""
        for partition in range(len(self._ends)):
            end = topics.end_offset(self._cluster, self._topic, partition)
            wait_until(lambda it=partition, at=end: self.messages() and self._ends[it] >= at,
                       f"the reader reaches offset {end} of {self._topic}-{partition}")
        return self._messages


def expect_records(actual, expected, where):
    """Fails at the first record that is missing, duplicated, out of order or wrong."""
    for index, (found, wanted) in enumerate(itertools.zip_longest(actual, expected)):
        assert found == wanted, f"record {index} of {where}: expected {wanted}, got {found}"

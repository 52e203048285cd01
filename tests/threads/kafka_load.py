"""The Kafka clients of all_features_test.cc. Usage: kafka_load.py BOOTSTRAP

Until its input ends, this program writes numbers to the topic "input", and a member of a group copies
them to "output" in transactions. Each copy follows an aborted attempt. The last record is "end"."""

import itertools
import select
import sys

from confluent_kafka import Consumer, Producer, TopicPartition

PARTITIONS, TIMEOUT_S = 4, 120
SETTINGS = {"bootstrap.servers": sys.argv[1], "log_level": 2}
source = Producer({**SETTINGS, "enable.idempotence": True})
member = Consumer({**SETTINGS, "group.id": "copiers", "auto.offset.reset": "earliest", "enable.auto.commit": False,
                   "fetch.wait.max.ms": 20, "fetch.error.backoff.ms": 20})
copier = Producer({**SETTINGS, "transactional.id": "copier", "transaction.timeout.ms": TIMEOUT_S * 1000})


def begin(values):
    copier.begin_transaction()
    for partition, value in values:
        copier.produce("output", value, partition=partition)
    assert copier.flush(TIMEOUT_S) == 0


def copy(value):
    for partition in range(PARTITIONS):
        source.produce("input", value, partition=partition)
    records = member.consume(PARTITIONS, TIMEOUT_S)
    assert [it.error() for it in records] == [None] * PARTITIONS
    begin((it.partition(), "aborted") for it in records)
    copier.abort_transaction(TIMEOUT_S)
    begin((it.partition(), it.value()) for it in records)
    copier.send_offsets_to_transaction([TopicPartition("input", it.partition(), it.offset() + 1) for it in records],
                                       member.consumer_group_metadata(), TIMEOUT_S)
    copier.commit_transaction(TIMEOUT_S)


member.subscribe(["input"])
copier.init_transactions(TIMEOUT_S)
for number in itertools.takewhile(lambda _: not select.select([sys.stdin], [], [], 0)[0], itertools.count()):
    copy(str(number))
copy("end")
member.close()

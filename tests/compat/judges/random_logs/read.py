"""The readers with librdkafka and kafka-python; see __init__.py."""

import contextlib
import sys


def librdkafka(bootstrap, topic, first, isolation, limit):
    from confluent_kafka import Consumer, TopicPartition

    with contextlib.closing(Consumer({
            "bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False,
            "isolation.level": isolation, "max.partition.fetch.bytes": limit,
            "auto.offset.reset": "error", "fetch.wait.max.ms": 50})) as consumer:
        consumer.assign([TopicPartition(topic, 0, first)])
        while True:
            message = consumer.poll()
            assert not message.error(), message.error()
            yield message.offset(), message.value()


def kafka_python(bootstrap, topic, first, isolation, limit):
    from kafka import KafkaConsumer, TopicPartition

    with contextlib.closing(KafkaConsumer(
            bootstrap_servers=bootstrap.split(","), isolation_level=isolation,
            max_partition_fetch_bytes=limit, fetch_max_wait_ms=50)) as consumer:
        consumer.assign([TopicPartition(topic, 0)])
        consumer.seek(TopicPartition(topic, 0), first)
        for record in consumer:
            yield record.offset, record.value


def main(client, bootstrap):
    read = librdkafka if client == "librdkafka" else kafka_python
    for topic, first, last, isolation, limit in map(str.split, sys.stdin):
        for offset, value in read(bootstrap, topic, int(first), isolation, int(limit)):
            print(f"{offset}:{len(value or b'')}", end=" ", flush=True)
            if offset >= int(last):
                break
        print()


if __name__ == "__main__":
    main(*sys.argv[1:])

"""Prints the first values of partition 0 with kafka-python, for readers.py."""

import itertools
import sys

from kafka import KafkaConsumer, TopicPartition


def main(bootstrap, topic, isolation, fetch_bytes, count):
    consumer = KafkaConsumer(bootstrap_servers=bootstrap.split(","), isolation_level=isolation,
                             max_partition_fetch_bytes=int(fetch_bytes),
                             auto_offset_reset="earliest")
    consumer.assign([TopicPartition(topic, 0)])
    for record in itertools.islice(consumer, int(count)):
        print(record.value.decode(), flush=True)
    consumer.close()


if __name__ == "__main__":
    main(*sys.argv[1:])

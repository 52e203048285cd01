"""Prints the values of a topic with librdkafka, as a consumer in the given rack."""

import sys

from confluent_kafka import Consumer


def main(bootstrap, topic, rack):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "client.rack": rack,
                         "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll()
        if message.error():
            print(message.error(), file=sys.stderr)
        else:
            print(message.value().decode(), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])

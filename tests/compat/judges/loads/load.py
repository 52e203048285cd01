"""The load of judges/failover.py with librdkafka. That module describes its interface."""

import itertools
import os
import select
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def report(event, value, offset):
    os.write(1, f"{event} {round(time.time() * 1000)} {value} {offset}\n".encode())


def consume(bootstrap, topic, protocol):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic,
                         "group.protocol": protocol, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    while True:
        messages = [message for message in consumer.consume(1000, 0.02) if not message.error()]
        for message in messages:
            report("consumed", message.value().decode(), message.offset())
        if not messages:
            continue
        try:
            following = messages[-1].offset() + 1
            result, = consumer.commit(offsets=[TopicPartition(topic, 0, following)],
                                      asynchronous=False)
            report("uncommitted" if result.error else "committed", "-", result.error or following)
        except KafkaException as error:
            report("uncommitted", "-", error)


def delivered(error, message):
    report("failed" if error else "acknowledged",
           message.value().decode(), error or message.offset())


def main(bootstrap, topic, protocol):
    threading.Thread(target=consume, args=(bootstrap, topic, protocol)).start()
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})
    for i in itertools.count():
        producer.produce(topic, str(i), on_delivery=delivered)
        producer.poll(0)
        if select.select([sys.stdin], [], [], 0.005)[0]:
            break
    producer.flush()
    report("flushed", "-", "-")


if __name__ == "__main__":
    main(*sys.argv[1:])

"""Unsubscribes and subscribes again while it replaces one topic with another. The arguments are
the bootstrap address and four topics."""

import sys
import time

from confluent_kafka import Consumer

bootstrap, revoked, kept, added, last = sys.argv[1:]
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": revoked, "group.protocol": "consumer"})


def is_assigned(topic):
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        consumer.poll(0.1)
        if topic in (it.topic for it in consumer.assignment()):
            return True
    return False


def on_revoke(_, partitions):
    consumer.incremental_unassign(partitions)
    consumer.unsubscribe()
    consumer.subscribe([last])


consumer.subscribe([revoked, kept])
assert is_assigned(revoked)
consumer.subscribe([kept, added], on_revoke=on_revoke)
print("result:", "assigned" if is_assigned(last) else "stalled", flush=True)

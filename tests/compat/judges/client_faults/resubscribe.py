"""Unsubscribes while a revocation is pending, and subscribes again: "at-once", or "later", when the
revocation has ended. The arguments are that word, the bootstrap address and three topics."""

import sys
import time

from confluent_kafka import Consumer

when, bootstrap, revoked, kept, last = sys.argv[1:]
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": revoked, "group.protocol": "consumer"})
revocations, empty_assignments = [], []


def poll_until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        event = consumer.poll(0.1)
        if event is not None and event.error() is not None and "Fatal error" in event.error().str():
            sys.exit(f"result: {event.error().str()}")
        if time.monotonic() > deadline:
            sys.exit(f"result: stalled {'after' if revocations else 'before'} a revocation")


def is_assigned(topic):
    return topic in (it.topic for it in consumer.assignment())


def on_revoke(_, partitions):
    revocations.append(partitions)
    if len(revocations) == 1:
        consumer.unsubscribe()
        if when == "at-once":
            consumer.subscribe([last])
    consumer.incremental_unassign(partitions)


def on_assign(_, partitions):
    if not partitions:
        empty_assignments.append(partitions)


consumer.subscribe([revoked, kept])
poll_until(lambda: is_assigned(revoked))
consumer.subscribe([kept], on_revoke=on_revoke, on_assign=on_assign)
if when == "later":
    poll_until(lambda: empty_assignments)
    # The consumer now leaves the group. librdkafka does not report when it has finished that.
    consumer.poll(1)
    consumer.subscribe([last])
poll_until(lambda: is_assigned(last))
print("result: assigned", flush=True)

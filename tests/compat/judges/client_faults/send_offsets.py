"""Commits an offset in a transaction for each line of its input. The arguments are the bootstrap
address, the topic, the transactional id, and the value of connections.max.idle.ms. With 0, the
producer has its default settings."""

import sys

from confluent_kafka import Consumer, Producer, TopicPartition

bootstrap, topic, transactional_id, max_idle = sys.argv[1:]
consumer = Consumer({"group.id": topic})
# When an idle connection closes, the producer needs another open one to ask for the new coordinator.
remedy = {"connections.max.idle.ms": max_idle, "enable.sparse.connections": False} if int(max_idle) else {}
producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": transactional_id, **remedy})
producer.init_transactions(120)
for offset, line in enumerate(sys.stdin):
    producer.list_topics(timeout=30)
    producer.begin_transaction()
    print("sending", line, flush=True)
    producer.send_offsets_to_transaction([TopicPartition(topic, 0, offset)], consumer.consumer_group_metadata(), 10)
    producer.commit_transaction(30)
    print("committed", line, flush=True)

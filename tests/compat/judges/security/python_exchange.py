"""Produces and consumes ten records with kafka-python, and commits. The argument is the name of
the topic and of the group. Standard input has the settings of the clients as JSON."""

import itertools
import json
import sys

import kafka

name, settings = sys.argv[1], json.load(sys.stdin)
values = [b"%d" % i for i in range(10)]
producer = kafka.KafkaProducer(**settings)
for value in values:
    producer.send(name, value).get(60)
producer.close()
consumer = kafka.KafkaConsumer(name, group_id=name, auto_offset_reset="earliest",
                               consumer_timeout_ms=60000, **settings)
received = [record.value for record in itertools.islice(consumer, len(values))]
assert received == values, f"the consumer has received {received}"
consumer.commit()
consumer.close()
print(kafka.__version__)

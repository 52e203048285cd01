"""Subscribes with kafka-python while its first metadata response is delayed, and prints the number of
records that arrive. The arguments are the bootstrap address, the topic, and `api_version` or "auto"."""

import sys
import threading

from kafka import KafkaConsumer
from kafka.cluster import ClusterMetadata

bootstrap, topic, version = sys.argv[1:]
has_arrived, has_subscribed = threading.Event(), threading.Event()
update_metadata = ClusterMetadata.update_metadata


def update_metadata_late(cluster, response):
    has_arrived.set()
    # A consumer without `api_version` cannot subscribe before it has this response.
    has_subscribed.wait(2)
    return update_metadata(cluster, response)


ClusterMetadata.update_metadata = update_metadata_late
consumer = KafkaConsumer(bootstrap_servers=bootstrap, auto_offset_reset="earliest",
                         api_version=None if version == "auto" else tuple(map(int, version.split("."))))
if not has_arrived.wait(30):
    sys.exit("the consumer has received no metadata")
consumer.subscribe([topic])
has_subscribed.set()
print(sum(map(len, consumer.poll(timeout_ms=15000).values())))
consumer.close()

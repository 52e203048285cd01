"""Compares the CPU time that Producer and confluent-kafka's producer need for a record.

usage: python3 cpu_benchmark.py BOOTSTRAP

Needs `pip install confluent-kafka`, whose mock cluster runs in a separate process. Each measurement
is the CPU time of all threads of a new process, from the first record to the end of flush()."""

import multiprocessing
import statistics
import sys
import time
import uuid

import confluent_kafka

import conclave

RECORDS = 200_000
ROUNDS = 5
PARTITIONS = 4  # The mock cluster creates topics with this number.
LINGER_MS = 5
VALUE = bytes(100)


def measure_conclave(bootstrap, topic, keys):
    with conclave.Producer(bootstrap, linger=LINGER_MS / 1000) as producer:
        producer.send(topic, VALUE).result()
        began = time.process_time()
        for key in keys:
            producer.send(topic, VALUE, key=key)
        producer.flush()
        return time.process_time() - began


def measure_confluent(bootstrap, topic, keys):
    producer = confluent_kafka.Producer({
        "bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": LINGER_MS,
        "queue.buffering.max.messages": 2 * RECORDS})
    producer.produce(topic, VALUE)
    producer.flush()
    began = time.process_time()
    for key in keys:
        producer.produce(topic, VALUE, key)
    producer.flush()
    return time.process_time() - began


def compare(bootstrap, mock, topic, keys):
    """Returns the median microseconds for a record of both clients, which take turns."""
    ours, theirs = [], []
    with multiprocessing.get_context("spawn").Pool(1, maxtasksperchild=1) as pool:
        for _ in range(ROUNDS):
            ours.append(pool.apply(measure_conclave, (bootstrap, topic, keys)))
            theirs.append(pool.apply(measure_confluent, (mock, topic, keys)))
    return [statistics.median(times) / RECORDS * 1e6 for times in (ours, theirs)]


def main(bootstrap):
    owner = confluent_kafka.Producer({"test.mock.num.brokers": 3, "log_level": 0})
    mock = ",".join(f"{b.host}:{b.port}" for b in owner.list_topics().brokers.values())
    topic = f"cpu-benchmark-{uuid.uuid4().hex}"
    partitions = [conclave.TopicPartition(topic, number) for number in range(PARTITIONS)]
    with conclave.Admin(bootstrap) as admin:
        admin.create_topic(topic, partitions=PARTITIONS)
        try:
            for name, keys in (("without keys", [None] * RECORDS),
                               ("with keys", [b"key-%08d" % n for n in range(RECORDS)])):
                ours, theirs = compare(bootstrap, mock, topic, keys)
                print(f"{name}: conclave {ours:.2f} µs, confluent-kafka {theirs:.2f} µs, "
                      f"ratio {ours / theirs:.1f}")
            if sum(admin.list_offsets(partitions).values()) != 2 * ROUNDS * (RECORDS + 1):
                sys.exit("not all records were stored, so the figures are wrong")
        finally:
            admin.delete_topic(topic)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])

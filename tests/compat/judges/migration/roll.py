"""Does what Roll.java does, with dynamic members of librdkafka. Its assignor cooperative-sticky
sends user data in assignments. The arguments are the bootstrap address, the topic and the
assignor."""

import collections
import os
import sys
import threading
import time
import traceback

from confluent_kafka import Consumer, Producer, TopicPartition

MEMBERS = 3
PARTITIONS = 12
BOOTSTRAP, TOPIC, ASSIGNOR = sys.argv[1:]

owners = {}
# The offset of the next record that the group must read in each partition.
following = collections.Counter()


def fail(why):
    print(f"FAILED: {why}", file=sys.stderr, flush=True)
    os._exit(1)


class Worker(threading.Thread):
    """Calls step() until stop(), and then close()."""

    def __init__(self, name):
        super().__init__(name=name, daemon=True)
        self._runs = True
        self.start()

    def run(self):
        try:
            while self._runs:
                self.step()
            self.close()
        except Exception as error:
            traceback.print_exc()
            fail(f"{self.name} has ended with {error}")

    def stop(self):
        self._runs = False
        self.join()


class Load(Worker):
    def __init__(self):
        self._producer = Producer({"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True})
        self.rounds = 0
        super().__init__("producer")

    def step(self):
        for partition in range(PARTITIONS):
            self._producer.produce(TOPIC, str(self.rounds), partition=partition)
        self.rounds += 1
        self._producer.poll(0)
        time.sleep(0.012)

    def close(self):
        self._producer.flush()


class Member(Worker):
    def __init__(self, index, protocol):
        name = f"{protocol}-{index}"
        classic = {"partition.assignment.strategy": ASSIGNOR, "heartbeat.interval.ms": 500}
        self._consumer = Consumer({
            "bootstrap.servers": BOOTSTRAP, "group.id": TOPIC, "group.protocol": protocol,
            "client.id": name, "auto.offset.reset": "earliest", "enable.auto.commit": False,
            **(classic if protocol == "classic" else {})})
        self._consumer.subscribe([TOPIC], on_assign=self._assigned, on_revoke=self._revoked,
                                 on_lost=lambda _, lost: fail(f"{name} has lost {lost}"))
        super().__init__(name)

    def step(self):
        message = self._consumer.poll(0.1)
        if message is None or message.error():
            return
        partition, number = message.partition(), int(message.value())
        if owners.get(partition) is not self or number != following[partition]:
            fail(f"{self.name} reads record {number} of partition {partition}, but "
                 f"{owners.get(partition)} should read record {following[partition]}")
        following[partition] += 1

    def close(self):
        self._consumer.close()

    def _assigned(self, _, partitions):
        for it in partitions:
            if owners.setdefault(it.partition, self) is not self:
                fail(f"{self.name} got {it}, which {owners[it.partition]} still owns")

    def _revoked(self, consumer, partitions):
        offsets = [TopicPartition(TOPIC, it.partition, following[it.partition])
                   for it in partitions]
        if offsets:
            consumer.commit(offsets=offsets, asynchronous=False)
        for it in partitions:
            del owners[it.partition]


def wait_until(condition, what):
    deadline = time.monotonic() + 90
    while not condition():
        if time.monotonic() > deadline:
            fail(f"timed out until {what}; owners: {owners}")
        time.sleep(0.05)


def wait_for_progress(members):
    shares = dict.fromkeys(members, PARTITIONS // len(members))
    wait_until(lambda: collections.Counter(list(owners.values())) == shares,
               "the members have equal shares")
    before = following.copy()
    wait_until(lambda: all(following[it] > before[it] + 5 for it in range(PARTITIONS)),
               "the group reads all partitions")


def main():
    load = Load()
    members = [Member(index, "classic") for index in range(MEMBERS)]
    wait_for_progress(members)
    for protocol in ("consumer", "classic"):
        for index in range(MEMBERS):
            members.append(Member(index, protocol))
            wait_for_progress(members)
            members.pop(0).stop()
            wait_for_progress(members)
            if (protocol, index) == ("consumer", 0):
                print("mixed", flush=True)
                input()
    load.stop()
    wait_until(lambda: following.total() == load.rounds * PARTITIONS,
               "the group has read all records")
    print(f"{following.total()} records", flush=True)
    os._exit(0)


if __name__ == "__main__":
    main()

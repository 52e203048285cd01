"""Applications that send records without transactions."""

import base64
import collections
import itertools
import math

from applications.application import Application, slowdown
from checks.ledger import Outcome, Write


def small_records(producer):
    """Returns the next records of a producer, as triples of partition, key and size."""
    return [(producer.random.randrange(producer.topic.partitions), None, producer.random.randrange(300))
            for _ in range(producer.random.randint(1, 10))]


class Producer(Application):
    """`draw` works like small_records(). Without a key, a record gets a unique one. Without a size,
    it is a tombstone."""

    def __init__(self, topic, libraries, lifetime=15, draw=small_records, rest=1.0, **options):
        super().__init__(topic.episode, libraries, lifetime, output=topic.name, **options)
        self.topic, self.draw, self.most_rest = topic, draw, rest
        self._numbers = itertools.count(1)

    def step(self):
        self.acknowledge(self.send(self.draw(self)))
        self.rest_after_step()

    def rest_after_step(self):
        self.rest(self.most_rest * slowdown())

    def send(self, drawn, **fields):
        """Sends records, and returns their writes, which get the `fields`."""
        writes, records = [], []
        for partition, key, size in drawn:
            name = f"{self.client.name}/{next(self._numbers)}"
            padding = base64.b64encode(self.random.randbytes((size or 0) * 3 // 4)).decode()
            value = None if size is None else f"{name} {padding}"
            writes.append(Write(self.name, partition, key or name, self.journal.now(),
                                self.client.library.exactly_once, **fields))
            self.topic.ledger.add_write(writes[-1], value)
            records.append({"partition": partition, "key": key or name, "value": value})
        for write, offset in zip(writes, self.client.call("send", records=records).get("offsets", ())):
            write.offset = offset if offset >= 0 else None
        return writes

    def acknowledge(self, writes):
        for write in writes:
            write.outcome = Outcome.ACKNOWLEDGED
        now = self.journal.now()
        self.journal.acknowledgements.append((now, self.client.library.name, now - writes[-1].time))
        self.journal.count(f"records acknowledged to {self.client.library.name}", len(writes))


class Ticker(Producer):
    """Sends a record to each partition all the time. A consumer that has got such a record must have
    got everything that was acknowledged before."""

    def __init__(self, topic, libraries):
        super().__init__(topic, libraries, math.inf)
        self.last_writes = []
        # The time of the first attempt since the last acknowledgement, or None.
        self._waiting_since = None
        # The begin and the end of each recent wait for an acknowledgement.
        self._waits = collections.deque(maxlen=100)

    def longest_wait(self, since):
        """Returns the seconds of the longest wait that has ended after `since`, or still lasts."""
        waits = list(self._waits.copy())
        if (waiting_since := self._waiting_since) and not self.has_stopped():
            waits.append((waiting_since, self.journal.now()))
        return max((end - begin for begin, end in waits if end > since), default=0)

    def step(self):
        self._waiting_since = self._waiting_since or self.journal.now()
        writes = self.send((partition, None, 0) for partition in range(self.topic.partitions))
        self.acknowledge(writes)
        self._waits.append((self._waiting_since, self.journal.now()))
        self.last_writes, self._waiting_since = writes, None
        self.rest(2)

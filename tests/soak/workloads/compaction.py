"""Producers replace and delete keys, also in transactions, while the brokers compact the topic."""

from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import Transactor
from checks.ledger import Outcome, name_of

SETTINGS = {"cleanup.policy": "compact", "segment.bytes": "8KiB", "min.cleanable.dirty.ratio": 0.01,
             "delete.retention.ms": "15s"}


class Keys:
    """Draws the records of one producer. No other producer has its keys, and a deleted key is never
    used again."""

    def __init__(self):
        self._keys = list(range(12))

    def __call__(self, producer):
        drawn = []
        for index in producer.random.sample(range(len(self._keys)), producer.random.randint(1, 6)):
            key, deletes = self._keys[index], producer.random.random() < 0.05
            drawn.append((key % producer.topic.partitions, f"{producer.name}/key{key}", None if deletes else 200))
            if deletes:
                self._keys[index] = max(self._keys) + 1
        return drawn


def check_latest_values(topic, final):
    """The last acknowledged record of a key wins, or a later one with an unknown outcome."""
    acknowledged, allowed = {}, {}
    for write in topic.ledger.writes.values():
        value = None if write.is_tombstone else write.name
        if write.outcome is Outcome.ACKNOWLEDGED:
            acknowledged[write.key], allowed[write.key] = write, [value]
        elif write.outcome is Outcome.UNKNOWN and write.key in allowed:
            allowed[write.key].append(value)
    latest = {record.key: record for record in final}
    for key, write in acknowledged.items():
        record = latest.get(key)
        value = record and record.value and name_of(key, record.value)
        # A record whose producer has given up can arrive late. The ledger checks the order of all others.
        is_later = record and write.offset is not None and record.offset > write.offset
        if value not in allowed[key] and not is_later:
            topic.fail("lost record", f"the key {key} has {value or 'no value'} instead of {write.name}.")
            return


def run(episode):
    topic = Topic(episode, partitions=2, settings=SETTINGS, keeps_all=False)
    writers, readers = episode.libraries(exactly_once=True), episode.libraries()
    Producer(topic, writers, lifetime=5, draw=Keys(), rest=0.3).start()
    if episode.random.random() < 0.5:
        Transactor(topic, writers, draw=Keys()).start()
        readers = episode.libraries(skips_aborted_records=True)
    topic.start_group(readers)
    episode.work(40)
    for library in episode.random.sample(readers, 3):
        topic.start_group([library])
    final = topic.finish()
    topic.ledger.check(final, may_be_deleted=lambda write: True)
    check_latest_values(topic, final)
    episode.soak.journal.count("records that compaction has removed", topic.ledger.count_removed(final))

"""Committed and aborted transactions have batches that nearly fill a fetch response."""

from applications.producer import small_records
from applications.topic import Topic
from applications.transactor import Transactor


def _large_record(producer):
    return [(0, None, producer.random.randint(300_000, 900_000)), *small_records(producer)]


def run(episode):
    topic = Topic(episode, partitions=2, settings={"segment.bytes": "4MiB"})
    Transactor(topic, episode.libraries(exactly_once=True), draw=_large_record, rest=4).start()
    readers = episode.libraries(skips_aborted_records=True)
    topic.start_group(readers)
    episode.work(20)
    for library in episode.random.sample(readers, 3):
        topic.start_group([library])
    topic.ledger.check(topic.finish())

"""Retention deletes segments under producers, open transactions and consumers."""

from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import Transactor

_RETENTION_S = 10


def run(episode):
    journal = episode.soak.journal
    begin = journal.now()
    topic = Topic(episode, settings={"retention.ms": f"{_RETENTION_S}s", "segment.bytes": "8KiB"}, keeps_all=False)
    Producer(topic, episode.libraries(exactly_once=True), lifetime=60).start()
    Transactor(topic, episode.libraries(exactly_once=True), lifetime=60).start()
    topic.start_group(episode.libraries(skips_aborted_records=True))
    episode.work(40)
    topic.start_group(episode.libraries(skips_aborted_records=True))
    final = topic.finish()
    expired = journal.now() - _RETENTION_S
    had_wrong_clock = any(it.kind == "clock_jump" and it.end > begin for it in journal.faults)
    topic.ledger.check(final, may_be_deleted=lambda write: write.time < expired or had_wrong_clock)
    journal.count("records that retention has removed", topic.ledger.count_removed(final))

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
    # The topic must stand still for the final read.
    episode.soak.repeat("topic", "alter", topic.name, "--set", "retention.ms=-1")
    topic.await_groups()
    had_wrong_clock = any(it.kind == "clock_jump" and it.end > begin for it in journal.faults)
    expired = journal.now() - (0 if had_wrong_clock else _RETENTION_S)
    final = topic.finish()
    deleted = topic.ledger.writes_before(final)
    topic.ledger.check(final, may_be_deleted=lambda write: write in deleted and write.time < expired)
    journal.count("records that retention has removed", topic.ledger.count_removed(final))

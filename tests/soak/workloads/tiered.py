"""New groups read a tiered topic from its start again and again, and so from the bucket. The soak restores
this topic and a compacted one at its end."""

from applications.producer import Producer
from applications.topic import TIERED, Topic
from applications.transactor import Transactor
from workloads import compaction

RUNS_ALL_THE_TIME = True


def run(episode):
    soak = episode.soak
    while not soak.has_bucket.wait(1):
        if soak.ending.is_set():
            return
    tiered = Topic(episode, settings=TIERED)
    # Compaction never removes the Ticker's records, because their keys are unique. With tiny segments, the number of
    # files would grow like a leak, and the brokers would compact the topic all the time.
    table = Topic(episode, partitions=2, settings=compaction.SETTINGS | {"segment.bytes": "128KiB", "min.cleanable.dirty.ratio": 0.5},
                  keeps_all=False)
    writers, readers = episode.libraries(exactly_once=True), episode.libraries(skips_aborted_records=True)
    Producer(tiered, episode.libraries(), lifetime=120, rest=4).start()
    Transactor(tiered, writers, lifetime=120, rest=4).start()
    Producer(table, writers, lifetime=120, draw=compaction.Keys(), rest=4).start()
    tiered.start_group(readers, lifetime=120)
    while not soak.ending.is_set():
        others = len(episode.applications)
        tiered.start_group(readers)
        episode.work(20)
        episode.stop(episode.applications[others:])
        del tiered.groups[1:]
        soak.journal.count("groups that have read a tiered topic from its start")
        soak.ending.wait(60)
    tiered.ledger.check(tiered.finish())
    compaction.check_latest_values(table, table.finish())
    if not episode.has_failed:
        soak.kept_topics += episode.topics
        episode.topics = []

"""Members of different libraries join and leave one group, while short-lived producers write."""

from applications.producer import Producer
from applications.topic import Topic


def run(episode):
    topic = Topic(episode, partitions=5, settings={"segment.bytes": "32KiB"})
    Producer(topic, episode.libraries(), lifetime=3).start()
    # This producer nearly always has a request in flight when a fault begins.
    Producer(topic, episode.libraries(exactly_once=True), rest=0.05).start()
    topic.start_group(episode.libraries(), members=3, lifetime=25)
    episode.work(40)
    topic.ledger.check(topic.finish())

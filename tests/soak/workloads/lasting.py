"""One producer and one consumer of each library live through all faults of the soak."""

import math

from applications.producer import Producer
from applications.topic import Topic
from checks.replicas import await_equal_replicas

RUNS_ALL_THE_TIME = True


def run(episode):
    topic = Topic(episode, partitions=6, settings={"segment.bytes": "4MiB"}, may_be_tiered=False)
    for library in episode.libraries():
        Producer(topic, [library], lifetime=math.inf, rest=2).start()
        topic.start_group([library], lifetime=math.inf)
    episode.work(math.inf)
    topic.ledger.check(topic.finish())
    await_equal_replicas(episode.soak, topic.name)

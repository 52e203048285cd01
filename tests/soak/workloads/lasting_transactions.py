"""Old transactional ids share their partitions with new ones, which come and go all the time."""

from applications.topic import Topic
from applications.transactor import Transactor
from checks.replicas import await_equal_replicas

RUNS_ALL_THE_TIME = True


def run(episode):
    topic = Topic(episode, partitions=2, settings={"segment.bytes": "4MiB"}, may_be_tiered=False)
    libraries = episode.libraries(exactly_once=True)
    for library in libraries:
        Transactor(topic, [library], lifetime=300, rest=4).start()
    topic.start_group(episode.libraries(skips_aborted_records=True))
    while not episode.soak.ending.is_set():
        newcomers = [Transactor(topic, libraries, rest=2).start() for _ in range(2)]
        episode.work(5)
        episode.stop(newcomers)
    topic.ledger.check(topic.finish())
    await_equal_replicas(episode.soak, topic.name)

"""The only member of a group is replaced every few seconds. No successor may read a record again
whose offset was committed."""

from applications.member import Member, poll
from applications.producer import Producer
from applications.topic import Topic


class Successor(Member):
    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self._committed, self._inherited = {}, {}
        self._has_failed_commit = False

    def open_client(self):
        # A commit that has failed can still arrive, and replace a later one.
        self._inherited = {} if self._has_failed_commit else dict(self._committed)
        super().open_client()

    def step(self):
        records, offsets = poll(self, self.topic)
        for record in records:
            if record.offset < (committed := self._inherited.pop(record.partition, 0)):
                self.topic.fail("lost offset", f"{self.client.name} began at offset {record.offset} of partition "
                                               f"{record.partition}, although {committed} was committed.")
        if offsets:
            had_failed, self._has_failed_commit = self._has_failed_commit, True
            self.client.call("commit_offsets", offsets=offsets)
            self._has_failed_commit = had_failed
            self._committed.update((it["partition"], it["offset"]) for it in offsets)


def run(episode):
    topic = Topic(episode)
    Producer(topic, episode.libraries()).start()
    # KafkaJS reports success for a commit that it has dropped during a rebalance.
    topic.start_group([it for it in episode.libraries() if it.name != "kafkajs"], lifetime=8, member_class=Successor)
    episode.work(40)
    topic.ledger.check(topic.finish())

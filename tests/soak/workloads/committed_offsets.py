"""The only member of a group is replaced every few seconds. No successor may read a record again
whose offset was committed."""

from applications.member import Member, poll
from applications.producer import Producer
from applications.topic import Topic
from clients.client import ClientError


class Successor(Member):
    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self._committed, self._inherited = {}, {}
        # The lowest offset of each partition in a failed commit, which can still arrive.
        self._in_doubt = {}

    def open_client(self):
        self._inherited = {partition: min(offset, self._in_doubt.get(partition, offset))
                           for partition, offset in self._committed.items()}
        super().open_client()

    def step(self):
        records, offsets = poll(self, self.topic)
        for record in records:
            if record.offset < (committed := self._inherited.pop(record.partition, 0)):
                self.topic.fail("lost offset", f"{self.client.name} began at offset {record.offset} of partition "
                                               f"{record.partition}, although {committed} was committed.")
        if offsets:
            self._commit(offsets)

    def _commit(self, offsets):
        sent = {it["partition"]: it["offset"] for it in offsets}
        try:
            self.client.call("commit_offsets", offsets=offsets)
        except ClientError:
            self._in_doubt = {**sent, **self._in_doubt}
            raise
        self._committed.update(sent)


def run(episode):
    topic = Topic(episode)
    Producer(topic, episode.libraries()).start()
    # KafkaJS reports success for a commit that it has dropped during a rebalance.
    topic.start_group([it for it in episode.libraries() if it.name != "kafkajs"], lifetime=8, member_class=Successor)
    episode.work(40)
    topic.ledger.check(topic.finish())

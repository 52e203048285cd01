"""A link copies two topics to the second cluster. The applications fail over to it, and return when the
first cluster has become the copy. This repeats with new topics."""

from applications.link import Link, add_link_user
from applications.member import Member
from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import Transactor
from workloads import compaction

RUNS_ALL_THE_TIME = True
USES_BOTH_CLUSTERS = True
# A link stops if it is behind for longer than tombstones stay.
_TABLE_SETTINGS = compaction.SETTINGS | {"delete.retention.ms": "1h", "segment.bytes": "32KiB"}


def _compare(topic, expected, found, when):
    """Compaction removes old values at different times in the two clusters."""
    if topic.is_compacted:
        expected, found = ({it.key: it for it in records}.values() for records in (expected, found))
    expected, found = set(expected), set(found)
    if expected != found:
        topic.fail("lost record", f"{when}, the copy lacks {sorted(expected - found)[:3]}, "
                                  f"and also has {sorted(found - expected)[:3]}.")
    topic.episode.soak.journal.count("records that were compared with their copies", len(expected))


class RoundTrip:
    def __init__(self, episode):
        self._episode, self._soak = episode, episode.soak
        self._first, self._second = episode.soak.clusters
        # A link cannot rewind a tier.
        self._events = Topic(episode, settings={"segment.bytes": "64KiB"}, may_be_tiered=False)
        self._table = Topic(episode, partitions=2, settings=_TABLE_SETTINGS, keeps_all=False)
        self._readers, self._group = episode.draw_group(episode.libraries(skips_aborted_records=True))
        self._events.groups.append(self._group["group"])

    def run(self):
        self._start_clients()
        self._fail_over()
        self._move_clients(self._second)
        self._return()
        self._move_clients(self._first)
        self._episode.work(5)
        self._finish_and_check()

    def _start_clients(self):
        writers = self._episode.libraries(exactly_once=True)
        Producer(self._events, writers, lifetime=60).start()
        for _ in range(2):
            Transactor(self._events, writers, lifetime=60, rest=2).start()
        Producer(self._table, writers, lifetime=60, draw=compaction.Keys()).start()
        Member(self._events, self._readers, 60, **self._group).start()

    def _move_clients(self, cluster):
        self._episode.cluster = cluster
        for topic in self._episode.topics:
            topic.start_ticker()
        self._start_clients()

    def _finish_and_check(self):
        events, table = self._events.finish(), self._table.finish()
        self._events.ledger.check(events)
        self._table.ledger.check(table, may_be_deleted=lambda write: True)
        compaction.check_latest_values(self._table, table)
        return events

    def _fail_over(self):
        link = Link(self._episode, self._first, self._second)
        self._episode.work(self._soak.seconds / 10)
        link.wait("status", "--wait")
        safe = set(self._events.read_all())
        self._soak.progress.until(lambda: safe <= set(self._events.read_all(self._second)),
                                  f"the copy of {self._events.name} catches up", interval=1)
        # The producers still write, so the first cluster gets records that the second one lacks.
        link.run("promote", "--force", "--yes")
        link.delete()
        original = self._finish_and_check()
        kept = self._events.read_all(self._second)
        last = dict(sorted(it[:2] for it in safe.union(kept)))
        _compare(self._events, [it for it in original if it.offset <= last.get(it.partition, -1)], kept, "after the failover")
        self._events.ledger.fail_over(kept)
        self._table.ledger.fail_over(self._table.read_all(self._second))
        self._soak.journal.count("records that only the first cluster had at a failover", len(original) - len(kept))

    def _return(self):
        self._episode.work(5)
        self._soak.rewound_topics.add(self._soak.ask("topic", "describe", self._events.name)["topics"][0]["topic_id"])
        # A compacted topic has a backup in the bucket, which a link cannot rewind. It copies the topic again.
        self._soak.repeat("topic", "delete", self._table.name, "--purge", done_if="UNKNOWN_TOPIC")
        link = Link(self._episode, self._second, self._first, "--take-over", "--yes")
        self._episode.work(self._soak.seconds / 30)
        for topic in self._episode.topics:
            topic.finish()
        link.wait("status", "--wait")
        link.run("verify")
        link.wait("promote")
        for topic in self._episode.topics:
            _compare(topic, topic.read_all(self._second), topic.read_all(self._first), "after the way back")
        link.delete()


def run(episode):
    soak = episode.soak
    for cluster in soak.clusters:
        add_link_user(episode, cluster)
    # The first cluster gets its bucket after the upgrade, which links need, too.
    while not soak.has_bucket.wait(1):
        if soak.ending.is_set():
            soak.journal.fail("incomplete", "The programs have no links.")
            return
    while not soak.ending.is_set():
        RoundTrip(episode).run()
        if episode.has_failed:
            return
        soak.journal.note("The applications have failed over to the second cluster, and have returned.", show=True)
        soak.journal.count("failovers with the way back")
        for topic in episode.topics:
            for cluster in soak.clusters:
                soak.repeat("topic", "delete", topic.name, "--purge", done_if="UNKNOWN_TOPIC", cluster=cluster)
        episode.topics, episode.applications = [], []

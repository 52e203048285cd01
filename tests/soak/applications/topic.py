"""A topic of an episode, with its ledger."""

import dataclasses
import json

from applications.member import Member
from applications.producer import Ticker
from checks.ledger import Ledger, Record
from checks.progress import Stalled

TIERED = {"remote.storage.enable": "true", "local.retention.ms": "2s", "segment.bytes": "32KiB"}


def parse_records(lines):
    """Reads the output of `conclave consume --format json`."""
    return [Record(*map(json.loads(line).get, Record._fields)) for line in lines.splitlines()]


class Topic:
    """`settings` are those of the topic. With `keeps_all`, they must not delete any record. If the
    cluster has a bucket, half of the topics that `may_be_tiered` are tiered."""

    def __init__(self, episode, partitions=3, settings=None, keeps_all=True, may_be_tiered=True):
        self.episode, self.partitions, self.name = episode, partitions, episode.new_name("topic")
        self.ledger = Ledger(self.fail, keeps_all)
        # The groups that must keep up.
        self.groups = []
        self._soak = episode.soak
        settings = settings or {}
        self.is_compacted = "compact" in settings.get("cleanup.policy", "")
        if may_be_tiered and not self.is_compacted and self._soak.has_bucket.is_set() and episode.random.random() < 0.5:
            settings = TIERED | settings
        self._soak.repeat("topic", "create", self.name, "--partitions", partitions, "--replicas", 3,
                          *(f"--config={key}={value}" for key, value in settings.items()),
                          done_if="TOPIC_ALREADY_EXISTS")
        self.start_ticker()
        episode.topics.append(self)

    def start_ticker(self):
        """Call this to use the topic again after finish()."""
        self._ticker = Ticker(self, self.episode.libraries(kafka=False)).start()

    def longest_write(self, since):
        """Returns the longest time that a write to all partitions has needed after `since`."""
        return self._ticker.longest_wait(since)

    def fail(self, kind, text):
        self.episode.has_failed = True
        self._soak.journal.fail(kind, f"In {self.name}, {text}")

    def start_group(self, libraries, members=1, lifetime=40, member_class=Member):
        """Starts a group, with those of the libraries that can share it."""
        libraries, options = self.episode.draw_group(libraries)
        self.groups.append(options["group"])
        for _ in range(members):
            member_class(self, libraries, lifetime, **options).start()

    def await_new_writes(self):
        """Returns an acknowledged write for each partition that is sent after this call."""
        begin, until = self._soak.journal.now(), self._soak.progress.until
        until(lambda: self._ticker.last_writes and self._ticker.last_writes[0].time > begin,
              f"all partitions of {self.name} store a record")
        return self._ticker.last_writes

    def await_groups(self):
        """Waits until each group has read a record of each partition that is sent after this call."""
        writes, until = self.await_new_writes(), self._soak.progress.until
        for group in list(self.groups):
            try:
                for write in writes:
                    until(lambda: self.ledger.position(group, write.partition) > write.offset,
                          f"{group} reads offset {write.offset} of {self.name}-{write.partition}")
            except Stalled:  # With --keep-going, the records must still be checked.
                self.episode.has_failed = True
                self.groups.remove(group)

    def stop_producers(self):
        """Stops all producers except the ticker. They may leave a transaction open."""
        self.episode.stop([it for it in self._applications() if "output" in it.options and it is not self._ticker])

    def _applications(self):
        return [it for it in self.episode.applications if it.topic is self]

    def finish(self):
        """Stops the producers, lets the groups catch up, stops them, and returns all records. An open
        transaction would hide later records, so a topic with transactions needs a reader that waits for it."""
        self.stop_producers()
        self.await_groups()
        self.episode.stop(self._applications())
        return self.read_all()

    def read_all(self, cluster=None):
        return parse_records(self._soak.repeat("consume", self.name, "--from-beginning", "--exit-at-end", "--format", "json",
                                               cluster=cluster or self.episode.cluster))

    def save_writes(self, directory):
        with open(directory / f"{self.name}.writes.jsonl", "w", encoding="utf-8") as file:
            for write in list(self.ledger.writes.values()):
                print(json.dumps(dataclasses.asdict(write), default=str), file=file)

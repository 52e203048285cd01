"""Workers come and go in a share group. They accept, release and reject the records of producers
with and without transactions."""

import json

from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import Transactor
from applications.worker import Worker
from checks.jobs import Letter, job_violations
from checks.ledger import Record

_LIMIT = 4
_SETTINGS = {"share.isolation.level": "read_committed", "share.delivery.count.limit": _LIMIT,
             "share.retry.backoff.ms": 200, "share.record.lock.duration.ms": 3000,
             "share.auto.offset.reset": "earliest"}


def _await_workers(topic, group):
    """Waits until the group has finished a new record of each partition. Returns its start offsets."""
    soak, writes = topic.episode.soak, topic.await_new_writes()

    def ask():
        found = soak.ask("offsets", "get", group)["offsets"]
        starts = {it["partition"]: it["start_offset"] or 0 for it in found}
        return all(starts.get(it.partition, 0) > it.offset for it in writes) and starts
    return soak.progress.until(ask, f"{group} finishes the offsets {[it.offset for it in writes]}", interval=2)


def _read_letters(soak, name):
    for line in soak.repeat("consume", name, "--from-beginning", "--exit-at-end", "--format", "json").splitlines():
        letter = json.loads(line)
        headers = {it["key"].removeprefix("__dlq.errors."): it["value"] for it in letter["headers"]}
        yield Letter(Record(int(headers["partition"]), int(headers["offset"]), letter["key"], letter["value"]),
                     int(headers["delivery.count"]))


def _work_and_check(episode, group, dead):
    soak, attempts = episode.soak, []
    topic = Topic(episode, settings={"segment.bytes": "32KiB"})
    Producer(topic, episode.libraries(), rest=0.5).start()
    Transactor(topic, episode.libraries(exactly_once=True)).start()
    for lifetime in (8, 25, 120):
        Worker(topic, episode.libraries(has_workers=True), lifetime, group, attempts).start()
    soak.progress.until(lambda: attempts, f"{group} gets its first job")
    for _ in range(3):
        episode.work(10)
        _await_workers(topic, group)
    topic.stop_producers()
    starts = _await_workers(topic, group)
    records = topic.finish()
    topic.ledger.check(records)
    letters = list(_read_letters(soak, dead))
    soak.journal.count("dead letters", len(letters))
    for kind, text in dict(job_violations(records, starts, attempts, letters, _LIMIT)).items():
        topic.fail(kind, text)


def run(episode):
    soak = episode.soak
    # Share groups need feature level 5.
    soak.is_upgraded.wait()
    if not soak.cluster.has_share_groups():
        soak.journal.note("The tested programs have no share groups, so the workload 'queues' does nothing.")
        return
    group, dead = episode.new_name("group"), episode.new_name("dead")
    settings = _SETTINGS | {"errors.deadletterqueue.topic.name": dead}
    soak.repeat("topic", "create", dead, "--partitions", 2, "--replicas", 3,
                "--config", "errors.deadletterqueue.group.enable=true", done_if="TOPIC_ALREADY_EXISTS")
    soak.repeat("config", "set", "--group", group, *(f"{key}={value}" for key, value in settings.items()))
    _work_and_check(episode, group, dead)
    if not episode.has_failed:
        soak.repeat("config", "unset", "--group", group, "--allow-deletion", *settings)
        soak.repeat("topic", "delete", dead, "--purge", done_if="UNKNOWN_TOPIC")

"""A topic with transactions and a group is deleted and undeleted again and again. Meanwhile,
another topic takes its name. It must come back with the same records and committed offsets."""

from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import Transactor


def _committed(soak, group, name):
    """A new coordinator may not know the name yet, so this waits for the offsets."""
    def ask():
        [described] = soak.ask("group", "describe", group)["groups"]
        return sorted((it["partition"], it["committed"]) for it in described["offsets"] if it["topic"] == name)
    return soak.progress.until(ask, f"{group} has its committed offsets of {name}", interval=1)


def _delete_and_undelete(topic, topic_id):
    """Returns False if the cluster has purged the topic, as a full disk or a clock jump makes it do."""
    soak, episode, old_name = topic.episode.soak, topic.episode, topic.name
    soak.repeat("topic", "delete", old_name, f"--id={topic_id}")
    if has_namesake := episode.random.random() < 0.5:
        soak.repeat("topic", "create", old_name, "--partitions", 3, "--replicas", 3, done_if="TOPIC_ALREADY_EXISTS")
        soak.repeat("produce", old_name, stdin="of another topic\n")
        namesake = soak.ask("topic", "describe", old_name)["topics"][0]["topic_id"]
    soak.ending.wait(episode.random.uniform(1, 15))
    new_name = episode.new_name("topic") if has_namesake else old_name
    is_back = bool(soak.repeat("topic", "undelete", old_name, f"--id={topic_id}", "--as", new_name, done_if="no deleted topic"))
    if has_namesake:
        soak.repeat("topic", "delete", old_name, f"--id={namesake}", "--purge")
    topic.name = new_name
    soak.journal.count("topics undeleted" if is_back else "deleted topics that the cluster has purged")
    return is_back


def _repeat_undeletes(topic, records):
    """Returns the records that the topic had after its last undelete."""
    soak = topic.episode.soak
    topic_id = soak.ask("topic", "describe", topic.name)["topics"][0]["topic_id"]
    committed = _committed(soak, topic.groups[0], topic.name)
    for _ in range(3):
        if soak.ending.is_set() or not _delete_and_undelete(topic, topic_id):
            break
        before, records = records, topic.read_all()
        if lost := set(before) - set(records):
            topic.fail("lost record", f"{len(lost)} records are missing after an undelete, such as {lost.pop()}.")
        # A late commit of a stopped member may change an offset, but cannot remove it.
        after = dict(_committed(soak, topic.groups[0], topic.name))
        if any(offset is not None and after.get(partition) is None for partition, offset in committed):
            topic.fail("lost offset", f"the offsets were {committed}, and are {after} after an undelete.")
    return records


def run(episode):
    topic = Topic(episode, settings={"segment.bytes": "32KiB"})
    Producer(topic, episode.libraries()).start()
    Transactor(topic, episode.libraries(exactly_once=True), rest=0.5).start()
    topic.start_group(episode.libraries(skips_aborted_records=True))
    episode.work(10)
    records = topic.finish()
    if episode.soak.cluster.has_undelete() and topic.groups:
        records = _repeat_undeletes(topic, records)
    topic.ledger.check(records)

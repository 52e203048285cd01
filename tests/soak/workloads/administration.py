"""An operator moves replicas and leaders, adds a partition and aborts transactions while clients work.
Then the operator deletes old records, and sets the offsets of a new group."""

from applications.member import Member
from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import AbortedTransactor, Transactor
from checks.ledger import name_of

_PARTITIONS = 2


def _reassign(topic, draw_options, done_if=None):
    """Draws the options again for each attempt, because a fault may remove a broker."""
    soak = topic.episode.soak
    soak.progress.until(lambda: soak.attempt("topic", "reassign", topic.name, *draw_options(), done_if=done_if),
                        f"the operator reassigns {topic.name}", interval=1)


def _move_to_brokers(topic):
    episode = topic.episode
    _reassign(topic, lambda: ["--replicas", 3,
                              "--to", ",".join(str(it.id) for it in episode.random.sample(episode.cluster.brokers, 3))])


def _move_to_directory(topic):
    def draw():
        broker = topic.episode.random.choice([it for it in topic.episode.cluster.brokers if len(it.disks) > 1])
        return ["--directory", f"{broker.id}:{topic.episode.random.choice(broker.disks).path}"]
    _reassign(topic, draw, done_if="is already moving")


def _cancel_move(topic):
    _move_to_brokers(topic)
    _reassign(topic, lambda: ["--cancel"])


def _elect_leaders(topic):
    # The preferred replica may still be copying.
    topic.episode.soak.repeat("topic", "elect-leader", topic.name, "--preferred", done_if="ELIGIBLE_LEADERS_NOT_AVAILABLE")


def _add_partition(topic):
    topic.episode.soak.repeat("topic", "alter", topic.name, "--partitions", _PARTITIONS + 1)


def _administer_under_load(topic):
    episode, writers = topic.episode, topic.episode.libraries(exactly_once=True)
    Producer(topic, writers, rest=0.3).start()
    Transactor(topic, writers).start()
    AbortedTransactor(topic, writers, rest=10).start()
    topic.start_group(episode.libraries(skips_aborted_records=True))
    commands = [_move_to_brokers, _move_to_directory, _cancel_move, _elect_leaders, _add_partition]
    for command in episode.random.sample(commands, len(commands)):
        episode.work(2)
        episode.soak.journal.note(f"The operator runs {command.__name__.lstrip('_')} for {topic.name}.")
        command(topic)
    _reassign(topic, lambda: ["--automatic"])


def _start_group_at(topic, offsets):
    episode = topic.episode
    libraries, options = episode.draw_group(episode.libraries(skips_aborted_records=True))
    episode.soak.repeat("offsets", "set", options["group"], topic.name,
                        "--to", ",".join(f"{partition}:{offset}" for partition, offset in offsets.items()))
    topic.ledger.start_group_at(options["group"], offsets)
    topic.groups = [options["group"]]
    Member(topic, libraries, 40, **options).start()


def run(episode):
    topic = Topic(episode, _PARTITIONS, settings={"segment.bytes": "8KiB"})
    _administer_under_load(topic)
    records = topic.finish()
    starts = {partition: episode.random.choice([it.offset for it in records if it.partition == partition])
              for partition in range(_PARTITIONS)}
    episode.soak.repeat("topic", "delete-records", topic.name, "--partition", 0, "--before", starts[0])
    deleted = {name_of(it.key, it.value) for it in records if it.partition == 0 and it.offset < starts[0]}
    # Only new clients use the new partition, because Kafka's clients may need five minutes to notice it.
    topic.partitions += 1
    topic.start_ticker()
    _start_group_at(topic, starts)
    final = topic.finish()
    topic.ledger.check(final, may_be_deleted=lambda write: write.name in deleted)
    if kept := deleted & {name_of(it.key, it.value) for it in final}:
        topic.fail("invented record", f"{kept.pop()} can still be read after 'topic delete-records'.")

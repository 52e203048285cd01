"""What applications and operators do during a visit. Each function in ALL gets a new Visit."""

import subprocess

import conclave
import confluent_kafka

from visit import RECORDS, checked, poll_records


def _write_natively(visit, topic):
    with visit.native(conclave.Producer) as producer:
        for result in [producer.send(topic, value, key=key) for key, value in visit.records()]:
            result.result()


def _write_with_kafka(visit, producer, topic):
    for key, value in visit.records():
        producer.produce(topic, value, key)
    assert producer.flush(120) == 0, "the producer has not sent all records"


def _kafka_consumer(visit, topic):
    consumer = visit.kafka(confluent_kafka.Consumer, {
        "group.id": f"{visit.name}.group", "group.protocol": visit.random.choice(["classic", "consumer"]),
        "auto.offset.reset": "earliest"})
    visit.callback(consumer.close)
    consumer.subscribe([topic])
    poll_records(lambda: checked(consumer.consume(RECORDS, 1)))
    return consumer


def _new_queue(visit):
    queue = f"{visit.name}.queue"
    visit.finally_run("queue", "delete", queue, "--allow-deletion")
    visit.cluster.must("queue", "create", queue, "--attempts", 2, "--partitions", 2)
    _write_natively(visit, queue)
    return queue


def native_group(visit):
    topic = visit.any_topic()
    _write_natively(visit, topic)
    with visit.native(conclave.GroupConsumer, f"{visit.name}.group", [topic], reset="earliest") as consumer:
        poll_records(lambda: consumer.poll(timeout=1))
        consumer.commit()


def kafka_group(visit):
    topic = visit.any_topic()
    _write_with_kafka(visit, visit.kafka(confluent_kafka.Producer, {"enable.idempotence": True}), topic)
    _kafka_consumer(visit, topic)


def native_transactions(visit):
    topic = visit.any_topic()
    with visit.native(conclave.TransactionalProducer, f"{visit.name}.id") as producer:
        for end in (producer.commit, producer.abort):
            producer.begin()
            for result in [producer.send(topic, value, key=key) for key, value in visit.records()]:
                result.result()
            end()


def kafka_transactions(visit):
    """The producer leaves its last transaction open, until that times out."""
    topic = visit.any_topic()
    _write_natively(visit, topic)
    consumer = _kafka_consumer(visit, topic)
    producer = visit.kafka(confluent_kafka.Producer,
                           {"transactional.id": f"{visit.name}.id", "transaction.timeout.ms": 10000})
    producer.init_transactions(120)
    for commits in (True, False):
        producer.begin_transaction()
        _write_with_kafka(visit, producer, topic)
        producer.send_offsets_to_transaction([confluent_kafka.TopicPartition(topic, 0, 0)],
                                             consumer.consumer_group_metadata(), 120)
        if commits:
            producer.commit_transaction(120)


def native_worker(visit):
    """The first job of each partition becomes a dead letter."""
    queue, jobs = _new_queue(visit), []

    def handle(job):
        jobs.append(job)
        if len(jobs) >= RECORDS:
            worker.stop()
        if job.offset == 0:
            raise conclave.Reject

    worker = visit.native(conclave.Worker, queue, [queue], prefetch=20)
    worker.run(handle)


def kafka_worker(visit):
    topic, group = visit.any_topic(), f"{visit.name}.group"
    visit.finally_run("config", "unset", "--group", group, "share.auto.offset.reset")
    visit.cluster.must("config", "set", "--group", group, "share.auto.offset.reset=earliest")
    _write_natively(visit, topic)
    visit.finally_run("group", "delete", group)
    consumer = visit.kafka(confluent_kafka.ShareConsumer, {"group.id": group})
    visit.callback(consumer.close)
    consumer.subscribe([topic])
    poll_records(lambda: checked(consumer.poll(1)))


def killed_client(visit):
    topic = visit.any_topic()
    _write_natively(visit, topic)
    options = visit.random.choice([["--from-beginning", "--group"], ["--share-group"]])
    command = visit.cluster.command("consume", topic, *options, f"{visit.name}.group")
    # Share groups never expire.
    if "--share-group" in options:
        visit.finally_run("group", "delete", f"{visit.name}.group")
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as client:
        has_read = bool(client.stdout.readline())
        client.kill()
    assert has_read, "'conclave consume' has ended before its first record"


def migration(visit):
    topic, link = visit.new_topic([]), visit.name
    _write_natively(visit, topic)
    visit.cluster.must("offsets", "set", f"{visit.name}.group", topic, "--to", "end")
    visit.finally_run("topic", "delete", topic, "--purge", cluster=visit.copy)
    visit.finally_run("link", "delete", link, "--yes", cluster=visit.copy)
    visit.copy.must("link", "create", link, *visit.cluster.link_options(), "--topics", topic)
    for command in (["status", link, "--wait"], ["verify", link], ["promote", link]):
        visit.copy.must("link", *command)


def administration(visit):
    cluster, topic = visit.cluster, visit.new_topic()
    _write_natively(visit, topic)
    visit.finally_run("quota", "delete", "--user", visit.name)
    cluster.must("quota", "set", "--user", visit.name, "--produce", "10MiB")
    cluster.must("topic", "alter", topic, "--partitions", 4)
    cluster.must("topic", "delete", topic)
    cluster.must("topic", "undelete", topic)
    cluster.must("topic", "reassign", topic, "--replicas", 2)
    cluster.must("group", "describe", "--all")
    for each in (cluster, visit.copy):
        each.cli("cluster", "health")
        each.read_metrics()


ALL = [native_group, kafka_group, native_transactions, kafka_transactions, native_worker, kafka_worker,
       killed_client, migration, administration]

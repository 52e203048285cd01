"""Kills all nodes of a cluster under a transactional service, a Streams application and a queue, and
follows the guides. Afterwards, each input that has survived must have its three results."""

import contextlib
import subprocess
import threading
import uuid
from pathlib import Path

import install
import topics
from confluent_kafka import Producer
from processes import check_alive
from programs import java
from table import SKIPPED
from topic_reader import TopicReader, client_settings
from waiting import wait_until

_RESULTS = ("service", "streams", "queue")
_DOCS = Path(__file__).resolve().parents[4] / "docs"


def _follow(cluster, page, command, *further, **names):
    """Runs a command that must stand in the guide word for word."""
    assert f"`conclave {command}`" in (_DOCS / page).read_text(), f"{page} lacks: {command}"
    cluster.must(*(names.get(word.partition(":")[0], word) for word in command.split()), *further)


def _prepare(cluster):
    for topic in ("orders", *_RESULTS):
        topics.create(cluster, topic, 3)
    cluster.must("config", "set", "--group", "queue", "share.auto.offset.reset=earliest")


@contextlib.contextmanager
def _orders(cluster):
    """Writes about 50 records a second while the block runs."""
    def write():
        while not ended.wait(0.02):
            order = str(uuid.uuid4())
            producer.produce("orders", order, order)

    producer = Producer({**client_settings(cluster), "enable.idempotence": True, "log_level": 0})
    ended, thread = threading.Event(), threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
        # No order may reach the cluster when it comes back.
        producer.purge(blocking=False)


def _values(partitions):
    return {message.value() for partition in partitions for message in partition}


@contextlib.contextmanager
def _applications(session, cluster, further_orders):
    """Enters the block, under load, when all earlier orders and so many further ones have their results."""
    directory = session.new_directory("shop")
    log = directory / "log"
    command = java(Path(__file__).with_name("Shop.java"), cluster.bootstrap, directory, jars=install.new_streams_jars())
    with contextlib.ExitStack() as stack:
        earlier = _values(TopicReader(cluster, stack, "orders").read_to_end())
        process = stack.enter_context(session.programs.running(command, log, stdin=subprocess.PIPE))
        stack.enter_context(_orders(cluster))
        for topic in _RESULTS:
            def is_complete(reader=TopicReader(cluster, stack, topic)):
                check_alive(process, log)
                results = _values(reader.messages())
                return earlier <= results and len(results) >= len(earlier) + further_orders
            wait_until(is_complete, f"{topic} has the results of {len(earlier)} earlier orders; see {log}", 300)
        yield process, len(earlier)


def _restore(session):
    bucket = session.new_directory("bucket")
    settings = {"bucket.allowed": str(bucket), "bucket.upload.interval.ms": 8000}
    with session.cluster(settings=settings) as old, session.cluster(settings=settings) as new:
        _follow(old, "bucket.md", "bucket set URL", URL=bucket.as_uri())
        _follow(old, "bucket.md", "config set log.remote.storage.enable=true")
        _prepare(old)
        with _applications(session, old, 2500):
            old.close()
        _follow(new, "bucket.md", "bucket restore URL", "--yes", URL=bucket.as_uri())
        with _applications(session, new, 100) as (_, survived):
            assert survived > 1000, f"only {survived} orders have survived"
        # The old cluster must not harm the bucket when it comes back.
        old.start_again()
        _follow(new, "bucket.md", "bucket verify")
    return f"{survived} orders have survived"


def _failover(session):
    with session.cluster() as a, session.cluster() as b:
        _prepare(a)
        b.must("link", "create", "standby", "--from", a.bootstrap)
        with _applications(session, a, 1500):
            a.close()
        _follow(b, "migration.md", "link promote NAME --force", "--yes", NAME="standby")
        with _applications(session, b, 500) as (process, survived):
            assert survived > 1000, f"only {survived} orders have survived"
            a.start_again()
            _follow(b, "migration.md", "link delete NAME", NAME="standby")
            _follow(a, "migration.md", "link create back --from B:9092 --take-over", "--yes", B=b.bootstrap)
            _follow(a, "migration.md", "link describe back --wait")
            _follow(a, "migration.md", "link verify back")
            process.communicate(timeout=120)
        _follow(a, "migration.md", "link promote back", "--accept-repeats")
        with _applications(session, a, 100) as (_, returned):
            return f"{survived} orders have survived, and {returned} have returned"


def judge(session):
    tests = {name: test for name, test in {"restore": _restore, "failover": _failover}.items() if session.admit(name)}
    if session.against == "conclave":
        session.run(tests, session)
        return
    for name in tests:
        session.add(name, SKIPPED, "Kafka has neither links nor a restore")

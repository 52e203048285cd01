"""Lets every client read the copies of random logs, and wait in a gap at the end of a copy."""

import concurrent.futures
import contextlib
import functools

import topics
from judges.random_logs import READERS, random_reads, run_reads
from session import expect_equal
from topic_reader import TopicReader
from transactional_producer import TransactionalProducer
from waiting import wait_until

from .link import Link


@functools.cache
def _copied_logs(session, source, copy):
    seed, reads = random_reads(source)
    names = {log.topic for log, *_ in reads}
    for topic in names:
        TransactionalProducer(source, topic).write(topic, b"aborted").end(commit=False)
    link = Link(session, source, copy, "random", "random-.*")
    for topic in names:
        link.wait_for(topic)
    link.run("verify")
    return seed, reads


def _random_logs(client, session, source, copy, _):
    return run_reads(client, session, copy, *_copied_logs(session, source, copy), is_copy=True)


def _answered_fetches(cluster):
    series = 'conclave_kafka_request_duration_seconds_count{api="Fetch"}'
    return sum(cluster.metric(it, series, default=0) for it in cluster.brokers)


def _gap_at_end(client, session, source, copy, stack):
    topic = topics.create(source, f"gap-{client}")
    producer = TransactionalProducer(source, topic)
    producer.write(topic, b"a").end(commit=True).write(topic, b"aborted").end(commit=False)
    Link(session, source, copy, topic).wait_for(topic)
    command = [*READERS[client](), copy.bootstrap]

    def read(last):
        return session.programs.output(
            command, text_input=f"{topic} 0 {last} read_committed 100000\n").split()

    # Only these two readers show their positions, which must pass the gap.
    if client == "java":
        expect_equal(read(3), ["0:1"], "the records before the gap")
    if client == "librdkafka":
        with contextlib.ExitStack() as reading:
            TopicReader(copy, reading, topic).read_to_end()
    # The first fetch returns the record, and the next ones begin in the gap.
    goal = _answered_fetches(copy) + 3
    result = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(read, 4)
    wait_until(lambda: result.done() or _answered_fetches(copy) >= goal, "the client is in the gap")
    producer.write(topic, b"bb").end(commit=True)
    expect_equal(result.result(), ["0:1", "4:2"], "the records around the gap")


TESTS = {f"{name}-{client}": functools.partial(test, client)
         for name, test in (("gap", _gap_at_end), ("read", _random_logs)) for client in READERS}

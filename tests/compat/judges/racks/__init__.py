"""Checks that consumers read from the replica in their own rack (KIP-392), as the metrics of three
brokers in three racks show. They must continue while that broker is dead, and return to it."""

import functools
import sys
import time
from pathlib import Path

import install
import topics
from processes import check_alive
from programs import java
from session import expect_equal
from table import SKIPPED
from waiting import wait_until

_HERE = Path(__file__).parent
# The broker in the rack of the consumers. The harness needs broker 1 for its own requests.
_NEAR = 3
_PARTITIONS = 3
_TIMEOUT_S = 120


# Each of these functions returns a command that prints all values of a topic, one on each line.

def _java(_session, cluster, topic):
    return java("org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server",
                cluster.bootstrap, "--topic", topic, "--from-beginning", "--command-property",
                f"client.rack={cluster.racks[_NEAR]}")


def _librdkafka(_session, cluster, topic):
    return ["env", f"PYTHONPATH={install.protocol_packages()}", sys.executable,
            _HERE / "read_with_librdkafka.py", cluster.bootstrap, topic, cluster.racks[_NEAR]]


def _command(_session, cluster, topic, *options):
    return cluster.command("consume", topic, "--from-beginning", "--rack",
                           cluster.racks[_NEAR], *options)


def _command_in_group(session, cluster, topic):
    return _command(session, cluster, topic, "--group", topic)


def _python(session, cluster, topic):
    return ["env", f"PYTHONPATH={install.conclave_client(session.new_directory('python'))}", sys.executable,
            _HERE / "read_with_conclave.py", cluster.grpc_bootstrap, topic, cluster.racks[_NEAR]]


class _Topic:
    """A topic with a replica in each rack, and the file into which its consumer prints."""

    def __init__(self, session, cluster, name):
        self.name = topics.create(cluster, name, _PARTITIONS)
        self.output = session.directory / f"{name}.values"
        self.log = session.directory / f"{name}.log"
        self._cluster = cluster
        self._written = []

    def write(self):
        for partition in range(_PARTITIONS):
            values = [b"%d" % (len(self._written) + i) for i in range(100)]
            topics.write(self._cluster, self.name, partition, values, round(time.time() * 1000))
            self._written += values

    def wait_until_read(self, process):
        def is_read():
            check_alive(process, self.log)
            return set(self.output.read_bytes().split()) >= set(self._written)

        wait_until(is_read, f"the consumer has read all records; see {self.log}", _TIMEOUT_S)

    def check_read_once(self):
        stored = [value for partition in range(_PARTITIONS)
                  for value in topics.read(self._cluster, self.name, partition).values()]
        expect_equal(sorted(self.output.read_bytes().split()), sorted(stored), "the records")


def _sent_bytes(cluster):
    return {(broker, rack): cluster.metric(
                broker, f'conclave_sent_bytes_by_rack_total{{client_rack="{rack}"}}')
            for broker in cluster.brokers for rack in ("same", "other", "unknown")}


def _senders_since(cluster, before):
    """Returns each broker that has sent records, with the place of the clients that got them."""
    return {key for key, count in _sent_bytes(cluster).items() if count > before[key]}


def _read(client, session, cluster):
    topics.wait_until_in_sync(cluster)
    topic = _Topic(session, cluster, client.__name__.strip("_"))
    assert any(it["leader_id"] != _NEAR for it in topics.partitions(cluster, topic.name)), (
        "the consumer's rack has all leaders")
    topic.write()
    at_start = _sent_bytes(cluster)
    with (open(topic.output, "wb") as output, session.programs.running(
            client(session, cluster, topic.name), topic.log, stdout=output) as process):
        def senders_of_new_records(before):
            topic.write()
            topic.wait_until_read(process)
            return _senders_since(cluster, before)

        topic.wait_until_read(process)
        expect_equal(senders_of_new_records(at_start), {(_NEAR, "same")}, "the senders of records")
        killed_at = time.monotonic()
        cluster.kill(_NEAR)
        try:
            _wait_until_out_of_sync(cluster, topic.name)
            topic.write()
            topic.wait_until_read(process)
            continued_s = time.monotonic() - killed_at
        finally:
            cluster.restart(_NEAR)
        restarted_at = time.monotonic()
        wait_until(lambda: senders_of_new_records(_sent_bytes(cluster)) == {(_NEAR, "same")},
                   "the consumer has returned to its rack", _TIMEOUT_S)
        returned_s = time.monotonic() - restarted_at
    topic.check_read_once()
    return f"continued {continued_s:.1f} s after the kill, returned after {returned_s:.1f} s"


def _wait_until_out_of_sync(cluster, topic):
    """Waits until the metadata names only living leaders, to which the harness can write."""
    wait_until(lambda: all(_NEAR not in it["isr_nodes"] and it["leader_id"] > 0
                           for it in topics.partitions(cluster, topic)),
               f"broker {_NEAR} has left the in-sync replicas")


def judge(session):
    clients = {"java": _java, "librdkafka": _librdkafka, "conclave-consume": _command,
               "conclave-consume-group": _command_in_group, "conclave-python": _python}
    tests = {name: functools.partial(_read, client) for name, client in clients.items()
             if session.admit(name)}
    if session.against != "conclave":
        for name in tests:
            session.add(name, SKIPPED, "the judge needs the metrics of Conclave")
    elif tests:
        with session.cluster_with_racks() as cluster:
            session.run(tests, session, cluster)

"""Shows that the faults of clients which the soak or another judge avoids also occur with Kafka.
These tests always use Kafka. If one fails, the client was repaired, and nothing should avoid its fault."""

import itertools
import subprocess
import sys
from pathlib import Path

import install
import topics
from programs import java
from session import expect_equal
from waiting import wait_until

_HERE = Path(__file__).parent
_RACKS = {"broker.rack": "rack-{node}",
          "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"}


def _move(cluster, topic, partition, broker):
    topics.call(cluster, 1, "alter_partition_reassignments", 0, topics=[
        {"name": topic, "partitions": [{"partition_index": partition, "replicas": [broker]}]}])
    wait_until(lambda: all(topics.partitions(cluster, topic, it)[partition]["replica_nodes"] == [broker]
                           for it in cluster.brokers), f"broker {broker} has {topic}-{partition}")
    topics.end_offset(cluster, topic, partition)


def _move_coordinators(cluster, broker):
    """Makes a broker the coordinator of all groups. It must have a replica of each of their partitions."""
    topic, replicas = "__consumer_offsets", sorted(cluster.brokers, key=lambda it: it != broker)
    numbers = {it["partition_index"] for it in topics.partitions(cluster, topic)}
    topics.call(cluster, 1, "alter_partition_reassignments", 0, topics=[
        {"name": topic, "partitions": [{"partition_index": it, "replicas": replicas} for it in numbers]}])

    def has_moved():
        topics.call(cluster, 1, "elect_leaders", 2, timeout=30000,
                    topic_partitions=[{"topic": topic, "partitions": sorted(numbers)}])
        return topics.led_by(cluster, topic, broker) == numbers

    wait_until(has_moved, f"broker {broker} coordinates all groups")


def kafkajs_drops_records_after_a_leader_change(session, cluster):
    """A retry leaves out each broker that has answered, even if it now leads more partitions."""
    topic = topics.create(cluster, "dropped", 2, replicas=[1])
    log = session.directory / "send.log"
    with session.programs.running(["node", _HERE / "send.js", cluster.bootstrap, topic], log, bufsize=0,
                                  stdin=subprocess.PIPE, env={"NODE_PATH": str(install.kafkajs())}) as producer:
        for value, leader in (("first", 2), ("second", 1)):
            _move(cluster, topic, 1, leader)
            producer.stdin.write(f"{value}\n".encode())
            wait_until(lambda: f"sent {value}" in log.read_text(), f"KafkaJS reports success; see {log}")
    expect_equal([list(topics.read(cluster, topic, it).values()) for it in (0, 1)],
                 [[b"first", b"second"], [b"first"]], "the records of both partitions")


def kafkajs_stays_with_a_removed_follower(session, cluster):
    """It returns to the leader only after metadataMaxAge, which is five minutes by default."""
    topic = topics.create(cluster, "followed", replicas=[1, 2], settings={"retention.ms": "-1"})
    topics.write(cluster, topic, 0, [b"first"], 0)
    log = session.directory / "read.log"
    with session.programs.running(["node", _HERE / "read.js", cluster.bootstrap, topic], log,
                                  env={"NODE_PATH": str(install.kafkajs())}):
        wait_until(lambda: "read first" in log.read_text(), f"KafkaJS reads; see {log}")
        _move(cluster, topic, 0, 1)
        topics.write(cluster, topic, 0, [b"second"], 0)
        goal = log.read_text().count("joined") + 50
        wait_until(lambda: log.read_text().count("joined") > goal, f"KafkaJS joins again and again; see {log}")
    assert "read second" not in log.read_text(), "KafkaJS has returned to the leader"


def kafkajs_blocks_its_process_after_a_disconnect(session, cluster):
    """If the list of brokers changes, it restarts its fetch loops, even if disconnect() was called
    meanwhile. These loops never wait, so nothing else runs in the process."""
    topic = topics.create(cluster, "spinning", replicas=[1])
    cluster.kill(3)
    wait_until(lambda: len(topics.call(cluster, 1, "metadata", 12)["brokers"]) == 2, "the broker is fenced")
    log = session.directory / "spinning.log"
    with session.programs.running(["node", _HERE / "disconnect.js", cluster.brokers[1], topic], log,
                                  env={"NODE_PATH": str(install.kafkajs())}):
        wait_until(lambda: "fetching" in log.read_text(), f"KafkaJS fetches; see {log}")
        cluster.restart(3)
        wait_until(lambda: "result: " in log.read_text(), f"KafkaJS disconnects; see {log}")
    assert "result: blocked" in log.read_text(), "disconnect() has returned"


def kafkajs_commits_to_a_former_coordinator(session, cluster):
    """If the new coordinator is still loading, KafkaJS does not repeat its request to join. It sends its
    heartbeats to the new coordinator, but its commits to the former one, until the next rebalance."""
    topic = topics.create(cluster, "uncommitted")
    # The coordinator needs some time to load these commits.
    for _ in range(40):
        topics.ask_coordinator(cluster, topic, "offset_commit", 8, topics=[
            {"name": topic, "partitions": [{"partition_index": 0, "committed_offset": 0}] * 5000}])
    log = session.directory / "commit.log"
    with session.programs.running(["node", _HERE / "commit.js", cluster.bootstrap, topic], log,
                                  env={"NODE_PATH": str(install.kafkajs())}):
        wait_until(lambda: "joined" in log.read_text(), f"KafkaJS joins; see {log}")
        # KafkaJS joins again as it should if the coordinator has loaded the group in time.
        for _ in range(10):
            lines = log.read_text().count("\n")
            _move_coordinators(cluster, topics.coordinator(cluster, topic) % len(cluster.brokers) + 1)
            wait_until(lambda it=lines: log.read_text().count("\n") > it, f"KafkaJS notices the move; see {log}")
            if "result: " in log.read_text():
                break
    assert "result: This is not the correct coordinator" in log.read_text(), "KafkaJS has followed each move"


def kafka_go_cannot_share_a_group(session, cluster):
    """Its subscription lacks a field of its version, so a leader from another library cannot read it."""
    topic = topics.create(cluster, "shared")
    log = session.directory / "shared.log"
    consumer = java("org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", cluster.bootstrap,
                    "--topic", topic, "--group", topic, log_level="info")
    with session.programs.running(consumer, log):
        wait_until(lambda: "Successfully synced group" in log.read_text(), f"Java leads the group; see {log}")
        with session.programs.running([install.kafka_go_program(_HERE / "join.go"), cluster.bootstrap, topic], log):
            wait_until(lambda: "Malformed consumer protocol subscription" in log.read_text(), f"Java fails; see {log}")


def kafka_python_misses_a_subscription_during_its_bootstrap(session, cluster):
    """It takes the first metadata response as the answer for its new topic, and asks again only after
    five minutes. A consumer without `api_version` waits for that response in its constructor."""
    topic = topics.create(cluster, "missed", settings={"retention.ms": "-1"})
    topics.write(cluster, topic, 0, [b"first"], 0)
    env = {"PYTHONPATH": ":".join(map(str, install.kafka_python()))}
    for version, records in (("4.3", 0), ("auto", 1)):
        printed = session.programs.output([sys.executable, _HERE / "subscribe.py", cluster.bootstrap, topic, version], env=env)
        expect_equal(int(printed), records, f"the number of records with the api_version {version}")


def librdkafka_hangs_after_the_loss_of_a_coordinator(session, cluster):
    """send_offsets_to_transaction() ignores its timeout, and waits until any connection changes its
    state (issues 5456 and 5511 of librdkafka). A producer that closes idle connections continues."""
    def running(log, max_idle):
        return session.programs.running(
            [sys.executable, _HERE / "send_offsets.py", cluster.brokers[1], topic, next(ids), max_idle], log,
            bufsize=0, stdin=subprocess.PIPE, env={"PYTHONPATH": str(install.protocol_packages())})

    def ask(producer, log, line, answer):
        producer.stdin.write(f"{line}\n".encode())
        wait_until(lambda: f"{answer} {line}" in log.read_text(), f"'{answer} {line}' in {log}")

    names = (f"hanging-{number}" for number in itertools.count())
    topic = topics.create(cluster, next(it for it in names if topics.coordinator(cluster, it) != 1))
    ids = (it for it in names if topics.coordinator(cluster, it, 1) == 1)
    victim = topics.coordinator(cluster, topic)
    default_log, closing_log = session.directory / "default.log", session.directory / "closing.log"
    with running(default_log, 0) as default, running(closing_log, 20000) as closing:
        ask(default, default_log, "first", "committed")
        ask(closing, closing_log, "first", "committed")
        cluster.kill(victim)
        wait_until(lambda: len(topics.call(cluster, 1, "metadata", 12)["brokers"]) == 2, "the broker is fenced")
        ask(default, default_log, "second", "sending")
        ask(closing, closing_log, "second", "committed")
        assert default.poll() is None and "committed second" not in default_log.read_text(), "the call has returned"
    cluster.restart(victim)


def _resubscribe(session, cluster, when):
    """Returns the result of resubscribe.py."""
    names = [topics.create(cluster, f"resubscribed-{when}-{number}") for number in range(3)]
    log = session.directory / f"resubscribe-{when}.log"
    with session.programs.running([sys.executable, _HERE / "resubscribe.py", when, cluster.bootstrap, *names], log,
                                  env={"PYTHONPATH": str(install.protocol_packages())}):
        wait_until(lambda: "result: " in log.read_text(), f"the consumer reports; see {log}", timeout=120)
    return log.read_text().partition("result: ")[2]


def librdkafka_stalls_if_it_resubscribes_during_a_revocation(session, cluster):
    """With KIP-848, it leaves the group and never joins again."""
    result = _resubscribe(session, cluster, "at-once")
    assert result.startswith("stalled after a revocation"), result


def librdkafka_fails_if_it_unsubscribes_during_a_revocation(session, cluster):
    """With KIP-848, librdkafka then sends an incomplete request to join the group. The broker
    refuses it, and librdkafka treats that as a fatal error."""
    result = _resubscribe(session, cluster, "later")
    assert "fatal error: Broker: Invalid request" in result, result


def _java_with_a_refused_certificate(session, cluster, action):
    """Returns the command of a client that trusts only broker 1, and the topic that it uses."""
    topic = topics.create(cluster, f"refused-{action}", 2, replicas=[1], settings={"retention.ms": "-1"})
    _move(cluster, topic, 1, 2)
    return java(_HERE / "RefusedCertificate.java", action, ",".join(cluster.tls_brokers.values()), topic,
                session.directory / "1.crt"), topic


def java_skips_records_after_a_refused_certificate(session, cluster):
    """poll() moves the position, and then throws the error of another broker instead of returning
    the records."""
    command, topic = _java_with_a_refused_certificate(session, cluster, "consume")
    log = session.directory / "skipping.log"

    def has_skipped():
        topics.write(cluster, topic, 0, [b"record"] * 100, 0)
        return "result: skipped records" in log.read_text()

    with session.programs.running(command, log):
        wait_until(has_skipped, f"the consumer skips records; see {log}")


def java_stalls_after_a_refused_certificate(session, cluster):
    """A new producer forgets its request for a producer id (KAFKA-20237)."""
    command, _ = _java_with_a_refused_certificate(session, cluster, "produce")
    log = session.directory / "stalling.log"
    with session.programs.running(command, log):
        wait_until(lambda: "result: stalled" in log.read_text(), f"a producer stalls; see {log}", timeout=180)


def _create_certificates(session):
    """Gives each broker a self-signed certificate, and returns the settings that use them."""
    for broker in (1, 2, 3):
        key, certificate = session.directory / f"{broker}.pem", session.directory / f"{broker}.crt"
        session.programs.output(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes",
                                 "-subj", f"/CN=broker-{broker}", "-keyout", key, "-out", certificate])
        key.write_text(key.read_text() + certificate.read_text())
    return {"ssl.keystore.type": "PEM", "ssl.keystore.location": str(session.directory / "{node}.pem")}


def judge(session):
    tests = session.admitted([
        java_skips_records_after_a_refused_certificate, java_stalls_after_a_refused_certificate,
        kafkajs_drops_records_after_a_leader_change, kafkajs_stays_with_a_removed_follower,
        kafkajs_blocks_its_process_after_a_disconnect,
        kafka_python_misses_a_subscription_during_its_bootstrap,
        kafka_go_cannot_share_a_group, librdkafka_hangs_after_the_loss_of_a_coordinator,
        librdkafka_stalls_if_it_resubscribes_during_a_revocation,
        librdkafka_fails_if_it_unsubscribes_during_a_revocation,
        # This test leaves all coordinators on one broker, so it must be the last one.
        kafkajs_commits_to_a_former_coordinator])
    if tests:
        with session.cluster(system="kafka", settings={**_RACKS, **_create_certificates(session)}) as cluster:
            session.run(tests, session, cluster)

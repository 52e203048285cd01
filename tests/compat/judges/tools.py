"""Runs Kafka's command-line tools, and checks what they print and do."""

import json
import re
import time

import topics
from programs import java, write_properties
from session import expect_equal
from transactional_producer import TransactionalProducer
from waiting import wait_until

_GROUPS = "consumer.group.ConsumerGroupCommand"
_SHARE_GROUPS = "consumer.group.ShareGroupCommand"
_REASSIGN = "reassign.ReassignPartitionsCommand"


class _Tools:
    def __init__(self, session, cluster):
        self.session = session
        self.cluster = cluster

    def command(self, tool, arguments):
        """SERVER in the arguments shows where the address belongs, if not at the beginning."""
        server = f"--bootstrap-server {self.cluster.bootstrap}"
        if "SERVER" not in arguments:
            arguments = f"SERVER {arguments}"
        words = arguments.replace("SERVER", server)
        return java(f"org.apache.kafka.tools.{tool}", *words.split())

    def run(self, tool, arguments, *patterns, text_input=""):
        """Returns the output of a tool, in which each of the regular expressions must match."""
        output = self.session.programs.output(self.command(tool, arguments), text_input=text_input)
        for pattern in patterns:
            assert re.search(pattern, output, re.MULTILINE), (
                f"{tool} {arguments} does not print '{pattern}': {output[:1500]}")
        return output

    def json_file(self, content):
        path = self.session.new_directory("input") / "input.json"
        path.write_text(json.dumps(content), encoding="utf-8")
        return path

    def filled_topic(self, name, **options):
        """Returns a new topic whose partition 0 has ten records."""
        topics.create(self.cluster, name, **options)
        topics.write(self.cluster, name, 0, [b"%d" % i for i in range(10)],
                     round(time.time() * 1000))
        return name


def kafka_topics(it):
    it.run("TopicCommand", "--create --topic t --partitions 2 --replication-factor 3 --config "
           "retention.ms=600000", "Created topic t")
    it.run("TopicCommand", "--create --topic t --if-not-exists")
    it.run("TopicCommand", "--alter --topic t --partitions 3")
    it.run("TopicCommand", "--describe --topic t", "PartitionCount: 3", "ReplicationFactor: 3",
           "retention.ms=600000", r"Partition: 2\s+Leader: \d\s+Replicas: \d,\d,\d\s+Isr: \d,\d,\d")
    it.run("TopicCommand", "--list", "^t$")
    it.run("TopicCommand", "--describe --topic t --under-min-isr-partitions", r"\A\Z")
    it.run("TopicCommand", "--delete --topic t")
    wait_until(lambda: not topics.partitions(it.cluster, "t"), "the topic is gone")


def kafka_configs(it):
    topic = topics.create(it.cluster, "configs")
    it.run("ConfigCommand", f"--alter --topic {topic} --add-config "
           "retention.ms=600000,cleanup.policy=[compact,delete]", "Completed updating")
    it.run("ConfigCommand", f"--alter --topic {topic} --delete-config retention.ms")
    output = it.run("ConfigCommand", f"--describe --topic {topic}",
                    "^ +cleanup.policy=compact,delete")
    assert " retention.ms=" not in output, f"a deleted setting is still described: {output}"
    it.run("ConfigCommand", f"--describe --topic {topic} --all", "^ +retention.ms=604800000")
    it.run("ConfigCommand", "--describe --entity-type brokers", "configs for broker 3")
    it.run("ConfigCommand", "--describe --broker 1 --all", "^ +num.partitions=")


def kafka_configs_of_brokers(it):
    it.run("ConfigCommand", "--alter --broker 1 --add-config log.cleaner.threads=2", "Completed")
    it.run("ConfigCommand", "--describe --broker 1", "^ +log.cleaner.threads=2")
    it.run("ConfigCommand", "--alter --broker-defaults --add-config message.max.bytes=2000000", "Completed")
    it.run("ConfigCommand", "--describe --broker-defaults", "^ +message.max.bytes=2000000")
    it.run("ConfigCommand", f"--describe --all --topic {topics.create(it.cluster, 'inheriting')}",
           "^ +max.message.bytes=2000000 .*DYNAMIC_DEFAULT_BROKER_CONFIG:message.max.bytes=2000000")
    it.run("ConfigCommand", "--alter --broker-defaults --delete-config message.max.bytes", "Completed")
    it.run("ConfigCommand", "--alter --broker-logger 1 --add-config root=DEBUG", "Completed")
    it.run("ConfigCommand", "--describe --broker-logger 1", "^ +root=DEBUG")
    it.run("ConfigCommand", "--alter --group timed --add-config consumer.session.timeout.ms=50000", "Completed")


def kafka_consumer_groups(it):
    group = topic = it.filled_topic("groups")
    row = rf"^{group}\s+{topic}\s+0\s+"
    it.run("consumer.ConsoleConsumer", f"--topic {topic} --group {group} --from-beginning "
           "--max-messages 4", r"\A0\n1\n2\n3\n\Z")
    it.run(_GROUPS, "--list --state --type", rf"^{group}\s+Classic\s+Empty")
    it.run("GroupsCommand", "--list", rf"^{group}\s+Classic\s+consumer")
    it.run(_GROUPS, f"--describe --group {group}", row + r"4\s+10\s+6\s")
    it.run(_GROUPS, f"--reset-offsets --group {group} --topic {topic} --shift-by 3 --execute",
           row + "7")
    expect_equal(topics.committed(it.cluster, group, topic), {0: 7}, "the offsets")
    it.run(_GROUPS, f"--delete-offsets --group {group} --topic {topic}", "Successful")
    expect_equal(topics.committed(it.cluster, group, topic), {}, "the offsets")
    it.run(_GROUPS, f"--reset-offsets --group {group} --topic {topic} --to-latest --execute",
           row + "10")
    it.run(_GROUPS, f"--delete --group {group}", "was successful")


def kafka_delete_records_and_get_offsets(it):
    topic = it.filled_topic("offsets", count=2)
    offsets = it.json_file(
        {"version": 1, "partitions": [{"topic": topic, "partition": 0, "offset": 3}]})
    it.run("DeleteRecordsCommand", f"--offset-json-file {offsets}", r"low_watermark: 3$")
    it.run("GetOffsetShell", f"--topic {topic}", f"^{topic}:0:10$", f"^{topic}:1:0$")
    for when in ("earliest", "1000"):
        it.run("GetOffsetShell", f"--topic {topic} --time {when}", f"^{topic}:0:3$")


def _replicas(it, topic):
    return topics.partitions(it.cluster, topic)[0]["replica_nodes"]


def _start_reassignment(it, topic, replicas, options=""):
    plan = it.json_file({"version": 1, "partitions": [
        {"topic": topic, "partition": 0, "replicas": replicas}]})
    it.run(_REASSIGN, f"--execute --additional --reassignment-json-file {plan} {options}",
           "Successfully started")
    return plan


def _reassign(it, topic, replicas, options=""):
    plan = _start_reassignment(it, topic, replicas, options)
    wait_until(lambda: _replicas(it, topic) == replicas, "the reassignment is complete")
    return plan


def kafka_reassign_partitions(it):
    topic = it.filled_topic("moved", replicas=[1, 2])
    wanted = it.json_file({"version": 1, "topics": [{"topic": topic}]})
    it.run(_REASSIGN, f"--generate --topics-to-move-json-file {wanted} --broker-list 2,3",
           "Proposed")
    plan = _reassign(it, topic, [3, 2])
    it.run(_REASSIGN, "--list")
    expect_equal(len(topics.read(it.cluster, topic)), 10, "the number of records")
    it.run(_REASSIGN, f"--verify --reassignment-json-file {plan}", "is completed",
           "Clearing topic-level throttles")


def _expect_no_throttle(it, topic):
    for entity in ("--entity-type brokers", f"--topic {topic}"):
        output = it.run("ConfigCommand", f"--describe {entity}")
        assert "replication.throttled" not in output, f"a throttle is left: {output}"


def _throttle_and_cancel(it):
    topic = topics.create(it.cluster, "throttled", replicas=[1])
    for _ in range(40):
        topics.write(it.cluster, topic, 0, [bytes(500_000)], round(time.time() * 1000))
    # At this rate, the move would take half an hour.
    slow = "--throttle 10000"
    plan = f"--reassignment-json-file {_start_reassignment(it, topic, [2], slow)}"
    it.run(_REASSIGN, f"--verify {plan}", "is still in progress")
    it.run(_REASSIGN, "--list", rf"^{topic}-0: .*adding: 2\. removing: 1\.")
    it.run("ConfigCommand", "--describe --broker 1", "leader.replication.throttled.rate=10000 ")
    it.run(_REASSIGN, f"--cancel {plan}", "Successfully cancelled", "Clearing broker-level")
    wait_until(lambda: _replicas(it, topic) == [1], "the partition has its old replicas")
    _expect_no_throttle(it, topic)
    # A higher throttle also applies to a move that is already running.
    _start_reassignment(it, topic, [2], slow)
    it.run(_REASSIGN, f"--verify {plan}", "is still in progress")
    _reassign(it, topic, [2], "--throttle 100000000")
    it.run(_REASSIGN, f"--verify {plan}", "is completed", "Clearing broker-level")
    _expect_no_throttle(it, topic)
    expect_equal(len(topics.read(it.cluster, topic)), 40, "the number of records")


def kafka_reassign_partitions_with_throttle(it):
    # The tool clears throttles only while the whole cluster has no reassignment, so this test must
    # not share its cluster.
    with it.session.cluster(brokers=2) as cluster:
        _throttle_and_cancel(_Tools(it.session, cluster))


def kafka_leader_election(it):
    topic = it.filled_topic("elected", replicas=[1, 2])
    _reassign(it, topic, [2, 1])
    it.run("LeaderElectionCommand", f"--election-type preferred --topic {topic} --partition 0",
           "Successfully completed|Valid replica already elected")
    wait_until(lambda: topics.partitions(it.cluster, topic)[0]["leader_id"] == 2, "broker 2 leads")
    it.run("LeaderElectionCommand", "--election-type preferred --all-topic-partitions")


def kafka_log_dirs(it):
    topic = it.filled_topic("sizes")
    brokers = json.loads(
        it.run("LogDirsCommand", f"--describe --topic-list {topic}").splitlines()[-1])
    expect_equal([(one["partition"], one["size"] > 0) for broker in brokers["brokers"]
                  for one in broker["logDirs"][0]["partitions"]], [(f"{topic}-0", True)] * 3,
                 "the logs")


def kafka_metadata_quorum(it):
    it.run("MetadataQuorumCommand", "describe --status", r"^LeaderId:\s+\d",
           r"^HighWatermark:\s+[1-9]")
    it.run("MetadataQuorumCommand", "describe --replication --human-readable", r"\sLeader\s*$",
           r"^3\s.*\sObserver\s*$")


def kafka_cluster(it):
    it.run("ClusterTool", "cluster-id SERVER", r"^Cluster ID: \S{22}")
    it.run("ClusterTool", "list-endpoints SERVER --include-fenced-brokers",
           r"^3\s+" + it.cluster.brokers[3].replace(":", r"\s+") + r"\s.*unfenced")


def kafka_broker_api_versions(it):
    it.run("BrokerApiVersionsCommand", "", r"\(id: 3 ", r"Produce\(0\): 0 to 1\d \[usable: 1\d\]")


def kafka_features(it):
    it.run("FeatureCommand", "describe", r"transaction\.version\s.*FinalizedVersionLevel: 2\s",
           r"metadata\.version\s.*FinalizedVersionLevel: 4\.4-IV2\s",
           r"group\.version\s.*FinalizedVersionLevel: 1\s")


def kafka_transactions(it):
    def tool(arguments, *patterns):
        return it.run("TransactionsCommand", arguments, *patterns)

    topic = it.filled_topic("transactions")
    partition = f"--topic {topic} --partition 0"
    done, stuck = (TransactionalProducer(it.cluster, name) for name in ("done", "stuck"))
    done.write(topic, b"committed").end(commit=True)
    stuck.write(topic, b"aborted")
    tool("list", rf"^done\s+\d\s+{done.id}\s+CompleteCommit", rf"^stuck\s+\d\s+{stuck.id}\s+Ongoing")
    tool("describe --transactional-id stuck",
         rf"^\d\s+stuck\s+{stuck.id}\s+0\s+Ongoing\s+600000\s+\d{{13}}\s+\d+\s+{topic}-0")
    tool(f"describe-producers {partition}", rf"^{done.id}\s+0\s.*\sNone\s*$",
         rf"^{stuck.id}\s+0\s.*\s12\s*$")
    # The transaction is old enough to be suspected, but its coordinator knows it.
    for place in (partition, f"--broker-id {topics.partitions(it.cluster, topic)[0]['leader_id']}"):
        tool(f"find-hanging {place} --max-transaction-timeout 0", r"\ATopic\s.*\n\Z")
    tool(f"abort {partition} --start-offset 12")
    topics.write(it.cluster, topic, 0, [b"last"], round(time.time() * 1000))
    it.run("consumer.ConsoleConsumer", f"{partition} --offset 10 --max-messages 2 "
           "--isolation-level read_committed", r"\Acommitted\nlast\n\Z")
    done.write(topic, b"terminated")
    tool("forceTerminateTransaction --transactionalId done")
    tool(f"describe-producers {partition}", rf"^{done.id}\s.*\sNone\s*$")


def console_producer_and_consumer(it):
    lines = "".join(f"k{i}\tv{i}\n" for i in range(100))
    it.run("ConsoleProducer", "--topic console --reader-property parse.key=true", text_input=lines)
    for options in ("--from-beginning --command-property group.protocol=consumer",
                    "--partition 0 --offset earliest --isolation-level read_committed"):
        expect_equal(it.run("consumer.ConsoleConsumer", "--topic console --max-messages 100 "
                            f"--formatter-property print.key=true {options}"), lines, "the records")


def performance_tools(it):
    topic = topics.create(it.cluster, "performance", 3)
    it.run("ProducerPerformance", f"--topic {topic} --num-records 20000 --record-size 100 "
           "--throughput -1", "^20000 records sent")
    it.run("ConsumerPerformance", f"--topic {topic} --num-records 20000 --timeout 60000",
           ", 20000, ")


def client_compatibility(it):
    features = " ".join(f"--{feature}-supported true" for feature in (
        "offsets-for-times", "cluster-id", "create-topics", "describe-acls", "describe-configs",
        "idempotent-producer"))
    it.run("ClientCompatibilityTest", f"--topic {topics.create(it.cluster, 'compatibility')} "
           f"{features} --num-cluster-nodes 3 --expect-record-too-large-exception false", "SUCCESS")


def _events(log, name):
    lines = log.read_text(encoding="utf-8").split("\n")[:-1]
    return [event for event in map(json.loads, filter(lambda it: it.startswith("{"), lines))
            if event["name"] == name]


def _verifiable(it, protocol):
    group = topic = topics.create(it.cluster, f"verifiable-{protocol}", 4)
    logs = [it.session.directory / f"{topic}-{i}.log" for i in range(2)]
    consumer = it.command("VerifiableConsumer", f"--topic {topic} --group-id {group} --verbose "
                          f"--group-protocol {protocol} --reset-policy earliest")
    config = write_properties(it.session.directory / f"{topic}.properties", {"retries": 100})

    def produce(prefix):
        it.run("VerifiableProducer", f"--topic {topic} --max-messages 1000 --value-prefix {prefix} "
               f"--repeating-keys 50 --command-config {config}", '"sent":1000,"acked":1000')
        wait_until(
            lambda: sum(topics.committed(it.cluster, group, topic).values()) == 1000 * prefix,
            "the consumers have committed all records", 120)

    with it.session.programs.running(consumer, logs[0]):
        with it.session.programs.running(consumer, logs[1]) as second:
            wait_until(
                lambda: all(
                    any(event["partitions"] for event in _events(log, "partitions_assigned"))
                    for log in logs), "both consumers have had partitions", 120)
            produce(1)
            it.run(_GROUPS, f"--describe --group {group} --members --verbose",
                   rf"(?s)(\s2\s.*{topic}:\d,\d.*){{2}}")
            it.run(_GROUPS, f"--describe --group {group} --state", r"Stable\s+2")
            second.terminate()
            second.wait(60)
        produce(2)
    expect_equal(sorted(event["value"] for log in logs for event in _events(log, "record_data")),
                 sorted(f"{prefix}.{i}" for prefix in (1, 2) for i in range(1000)), "the records")


def verifiable_classic(it):
    _verifiable(it, "classic")


def verifiable_848(it):
    _verifiable(it, "consumer")


def _start_at_earliest(it, group):
    it.run("ConfigCommand", f"--alter --group {group} --add-config share.auto.offset.reset=earliest",
           "Completed")


def kafka_share_groups(it):
    group = topic = it.filled_topic("shares")
    both, row = f"--group {group} --topic {topic}", rf"^{group}\s+{topic}\s+0\s+"
    _start_at_earliest(it, group)
    it.run("consumer.ConsoleShareConsumer", f"{both} --max-messages 4", r"\A0\n1\n2\n3\n\Z")
    it.run(_SHARE_GROUPS, "--list --state", rf"^{group}\s+Empty")
    it.run("GroupsCommand", "--list --share", rf"^{group}\s+Share\s+share")
    it.run(_SHARE_GROUPS, f"--describe --group {group}", row + r"4\s+6\s")
    it.run(_SHARE_GROUPS, f"--reset-offsets {both} --to-earliest --execute", row + "0")
    it.run(_SHARE_GROUPS, f"--describe --group {group}", row + r"0\s+10\s")
    it.run(_SHARE_GROUPS, f"--delete-offsets {both}", "Successful")
    it.run(_SHARE_GROUPS, f"--delete --group {group}", "was successful")


def console_share_consumer(it):
    group = topic = it.filled_topic("console-shares")
    _start_at_earliest(it, group)
    options = f"--group {group} --topic {topic} --formatter-property print.delivery=true"
    for count, action in ((1, "--release"), (2, "--reject")):
        expect_equal(it.run("consumer.ConsoleShareConsumer", f"{options} --max-messages 10 {action}"),
                     "".join(f"Delivery:{count}\t{i}\n" for i in range(10)), "the records")
    topics.write(it.cluster, topic, 0, [b"last"], round(time.time() * 1000))
    it.run("consumer.ConsoleShareConsumer", f"{options} --max-messages 1", r"\ADelivery:1\tlast$")


def _fill_partitions(it, topic, count):
    """Creates a topic with three partitions, each with `count` records in batches of 100."""
    topics.create(it.cluster, topic, 3)
    for partition in range(3):
        for _ in range(count // 100):
            topics.write(it.cluster, topic, partition, [b"v"] * 100, round(time.time() * 1000))
    return topic


def share_consumer_performance(it):
    group = topic = _fill_partitions(it, "share-performance", 3000)
    _start_at_earliest(it, group)
    it.run("ShareConsumerPerformance", f"--topic {topic} --group {group} --num-records 9000 "
           "--threads 2 --timeout 60000", ", 9000, ")


def verifiable_share_consumer(it):
    group = topic = _fill_partitions(it, "verifiable-shares", 1000)
    logs = [it.session.directory / f"{topic}-{i}.log" for i in range(2)]

    def running(log, mode):
        return it.session.programs.running(it.command(
            "VerifiableShareConsumer", f"--topic {topic} --group-id {group} --verbose "
            f"--offset-reset-strategy earliest --acknowledgement-mode {mode}"), log)

    def events(name):
        return [event for log in logs for event in _events(log, name)]

    with running(logs[0], "sync"), running(logs[1], "async"):
        wait_until(lambda: sum(event["count"] for event in events("offsets_acknowledged")
                               if event["success"]) == 3000, "all records are acknowledged", 120)
        wait_until(lambda: re.search(r"Stable\s+2", it.run(
            _SHARE_GROUPS, f"--describe --group {group} --state")), "both members have joined", 120)
        it.run(_SHARE_GROUPS, f"--describe --group {group} --members", rf"(?s)({topic}:\d.*){{2}}")
    expect_equal(sorted((event["partition"], event["offset"]) for event in events("record_data")),
                 [(partition, i) for partition in range(3) for i in range(1000)], "the records")


def judge(session):
    tests = session.admitted([
        kafka_topics, kafka_configs, kafka_configs_of_brokers, kafka_consumer_groups,
        kafka_delete_records_and_get_offsets, kafka_reassign_partitions,
        kafka_reassign_partitions_with_throttle, kafka_leader_election, kafka_log_dirs,
        kafka_metadata_quorum, kafka_cluster, kafka_broker_api_versions, kafka_features,
        kafka_transactions, console_producer_and_consumer, performance_tools, client_compatibility,
        verifiable_classic, verifiable_848, kafka_share_groups, console_share_consumer,
        share_consumer_performance, verifiable_share_consumer])
    if tests:
        with session.cluster() as cluster:
            session.run(tests, _Tools(session, cluster), jobs=2)

"""Questions that need three brokers."""

from waiting import wait_until

from .interview import batch, fetch_request, offsets_request, produce, produce_request


def _wait_until_known(it, topic, condition, what, brokers=(1, 2, 3)):
    for broker in brokers:
        it.use_broker(broker)
        wait_until(lambda: any(map(condition, it.partitions(topic))),
                   f"broker {broker} knows {what}")
    it.use_broker(1)


def _ask_end_of_epoch(it, question, topic, **fields):
    it.ask(question, "offset_for_leader_epoch", 4, replica_id=-1,
           topics=[{"topic": topic, "partitions": [fields]}])


def other_brokers(it):
    topic = it.topic(assignments=[[1, 2]])
    produce(it, topic, batch())
    _wait_until_known(it, topic, lambda one: one["leader_id"] == 1, "the leader")
    for broker, role in ((2, "follower"), (3, "other broker")):
        it.use_broker(broker)
        for version in (9, 12):
            it.ask(f"produce v{version} to {role}", "produce", version,
                   **produce_request(it, topic, batch()))
        for version in (10, 17):
            it.ask(f"fetch v{version} from {role}", "fetch", version,
                   **fetch_request(it, topic, {0: 0}, max_wait=5000, min_bytes=1))
        it.ask(f"offsets from {role}", "list_offsets", 10, **offsets_request(topic, -1))
        _ask_end_of_epoch(it, f"epoch from {role}", topic)
        it.ask(f"delete records on {role}", "delete_records", 2, timeout=30000,
               topics=[{"name": topic, "partitions": [{}]}])


def other_coordinator(it):
    topic, group = it.topic(assignments=[[1, 2, 3]]), it.group()
    _wait_until_known(it, topic, lambda one: one["leader_id"] == 1, "the leader")
    it.use_broker(it.call("find_coordinator", 3, key=group)["node_id"] % 3 + 1)
    partitions = [{"name": topic, "partitions": [{}], "partition_indexes": [0]}]
    fields = {"group_id": group, "member_id": "m", "session_timeout": 10000, "protocol_type": "t",
              "rebalance_timeout": 10000, "protocols": [{"name": "p"}], "topics": partitions,
              "members": [{"member_id": "m"}], "groups_names": [group], "group_ids": [group],
              "subscribed_topic_names": [topic], "topic_partitions": []}
    for api, version in (("join_group", 9), ("sync_group", 3), ("heartbeat", 4), ("leave_group", 5),
                         ("offset_commit", 9), ("offset_fetch", 1), ("offset_fetch", 7),
                         ("offset_delete", 0), ("delete_groups", 2), ("consumer_group_describe", 1),
                         ("consumer_group_heartbeat", 1)):
        it.ask(f"{api} v{version}", api, version, **fields)
    it.ask("offset_fetch v9", "offset_fetch", 9, groups=[{"group_id": group, "topics": partitions}])
    it.ask("describe_groups", "describe_groups", 5, groups=[group])


def new_leader(it):
    topic = it.topic(assignments=[[2, 1]])
    it.use_broker(2)
    produce(it, topic, batch(0, 1))
    it.ask("reorder", "alter_partition_reassignments", 1,
           topics=[{"name": topic, "partitions": [{"replicas": [1, 2]}]}])
    _wait_until_known(it, topic, lambda one: one["replica_nodes"] == [1, 2], "the order")
    it.ask("elect", "elect_leaders", 2, topic_partitions=[{"topic": topic, "partitions": [0]}])
    _wait_until_known(it, topic, lambda one: one["leader_id"] == 1, "the leader")
    it.wait_for_leaders(topic, 1)
    for stage in ("before", "after"):
        for timestamp in (-1, -2):
            it.ask(f"timestamp {timestamp} {stage} a write", "list_offsets", 10,
                   **offsets_request(topic, timestamp))
        for epoch in (0, 1):
            _ask_end_of_epoch(it, f"end of epoch {epoch} {stage} a write", topic,
                              leader_epoch=epoch)
        produce(it, topic, batch())
    it.ask("fetch with old epoch", "fetch", 17,
           **fetch_request(it, topic, {0: 0}, {"current_leader_epoch": 0}))
    it.ask("diverging fetch", "fetch", 17,
           **fetch_request(it, topic, {0: 3}, {"last_fetched_epoch": 0}))
    it.ask("offsets with old epoch", "list_offsets", 10, **offsets_request(topic, -1, epoch=0))
    it.ask("replication factor must stay", "alter_partition_reassignments", 1,
           allow_replication_factor_change=False,
           topics=[{"name": topic, "partitions": [{"replicas": [1, 2, 3]}]}])


def dead_broker(it):
    strict = it.topic("strict", settings={"min.insync.replicas": "2"}, assignments=[[1, 3]])
    alone, moved = it.topic("alone", assignments=[[3]]), it.topic("moved", assignments=[[1]])
    it.cluster.kill(3)
    try:
        _ask_without_broker_3(it, strict, alone, moved)
    finally:
        it.cluster.restart(3)


def _ask_without_broker_3(it, strict, alone, moved):
    _wait_until_known(it, alone, lambda one: one["leader_id"] == -1, "that there is no leader", [1])
    wait_until(lambda: it.partitions(strict)[0]["isr_nodes"] == [1], "the ISR shrinks")
    for version in (0, 12):
        response = it.call("metadata", version, topics=[{"name": strict}, {"name": alone}])
        it.note(f"metadata v{version}", {**response, "controller_id": None})
    it.note("cluster", {**it.call("describe_cluster", 2, include_fenced_brokers=True),
                        "controller_id": None})
    for kind in (0, 1):
        it.ask(f"election type {kind}", "elect_leaders", 2, election_type=kind,
               topic_partitions=[{"topic": alone, "partitions": [0]}])
    it.ask("three replicas", "create_topics", 4,
           topics=[{"name": it.name("three"), "num_partitions": 1, "replication_factor": 3}])
    for question, replicas in (("reassign to it", [2, 3]), ("cancel", None)):
        it.ask(question, "alter_partition_reassignments", 1,
               topics=[{"name": moved, "partitions": [{"replicas": replicas}]}])
        it.ask(f"list after {question}", "list_partition_reassignments", 0, topics=None)
    for acks in (-1, 1):
        it.ask(f"acks {acks}", "produce", 12, **produce_request(it, strict, batch(), acks=acks))
    it.ask("high watermark", "list_offsets", 10, **offsets_request(strict, -1))


SCRIPTS = [other_brokers, other_coordinator, new_leader, dead_broker]

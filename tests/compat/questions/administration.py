"""Questions about versions, metadata, topics and the cluster."""

import struct

from .interview import UNKNOWN_ID, batch, configs, produce


def connections(it):
    response = it.call("api_versions", 3, client_software_name="a", client_software_version="1")
    it.note("versions", {"error_code": response["error_code"]})
    it.note("invalid client name", {"error_code": it.call(
        "api_versions", 3, client_software_name="a b", client_software_version="")["error_code"]})
    for question, key, version, body in (
            ("future ApiVersions", 18, 99, b"\0"), ("unknown API", 999, 0, b""),
            ("future Metadata", 3, 99, b"\0"), ("Produce v2", 0, 2, struct.pack(">hii", 1, 0, 0)),
            ("Fetch v3", 1, 3, bytes(20)), ("truncated request", 3, 1, b"\0\0"),
            ("bytes after the request", 12, 0, struct.pack(">hih", 0, 0, 0) + b"xyz"),
            ("huge array", 3, 1, struct.pack(">i", 2**31 - 1))):
        connection = it.connect()
        connection.send_frame(struct.pack(">hhih", key, version, 7, -1) + body)
        frame = connection.receive_frame(20)
        # After the correlation id, these responses begin with their error code.
        it.note(question, {"begins": frame[:6].hex()} if isinstance(frame, bytes) else frame)


def security(it):
    any_acl = {"resource_type_filter": 1, "resource_name_filter": None, "pattern_type_filter": 1,
               "principal_filter": None, "host_filter": None, "operation": 1, "permission_type": 1}
    it.ask("describe ACLs", "describe_acls", 3, **any_acl)
    it.ask("delete ACLs", "delete_acls", 3, filters=[any_acl])
    it.ask("create ACLs", "create_acls", 3, creations=[{
        "resource_type": 2, "resource_name": "t", "principal": "User:a", "host": "*",
        "operation": 3, "permission_type": 3}])
    it.ask("SASL handshake", "sasl_handshake", 1, mechanism="PLAIN")
    it.ask("SASL token", "sasl_authenticate", 2, auth_bytes=b"\0a\0b")


def metadata(it):
    topic = it.topic(partitions=2)

    def ask(question, version, *topics, create=False, **fields):
        it.ask(question, "metadata", version, allow_auto_topic_creation=create, **fields,
               topics=[{"name": one} if isinstance(one, str) else one for one in topics])

    for version in (0, 1, 4, 7, 9, 10, 12, 13):
        ask(f"v{version}", version, topic)
    ask("no topics", 12)
    ask("topic twice", 12, topic, topic)
    ask("unknown topic", 12, it.name("none"))
    ask("invalid names", 12, "", "a b", ".", "x" * 250)
    ask("invalid name with creation", 12, "a b", create=True)
    ask("creation", 12, it.name("new"), create=True)
    it.wait_for_leaders(it.name("new"), 1)
    ask("created", 12, it.name("new"))
    ask("by id", 12, {"name": None, "topic_id": it.topic_ids[topic]})
    ask("by id with empty name", 12, {"name": "", "topic_id": it.topic_ids[topic]})
    ask("unknown id", 12, {"name": None, "topic_id": UNKNOWN_ID})
    ask("authorized operations", 10, topic, include_topic_authorized_operations=True,
        include_cluster_authorized_operations=True)
    for version, topics in ((0, []), (1, None), (12, None)):
        listed = it.call("metadata", version, topics=topics)["topics"]
        it.note(f"v{version} all topics",
                {"topics": [one for one in listed if one["name"] == topic]})


def topic_partitions(it):
    a, b = it.topic("a", 3), it.topic("b", 2)

    def ask(question, *names, **fields):
        it.ask(question, "describe_topic_partitions", 0, topics=[{"name": one} for one in names],
               **fields)

    ask("two topics", b, a)
    ask("topic twice", b, b)
    ask("unknown and invalid topic", it.name("none"), "a b")
    for limit in (0, 2, 3, 5):
        ask(f"limit {limit}", b, a, response_partition_limit=limit)
    for question, topic, partition in (("in first topic", a, 2), ("in second topic", b, 1),
                                       ("after the end", a, 9), ("negative", a, -1),
                                       ("in other topic", it.name("none"), 0)):
        ask(f"cursor {question}", a, b, cursor={"topic_name": topic, "partition_index": partition})


def create_topics(it):
    def create(question, version=7, name=None, validate_only=False, **fields):
        name = it.name(question.replace(" ", "-")) if name is None else name
        response = it.call("create_topics", version, validate_only=validate_only, topics=[
            {"name": name, "num_partitions": 1, "replication_factor": 1, **fields}])
        for topic in response["topics"]:
            topic["configs"] = [one for one in topic.get("configs") or []
                                if one["name"] in ("retention.ms", "cleanup.policy")]
        it.note(question, response)

    def assigned(question, replicas, **fields):
        create(question, **{"num_partitions": -1, "replication_factor": -1, **fields}, assignments=[
            {"partition_index": index, "broker_ids": brokers} for index, brokers in replicas])

    for version in (2, 4, 5, 7):
        create(f"v{version}", version, configs=configs({"retention.ms": "5000"}))
    create("exists", name=it.name("v7"))
    create("validate", validate_only=True)
    create("validate existing", name=it.name("v7"), validate_only=True)
    create("after validation", name=it.name("validate"))
    create("defaults", num_partitions=-1, replication_factor=-1)
    for count in (0, -2, 2**31 - 1):
        create(f"{count} partitions", num_partitions=count)
    for count in (0, -2, 2):
        create(f"{count} replicas", replication_factor=count)
    for name in ("", ".", "..", "a b", "a/b", "ä", "x" * 250, "__cluster_metadata"):
        create(f"name '{name[:20]}'", name=name)
    create("longest name", name=it.name("x" * 240))
    create("two underscores", name="__" + it.name("mine"))
    create("a.b")
    create("a_b")
    create("unknown setting", configs=configs({"no.such": "1"}))
    create("invalid setting", configs=configs({"retention.ms": "x"}))
    create("null setting", configs=configs({"retention.ms": None}))
    assigned("assigned", [(1, [1]), (0, [1])])
    assigned("assigned with count", [(0, [1])], num_partitions=1)
    assigned("assigned with gap", [(0, [1]), (2, [1])])
    assigned("assigned twice", [(0, [1]), (0, [1])])
    assigned("assigned to unknown broker", [(0, [9])])
    assigned("assigned to a broker twice", [(0, [1, 1])])
    assigned("assigned to nobody", [(0, [])])
    it.ask("name twice", "create_topics", 4, topics=[
        {"name": it.name(name), "num_partitions": 1, "replication_factor": 1} for name in "xxy"])
    it.ask("no topics", "create_topics", 7)


def change_topics(it):
    topic = it.topic()

    def grow(question, count, replicas=None, name=topic, **fields):
        it.ask(question, "create_partitions", 3, timeout=30000, **fields, topics=[{
            "name": name, "count": count,
            "assignments": replicas and [{"broker_ids": brokers} for brokers in replicas]}])

    def delete(question, *topics):
        it.ask(question, "delete_topics", 6, timeout=30000,
               topics=[{"name": None, **one} for one in topics])

    grow("validate growth", 3, validate_only=True)
    grow("grow", 3)
    for count in (3, 2, 0, -1):
        grow(f"grow to {count}", count)
    grow("grow unknown topic", 3, name=it.name("none"))
    grow("grow with assignment", 4, [[1]])
    grow("grow with too few assignments", 6, [[1]])
    grow("grow with no assignments", 6, [])
    grow("grow on unknown broker", 5, [[9]])
    grow("grow with more replicas", 5, [[1, 1]])
    it.ask("grow twice", "create_partitions", 3, timeout=30000,
           topics=[{"name": topic, "count": 7, "assignments": None}] * 2)
    delete("delete unknown", {"name": it.name("none")}, {"topic_id": UNKNOWN_ID})
    delete("delete invalid name", {"name": "a b"})
    delete("delete without name", {})
    delete("delete by name and id", {"name": topic, "topic_id": it.topic_ids[topic]})
    delete("delete twice", {"name": topic}, {"name": topic})
    delete("delete by name", {"name": it.topic("a")})
    delete("delete by id", {"topic_id": it.topic_ids[it.topic("b")]})
    it.ask("delete v1", "delete_topics", 1, topic_names=[it.topic("c"), it.name("a")],
           timeout=30000)
    # Clients send a timeout of 0 if they do not want to wait for the result.
    it.ask("create without waiting", "create_topics", 4, timeout=0,
           topics=[{"name": it.name("d"), "num_partitions": 1, "replication_factor": 1}])
    it.ask("delete without waiting", "delete_topics", 4, topic_names=[it.topic("e")], timeout=0)


def cluster(it):
    topic = it.topic(partitions=2)
    produce(it, topic, batch())
    for version in (0, 2):
        it.ask(f"describe v{version}", "describe_cluster", version, include_fenced_brokers=True)
    it.ask("describe operations", "describe_cluster", 1, include_cluster_authorized_operations=True)
    for endpoint in (2, 3):
        it.ask(f"describe endpoint type {endpoint}", "describe_cluster", 1, endpoint_type=endpoint)
    response = it.call("describe_log_dirs", 4, topics=[
        {"topic": topic, "partitions": [0, 1, 5]}, {"topic": it.name("none"), "partitions": [0]}])
    directory = response["results"][0]["log_dir"]
    for one in response["results"]:
        one.update(log_dir=one["log_dir"][0], total_bytes=one["total_bytes"] > 0,
                   usable_bytes=one["usable_bytes"] > 0)
    it.note("log directories", response)
    for question, path, name in (("to the same directory", directory, topic),
                                 ("to an unknown directory", "/none", topic),
                                 ("an unknown topic", directory, it.name("none"))):
        it.ask(f"move {question}", "alter_replica_log_dirs", 2,
               dirs=[{"path": path, "topics": [{"name": name, "partitions": [0]}]}])
    for name, partition in (("__cluster_metadata", 0), ("__cluster_metadata", 1), ("other", 0)):
        response = it.call("describe_quorum", 2, topics=[
            {"topic_name": name, "partitions": [{"partition_index": partition}]}])
        it.note(f"quorum {name} {partition}", {"error_code": response["error_code"], "partitions": [
            {"error_code": one["error_code"], "voters": len(one["current_voters"])}
            for described in response["topics"] for one in described["partitions"]]})
    it.ask("unregister unknown broker", "unregister_broker", 0, broker_id=77)
    for kind in (0, 1):
        it.ask(f"election type {kind}", "elect_leaders", 2, election_type=kind, topic_partitions=[
            {"topic": topic, "partitions": [0, 5]}, {"topic": it.name("none"), "partitions": [0]}])
    it.ask("election v0", "elect_leaders", 0,
           topic_partitions=[{"topic": topic, "partitions": [0]}])
    it.ask("election of nothing", "elect_leaders", 2, topic_partitions=[])
    for question, name, partition, replicas in (
            ("unchanged", topic, 0, [1]), ("cancel nothing", topic, 0, None),
            ("empty", topic, 0, []), ("unknown broker", topic, 0, [9]),
            ("broker twice", topic, 0, [1, 1]), ("negative broker", topic, 0, [-1]),
            ("unknown partition", topic, 5, [1]), ("unknown topic", it.name("none"), 0, [1])):
        it.ask(f"reassign {question}", "alter_partition_reassignments", 1, topics=[
            {"name": name, "partitions": [{"partition_index": partition, "replicas": replicas}]}])
    it.ask("all reassignments", "list_partition_reassignments", 0, topics=None)
    it.ask("some reassignments", "list_partition_reassignments", 0, topics=[
        {"name": topic, "partition_indexes": [0, 5]}, {"name": "none", "partition_indexes": [0]}])


SCRIPTS = [connections, security, metadata, topic_partitions, create_topics, change_topics, cluster]

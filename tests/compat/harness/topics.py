"""Prepares topics and checks their contents, without the client that is being judged. The requests
have versions that Kafka 2.8 knows."""

import struct

import kafka_format
from waiting import wait_until
from wire import Connection


def call(cluster, broker, api, version, /, **fields):
    with Connection(cluster.brokers[broker], cluster.tls) as connection:
        return connection.call(api, version, **fields)


def whole_batches(data):
    """Yields each batch with its position. A response may end with a part of a batch."""
    at = 0
    while at + 12 <= len(data) and at + 12 + struct.unpack_from(">i", data, at + 8)[0] <= len(data):
        batch = kafka_format.decode_batch(data, at)
        yield at, batch
        at += batch.size


def partitions(cluster, topic, broker=1):
    """Returns the metadata of the topic's partitions, in the order of their numbers."""
    described = call(cluster, broker, "metadata", 11, topics=[{"name": topic}],
                     allow_auto_topic_creation=False)["topics"][0]
    return sorted(described["partitions"], key=lambda it: it["partition_index"])


def led_by(cluster, topic, broker):
    """Returns the numbers of the topic's partitions that the broker leads."""
    return {it["partition_index"] for it in partitions(cluster, topic) if it["leader_id"] == broker}


def create(cluster, topic, count=1, replicas=None, settings=None):
    """`replicas` has the brokers of each partition, the leader first."""
    fields = ({"num_partitions": count, "replication_factor": len(cluster.brokers)} if not replicas
              else {"num_partitions": -1, "replication_factor": -1, "assignments": [
                  {"partition_index": i, "broker_ids": replicas} for i in range(count)]})
    fields["configs"] = [{"name": key, "value": value} for key, value in (settings or {}).items()]
    created = call(cluster, 1, "create_topics", 4, topics=[{"name": topic, **fields}])["topics"][0]
    assert created["error_code"] == "NONE", f"cannot create topic {topic}: {created}"
    for broker in cluster.brokers:
        wait_until(lambda it=broker: partitions(cluster, topic, it),
                   f"broker {broker} knows {topic}")
    return topic


def wait_until_in_sync(cluster):
    wait_until(lambda: all(
        len(partition["isr_nodes"]) == len(partition["replica_nodes"])
        for topic in call(cluster, 1, "metadata", 11, topics=None)["topics"]
        for partition in topic["partitions"]), "all replicas are in sync", timeout=180)


def write(cluster, topic, partition, values, timestamp):
    def written():
        leader = partitions(cluster, topic)[partition]["leader_id"]
        return call(cluster, leader, "produce", 9, acks=-1, timeout=30000, topic_data=[
            {"name": topic, "partition_data": [{"index": partition, "records": batch}]}])[
                "responses"][0]["partition_responses"][0]["error_code"] == "NONE"

    batch = kafka_format.encode_batch([kafka_format.Record(timestamp, None, it) for it in values])
    wait_until(written, f"the leader of {topic}-{partition} accepts records")


def read(cluster, topic, partition=0):
    """Returns the value at each offset of a partition, or nothing if there is no such partition."""
    def fetch():
        found = partitions(cluster, topic)[partition]["leader_id"]
        wanted = {"partition": partition, "fetch_offset": max(values, default=-1) + 1,
                  "partition_max_bytes": 1 << 20}
        response = call(cluster, max(found, 1), "fetch", 12, topics=[
            {"topic": topic, "partitions": [wanted]}])["responses"][0]["partitions"][0]
        return response["error_code"] == "NONE" and response

    values = {}
    while len(partitions(cluster, topic)) > partition:
        response = wait_until(fetch, f"the leader of {topic}-{partition} serves records")
        if not response["records"]:
            break
        for _, batch in whole_batches(response["records"]):
            values.update(zip(batch.offsets, (record.value for record in batch.records)))
    return values


def end_offset(cluster, topic, partition=0):
    def ask():
        leader = max(partitions(cluster, topic)[partition]["leader_id"], 1)
        response = call(cluster, leader, "list_offsets", 6, replica_id=-1, topics=[{
            "name": topic, "partitions": [{"partition_index": partition, "timestamp": -1}]}])[
                "topics"][0]["partitions"][0]
        return response["error_code"] == "NONE" and response

    return wait_until(ask, f"the leader of {topic}-{partition} answers")["offset"]


def coordinator(cluster, key, key_type=0):
    """`key` is a group, or a transactional id if `key_type` is 1."""
    def find():
        response = call(cluster, 1, "find_coordinator", 3, key=key, key_type=key_type)
        return response["error_code"] == "NONE" and response["node_id"]

    return wait_until(find, f"{key} has a coordinator")


def wait_for_coordinators(cluster):
    """Makes a new cluster create the topic of the group coordinators, and waits until they serve."""
    for number in range(200):
        ask_coordinator(cluster, f"group-{number}", "offset_fetch", 7, topics=None)


def ask_coordinator(cluster, group, api, version, /, **fields):
    """Repeats a request until the coordinator of the group is ready."""
    def ask():
        response = call(cluster, coordinator(cluster, group), api, version, group_id=group,
                        **fields)
        return "COORDINATOR" not in str(response) and response

    return wait_until(ask, f"the coordinator of group {group} answers")


def committed(cluster, group, topic):
    """Returns the committed offset of each partition that has one."""
    return {partition["partition_index"]: partition["committed_offset"]
            for it in ask_coordinator(cluster, group, "offset_fetch", 7, topics=None)["topics"]
            if it["name"] == topic for partition in it["partitions"]}

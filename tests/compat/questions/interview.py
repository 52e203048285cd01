"""Asks a cluster questions, and notes the answers in a form that is equal for equal behaviour."""

import re
import secrets
import struct
import time
import uuid

import kafka_format
from topics import whole_batches
from waiting import wait_until
from wire import Connection

# The timestamp of the first record. Topics of the questions keep their records for ever.
T0 = 1_700_000_000_000
UNKNOWN_ID = uuid.UUID(int=0x1234 << 64 | 0x5678)
# These fields identify the elements of a list, whose order the protocol does not define.
_KEYS = ["name", "topic", "topic_name", "topic_id", "group_id", "resource_name", "key", "member_id",
         "partition_index", "partition", "partition_id", "index", "node_id", "broker_id", "api_key"]
_NOT_COMPARED = ["throttle_time", "error_message", "batch_index_error_message", "documentation"]


def record(timestamp=T0, key=None, value=b"v", headers=()):
    return kafka_format.Record(timestamp, key, value, list(headers))


def batch(*timestamps, **options):
    """Returns a record batch with one record at each of the times, which are relative to T0."""
    return kafka_format.encode_batch([record(T0 + it) for it in timestamps or [0]], **options)


def now_ms():
    return round(time.time() * 1000)


def _describe_batches(data):
    return [{"offsets": it.offsets, "epoch": it.leader_epoch, "max_timestamp": it.max_timestamp,
             "attributes": struct.unpack_from(">h", data, at + 21)[0], "sequence": it.producer[2]}
            for at, it in whole_batches(data)]


class Interview:
    """The questions of one script. Its topics and groups have names that no other script uses."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.prefix = secrets.token_hex(4) + "-"
        # For each question, the value of each field by its path.
        self.answers = {}
        # The error messages of each question, which explain a difference but are not compared.
        self.messages = {}
        self._aliases = {}
        self._connections = []
        self._main = self.connect()
        self.topic_ids = {}
        self._aliases[self.call("metadata", 12)["cluster_id"]] = "<cluster>"

    def close(self):
        for connection in self._connections:
            connection.close()

    def connect(self, broker=1):
        self._connections.append(Connection(self.cluster.brokers[broker]))
        return self._connections[-1]

    def use_broker(self, broker):
        self._main = self.connect(broker)

    def name(self, name):
        return self.prefix + name

    def alias(self, value, name):
        """Notes `name` wherever an answer has this value, which the cluster has chosen."""
        if value:
            self._aliases.setdefault(value, f"<{name}>")
        return value

    def call(self, api, version, /, **fields):
        """Sends a request whose answer is not noted."""
        response = self._main.call(api, version, **fields)
        if "connection" in response:
            self._main = self.connect()
        return response

    def ask(self, question, api, version, /, **fields):
        return self.note(question, self.call(api, version, **fields))

    def note(self, question, answer):
        question = question.replace(" ", "-")
        assert question not in self.answers, f"the question {question} is asked twice"
        self.answers[question] = {}
        self._flatten(question, "", answer)
        return answer

    def topic(self, name="t", partitions=1, settings=None, assignments=()):
        """Creates a topic, waits until its partitions have leaders, and returns its name."""
        topic = self.name(name)
        created = self.call("create_topics", 7, topics=[{
            "name": topic, "num_partitions": -1 if assignments else partitions,
            "replication_factor": -1 if assignments else 1,
            "assignments": [{"partition_index": i, "broker_ids": it}
                            for i, it in enumerate(assignments)],
            "configs": configs({"retention.ms": "-1", **(settings or {})})}])["topics"][0]
        assert created["error_code"] == "NONE", created
        self.topic_ids[topic] = self.alias(created["topic_id"], name)
        self.wait_for_leaders(topic, len(assignments) or partitions)
        return topic

    def wait_for_leaders(self, topic, count):
        def serves(partition):
            with Connection(self.cluster.brokers[partition["leader_id"]]) as connection:
                return connection.call("list_offsets", 7, replica_id=-1, topics=[{
                    "name": topic, "partitions": [{**partition, "timestamp": -1}]}])[
                        "topics"][0]["partitions"][0]["error_code"] == "NONE"

        def ready():
            partitions = self.partitions(topic)
            return len(partitions) == count and all(
                it["leader_id"] > 0 and serves(it) for it in partitions)

        wait_until(ready, f"the partitions of {topic} have leaders")

    def partitions(self, topic):
        return self.call("metadata", 12, topics=[{"name": topic}],
                         allow_auto_topic_creation=False)["topics"][0]["partitions"]

    def group(self, name="g"):
        """Returns the name of a new group whose coordinator is ready."""
        group = self.name(name)
        wait_until(lambda: self.call("find_coordinator", 3, key=group)["error_code"] == "NONE",
                   f"{group} has a coordinator")
        wait_until(lambda: self.call("offset_fetch", 7, group_id=group)["error_code"] == "NONE"
                   or len(self.cluster.brokers) > 1, f"the coordinator of {group} is ready")
        return group

    def _flatten(self, question, path, value):
        if isinstance(value, dict):
            for key, item in value.items():
                if key == "error_message" and item:
                    self.messages.setdefault(question, []).append(item)
                if key == "port" and item > 0:
                    item = "<port>"
                if key == "records" and item is not None:
                    item = _describe_batches(item)
                if key not in _NOT_COMPARED:
                    self._flatten(question, f"{path}.{key}".lstrip("."), item)
        elif isinstance(value, list) and value and isinstance(value[0], dict):
            labels = []
            for item in value:
                key = next((it for it in _KEYS if item.get(it) is not None), None)
                label = self._text(item[key])[:60] if key else str(len(labels))
                labels.append(label)
                self._flatten(question, f"{path}({label}{'+' * (labels.count(label) - 1)})", item)
        else:
            self.answers[question][path] = self._text(value)

    def _text(self, value):
        if isinstance(value, list):
            return "[" + ", ".join(map(self._text, value)) + "]"
        if isinstance(value, int) and abs(value - now_ms()) < 600_000:
            return "<now>"
        if value in self._aliases:
            return self._aliases[value]
        if isinstance(value, uuid.UUID):
            return "<id>"
        return re.sub(r"127\.\d+\.\d+\.\d+", "<host>", str(value).replace(self.prefix, "")) or '""'


def configs(settings):
    return [{"name": key, "value": value} for key, value in settings.items()]


def produce_request(interview, topic, records, partition=0, **fields):
    return {"acks": -1, "timeout": 30000, "topic_data": [{
        "name": topic, "topic_id": interview.topic_ids.get(topic, UNKNOWN_ID),
        "partition_data": [{"index": partition, "records": records}]}], **fields}


def produce(interview, topic, records, partition=0):
    """Appends a batch that a question needs."""
    result = interview.call("produce", 9, **produce_request(interview, topic, records, partition))
    assert result["responses"][0]["partition_responses"][0]["error_code"] == "NONE", result


def fetch_request(interview, topic, offsets, fields_of_partitions=None, **fields):
    """`offsets` has the offset of each partition."""
    partitions = [{"partition": partition, "fetch_offset": offset, "partition_max_bytes": 1 << 20,
                   **(fields_of_partitions or {})} for partition, offset in offsets.items()]
    return {"topics": [{"topic": topic, "topic_id": interview.topic_ids.get(topic, UNKNOWN_ID),
                        "partitions": partitions}] if offsets else [], **fields}


def offsets_request(topic, timestamp, partition=0, epoch=-1, **fields):
    return {"replica_id": -1, "timeout": 30000, "topics": [{"name": topic, "partitions": [{
        "partition_index": partition, "timestamp": timestamp, "current_leader_epoch": epoch}]}],
        **fields}

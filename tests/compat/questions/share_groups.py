"""Questions about share groups (KIP-932).

The protocol leaves open how a broker divides the acquired records into ranges. The questions
therefore note the delivery count of each offset."""

import base64
import time
import uuid

import kafka_format
from topics import whole_batches
from transactional_producer import TransactionalProducer
from waiting import wait_until

from . import classic_groups, consumer_groups
from .consumer_groups import without_epochs
from .interview import UNKNOWN_ID, batch, configs, fetch_request, produce, record

_GAP, _ACCEPT, _RELEASE, _REJECT, _RENEW = range(5)
_GROUP = 32
_NO_RECORDS = {"max_wait": 0, "min_bytes": 0, "max_bytes": 0, "max_records": 0, "batch_size": 0}
_DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name"
_VALUES = {
    "share.auto.offset.reset": ["earliest", "EARLIEST", "none", "by_duration:PT1H", "by_duration:1h",
                                "by_duration:-PT1H", ""],
    "share.isolation.level": ["read_committed", "READ_COMMITTED", "x"],
    "share.record.lock.duration.ms": ["15000", "60000", "999", "7200000"],
    "share.delivery.count.limit": ["2", "10", "0", "1", "100"],
    "share.partition.max.record.locks": ["100", "4000", "0", "50000"],
    "share.session.timeout.ms": ["60000", "0", "10000"],
    "share.heartbeat.interval.ms": ["15000", "0", "1000"],
    "share.renew.acknowledge.enable": ["false", "x"],
    "share.assignment.interval.ms": ["0"],
    "errors.deadletterqueue.copy.record.enable": ["true", "x"],
    _DEAD_LETTER_TOPIC: ["", "__consumer_offsets", "dlq.missing"],
}
# Each of these lists acknowledges records of a partition in which offsets 0 to 2 are locked.
_ACKNOWLEDGEMENTS = {
    "accept": [(0, 2, _ACCEPT)], "release": [(0, 2, _RELEASE)], "reject": [(0, 2, _REJECT)],
    "gap": [(0, 2, _GAP)], "each type": [(0, 2, _ACCEPT, _RELEASE, _REJECT)],
    "middle": [(1, 1, _ACCEPT)], "two ranges": [(0, 0, _ACCEPT), (2, 2, _REJECT)],
    "no ranges": [], "no types": [(0, 2)], "too few types": [(0, 2, _ACCEPT, _ACCEPT)],
    "too many types": [(0, 0, _ACCEPT, _ACCEPT)], "type 5": [(0, 2, 5)], "type -1": [(0, 2, -1)],
    "renew without the flag": [(0, 2, _RENEW)], "reversed": [(2, 0, _ACCEPT)],
    "descending": [(2, 2, _ACCEPT), (0, 0, _ACCEPT)],
    "overlapping": [(0, 2, _ACCEPT), (1, 2, _ACCEPT)], "negative": [(-5, 2, _ACCEPT)],
    "beyond the end": [(0, 5, _ACCEPT)], "after the end": [(7, 8, _ACCEPT)],
    "good and bad": [(0, 0, _ACCEPT), (7, 8, _ACCEPT)],
}


def _partitions(response):
    return [one for topic in response.get("responses", []) for one in topic["partitions"]]


class Member:
    """A member that reads one topic over its own connection."""

    def __init__(self, it, group, topic, name="a"):
        self._it, self._group, self._topic = it, group, topic
        self.connection = it.connect()
        self.id = it.alias(base64.urlsafe_b64encode(uuid.uuid4().bytes).decode()[:22], name)
        self.epoch = self.session_epoch = 0

    def heartbeat(self, **fields):
        response = self._it.call("share_group_heartbeat", 1, **{
            "group_id": self._group, "member_id": self.id, "member_epoch": self.epoch,
            "subscribed_topic_names": None if self.epoch else [self._topic], **fields})
        if response["error_code"] == "NONE":
            self.epoch = response["member_epoch"]
        return without_epochs(response)

    def join(self):
        wait_until(lambda: (self.heartbeat()["assignment"] or {}).get("topic_partitions"),
                   f"a member of {self._group} gets partitions", 90)
        return self

    def _call(self, api, ranges, version=2, topic_id=None, **fields):
        """`ranges` has a list for each partition. A range is two offsets, followed by the types."""
        partitions = [{"partition_index": index, "acknowledgement_batches": [
            {"first_offset": first, "last_offset": last, "acknowledge_types": types}
            for first, last, *types in of_partition]} for index, of_partition in ranges.items()]
        topic = {"topic_id": topic_id or self._it.topic_ids[self._topic], "partitions": partitions}
        request = {"group_id": self._group, "member_id": self.id, "topics": [topic] * bool(ranges),
                   "share_session_epoch": self.session_epoch, **fields}
        response = self.connection.call(api, version, **request)
        if response.get("error_code") == "NONE":
            self.session_epoch = request["share_session_epoch"] + 1
        return response

    def acknowledge(self, *ranges, partition=0, **fields):
        return self._call("share_acknowledge", {partition: ranges}, **fields)

    def fetch(self, *ranges, partitions=(0,), **fields):
        response = self._call("share_fetch", dict.fromkeys(partitions, ranges), **{
            "max_wait": 300, "min_bytes": 1, "max_bytes": 1 << 20, "max_records": 500,
            "batch_size": 500, **fields})
        for partition in _partitions(response):
            del partition["acknowledge_error_message"]
            partition["acquired_records"] = [
                f"{offset}:{one['delivery_count']}" for one in partition["acquired_records"]
                for offset in range(one["first_offset"], one["last_offset"] + 1)]
        return response

    def open(self, **fields):
        return self.fetch(share_session_epoch=0, **fields)

    def close(self):
        return self._call("share_acknowledge", {}, share_session_epoch=-1)

    def take(self, **fields):
        """Returns the first response with records."""
        def with_records():
            response = self.fetch(**{"max_wait": 5000, **fields})
            return any(one["acquired_records"] for one in _partitions(response)) and response

        return wait_until(with_records, f"a member of {self._group} gets records", 40)


def _acquired(response):
    return [offset for one in _partitions(response) for offset in one["acquired_records"]]


def _configure(it, group, settings, **fields):
    return it.call("incremental_alter_configs", 1, **fields, resources=[
        {"resource_type": _GROUP, "resource_name": group, "configs": configs(settings)}])


def _queue(it, name="q", partitions=1, settings=None):
    """Returns a group and a topic. Each partition has a batch of three records."""
    group = it.group(name)
    changed = _configure(it, group, {"share.auto.offset.reset": "earliest", **(settings or {})})
    assert changed["responses"][0]["error_code"] == "NONE", changed
    # A broker learns of changes in their order, so it knows the settings when it knows the topic.
    topic = it.topic(name, partitions)
    for partition in range(partitions):
        produce(it, topic, batch(0, 1, 2), partition)
    return group, topic


def _describe(it, *groups, **fields):
    return without_epochs(it.call("share_group_describe", 1, group_ids=list(groups), **fields))


def _offsets(it, group, topic=None, partitions=(0,), version=1):
    return it.call("describe_share_group_offsets", version, groups=[{
        "group_id": group, "topics": topic and [{"topic_name": topic, "partitions": [*partitions]}]}])


def _reset(it, group, topic, offset, partition=0):
    return it.call("alter_share_group_offsets", 0, group_id=group, topics=[{
        "topic_name": topic, "partitions": [{"partition_index": partition, "start_offset": offset}]}])


def _delete_offsets(it, group, *topics):
    return it.call("delete_share_group_offsets", 0, group_id=group,
                   topics=[{"topic_name": topic} for topic in topics])


def versions(it):
    response = it.call("api_versions", 4, client_software_name="a", client_software_version="1")
    it.note("apis", [one for one in response["api_keys"]
                     if one["api_key"] in (76, 77, 78, 79, 90, 91, 92)])
    for kind in ("supported_features", "finalized_features"):
        it.note(kind, [one for one in response[kind] if one["name"] == "share.version"])


def settings(it):
    group = it.name("g")
    for key, candidates in _VALUES.items():
        it.ask(f"default of {key}", "describe_configs", 4, resources=[
            {"resource_type": _GROUP, "resource_name": group, "configuration_keys": [key]}])
        for value in candidates:
            it.note(f"{key}='{value}'", _configure(it, group, {key: value}, validate_only=True))


def heartbeats(it):
    group, topic = _queue(it)
    a = Member(it, group, topic).join()
    it.note("steady", a.heartbeat())
    it.note("same topics", a.heartbeat(subscribed_topic_names=[topic]))
    it.note("described", _describe(it, group, include_authorized_operations=True))
    it.note("unknown group described", _describe(it, it.group("none")))
    it.note("empty name described", _describe(it, ""))
    for kind in ("share", "consumer"):
        classic_groups.list_groups(it, f"listed as {kind}", types_filter=[kind])
    for question, fields in {
            "no group id": {"group_id": ""}, "no member id": {"member_id": ""},
            "empty rack": {"rack_id": ""}, "epoch -2": {"member_epoch": -2},
            "future epoch": {"member_epoch": 99}, "unknown member": {"member_id": "x"},
            "unknown group": {"group_id": it.name("none")},
            "unknown member leaves": {"member_id": "x", "member_epoch": -1},
            "leave unknown group": {"group_id": it.name("none"), "member_epoch": -1},
            "join with null topics": {"member_epoch": 0},
            "join without topics": {"member_epoch": 0, "subscribed_topic_names": []},
            "join again": {"member_epoch": 0, "subscribed_topic_names": [topic]}}.items():
        it.note(question, a.heartbeat(**fields))
    it.ask("delete with a member", "delete_groups", 2, groups_names=[group])
    it.note("leave", a.heartbeat(member_epoch=-1))
    it.note("empty", _describe(it, group))
    it.ask("delete", "delete_groups", 2, groups_names=[group])
    it.note("deleted", _describe(it, group))
    it.note("unknown topic", Member(it, it.group("other"), it.name("none")).heartbeat())


def wrong_types(it):
    group, topic = _queue(it)
    Member(it, group, topic).join()
    consumer = consumer_groups.Member(it, group, "c", [topic])
    it.note("consumer joins", consumer.heartbeat())
    it.note("classic member joins", classic_groups.Member(it, group, "d").join())
    it.note("commit", consumer.commit(topic, member_id="", generation_id_or_member_epoch=-1))
    it.note("committed offsets", consumer.fetch(member_id=None, member_epoch=-1))
    it.ask("described as consumer group", "consumer_group_describe", 1, group_ids=[group])
    it.ask("described as classic group", "describe_groups", 6, groups=[group])
    it.ask("delete committed offsets", "offset_delete", 0, group_id=group,
           topics=[{"name": topic, "partitions": [{"partition_index": 0}]}])
    other = it.group("consumers")
    consumer_groups.Member(it, other, "e", [topic]).wait_for(1)
    it.note("join", Member(it, other, topic).heartbeat())
    it.note("describe", _describe(it, other))
    it.note("all offsets", _offsets(it, other))
    it.note("offsets", _offsets(it, other, topic))
    it.note("reset", _reset(it, other, topic, 0))
    it.note("delete offsets", _delete_offsets(it, other, topic))


def sessions(it):
    group, topic = _queue(it)
    a = Member(it, group, topic).join()
    for epoch in (1, -1, -2):
        it.note(f"fetch in epoch {epoch} without a session", a.fetch(share_session_epoch=epoch))
        it.note(f"acknowledge in epoch {epoch} without a session",
                a.acknowledge(share_session_epoch=epoch))
    it.note("open with an acknowledgement", a.fetch((0, 0, _ACCEPT)))
    it.note("acknowledge in epoch 0", a.acknowledge((0, 0, _ACCEPT)))
    it.note("records", a.take())
    it.note("nothing new", a.fetch(partitions=()))
    it.note("nothing new in a named partition", a.fetch())
    for name, epoch in (("old", 1), ("future", 99)):
        it.note(f"fetch in {name} epoch", a.fetch(share_session_epoch=epoch))
        it.note(f"acknowledge in {name} epoch", a.acknowledge(share_session_epoch=epoch))
    it.note("open again", a.open())
    it.note("acknowledge after that", a.acknowledge((0, 0, _ACCEPT)))
    it.note("close with a fetch", a.fetch((1, 1, _ACCEPT), share_session_epoch=-1))
    it.note("close again", a.close())
    it.note("released by closing", a.take(version=1))
    a.connection.close()
    b = Member(it, group, topic, "b").join()
    it.note("released by disconnecting", b.take())
    it.note("forget", b.fetch(partitions=(), forgotten_topics_data=[
        {"topic_id": it.topic_ids[topic], "partitions": [0]}]))
    produce(it, topic, batch())
    it.note("forgotten", b.fetch(partitions=()))
    it.note("acknowledge in forgotten partition", b.acknowledge((2, 2, _ACCEPT)))
    it.note("close", b.close())


def odd_requests(it):
    group, topic = _queue(it)
    a = Member(it, group, topic).join()
    a.take()
    for question, fields in {
            "null group": {"group_id": None}, "empty group": {"group_id": ""},
            "null member": {"member_id": None}, "empty member": {"member_id": ""},
            "long member id": {"member_id": "x" * 100}, "no partitions": {"partitions": ()},
            "unknown topic": {"topic_id": UNKNOWN_ID}, "unknown partition": {"partitions": [9]},
            "unknown group": {"group_id": it.group("none"), "max_wait": 5000},
            "unknown mode": {"share_acquire_mode": 7}, "negative wait": {"max_wait": -1}}.items():
        it.note(question, Member(it, group, topic).open(**fields))
    it.note("acknowledge in unknown topic", a.acknowledge((0, 0, _ACCEPT), topic_id=UNKNOWN_ID))
    it.note("acknowledge in unknown partition", a.acknowledge((0, 0, _ACCEPT), partition=9))
    produce(it, topic, batch())
    it.note("member that has not joined", Member(it, group, topic).open(max_wait=5000))


def acknowledgements(it):
    group, topic = _queue(it, partitions=len(_ACKNOWLEDGEMENTS))
    a = Member(it, group, topic).join()
    for partition, (question, ranges) in enumerate(_ACKNOWLEDGEMENTS.items()):
        a.heartbeat()
        a.take(partitions=[partition])
        response = a.acknowledge(*ranges, partition=partition)
        # Only a record that is still locked can be renewed.
        locked = [_partitions(a.acknowledge((offset, offset, _RENEW), partition=partition,
                                            is_renew_ack=True))[0]["error_code"] for offset in range(3)]
        it.note(question, {**response, "renewals": locked})
        a.close()


def locks(it):
    group, topic = _queue(it)
    a, b = (Member(it, group, topic, name).join() for name in "ab")
    a.take()
    it.note("locked by another member", b.open())
    it.note("accepted by another member", b.acknowledge((0, 0, _ACCEPT)))
    it.note("accepted in the fetch of another member", b.fetch((0, 0, _ACCEPT)))
    it.note("renew", a.acknowledge((0, 2, _RENEW), is_renew_ack=True))
    it.note("renew in v1", a.acknowledge((0, 2, _RENEW), version=1))
    it.note("renew in a fetch", a.fetch((0, 2, _RENEW), is_renew_ack=True, **_NO_RECORDS))
    it.note("malformed in a fetch", a.fetch((2, 0, _ACCEPT)))
    for name, offset in (("middle", 1), ("first", 0)):
        it.note(f"accept the {name} record", a.fetch((offset, offset, _ACCEPT)))
        it.note(f"accept the {name} record again", a.acknowledge((offset, offset, _ACCEPT)))
    it.note("renew in a fetch with limits", a.fetch((2, 2, _RENEW), is_renew_ack=True))
    a = Member(it, *_queue(it, "short", settings={
        "share.record.lock.duration.ms": "2000", "share.renew.acknowledge.enable": "false"})).join()
    a.take()
    it.note("forbidden renewal", a.acknowledge((0, 2, _RENEW), is_renew_ack=True))
    it.note("expired", a.take())


def limits(it):
    group, topic = _queue(it)
    for _ in range(4):
        produce(it, topic, batch(0, 1, 2))
    a = Member(it, group, topic).join()
    it.note("whole batch", a.take(max_records=2))
    it.note("exact", a.take(max_records=2, share_acquire_mode=1))
    it.note("rest of the batch", a.take(max_records=1, share_acquire_mode=1))
    it.note("one byte", a.take(max_bytes=1))
    it.note("no records", a.fetch(partitions=(), max_records=0))
    it.note("no bytes", a.fetch(partitions=(), max_bytes=0))
    begun = time.monotonic()
    response = a.fetch(min_bytes=1 << 19, max_wait=3000)
    it.note("fewer bytes than the minimum", {**response, "waits": time.monotonic() - begun > 2.9})


def transactions(it):
    for level in ("read_committed", "read_uncommitted"):
        group, topic = _queue(it, level, settings={"share.isolation.level": level})
        producer = TransactionalProducer(it.cluster, topic)
        producer.write(topic, b"aborted").end(commit=False)
        producer.write(topic, b"committed").end(commit=True).write(topic, b"open")
        a = Member(it, group, topic).join()
        offsets = _acquired(a.take()) + _acquired(a.fetch()) + _acquired(a.fetch())
        markers = ("4:1", "6:1")
        it.note(level, {"data": [one for one in offsets if one not in markers],
                        "markers": [one for one in offsets if one in markers]})


def offsets(it):
    group, topic = _queue(it)
    none, unread = it.group("none"), it.topic("unread")
    a = Member(it, group, topic).join()
    it.note("before the first fetch", _offsets(it, group))
    a.take()
    a.acknowledge((0, 0, _ACCEPT))
    a.acknowledge((2, 2, _REJECT))
    for question, arguments in {
            "all": [group], "named": [group, topic], "v0": [group, topic, [0], 0],
            "no partitions": [group, topic, []], "unknown partition": [group, topic, [9]],
            "unknown topic": [group, none], "unread topic": [group, unread],
            "all of unknown group": [none], "unknown group": [none, topic]}.items():
        it.note(question, _offsets(it, *arguments))
    it.note("reset with a member", _reset(it, group, topic, 0))
    it.note("delete with a member", _delete_offsets(it, group, topic))
    a.close()
    a.heartbeat(member_epoch=-1)
    for question, arguments in {
            "unknown topic": [group, none, 0], "unknown partition": [group, topic, 0, 9],
            "new group": [it.group("new"), topic, 1], "empty name": ["", topic, 0],
            "to -1": [group, topic, -1], "beyond the end": [group, topic, 99],
            "to 2": [group, topic, 2]}.items():
        it.note(f"reset {question}", _reset(it, *arguments))
    it.note("after the reset", _offsets(it, group))
    # For the old group, Kafka's leader may still deliver from the state before the reset.
    it.note("records of the new group", Member(it, it.name("new"), topic, "b").join().take())
    for question, arguments in {
            "unknown topic": [group, none], "unread topic": [group, unread], "nothing": [group],
            "in unknown group": [none, topic], "with empty name": ["", topic],
            "topic": [group, topic]}.items():
        it.note(f"delete {question}", _delete_offsets(it, *arguments))
    it.note("after the deletion", _offsets(it, group))


def _dead_letter(it, topic, offset):
    def fetch():
        return _partitions(it.call("fetch", 12, **fetch_request(it, topic, {0: offset})))[0]["records"]

    _, first = next(whole_batches(wait_until(fetch, f"{topic} has a dead letter", 40)))
    letter = first.records[0]
    return {"key": letter.key, "value": letter.value,
            "headers": {key.decode(): value.decode() for key, value in letter.headers}}


def dead_letters(it):
    for copies in ("true", "false"):
        # Kafka demands this prefix.
        letters = "dlq." + it.name(copies)
        it.call("create_topics", 7, topics=[{
            "name": letters, "num_partitions": 1, "replication_factor": 1,
            "configs": configs({"errors.deadletterqueue.group.enable": "true"})}])
        it.wait_for_leaders(letters, 1)
        group, topic = _queue(it, copies, settings={
            _DEAD_LETTER_TOPIC: letters, "errors.deadletterqueue.copy.record.enable": copies,
            "share.delivery.count.limit": "2"})
        produce(it, topic, kafka_format.encode_batch([record(key=b"k", headers=[(b"own", b"h")])]))
        a = Member(it, group, topic).join()
        a.take()
        a.acknowledge((0, 3, _ACCEPT, _ACCEPT, _RELEASE, _REJECT))
        it.note(f"rejected, copy={copies}", _dead_letter(it, letters, 0))
        a.take()
        a.acknowledge((2, 2, _RELEASE))
        it.note(f"exhausted, copy={copies}", _dead_letter(it, letters, 1))


SCRIPTS = [versions, settings, heartbeats, wrong_types, sessions, odd_requests, acknowledgements,
           locks, limits, transactions, offsets, dead_letters]

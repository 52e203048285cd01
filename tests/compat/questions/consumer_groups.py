"""Questions about groups of the consumer protocol (KIP-848).

The protocol leaves open how fast epochs rise, and after how many heartbeats an assignment comes.
The questions therefore note only the sign of an epoch, and wait for assignments."""

from waiting import wait_until

from . import classic_groups
from .classic_groups import list_groups


def without_epochs(value):
    if isinstance(value, list):
        return [without_epochs(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: min(item, 1) if key.endswith("_epoch") else without_epochs(item)
            for key, item in value.items() if key != "heartbeat_interval"}


class Member:
    def __init__(self, it, group, name, topics, **fields):
        self._it = it
        self._join = {"rebalance_timeout": 60000, "subscribed_topic_names": topics,
                      "topic_partitions": [], **fields}
        self.group = group
        self.id = it.name(name)
        self.epoch = 0
        self.assigned = []

    def heartbeat(self, version=1, **fields):
        """Adopts the epoch and the assignment, but does not report that it owns the partitions."""
        response = self._it.call("consumer_group_heartbeat", version, **{
            "group_id": self.group, "member_id": self.id, "member_epoch": self.epoch,
            "subscribed_topic_names": None, "topic_partitions": None,
            **(self._join if self.epoch == 0 else {}), **fields})
        if response["error_code"] == "NONE":
            self.epoch = response["member_epoch"]
            if response["assignment"] is not None:
                self.assigned = response["assignment"]["topic_partitions"]
        return without_epochs(response)

    def count(self):
        return sum(len(topic["partitions"]) for topic in self.assigned)

    def wait_for(self, count, acknowledge=True):
        def has_count():
            response = self.heartbeat(
                **({"topic_partitions": self.assigned} if acknowledge else {}))
            assert response["error_code"] == "NONE", response
            return self.count() == count

        wait_until(has_count, f"member {self.id} is assigned {count} partitions", 30)
        if acknowledge:
            self.heartbeat(topic_partitions=self.assigned)
        return self

    def commit(self, topic, version=9, partition=0, **fields):
        offset = {"partition_index": partition, "committed_offset": 5, "committed_metadata": ""}
        return self._it.call("offset_commit", version, **{
            "group_id": self.group, "member_id": self.id,
            "generation_id_or_member_epoch": self.epoch,
            "topics": [{"name": topic, "partitions": [offset]}], **fields})

    def fetch(self, **fields):
        return self._it.call("offset_fetch", 9, groups=[{
            "group_id": self.group, "member_id": self.id, "member_epoch": self.epoch,
            "topics": None, **fields}])


def _describe(it, group):
    return without_epochs(it.call("consumer_group_describe", 1, group_ids=[group]))


def joins(it):
    topic, group = it.topic(), it.group()
    for question, fields in {
            "no group id": {"group_id": ""},
            "no member id": {"member_id": ""},
            "empty instance id": {"instance_id": ""},
            "empty rack": {"rack_id": ""},
            "no rebalance timeout": {"rebalance_timeout": -1},
            "no subscription": {"subscribed_topic_names": None},
            "null partitions": {"topic_partitions": None},
            "owns partitions": {"topic_partitions": [
                {"topic_id": it.topic_ids[topic], "partitions": [0]}]},
            "unknown assignor": {"server_assignor": "x"},
            "invalid pattern": {"subscribed_topic_regex": "["},
            "epoch in unknown group": {"member_epoch": 3},
            "leave unknown group": {"member_epoch": -1},
            "static leave without instance": {"member_epoch": -2},
            "epoch -3": {"member_epoch": -3},
    }.items():
        it.note(question, Member(it, it.group(question), "a", [topic]).heartbeat(**fields))
    for name, topics, fields in (
            ("empty subscription", [], {}), ("unknown topic", [it.name("none")], {}),
            ("invalid topic", ["a b"], {}), ("range", [], {"server_assignor": "range"}),
            ("uniform", [], {"server_assignor": "uniform"})):
        it.note(name, Member(it, it.group(name), "a", topics, **fields).heartbeat())
    response = Member(it, group, "a", []).heartbeat(0, member_id="")
    it.alias(response["member_id"], "chosen")
    it.note("v0 without member id", response)


def reconciliation(it):
    topic, group = it.topic(partitions=2), it.group()
    a = Member(it, group, "a", [topic], rack_id="r").wait_for(2)
    it.note("unchanged", a.heartbeat())
    it.note("full request", a.heartbeat(rebalance_timeout=60000, subscribed_topic_names=[topic],
                                        topic_partitions=a.assigned))
    it.note("stable", _describe(it, group))
    list_groups(it, "list")
    for version in (5, 6):
        it.ask(f"described as classic v{version}", "describe_groups", version, groups=[group])
    it.note("unknown member", a.heartbeat(member_id="x"))
    it.note("unknown member leaves", a.heartbeat(member_id="x", member_epoch=-1))
    it.note("commit", a.commit(topic))
    it.note("commit v8", a.commit(topic, 8))
    it.note("commit for other topic", a.commit(it.topic("other")))
    it.note("commit with future epoch", a.commit(topic, generation_id_or_member_epoch=99))
    it.note("commit of unknown member", a.commit(topic, member_id="x"))
    it.note("commit from outside", a.commit(topic, member_id="", generation_id_or_member_epoch=-1))
    it.note("fetch", a.fetch())
    it.note("fetch with future epoch", a.fetch(member_epoch=99))
    it.note("fetch of unknown member", a.fetch(member_id="x"))
    it.note("fetch from outside", a.fetch(member_id=None, member_epoch=-1))
    it.ask("delete group with members", "delete_groups", 2, groups_names=[group])
    it.ask("delete offsets", "offset_delete", 0, group_id=group,
           topics=[{"name": name, "partitions": [{}]} for name in (topic, it.name("other"))])
    b = Member(it, group, "b", [topic])
    it.note("second member", b.heartbeat())
    a.wait_for(1, acknowledge=False)
    old_epoch, kept = a.epoch, a.assigned[0]["partitions"][0]
    it.note("not given away before it is revoked", b.heartbeat())
    it.note("state while revoking", {"state": _describe(it, group)["groups"][0]["group_state"]})
    it.note("commit while revoking", {"error_code": a.commit(topic, partition=1 - kept)[
        "topics"][0]["partitions"][0]["error_code"]})
    a.wait_for(1)
    b.wait_for(1)
    it.note("different partitions", {"differ": a.assigned != b.assigned})
    for question, partition in (("kept", kept), ("revoked", 1 - kept)):
        it.note(f"commit with old epoch for {question} partition", {"error_code": a.commit(
            topic, partition=partition, generation_id_or_member_epoch=old_epoch)[
                "topics"][0]["partitions"][0]["error_code"]})
    it.note("response was lost", {"error_code": a.heartbeat(
        member_epoch=old_epoch, topic_partitions=a.assigned)["error_code"]})
    it.note("future epoch", b.heartbeat(member_epoch=99))
    b.epoch = 0
    it.note("joins again", {"error_code": b.heartbeat()["error_code"]})
    it.note("leave", b.heartbeat(member_epoch=-1))
    a.wait_for(2)
    it.call("create_partitions", 3, timeout=30000,
            topics=[{"name": topic, "count": 3, "assignments": None}])
    it.note("new partition", {"count": a.wait_for(3).count()})
    a.heartbeat(subscribed_topic_names=[])
    it.note("unsubscribed", {"count": a.wait_for(0).count()})
    a.heartbeat(member_epoch=-1)
    it.note("empty", _describe(it, group))
    list_groups(it, "list empty")
    it.ask("delete empty group", "delete_groups", 2, groups_names=[group])


def static_members(it):
    topic, group = it.topic(), it.group()
    a = Member(it, group, "a", [topic], instance_id="i").wait_for(1)
    b = Member(it, group, "b", [topic], instance_id="i")
    it.note("instance in use", b.heartbeat())
    it.note("other member with the instance", a.heartbeat(member_id="x", instance_id="i"))
    it.note("unknown instance", a.heartbeat(instance_id="x"))
    epoch = a.epoch
    it.note("leaves for a while", a.heartbeat(member_epoch=-2, instance_id="i"))
    it.note("absent", _describe(it, group))
    it.note("returns", b.heartbeat())
    it.note("replaced member", a.heartbeat(member_epoch=epoch, instance_id="i"))
    it.ask("removed by an administrator", "leave_group", 5, group_id=group,
           members=[{"group_instance_id": "i"}, {"group_instance_id": "x"}])
    it.note("after the removal", b.heartbeat())


def patterns(it):
    group = it.group()
    for name in ("p1", "xp1", "p1x"):
        it.topic(name)
    a = Member(it, group, "a", None, subscribed_topic_regex=it.prefix + r"p\d").wait_for(1)
    it.note("whole names match", _describe(it, group))
    it.topic("p2")
    it.note("new topic", {"count": a.wait_for(2).count()})
    it.call("delete_topics", 5, topic_names=[it.name("p1")], timeout=30000)
    it.note("deleted topic", {"count": a.wait_for(1).count()})
    a.heartbeat(subscribed_topic_regex="")
    it.note("pattern removed", {"count": a.wait_for(0).count()})


def both_protocols(it):
    topic, group = it.topic(), it.group()

    def classic(name):
        return classic_groups.Member(it, group, name, protocol_type="consumer", protocols=[
            {"name": "range", "metadata": classic_groups.subscription(topic)}])

    old = classic("old").become_stable()
    old.commit(topic)
    old.leave()
    new = Member(it, group, "new", [topic]).wait_for(1)
    it.note("offsets after the change to the new protocol", new.fetch())
    list_groups(it, "listed as new")
    other_type = classic_groups.Member(it, group, "x")
    it.note("other protocol type joins", other_type.join(3))
    it.note("classic heartbeat", old.heartbeat())
    new.heartbeat(member_epoch=-1)
    classic("again").become_stable()
    it.ask("offsets after the change back", "offset_fetch", 7, group_id=group, topics=None)
    list_groups(it, "listed as classic")
    other = it.group("other")
    classic_groups.Member(it, other, "y").become_stable()
    it.note("joins group of other type", Member(it, other, "z", [topic]).heartbeat())


SCRIPTS = [joins, reconciliation, static_members, patterns, both_protocols]

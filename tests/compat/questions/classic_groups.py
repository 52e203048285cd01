"""Questions about groups of the classic protocol."""

import struct

from waiting import wait_until
from wire import SILENT


def subscription(*topics):
    """Returns the metadata of a consumer, in version 0 of the consumer protocol."""
    return struct.pack(">hi", 0, len(topics)) + b"".join(
        struct.pack(">h", len(topic)) + topic.encode() for topic in topics) + struct.pack(">i", -1)


class Member:
    """Has its own connection, because a broker answers a connection's requests in their order."""

    def __init__(self, it, group, name, **fields):
        self._it = it
        self._name = name
        self._connection = it.connect()
        self.fields = {
            "group_id": group, "member_id": "", "generation_id": -1, "session_timeout": 60000,
            "rebalance_timeout": 60000, "protocol_type": "test",
            "protocols": [{"name": "p", "metadata": name.encode()}], **fields}

    def send(self, api, version, **fields):
        return self._connection.send(api, version, **{
            **self.fields, "generation_id_or_member_epoch": self.fields["generation_id"], **fields})

    def start_join(self, version=9, **fields):
        """Returns a function that waits for the response and adopts its id and generation."""
        receive = self.send("join_group", version, **fields)

        def finish(timeout=30):
            response = receive(timeout)
            if response.get("error_code") in ("NONE", "MEMBER_ID_REQUIRED"):
                self.fields["member_id"] = self._it.alias(response["member_id"], self._name)
                self.fields["generation_id"] = response["generation_id"]
            return response

        return finish

    def join(self, version=9, **fields):
        return self.start_join(version, **fields)()

    def sync(self, *members, version=3, **fields):
        return self.send("sync_group", version, **fields, assignments=[
            {"member_id": one.fields["member_id"], "assignment": b"for " + one._name.encode()}
            for one in members])(30)

    def heartbeat(self, **fields):
        return self.send("heartbeat", 4, **fields)(30)

    def wait_for_rebalance(self):
        wait_until(lambda: self.heartbeat()["error_code"] != "NONE", "a rebalance begins", 30)

    def commit(self, topic, version=9, **fields):
        return self.send("offset_commit", version, **fields, topics=[
            {"name": topic, "partitions": [{"committed_offset": 5, "committed_metadata": ""}]}])(30)

    def leave(self, **fields):
        return self.send("leave_group", 5, members=[{**self.fields, **fields}])(30)

    def become_stable(self):
        """Joins a group that has no other members."""
        if self.join()["error_code"] == "MEMBER_ID_REQUIRED":
            self.join()
        assert self.sync(self)["error_code"] == "NONE", "the first member cannot join"
        return self


def _describe(it, question, group):
    it.ask(question, "describe_groups", 5, groups=[group])


def list_groups(it, question, version=5, **filters):
    response = it.call("list_groups", version, **filters)
    it.note(question, {**response, "groups": [
        one for one in response["groups"] if one["group_id"].startswith(it.prefix)]})


def rebalance(it):
    topic, group = it.topic(), it.group()
    a, b = Member(it, group, "a"), Member(it, group, "b")
    it.note("join without id", a.join())
    it.note("heartbeat of pending member", a.heartbeat())
    it.note("first join", a.join())
    _describe(it, "completing", group)
    it.note("heartbeat while completing", a.heartbeat())
    it.note("commit while completing", a.commit(topic))
    it.note("join again while completing", a.join())
    it.note("sync with other generation", a.sync(a, generation_id=5))
    it.note("sync with other type", a.sync(a, version=5, protocol_type="x", protocol_name="p"))
    it.note("sync with other protocol", a.sync(a, version=5, protocol_name="x"))
    it.note("sync of unknown member", a.sync(a, member_id="x"))
    it.note("sync", a.sync(a, version=5, protocol_name="p"))
    it.note("sync again", a.sync())
    _describe(it, "stable", group)
    for question, fields in (("", {}), (" with old generation", {"generation_id": 0}),
                             (" of unknown member", {"member_id": "x"}),
                             (" in unknown group", {"group_id": it.name("none")}),
                             (" without group", {"group_id": ""})):
        it.note("heartbeat" + question, a.heartbeat(**fields))
    it.note("commit", a.commit(topic))
    it.note("commit with other generation", a.commit(topic, generation_id_or_member_epoch=7))
    it.note("commit of unknown member", a.commit(topic, member_id="x"))
    it.note("commit from outside", b.commit(topic))
    it.ask("delete group with members", "delete_groups", 2, groups_names=[group])
    it.ask("delete offsets with members", "offset_delete", 0, group_id=group,
           topics=[{"name": topic, "partitions": [{}]}])
    b.join()
    joining = b.start_join()
    a.wait_for_rebalance()
    it.note("heartbeat while preparing", a.heartbeat())
    it.note("commit while preparing", a.commit(topic))
    it.note("sync while preparing", a.sync(a))
    _describe(it, "preparing", group)
    list_groups(it, "list while preparing")
    it.note("second generation", {"a": a.join(), "b": joining()})
    syncing = b.send("sync_group", 3)
    it.note("follower waits for the leader", {"waits": syncing(0.5) == SILENT})
    it.note("follower gets no assignment", {"a": a.sync(a), "b": syncing(30)})
    it.note("follower joins unchanged", b.join())
    it.note("still stable", a.heartbeat())
    joining = a.start_join()
    b.wait_for_rebalance()
    it.note("leader joins unchanged", {"b": b.join(), "a": joining()})
    syncing = b.send("sync_group", 3)
    syncing(0.5)
    it.note("leader leaves", {"a": a.leave(), "b": syncing(30)})
    it.note("leave again", a.leave())
    it.note("new leader", b.join())
    it.note("leave v0", b.send("leave_group", 0)(30))
    it.note("leave v0 again", b.send("leave_group", 0)(30))
    it.note("leave unknown group", b.send("leave_group", 5, group_id=it.name("none"),
                                          members=[b.fields])(30))
    _describe(it, "empty", group)
    list_groups(it, "list empty")
    it.note("heartbeat in empty group", b.heartbeat())
    it.note("commit of former member", b.commit(topic))
    it.note("other type in empty group", Member(it, group, "c", protocol_type="other").join(3))


def joins(it):
    group = it.group()

    def refused(question, **fields):
        it.note(question, Member(it, group, "new", **fields).join(3))

    refused("no group id", group_id="")
    refused("unknown member in unknown group", member_id="x")
    refused("short session", session_timeout=5999, group_id=it.group("short"))
    refused("long session", session_timeout=1800001)
    refused("no protocols", protocols=[])
    refused("no protocol type", protocol_type="")

    def protocols(*names):
        return [{"name": name, "metadata": name.encode()} for name in names]

    a = Member(it, group, "a", protocols=protocols("x", "y", "z"))
    it.note("v0", a.join(0))
    a.sync(a, version=0)
    refused("other protocol type", protocol_type="other", protocols=protocols("x"))
    refused("no common protocol", protocols=protocols("q"))
    refused("unknown member", member_id="x", protocols=protocols("x"))
    b, c = (Member(it, group, name, protocols=protocols("z", "y")) for name in "bc")
    b.join()
    c.join()
    joining = [b.start_join(), c.start_join()]
    a.wait_for_rebalance()
    it.note("majority chooses the protocol",
            {"a": a.join(5), "b": joining[0](), "c": joining[1]()})
    a.sync(a, b, c)
    joining = b.start_join(protocols=protocols("y"))
    a.wait_for_rebalance()
    it.note("leave of several", a.send("leave_group", 3, members=[
        a.fields, c.fields, {"member_id": "x"}])(30))
    it.note("follower changes its protocols", joining())
    pending = Member(it, group, "pending", protocols=protocols("y"))
    pending.join()
    it.note("pending member leaves", pending.leave())
    it.note("pending member joins after leaving", pending.join())


def static_members(it):
    topic, group = it.topic(), it.group()
    a = Member(it, group, "a", group_instance_id="i")
    it.note("join", a.join())
    a.sync(a)
    a2 = Member(it, group, "a2", group_instance_id="i", protocols=a.fields["protocols"])
    it.note("leader returns", a2.join())
    it.note("keeps its assignment", a2.sync())
    for question, answer in (("heartbeat", a.heartbeat()), ("sync", a.sync()), ("join", a.join()),
                             ("commit", a.commit(topic)), ("leave", a.leave())):
        it.note(f"{question} of the replaced member", answer)
    it.note("unknown instance", a2.heartbeat(group_instance_id="x"))
    it.note("join with unknown instance", a2.join(group_instance_id="x"))
    it.note("commit without instance", a2.commit(topic, 6))
    a3 = Member(it, group, "a3", group_instance_id="i")
    it.note("leader returns in v5 with other metadata", a3.join(5))
    _describe(it, "described", group)
    b = Member(it, group, "b", group_instance_id="j")
    joining = b.start_join()
    a3.wait_for_rebalance()
    b2 = Member(it, group, "b2", group_instance_id="j")
    replacing = b2.start_join()
    fenced = joining()
    it.alias(fenced["member_id"], "b")
    it.note("replaced while joining", fenced)
    it.note("second generation", {"a": a3.join(), "b": replacing()})
    a3.sync(a3, b2)
    it.note("follower returns", Member(it, group, "b3", group_instance_id="j").join())
    it.note("removed by instance", a3.leave(member_id="", group_instance_id="j"))
    it.note("removal of unknown instance", a3.leave(member_id="", group_instance_id="j"))
    it.note("after the removal", a3.heartbeat())


def timeouts(it):
    group = it.group()
    a = Member(it, group, "a", rebalance_timeout=2000).become_stable()
    b = Member(it, group, "b", rebalance_timeout=2000, session_timeout=6000)
    it.note("member does not join again", b.join(3))
    b.sync(b)
    it.note("it is removed", a.heartbeat())
    wait_until(lambda: not it.call("describe_groups", 5, groups=[group])["groups"][0]["members"],
               "the session expires", 30)
    it.note("session expired", b.heartbeat())
    c = Member(it, group, "c", rebalance_timeout=2000)
    c.join(3)
    c.wait_for_rebalance()
    it.note("leader does not sync", c.heartbeat())


def consumers(it):
    read, other, group = it.topic("read"), it.topic("other"), it.group()
    a = Member(it, group, "a", protocol_type="consumer",
               protocols=[{"name": "range", "metadata": subscription(read)}]).become_stable()
    it.note("commit for other topic", a.commit(other))
    a.commit(read)
    it.ask("delete offsets", "offset_delete", 0, group_id=group,
           topics=[{"name": topic, "partitions": [{}]} for topic in (read, other)])
    it.ask("remaining offsets", "offset_fetch", 7, group_id=group, topics=None)
    it.ask("described as a consumer group", "consumer_group_describe", 1, group_ids=[group])
    for version in (0, 4):
        list_groups(it, f"list v{version}", version)
    for states, types in ((["Stable"], []), (["stable"], ["CLASSIC"]), (["Empty"], []),
                          ([], ["consumer"]), (["x"], []), ([], ["x"])):
        list_groups(it, f"list {'+'.join(states + ['of'] + types)}", states_filter=states,
                    types_filter=types)


SCRIPTS = [rebalance, joins, static_members, timeouts, consumers]

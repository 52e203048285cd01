"""Questions about coordinators, committed offsets, and groups without members."""

from .classic_groups import list_groups
from .interview import UNKNOWN_ID, batch, produce_request


def coordinators(it):
    group = it.group()
    for version in (0, 1, 3):
        it.ask(f"v{version}", "find_coordinator", version, key=group)
    it.ask("several", "find_coordinator", 4, coordinator_keys=[group, "", group])
    listed = it.call("metadata", 12, topics=None)["topics"]
    it.note("internal topics", {"names": [one["name"] for one in listed if one["is_internal"]]})
    it.ask("produce to internal topic", "produce", 12,
           **produce_request(it, "__consumer_offsets", batch()))
    it.ask("none", "find_coordinator", 4)
    it.ask("unknown type", "find_coordinator", 4, key_type=9, coordinator_keys=[group])


def commits(it):
    topic, group, unknown = it.topic(partitions=3), it.group(), it.name("none")

    def topics(*names, **fields):
        return [{"name": name, "topic_id": it.topic_ids.get(name, UNKNOWN_ID), **fields}
                for name in names]

    def fetch(version=9, group_id=group, wanted=None, **fields):
        wanted = wanted and topics(*wanted, partition_indexes=[0, 1, 7])
        return it.call("offset_fetch", version, group_id=group_id, topics=wanted, **fields,
                       groups=[{"group_id": group_id, "topics": wanted}])

    def commit(question, *partitions, version=9, names=(topic,), group_id=group, **fields):
        it.note(question, {
            "commit": it.call("offset_commit", version, group_id=group_id, **fields, topics=topics(
                *names, partitions=[{"committed_metadata": "", **one} for one in partitions])),
            "then": fetch(group_id=group_id)})

    for version in (1, 7, 9):
        it.note(f"fetch v{version} from unknown group", fetch(version, unknown, [topic]))
    for version in (2, 5, 6, 8, 9, 10):
        commit(f"v{version}", {"committed_offset": version, "committed_leader_epoch": 4,
                               "committed_metadata": "ü"}, version=version)
    for version in (1, 2, 5, 7, 8, 10):
        it.note(f"fetch v{version}", fetch(version, wanted=[topic, unknown]))
    for version in (2, 10):
        it.note(f"fetch v{version} all", fetch(version, require_stable=True))
    it.note("fetch nothing", fetch(wanted=[]))
    it.ask("fetch several groups", "offset_fetch", 8,
           groups=[{"group_id": name, "topics": None} for name in (group, unknown)])
    for offset in (-1, -5, 2**62):
        commit(f"offset {offset}", {"committed_offset": offset})
    commit("null metadata", {"committed_metadata": None})
    commit("long metadata", {"committed_metadata": "x" * 4097, "committed_offset": 1},
           {"partition_index": 1, "committed_offset": 2})
    commit("longest metadata", {"committed_metadata": "x" * 4096})
    commit("partition twice", {"committed_offset": 8}, {"committed_offset": 7})
    commit("unknown partition", {"partition_index": 7}, {"partition_index": -1},
           {"committed_offset": 3})
    commit("unknown topic", {"committed_offset": 4}, names=(unknown, topic))
    commit("unknown topic id", {}, names=(unknown,), version=10)
    commit("nothing", names=())
    commit("generation without members", {}, generation_id_or_member_epoch=1, member_id="x")
    commit("member without generation", {"committed_offset": 5}, member_id="x")
    for version in (8, 9):
        commit(f"v{version} generation in unknown group", {}, version=version, group_id=unknown,
               generation_id_or_member_epoch=1, member_id="x")
    for question, name in (("empty", ""), ("unusual", it.name("a b/ü:\t")),
                           ("long", it.name("x" * 999))):
        commit(f"{question} group id", {}, group_id=name)


def administration(it):
    topic, group, unknown = it.topic(partitions=2), it.group(), it.name("none")

    def commit():
        it.call("offset_commit", 9, group_id=group, topics=[{"name": topic, "partitions": [
            {"partition_index": i, "committed_metadata": ""} for i in (0, 1)]}])

    def delete_offsets(question, name, *partitions, group_id=group):
        it.ask(question, "offset_delete", 0, group_id=group_id, topics=[
            {"name": name, "partitions": [{"partition_index": i} for i in partitions]}])

    commit()
    for version in (0, 5, 6):
        it.ask(f"describe v{version}", "describe_groups", version, groups=[group, unknown])
    it.ask("describe operations", "describe_groups", 5, groups=[group],
           include_authorized_operations=True)
    it.ask("describe as consumer group", "consumer_group_describe", 1, group_ids=[group, unknown])
    list_groups(it, "list")
    delete_offsets("delete offsets", topic, 0, 7)
    delete_offsets("delete offsets again", topic, 0)
    delete_offsets("delete offsets of unknown topic", unknown, 0)
    delete_offsets("delete offsets of unknown group", topic, 0, group_id=unknown)
    it.ask("remaining offsets", "offset_fetch", 7, group_id=group, topics=None)
    it.ask("delete groups", "delete_groups", 2, groups_names=[group, unknown])
    it.ask("delete group again", "delete_groups", 0, groups_names=[group])
    it.ask("offsets of deleted group", "offset_fetch", 7, group_id=group, topics=None)
    list_groups(it, "list after deletion")
    commit()
    it.call("delete_topics", 5, topic_names=[topic], timeout=30000)
    it.topic(partitions=2)
    it.ask("offsets of recreated topic", "offset_fetch", 7, group_id=group,
           topics=[{"name": topic, "partition_indexes": [0]}])


SCRIPTS = [coordinators, commits, administration]

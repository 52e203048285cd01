"""Questions about the settings of topics and brokers."""

from .interview import configs

_TOPIC, _BROKER, _GROUP = 2, 4, 32
_SET, _DELETE, _APPEND, _SUBTRACT = range(4)
# Values that applications and frameworks set, and values that Kafka refuses.
_VALUES = {
    "cleanup.policy": ["compact", "compact,delete", "delete, compact", "", "Compact", "x"],
    "compression.type": ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd", "none"],
    "compression.gzip.level": ["9", "10"], "compression.lz4.level": ["17"],
    "compression.zstd.level": ["22"], "delete.retention.ms": ["0", "-1"],
    "file.delete.delay.ms": ["0"], "flush.messages": ["1", "0"], "flush.ms": ["0", "1000"],
    "follower.replication.throttled.replicas": ["*", "0:1,1:1", "x"],
    "leader.replication.throttled.replicas": ["0:1"], "index.interval.bytes": ["0", "-1"],
    "local.retention.bytes": ["1000"], "local.retention.ms": ["1000"],
    "max.compaction.lag.ms": ["1", "0"], "max.message.bytes": ["0", "20971520", "2147483647", "-1"],
    "message.timestamp.after.max.ms": ["0", "9223372036854775807"],
    "message.timestamp.before.max.ms": ["0"],
    "message.timestamp.type": ["LogAppendTime", "logappendtime"],
    "min.cleanable.dirty.ratio": ["0", "0.01", "1", "1.5"], "min.compaction.lag.ms": ["1000"],
    "min.insync.replicas": ["3", "0"], "preallocate": ["true", "TRUE", "1"],
    "remote.storage.enable": ["false", "true"], "retention.bytes": ["0", "1", "-2"],
    "retention.ms": ["0", "-1", "-2", " 5 ", "9223372036854775807", "1.5", "1h", ""],
    "segment.bytes": ["1048576", "2147483647", "1000", "2147483648"],
    "segment.index.bytes": ["1024"], "segment.jitter.ms": ["1000"], "segment.ms": ["1", "0"],
    "unclean.leader.election.enable": ["true", "False"], "message.format.version": ["3.0"],
}


def _describe(it, name, keys=None, kind=_TOPIC, version=4, **fields):
    return it.call("describe_configs", version, **fields, resources=[
        {"resource_type": kind, "resource_name": name, "configuration_keys": keys}])


def defaults(it):
    topic = it.name("t")
    it.call("create_topics", 7,
            topics=[{"name": topic, "num_partitions": 1, "replication_factor": 1}])
    it.wait_for_leaders(topic, 1)
    for setting in _describe(it, topic)["results"][0]["configs"]:
        it.note(setting["name"], setting)


def values(it):
    for key, candidates in _VALUES.items():
        for value in candidates:
            created = it.call("create_topics", 7, validate_only=True, topics=[{
                "name": it.name("t"), "num_partitions": 1, "replication_factor": 1,
                "configs": configs({key: value})}])["topics"][0]
            it.note(f"{key}='{value}'", {
                "error_code": created["error_code"], "error_message": created["error_message"],
                "configs": [one for one in created["configs"] or [] if one["name"] == key]})


def described_values(it):
    """Terraform's provider compares these texts with those in its files."""
    for number, (key, value) in enumerate([
            *(("min.cleanable.dirty.ratio", ratio) for ratio in ("0", "0.0", "0.01", "0.0001", "1", "0.12345678")),
            ("cleanup.policy", "delete, compact"), ("preallocate", "TRUE"), ("retention.ms", " 5 ")]):
        described = _describe(it, it.topic(f"value-{number}", settings={key: value}), [key])
        it.note(f"{key}='{value}'", {"value": described["results"][0]["configs"][0]["value"]})


def descriptions(it):
    topic = it.topic()
    keys = ["retention.ms", "cleanup.policy", "no.such"]
    it.note("v1", _describe(it, topic, keys, version=1))
    it.note("synonyms", _describe(it, topic, keys, include_synonyms=True))
    it.note("no keys", {"all": len(_describe(it, topic, [])["results"][0]["configs"]) > 20})
    it.note("unknown topic", _describe(it, it.name("none")))
    it.note("invalid topic", _describe(it, "a b"))
    it.note("unknown type", _describe(it, "x", kind=77))
    for name in ("", "9", "x"):
        it.note(f"broker '{name}'", _describe(it, name, ["num.partitions"], _BROKER))
    described = {
        one["name"]: one
        for one in _describe(it, "1", kind=_BROKER)["results"][0]["configs"]
    }
    for key in ("num.partitions", "default.replication.factor", "delete.topic.enable", "broker.id",
                "node.id", "auto.create.topics.enable", "message.max.bytes", "min.insync.replicas",
                "log.cleanup.policy", "log.segment.bytes", "offsets.retention.minutes",
                "group.min.session.timeout.ms", "group.max.session.timeout.ms"):
        it.note(f"broker's {key}", {"value": described.get(key, {}).get("value")})
    it.note("group", _describe(it, it.name("g"), ["consumer.session.timeout.ms"], _GROUP))
    for kinds in ([_TOPIC], [_BROKER], [77]):
        response = it.call("list_config_resources", 1, resource_types=kinds)
        it.note(f"resources of type {kinds[0]}", {**response, "config_resources": [
            one for one in response["config_resources"] if one["resource_name"] in (topic, "1")]})


def changes(it):
    topic = it.topic(settings={"segment.ms": "600000"})

    def own_settings():
        return {one["name"]: one["value"] for one in _describe(it, topic)["results"][0]["configs"]
                if one["config_source"] == 1}

    def change(question, *operations, api="incremental_alter_configs", name=topic, kind=_TOPIC,
               times=1, **fields):
        response = it.call(api, 1, **fields, resources=times * [{
            "resource_type": kind, "resource_name": name, "configs": [
                {"config_operation": operation, "name": key, "value": value}
                for operation, key, value in operations]}])
        # A broker learns of changes in their order, so it knows this one when it knows the topic.
        it.topic(f"after-{len(it.answers)}")
        it.note(question, {"response": response, "settings": own_settings()})

    change("set", (_SET, "retention.ms", "100000"), (_SET, "retention.bytes", "1000000"))
    change("validate", (_SET, "retention.ms", "200000"), validate_only=True)
    change("delete", (_DELETE, "retention.bytes", None), (_DELETE, "flush.ms", None))
    change("set the default", (_SET, "delete.retention.ms", "86400000"))
    change("append", (_APPEND, "cleanup.policy", "compact"))
    change("append again", (_APPEND, "cleanup.policy", "compact"))
    change("subtract", (_SUBTRACT, "cleanup.policy", "delete"))
    change("append to a number", (_APPEND, "retention.ms", "1"))
    change("set null", (_SET, "retention.ms", None))
    change("good and bad", (_SET, "segment.ms", "700000"), (_SET, "retention.ms", "x"))
    change("unknown key", (_SET, "no.such", "1"))
    change("delete unknown key", (_DELETE, "no.such", None))
    change("key twice", (_SET, "retention.ms", "1"), (_SET, "retention.ms", "2"))
    change("topic twice", (_SET, "retention.ms", "1"), times=2)
    change("unknown operation", (9, "retention.ms", "1"))
    change("nothing")
    change("unknown topic", (_SET, "retention.ms", "1"), name=it.name("none"))
    change("unknown type", (_SET, "retention.ms", "1"), kind=77)
    change("static setting of a broker", (_SET, "node.id", "5"), name="1", kind=_BROKER)
    change("remove throttle of a broker", (_DELETE, "leader.replication.throttled.rate", None),
           name="1", kind=_BROKER)
    change("replace", (_SET, "segment.ms", "800000"), api="alter_configs")
    change("replace with null", (_SET, "segment.ms", None), api="alter_configs")
    change("replace with invalid", (_SET, "segment.ms", "x"), api="alter_configs")
    change("replace with nothing", api="alter_configs")
    change("replace in unknown topic", api="alter_configs", name=it.name("none"))
    change("lags contradict", (_SET, "min.compaction.lag.ms", "9"),
           (_SET, "max.compaction.lag.ms", "8"))


SCRIPTS = [defaults, values, described_values, descriptions, changes]

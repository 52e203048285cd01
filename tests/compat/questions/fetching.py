"""Questions about Fetch, ListOffsets, OffsetForLeaderEpoch and DeleteRecords."""

from wire import SILENT

from .interview import T0, batch, fetch_request, offsets_request, produce


def _filled_topic(it):
    """Partition 0 has offsets 0 to 7 in three batches, partition 1 one record, partition 2 none."""
    topic = it.topic(partitions=3)
    for records in (batch(10, 30, 20), batch(40, 90, 50, codec="gzip"), batch(90, 60)):
        produce(it, topic, records)
    produce(it, topic, batch(), 1)
    return topic


def fetches(it):
    topic = _filled_topic(it)

    def fetch(question, offsets, of_partitions=None, version=17, name=topic, **fields):
        it.ask(question, "fetch", version,
               **fetch_request(it, name, offsets, of_partitions, **fields))

    for version in (4, 5, 7, 11, 12, 13, 16, 17):
        fetch(f"v{version}", {0: 4, 2: 0}, version=version)
        fetch(f"v{version} unknown topic", {0: 0}, version=version, name=it.name("none"))
    for offset in (-2, -1, 0, 7, 8, 9):
        fetch(f"offset {offset}", {0: offset})
    fetch("unknown partition", {0: 7, 3: 0, -1: 0})
    fetch("no partitions", {})
    fetch("read committed", {0: 7, 2: 0}, isolation_level=1)
    fetch("with a rack", {0: 7}, rack_id="r1")
    for limit in (0, 1, len(batch(0, 1, 2)) + 20):
        fetch(f"partition limit {limit}", {0: 0, 1: 0}, {"partition_max_bytes": limit})
        fetch(f"response limit {limit}", {2: 0, 0: 0, 1: 0}, max_bytes=limit)
    for epoch in (-2, 0, 1):
        fetch(f"current epoch {epoch}", {0: 7}, {"current_leader_epoch": epoch})
    fetch("last fetched epoch", {0: 7}, {"last_fetched_epoch": 0})
    fetch("diverging", {0: 20}, {"last_fetched_epoch": 0})
    fetch("negative wait", {2: 0}, max_wait=-1, min_bytes=1)
    fetch("debugging replica", {0: 7}, version=12, replica_id=-2)
    produce(it, topic, batch(codec="zstd"), 2)
    fetch("zstd in v9", {2: 0}, version=9)


def long_polls(it):
    topic = _filled_topic(it)

    def start(offsets, min_bytes=1, max_wait=50000, of_partitions=None):
        return it.connect().send("fetch", 17, **fetch_request(
            it, topic, offsets, of_partitions, max_wait=max_wait, min_bytes=min_bytes))

    it.note("no minimum", start({2: 0}, 0)(20))
    it.note("no partitions", start({})(20))
    it.note("error ends the wait", start({2: 0, 0: 99})(20))
    it.note("time ends the wait", start({1: 0}, 10000, 300)(20))
    # Whole batches do not add up to this size.
    limit = len(batch(10, 30, 20)) + 1
    behind = start({0: 0}, limit, of_partitions={"partition_max_bytes": limit})
    it.note("a full partition ends the wait", {"waits": behind(20) == SILENT})
    one, two = start({2: 0}), start({2: 0, 1: 1}, len(batch()) + 1)
    it.note("waits for a record", {"waits": one(0.5) == SILENT})
    produce(it, topic, batch(), 2)
    it.note("record ends the wait", one(20))
    it.note("waits for the minimum", {"waits": two(0.5) == SILENT})
    produce(it, topic, batch(), 1)
    it.note("minimum ends the wait", two(20))
    waiting = start({2: 1})
    waiting(0.5)
    it.call("delete_topics", 5, topic_names=[topic], timeout=30000)
    it.note("deletion ends the wait", {"waits": waiting(20) == SILENT})


def sessions(it):
    topic = _filled_topic(it)

    def fetch(question, session, epoch, offsets, forget=(), version=17, name=topic, **fields):
        response = it.call("fetch", version, **fetch_request(
            it, name, offsets, session_id=session, session_epoch=epoch, **fields,
            forgotten_topics_data=[{"topic": topic, "topic_id": it.topic_ids[topic],
                                    "partitions": list(forget)}] if forget else []))
        found = response["session_id"]
        it.note(question,
                {**response, "session_id": found and ("same" if found == session else "new")})
        return found

    session = fetch("open", 0, 0, {0: 8, 1: 0})
    fetch("unread records come again", session, 1, {})
    fetch("nothing new", session, 2, {1: 1})
    produce(it, topic, batch())
    fetch("only the changed partition", session, 3, {})
    fetch("add a partition", session, 4, {0: 9, 2: 0})
    fetch("repeated epoch", session, 4, {})
    fetch("skipped epoch", session, 9, {})
    produce(it, topic, batch(), 1)
    fetch("forget a partition", session, 5, {}, [1])
    fetch("error in a partition", session, 6, {2: 5, 7: 0})
    fetch("error is repeated", session, 7, {})
    fetch("corrected", session, 8, {2: 0}, [7])
    it.call("delete_records", 2, timeout=30000,
            topics=[{"name": topic, "partitions": [{"partition_index": 0, "offset": 2}]}])
    fetch("new log start", session, 9, {})
    fetch("unknown topic", session, 10, {0: 0}, name=it.name("none"))
    it.use_broker(1)
    fetch("other connection", session, 11, {})
    fetch("unknown session", session ^ 0x5555, 1, {})
    fetch("epoch without session", 0, 1, {0: 9})
    session = fetch("replace", session, 0, {0: 9})
    fetch("version without ids", session, 1, {}, version=12)
    fetch("close", session, -1, {0: 9})
    fetch("closed", session, 1, {})
    session = fetch("open v11", 0, 0, {0: 8, 1: 1}, version=11, max_bytes=1)
    responses = [it.call("fetch", 11, session_id=session, session_epoch=epoch, max_bytes=1)
                 for epoch in (1, 2)]
    it.note("partitions take turns", {"served": sorted(
        one["partition_index"] for response in responses for served in response["responses"]
        for one in served["partitions"] if one["records"])})
    fetch("forget all", session, 3, {}, [0, 1], version=11)
    fetch("open without partitions", 0, 0, {})


def offsets(it):
    topic = _filled_topic(it)

    def ask(question, timestamp, version=10, name=topic, **fields):
        it.ask(question, "list_offsets", version, **offsets_request(name, timestamp, **fields))

    for special in (-1, -2, -3, -4, -5, -6, -9, 0):
        ask(f"timestamp {special}", special)
        ask(f"timestamp {special} in empty partition", special, partition=2)
    for version, special in ((1, -1), (1, -2), (4, -1), (6, -3), (7, -3), (7, -4), (8, -5)):
        ask(f"v{version} timestamp {special}", special, version)
    for time in (10, 11, 20, 31, 41, 55, 90, 91):
        ask(f"time {time}", T0 + time)
    ask("read committed", -1, isolation_level=1)
    ask("debugging replica", -1, replica_id=-2)
    ask("unknown partition", -1, partition=3)
    ask("unknown topic", -1, name=it.name("none"))
    ask("future epoch", -1, epoch=1)
    it.ask("partition twice", "list_offsets", 10, replica_id=-1, topics=[
        {"name": topic, "partitions": [{"timestamp": -1}, {"timestamp": -2}]}])
    for question, partition, epoch, current in (
            ("end of epoch 0", 0, 0, -1), ("end of epoch 1", 0, 1, -1),
            ("end of epoch -1", 0, -1, -1), ("end of epoch in empty partition", 2, 0, 0),
            ("end of epoch from the future", 0, 0, 1),
            ("end of epoch in unknown partition", 3, 0, -1)):
        it.ask(question, "offset_for_leader_epoch", 4, replica_id=-1, topics=[{
            "topic": topic, "partitions": [
                {"partition": partition, "leader_epoch": epoch, "current_leader_epoch": current}]}])


def deletions(it):
    topic = _filled_topic(it)

    def delete(question, offset, partition=0, name=topic):
        it.ask(question, "delete_records", 2, timeout=30000, topics=[
            {"name": name, "partitions": [{"partition_index": partition, "offset": offset}]}])

    for offset in (0, 5, 2, 9, -2):
        delete(f"before {offset}", offset)
    for timestamp in (-2, -3, -4, T0):
        it.ask(f"then timestamp {timestamp}", "list_offsets", 10,
               **offsets_request(topic, timestamp))
    for offset in (4, 5):
        it.ask(f"then fetch {offset}", "fetch", 17, **fetch_request(it, topic, {0: offset}))
    delete("all", -1)
    for timestamp in (-1, -2, T0):
        it.ask(f"at last timestamp {timestamp}", "list_offsets", 10,
               **offsets_request(topic, timestamp))
    delete("empty partition", -1, 2)
    delete("unknown partition", 0, 3)
    delete("unknown topic", 0, name=it.name("none"))
    delete("compacted topic", 0, name=it.topic("compacted", settings={"cleanup.policy": "compact"}))


SCRIPTS = [fetches, long_polls, sessions, offsets, deletions]

"""Questions about transactions, in both versions of their protocol (KIP-98 and KIP-890)."""

from waiting import wait_until

from .classic_groups import Member
from .interview import T0, batch, fetch_request, offsets_request, produce, produce_request

# Kafka gives these answers for a moment where Conclave lets the request wait.
_TRY_AGAIN = ["CONCURRENT_TRANSACTIONS", "COORDINATOR_LOAD_IN_PROGRESS", "NOT_COORDINATOR",
              "COORDINATOR_NOT_AVAILABLE", "NOT_ENOUGH_REPLICAS"]
# The versions of the requests for each protocol.
_VERSIONS = {1: {"produce": 11, "end_txn": 4, "txn_offset_commit": 4},
             2: {"produce": 12, "end_txn": 5, "txn_offset_commit": 5}}


class _Producer:
    """Keeps the id and the epoch from the last successful response. Keyword arguments replace
    fields of a request."""

    def __init__(self, it, protocol, name="p", timeout=600_000):
        self._it = it
        self._protocol = protocol
        self.name = it.name(name)
        self.id, self.epoch = -1, -1
        self._call("find_coordinator", 3, key=self.name, key_type=1)
        assert self.init(transaction_timeout=timeout)["error_code"] == "NONE"

    def _call(self, api, version=None, **fields):
        def call():
            response = self._it.call(api, version if version is not None
                                     else _VERSIONS[self._protocol][api], **fields)
            return not any(code in str(response) for code in _TRY_AGAIN) and response

        return wait_until(call, f"{api} gets a final answer")

    def _own(self, fields):
        return {"transactional_id": self.name, "producer_id": self.id, "producer_epoch": self.epoch,
                **fields}

    def _adopt(self, response):
        if response.get("error_code") == "NONE" and "producer_id" in response:
            self.id, self.epoch = response["producer_id"], response["producer_epoch"]
        return self.without_id(response)

    def without_id(self, value, key=None):
        """Replaces this producer's id, which the cluster has chosen."""
        if isinstance(value, dict):
            return {name: self.without_id(item, name) for name, item in value.items()}
        if isinstance(value, list):
            return [self.without_id(item) for item in value]
        return "own" if key == "producer_id" and value == self.id else value

    def init(self, version=4, **fields):
        return self._adopt(self._call("init_producer_id", version, **{
            "transactional_id": self.name, "transaction_timeout": 600_000, **fields}))

    def add(self, topic, partitions=(0,), version=3, **fields):
        fields = self._own({"topics": [{"name": topic, "partitions": list(partitions)}], **fields})
        return self._call("add_partitions_to_txn", version,
                          **{f"v3_and_below_{key}": value for key, value in fields.items()})

    def add_group(self, group, version=3, **fields):
        return self._call("add_offsets_to_txn", version, group_id=group, **self._own(fields))

    def send(self, topic, sequence=0, epoch=None, version=None, transactional=True, **fields):
        records = batch(producer=(self.id, self.epoch if epoch is None else epoch, sequence),
                        transactional=transactional)
        response = self._call("produce", version, **produce_request(
            self._it, topic, records, **{"transactional_id": self.name, **fields}))
        result = response["responses"][0]["partition_responses"][0]
        return {key: result.get(key) for key in ("error_code", "base_offset", "error_message")}

    def write(self, topic, sequence=0):
        """Sends the first batch of a transaction for partition 0."""
        if self._protocol == 1:
            self.add(topic)
        return self.send(topic, sequence)

    def send_offset(self, group, topic, offset, version=None, partition=0, **fields):
        return self._call("txn_offset_commit", version, **self._own({
            "group_id": group, "generation_id": -1, "topics": [{"name": topic, "partitions": [{
                "partition_index": partition, "committed_offset": offset,
                "committed_metadata": "m"}]}], **fields}))

    def commit_offset(self, group, topic, offset, **fields):
        if self._protocol == 1:
            self.add_group(group)
        return self.send_offset(group, topic, offset, **fields)

    def end(self, commit, version=None, **fields):
        """Returns the response when the markers have been written."""
        response = self._adopt(self._call("end_txn", version, committed=commit, **self._own(fields)))
        self.wait_while("Prepare")
        return response

    def wait_while(self, *states):
        wait_until(lambda: not self.describe()["transaction_state"].startswith(states),
                   f"the state of {self.name} is none of {states}")

    def describe(self):
        return self.without_id(self._call(
            "describe_transactions", 0, transactional_ids=[self.name])["transaction_states"][0])


def _topic(it, partitions=1):
    """Markers are years newer than the records here. Kafka would start a segment for them, and its
    fetches end with a segment."""
    return it.topic(partitions=partitions, settings={"segment.ms": str(2**62)})


def _log(it, topic):
    """Returns the batches of partition 0. Markers have the time at which they were written."""
    return it.call("fetch", 12, **fetch_request(it, topic, {0: 0}))["responses"][0]["partitions"][0]


def initialization(it):
    topic, producer = _topic(it), _Producer(it, 1)
    it.ask("coordinator", "find_coordinator", 4, key_type=1, coordinator_keys=[producer.name])
    listed = it.call("metadata", 12, topics=[{"name": "__transaction_state"}])["topics"][0]
    it.note("internal topic", {"is_internal": listed["is_internal"]})
    it.ask("produce to internal topic", "produce", 12,
           **produce_request(it, "__transaction_state", batch()))
    it.note("new", producer.describe())
    for version in (0, 2, 5):
        it.note(f"again v{version}", producer.init(version))
    for timeout in (0, -1, 900_001, 900_000):
        it.note(f"timeout {timeout}", producer.init(transaction_timeout=timeout))
    own = {"producer_id": producer.id, "producer_epoch": producer.epoch}
    it.note("own epoch", producer.init(**own))
    it.note("own epoch repeated", producer.init(**own))
    for version in (3, 4):
        it.note(f"old epoch v{version}",
                producer.init(version, producer_id=producer.id, producer_epoch=0))
    it.note("future epoch", producer.init(producer_id=producer.id, producer_epoch=99))
    it.note("other id", producer.init(producer_id=producer.id + 10**6, producer_epoch=0))
    producer.write(topic)
    it.note("with open transaction", producer.init())
    it.note("log", _log(it, topic))
    it.note("unknown name with epoch", producer.init(transactional_id=it.name("unknown"), **own))
    it.note("long name", producer.init(transactional_id=it.name("x" * 300)))


def adding(it):
    topic, group, producer = _topic(it, 2), it.group(), _Producer(it, 1)
    it.note("unknown partition", producer.add(topic, [0, 7]))
    it.note("unknown topic", producer.add(it.name("none")))
    it.note("internal topic", producer.add("__transaction_state"))
    it.note("after refusals", producer.describe())
    for version in (10, 11):
        it.note(f"batch without adding v{version}", producer.send(topic, version=version))
    for version in (3, 4):
        it.note(f"offset without adding v{version}", producer.send_offset(group, topic, 1, version))
    for version in (0, 3):
        it.note(f"v{version}", producer.add(topic, [1], version))
    it.note("batch for another partition", producer.send(topic))
    it.note("described", producer.describe())
    for version in (0, 4):
        it.note(f"group v{version}", producer.add_group(group, version))
    for question, fields in (("unknown name", {"transactional_id": it.name("none")}),
                             ("empty name", {"transactional_id": ""}),
                             ("other id", {"producer_id": producer.id + 10**6}),
                             ("future epoch", {"producer_epoch": 9})):
        it.note(question, {"partition": producer.add(topic, **fields),
                           "group": producer.add_group(group, **fields),
                           "end": producer.end(True, **fields)})
    it.note("abort without records", producer.end(False))
    it.ask("marker without records", "fetch", 12,
           **fetch_request(it, topic, {1: 0}, isolation_level=1))


def _endings(it, protocol):
    topic, producer = _topic(it), _Producer(it, protocol)
    it.note("commit of nothing", producer.end(True))
    it.note("abort of nothing", producer.end(False))
    for number, (name, commit) in enumerate((("commit", True), ("abort", False))):
        sequence, epoch = (2 * number if protocol == 1 else 0), producer.epoch
        it.note(f"batch before {name}", producer.write(topic, sequence))
        it.note(f"repeated batch before {name}", producer.send(topic, sequence))
        it.note(f"gap before {name}", producer.send(topic, sequence + 5))
        it.note(f"second batch before {name}", producer.send(topic, sequence + 1))
        it.note(name, producer.end(commit))
        it.note(f"after {name}", producer.describe())
        it.note(f"repeated {name}", producer.end(commit, producer_epoch=epoch))
        it.note(f"contradiction of {name}", producer.end(not commit, producer_epoch=epoch))
        it.note(f"late batch after {name}", producer.send(topic, sequence + 2, epoch))
    it.note("log", _log(it, topic))
    it.note("late commit of the first transaction", producer.end(True, producer_epoch=1))


def endings_v1(it):
    _endings(it, 1)


def endings_v2(it):
    _endings(it, 2)


def batches(it):
    topic, producer = _topic(it), _Producer(it, 2)
    it.note("without name", producer.send(topic, transactional_id=None))
    it.note("unknown name", producer.send(topic, transactional_id=it.name("none")))
    it.note("future epoch", producer.send(topic, epoch=9))
    it.note("first not from 0", producer.send(topic, 3))
    it.note("first", producer.send(topic))
    it.note("not transactional", producer.send(topic, 1, transactional=False))
    it.note("acks 1", producer.send(topic, 1, acks=1))
    producer.end(True)
    it.note("new epoch not from 0", producer.send(topic, 2))


def _ask_as_fenced(it, producer, topic, group, epoch):
    old = {"producer_epoch": epoch}
    for version in (9, 12):
        it.note(f"batch v{version}", producer.send(topic, 1, epoch, version))
    for version in (1, 2):
        it.note(f"add v{version}", {"partition": producer.add(topic, version=version, **old),
                                    "group": producer.add_group(group, version, **old)})
    for version in (3, 5):
        it.note(f"offset v{version}", producer.send_offset(group, topic, 1, version, **old))
    for name, commit in (("commit", True), ("abort", False)):
        for version in (1, 2, 5):
            it.note(f"{name} v{version}", producer.end(commit, version, **old))


def fencing(it):
    topic, group, producer = _topic(it), it.group(), _Producer(it, 2)
    producer.write(topic)
    producer.init()
    _ask_as_fenced(it, producer, topic, group, 0)


def timeouts(it):
    topic, group, producer = _topic(it), it.group(), _Producer(it, 2, timeout=500)
    producer.write(topic)
    producer.wait_while("Ongoing", "Prepare")
    it.note("described", producer.describe())
    it.note("log", _log(it, topic))
    _ask_as_fenced(it, producer, topic, group, 0)
    it.note("recovery", producer.init(producer_id=producer.id, producer_epoch=0))


def reading(it):
    def ask(when):
        for name, level in (("uncommitted", 0), ("committed", 1)):
            it.note(f"{when} fetch {name}", first.without_id(
                it.call("fetch", 12, **fetch_request(it, topic, {0: 0}, isolation_level=level))))
            for timestamp in (-1, T0):
                it.ask(f"{when} offset {timestamp} {name}", "list_offsets", 7,
                       **offsets_request(topic, timestamp, isolation_level=level))

    topic, first, second = _topic(it), _Producer(it, 2, "first"), _Producer(it, 2, "second")
    first.write(topic)
    produce(it, topic, batch())
    second.write(topic)
    ask("open")
    it.ask("fetch after the stable offset", "fetch", 12,
           **fetch_request(it, topic, {0: 2}, isolation_level=1))
    first.end(False)
    ask("aborted")
    second.end(True)
    ask("all-ended")


def _offsets(it, protocol):
    def fetch(require_stable=True, version=9):
        topics = [{"name": topic, "partition_indexes": [0, 1]}]
        return it.call("offset_fetch", version, require_stable=require_stable, group_id=group,
                       topics=topics, groups=[{"group_id": group, "topics": topics}])

    topic, group, producer = _topic(it, 2), it.group(), _Producer(it, protocol)
    it.note("first", producer.commit_offset(group, topic, 5))
    it.note("pending", {"v7": fetch(version=7), "v9": fetch(), "not stable": fetch(False)})
    producer.end(True)
    it.note("committed", fetch())
    producer.commit_offset(group, topic, 6)
    it.ask("all pending", "offset_fetch", 7, group_id=group, topics=None, require_stable=True)
    producer.end(False)
    it.note("aborted", fetch())
    producer.commit_offset(group, topic, 7)
    Member(it, group, "none").commit(topic)
    producer.end(True)
    it.note("later plain commit", fetch())
    it.note("unknown partition", producer.commit_offset(group, topic, 1, partition=7))
    it.note("unknown topic", producer.commit_offset(group, it.name("none"), 1))
    it.note("member of unknown group", producer.commit_offset(
        it.group("unknown"), topic, 1, member_id="m", generation_id=1))
    member = Member(it, group, "member", group_instance_id="i")
    member.join()
    member.sync(member)
    own = {key: member.fields[key] for key in ("member_id", "generation_id", "group_instance_id")}
    for question, fields in (
            ("member", own), ("no member", {}), ("old generation", {**own, "generation_id": 0}),
            ("unknown member", {"member_id": "m", "generation_id": own["generation_id"]}),
            ("replaced instance", {**own, "member_id": "m"})):
        it.note(question, producer.commit_offset(group, topic, 8, **fields))
    producer.end(True)
    it.note("from members", fetch())


def offsets_v1(it):
    _offsets(it, 1)


def offsets_v2(it):
    _offsets(it, 2)


def descriptions(it):
    def listed(question, **fields):
        response = it.call("list_transactions", 2, **fields)
        it.note(question, {**response, "transaction_states": sorted(
            f"{one['transactional_id']} {one['transaction_state']}"
            for one in response["transaction_states"]
            if one["transactional_id"].startswith(it.prefix))})

    def producers(question):
        it.note(question, producer.without_id(it.call("describe_producers", 0, topics=[
            {"name": topic, "partition_indexes": [0, 1, 7]},
            {"name": it.name("none"), "partition_indexes": [0]}])))

    topic, producer = _topic(it, 2), _Producer(it, 2, "open")
    _Producer(it, 2, "empty")
    producer.write(topic)
    listed("all")
    listed("by state", state_filters=["Ongoing", "Dead", "nonsense"])
    listed("by unknown state", state_filters=["nonsense"])
    listed("by producer", producer_id_filters=[producer.id])
    listed("by duration", duration_filter=3_600_000)
    for pattern in (".*-op.n", "op.n", "("):
        listed(f"by pattern {pattern}", transactional_id_pattern=pattern)
    it.note("open", producer.describe())
    it.ask("unknown", "describe_transactions", 0, transactional_ids=[it.name("none")])
    it.ask("empty name", "describe_transactions", 0, transactional_ids=[""])
    producers("producers")
    producer.end(True)
    producers("producers after the commit")
    producer.write(topic)
    for question, epoch in (("abort with old epoch", 0), ("abort", producer.epoch)):
        it.note(question, producer.without_id(it.call("write_txn_markers", 1, markers=[{
            "producer_id": producer.id, "producer_epoch": epoch, "coordinator_epoch": 0,
            "topics": [{"name": topic, "partition_indexes": [0]}]}])))
    wait_until(lambda: _log(it, topic)["last_stable_offset"] == 4, "the transaction has ended")
    it.note("commit after the abort", producer.end(True))


SCRIPTS = [initialization, adding, endings_v1, endings_v2, batches, fencing, timeouts, reading,
           offsets_v1, offsets_v2, descriptions]

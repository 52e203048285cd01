"""Writes a random log, and knows what a consumer must get from it."""

import dataclasses
import time

import kafka_format
import topics
from transactional_producer import TransactionalProducer
from waiting import wait_until

# Many batches have about this size.
FETCH_BYTES = 2000
_MARKER_VALUE_BYTES = 6


@dataclasses.dataclass
class _Written:
    key: bytes
    size: int
    is_aborted: bool = False


class RandomLog:
    """A partition with overlapping transactions, plain batches and tombstones. If it `compacts`,
    its first part is compacted. If it `deletes`, it begins at a random offset. `start` is its first
    offset, and `last` that of its last record, which every consumer gets."""

    def __init__(self, cluster, topic, chance, compacts, deletes):
        self._cluster, self._chance = cluster, chance
        self.topic = topics.create(cluster, topic, settings={
            "segment.ms": "1000", "min.cleanable.dirty.ratio": "0"})
        self._producers = [TransactionalProducer(cluster, f"{topic}-{i}") for i in range(3)]
        self._written = {}
        topics.end_offset(cluster, topic)
        self._write_randomly(80)
        if compacts:
            self._compact()
        self._write_randomly(40)
        self.last = self._write(None, [(b"last", b"last")])[0]
        self.start = chance.randrange(self.last // 3) if deletes else 0
        self._call("delete_records", 2, timeout=30000, topics=[
            {"name": topic, "partitions": [{"partition_index": 0, "offset": self.start}]}])
        self._stored = self._stored_offsets(self.start)
        lost = {it for it in self._written if it >= self.start} - self._stored
        assert not lost, f"{topic} lacks the offsets {sorted(lost)}"

    def expected(self, first, with_aborted, with_markers):
        """Returns OFFSET:SIZE_OF_VALUE of each record from `first` on."""
        sizes = {offset: it.size for offset, it in self._written.items()
                 if with_aborted or not it.is_aborted}
        if with_markers:
            sizes.update(dict.fromkeys(self._stored - set(self._written), _MARKER_VALUE_BYTES))
        return [f"{offset}:{size}" for offset, size in sorted(sizes.items()) if offset >= first]

    def _call(self, api, version, /, **fields):
        response = topics.call(self._cluster, 1, api, version, **fields)
        assert "error_code': 'NONE'" in str(response), f"{api} fails: {response}"
        return response

    def _write(self, producer, pairs, codec="none"):
        """Writes one batch, and returns its offsets."""
        records = [kafka_format.Record(round(time.time() * 1000), *pair) for pair in pairs]
        if producer:
            base = producer.write_records(self.topic, records, codec)
        else:
            data = {"index": 0, "records": kafka_format.encode_batch(records, codec=codec)}
            base = self._call("produce", 9, acks=-1, timeout=30000, topic_data=[
                {"name": self.topic, "partition_data": [data]}])[
                    "responses"][0]["partition_responses"][0]["base_offset"]
        for offset, (key, value) in enumerate(pairs, base):
            self._written[offset] = _Written(key, len(value or b""))
        return range(base, base + len(pairs))

    def _random_pairs(self):
        chance = self._chance
        count = chance.choice([1, 1, 2, 5])
        size = chance.choice([20, 200, FETCH_BYTES - chance.randrange(140), 2 * FETCH_BYTES])
        return [(b"key-%d" % chance.randrange(chance.choice([3, 3, 200])),
                 None if chance.random() < 0.1 else chance.randbytes(size // count))
                for _ in range(count)]

    def _write_randomly(self, batches):
        def end(producer):
            commits = self._chance.random() < 0.5
            producer.end(commits)
            for offset in open_offsets.pop(producer):
                self._written[offset].is_aborted = not commits

        open_offsets = {}
        for _ in range(batches):
            producer = self._chance.choice([None, *self._producers])
            offsets = self._write(producer, self._random_pairs(), self._chance.choice(["none", "gzip"]))
            if producer:
                open_offsets.setdefault(producer, []).extend(offsets)
                if self._chance.random() < 0.3:
                    end(producer)
        for producer in list(open_offsets):
            end(producer)

    def _set_policy(self, policy):
        self._call("incremental_alter_configs", 1, resources=[{
            "resource_type": 2, "resource_name": self.topic,
            "configs": [{"name": "cleanup.policy", "config_operation": 0, "value": policy}]}])

    def _compact(self):
        """Compacts what has been written, and nothing that is written later."""
        def is_compacted():
            # A new record closes the segment once that is old enough.
            self._write(None, [(b"filler-%d" % len(self._written), b"filler")])
            return not removable & self._stored_offsets(0)

        latest = {it.key: offset for offset, it in self._written.items() if not it.is_aborted}
        removable = set(self._written) - set(latest.values())
        self._set_policy("compact")
        wait_until(is_compacted, f"{self.topic} is compacted")
        self._set_policy("delete")
        for offset in removable:
            del self._written[offset]

    def _stored_offsets(self, position):
        """Returns the offsets of all records and markers."""
        offsets, end = set(), topics.end_offset(self._cluster, self.topic)
        while position < end:
            wanted = {"partition": 0, "fetch_offset": position, "partition_max_bytes": 1 << 20}
            data = self._call("fetch", 12, topics=[{"topic": self.topic, "partitions": [wanted]}])[
                "responses"][0]["partitions"][0]["records"]
            assert data, f"a fetch of {self.topic} at offset {position} returns nothing"
            for _, batch in topics.whole_batches(data):
                offsets.update(batch.offsets)
                position = batch.last_offset + 1
        return offsets

"""Tests the parts of the Python client that need no cluster."""

import pickle
import time
import unittest

import installed_package  # noqa: F401  (makes the following modules importable)
import kafka_format
import test_main

from conclave import ConclaveError, ErrorCode, UnreadableRecordsError
from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.broker_choice import BrokerChoice
from conclave._base.channels import error_from_message
from conclave._base.metadata import Topic, _updated
from conclave._group.commits import HeldPartition
from conclave._group.poll_pacer import PollPacer
from conclave._produce.accumulator import AccumulatorOptions, Lane, RecordAccumulator
from conclave._produce.batch import Batch, ProducerIdentity
from conclave._produce.encoding import encode_content, encode_headers
from conclave._produce.numbering import PartitionNumbering
from conclave._produce.partitioner import StickyPartitioner, murmur2, partition_for_key
from conclave._produce.pending_record import PendingRecord
from conclave._produce.refusal import sort_out
from conclave._read.offer import Offer
from conclave._read.offsets import OffsetAnswer
from conclave._read.partition import ReadPartition
from conclave._read.response_size import ResponseSize
from conclave._transaction.transaction import not_committed
from conclave.records import TopicPartition


def pending(value=b"v", key=None, partition=None, timestamp=0, headers=()):
    record = PendingRecord(None, "t", partition, key,
                           encode_content(key, value, encode_headers(headers)), timestamp,
                           time.monotonic())
    record.value = value
    return record


class HeldPartitionTest(unittest.TestCase):

    def test_no_commit_lies_beyond_a_truncation(self):
        held = HeldPartition(b"id", chosen=10, consumed=12)
        held.truncate(7)
        self.assertEqual((held.to_commit(consumed=False), held.to_commit(consumed=True)), (7, 7))
        held.truncate(9)
        self.assertEqual(held.to_commit(consumed=True), 7)


class PollPacerTest(unittest.TestCase):

    def test_a_slow_poll_lowers_the_limit_and_fast_ones_raise_it(self):
        pacer = PollPacer(300)
        for records, seconds, limit in ((500, 299, 500), (0, 900, 500), (500, 500, 150),
                                        (150, 1, 300), (300, 1, 500)):
            pacer.finished(records, seconds)
            self.assertEqual((pacer.limit(500), pacer.interval), (limit, 300))

    def test_only_a_single_slow_record_extends_the_interval(self):
        pacer = PollPacer(300)
        pacer.finished(2, 800)
        self.assertEqual((pacer.limit(500), pacer.interval), (1, 300))
        pacer.finished(1, 400)
        self.assertEqual((pacer.limit(500), pacer.interval), (1, 800))


class PartitionerTest(unittest.TestCase):

    def test_the_hash_is_the_one_of_the_java_client(self):
        # These values are in the test of Kafka's Java client (UtilsTest.testMurmur2).
        for key, java in ((b"21", -973932308), (b"foobar", -790332482),
                          (b"a-little-bit-long-string", -985981536),
                          (b"a-little-bit-longer-string", -1486304829),
                          (b"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58897971),
                          (b"abc", 479470107)):
            self.assertEqual(murmur2(key), java % 2**32, key)
        self.assertEqual(murmur2(b""), 0x106E08D9)

    def test_keys_go_to_the_partitions_of_the_java_client(self):
        self.assertEqual(partition_for_key(b"21", 10), 0)
        self.assertEqual(partition_for_key(b"foobar", 10), 6)
        self.assertEqual(partition_for_key(b"abc", 50), 7)

    def test_records_without_a_key_stay_for_a_batch(self):
        sticky = StickyPartitioner()
        last = -1
        for _ in range(50):
            turn = {sticky.choose([0, 1, 2], 100, 1000) for _ in range(10)}
            self.assertEqual(len(turn), 1)
            self.assertNotEqual(turn, {last})
            last = turn.pop()
        self.assertNotEqual(sticky.choose([p for p in range(3) if p != last], 1, 1000), last)


class BatchTest(unittest.TestCase):

    def test_the_encoding_is_kafkas(self):
        batch = Batch(0, 0)
        batch.add(pending(b"one", b"key", timestamp=1000, headers=(("h", b"x"), ("n", None))))
        batch.add(pending(None, b"", timestamp=900))
        batch.add(pending(b"x" * 5000, None, timestamp=10**12))
        batch.identity = ProducerIdentity(77, 3)
        batch.base_sequence = 12
        self.assertEqual(batch.encode(), kafka_format.encode_batch([
            kafka_format.Record(1000, b"key", b"one", [(b"h", b"x"), (b"n", None)]),
            kafka_format.Record(900, b"", None),
            kafka_format.Record(10**12, None, b"x" * 5000)], producer=(77, 3, 12)))

    def test_halves_keep_the_order(self):
        batch = Batch(1, 2)
        for number in range(4):
            batch.add(pending(b"%d" % number))
        remainder = sort_out(batch, [])
        self.assertEqual([[r.value for r in part.records] for part in remainder.batches],
                         [[b"0", b"1"], [b"2", b"3"]])
        self.assertEqual({part.deadline for part in remainder.batches}, {2})
        self.assertEqual(remainder.refused, [])


class NumberingTest(unittest.TestCase):
    OLD, NEW = ProducerIdentity(5, 0), ProducerIdentity(5, 1)

    def setUp(self):
        self.numbering = PartitionNumbering()

    def batch(self, count):
        batch = Batch(0, 0)
        for _ in range(count):
            batch.add(pending())
        return batch

    def numbered(self, batch, identity):
        self.numbering.number(batch, identity)
        return batch.identity, batch.base_sequence

    def test_numbers_continue_and_retries_keep_them(self):
        first, second = self.batch(3), self.batch(2)
        self.assertEqual(self.numbered(first, self.OLD), (self.OLD, 0))
        # Another partition needed a new epoch. A batch that may be stored keeps its numbers.
        self.assertEqual(self.numbered(first, self.NEW), (self.OLD, 0))
        self.numbering.stored(first)
        self.assertEqual(self.numbered(second, self.OLD), (self.OLD, 3))
        self.numbering.stored(second)
        self.assertEqual(self.numbered(self.batch(1), self.NEW), (self.NEW, 0))

    def test_a_batch_that_is_not_stored_leaves_its_numbers(self):
        failed = self.batch(3)
        self.numbered(failed, self.OLD)
        self.numbering.gave_up(failed)
        self.assertFalse(self.numbering.needs_new(self.OLD))
        self.assertEqual(self.numbered(self.batch(1), self.OLD), (self.OLD, 0))

    def test_an_unknown_outcome_needs_a_new_epoch(self):
        lost = self.batch(3)
        self.numbered(lost, self.OLD)
        lost.uncertain = True
        self.numbering.gave_up(lost)
        self.assertTrue(self.numbering.needs_new(self.OLD))
        self.assertFalse(self.numbering.needs_new(self.NEW))
        self.assertEqual(self.numbered(self.batch(1), self.NEW), (self.NEW, 0))
        self.assertFalse(self.numbering.needs_new(self.NEW))

    def test_refused_numbers_are_replaced(self):
        batch = self.batch(3)
        self.numbered(batch, self.OLD)
        self.numbering.refused()
        self.assertTrue(self.numbering.needs_new(self.OLD))
        self.assertEqual(self.numbered(batch, self.NEW), (self.NEW, 0))

    def test_zero_follows_the_greatest_number(self):
        batch = self.batch(3)
        batch.base_sequence = 2**31 - 2
        self.assertEqual(batch.next_sequence(), 1)


class AccumulatorTest(unittest.TestCase):

    def accumulator(self, linger=0.0):
        self.news = []
        return RecordAccumulator(AccumulatorOptions(1000, linger, 60.0), self.news.append)

    def lanes(self):
        return [news for news in self.news if isinstance(news, Lane)]

    def test_records_wait_for_the_partitions_in_order(self):
        records = self.accumulator()
        for number in range(3):
            records.append(pending(b"%d" % number, b"k"))
        self.assertEqual(self.news, ["t"])
        self.assertEqual(records.set_partitions("t", 4, [0, 1, 2, 3], float("inf")), [])
        lane, = self.lanes()
        self.assertEqual(lane.partition, TopicPartition("t", partition_for_key(b"k", 4)))
        batch = records.take(lane, time.monotonic())
        self.assertEqual([r.value for r in batch.records], [b"0", b"1", b"2"])
        self.assertIsNone(records.take(lane, time.monotonic()))

    def test_records_for_missing_partitions_are_returned(self):
        records = self.accumulator()
        wrong = pending(partition=7)
        records.append(wrong)
        self.assertEqual(records.set_partitions("t", 2, [0, 1], wrong.sent_at), [])
        self.assertEqual(records.set_partitions("t", 2, [0, 1], float("inf")), [wrong])

    def test_batches_are_limited_and_linger(self):
        records = self.accumulator(linger=30.0)
        records.set_partitions("t", 1, [0], 0)
        records.append(pending(b"x" * 500))
        lane, = self.lanes()
        self.assertGreater(records.take(lane, time.monotonic()), 25)
        records.append(pending(b"x" * 500))  # Does not fit into the first batch.
        self.assertEqual(len(records.take(lane, time.monotonic()).records), 1)
        self.assertGreater(records.take(lane, time.monotonic()), 25)
        self.assertIsInstance(records.take(lane, time.monotonic() + 31), Batch)

    def test_batches_do_not_linger_during_a_flush(self):
        records = self.accumulator(linger=30.0)
        records.set_partitions("t", 1, [0], 0)
        records.append(pending())
        records.begin_hurry()
        self.assertIsInstance(records.take(self.lanes()[0], time.monotonic()), Batch)
        records.end_hurry()
        records.append(pending())
        self.assertGreater(records.take(self.lanes()[0], time.monotonic()), 25)


class MetadataTest(unittest.TestCase):

    def answer(self, topic_id, *epochs):
        return messages.TopicMetadata(name="t", topic_id=topic_id, partitions=[
            messages.PartitionMetadata(partition=index, leader=epoch, leader_epoch=epoch)
            for index, epoch in enumerate(epochs)])

    def test_a_leader_is_not_replaced_by_an_older_one(self):
        known = _updated(Topic(), self.answer(b"a", 5, 5))
        known = _updated(known, self.answer(b"a", 4, 6))
        self.assertEqual([p.leader for p in known.partitions], [5, 6])
        # The topic was created again.
        known = _updated(known, self.answer(b"b", 1))
        self.assertEqual([p.leader for p in known.partitions], [1])

    def test_brokers_take_turns_and_silent_ones_come_last(self):
        choice = BrokerChoice(["a:1"])
        choice.failed("a:1")
        self.assertEqual(choice.current, "a:1")
        choice.update({1: "a:1", 2: "b:1", 3: "c:1"})
        choice.update({1: "a:1"})  # The answer of a broker that is cut off.
        asked = []
        for _ in range(4):
            choice.leave(choice.current)
            asked.append(choice.current)
        self.assertEqual((set(asked), asked[:2]), ({"b:1", "c:1"}, asked[2:]))


class ReadPartitionTest(unittest.TestCase):

    def partition(self):
        partition = ReadPartition(TopicPartition("t", 0), None)
        partition.set_position(10, 1)
        partition.add([messages.Record(offset=offset, value=b"%d" % offset)
                       for offset in range(8, 15)], 20)
        return partition

    def test_the_wait_for_the_leader_of_an_unknown_epoch_ends(self):
        partition = self.partition()
        self.assertEqual([partition.must_wait_for_newer_leader(0, now) for now in (100, 109, 110)],
                         [True, True, False])
        self.assertFalse(partition.must_wait_for_newer_leader(1, 111))
        self.assertTrue(partition.must_wait_for_newer_leader(0, 112))

    def test_records_below_the_position_are_dropped(self):
        partition = self.partition()
        self.assertEqual([r.offset for r in partition.peek(9)], [10, 11, 12, 13, 14])
        partition.advance(2)
        self.assertEqual(partition.position, 12)
        partition.advance(3)
        self.assertEqual((partition.position, partition.bytes), (20, 0))

    def test_only_received_records_of_an_offer_count_as_read(self):
        first, second, offer = self.partition(), self.partition(), Offer()
        offer.add(first, 8)
        offer.add(second, 8)
        self.assertEqual((list(offer.settle()), first.position), ([], 10))
        offer.received = 6
        self.assertEqual([(a.offset, b.offset) for a, b in offer.settle()], [(10, 14), (10, 10)])
        offer.withdraw()
        self.assertEqual((offer.take_all(), list(offer.settle())), ([], []))
        self.assertEqual((first.position, second.position), (20, 11))


class OffsetAnswerTest(unittest.TestCase):

    def test_the_lag_has_neither_markers_nor_deleted_records(self):
        answer = OffsetAnswer(20, 10, 20, 22, 1, 20, (4, 12, 19), {1: 14})
        self.assertEqual(answer.lag_of(21, 0), 5)
        self.assertEqual([answer.lag_of(offset, 1) for offset in (0, 10, 12, 13, 19, 20, 21)],
                         [8, 8, 6, 6, 0, 0, 0])


class ErrorTest(unittest.TestCase):

    def test_the_codes_are_those_of_the_cluster(self):
        self.assertEqual({code.name: code.value for code in ErrorCode},
                         messages.values("ErrorCode"))

    def test_properties(self):
        for code, retriable, no_effect in ((ErrorCode.INVALID_TOPIC, False, True),
                                           (ErrorCode.REQUEST_TIMED_OUT, True, False),
                                           (ErrorCode.NOT_READY, True, True)):
            error = ConclaveError(code, "m")
            self.assertEqual((error.retriable, error.no_effect), (retriable, no_effect), code)

    def test_the_error_of_an_aborted_transaction_has_no_effect(self):
        for why, code in (
                (ConclaveError(ErrorCode.PRODUCER_FENCED, "m"), ErrorCode.PRODUCER_FENCED),
                (ConclaveError(ErrorCode.REQUEST_TIMED_OUT, "m"), ErrorCode.TRANSACTION_ABORTABLE),
                (ConclaveError(ErrorCode.NETWORK_EXCEPTION, "m", not_sent=True),
                 ErrorCode.TRANSACTION_ABORTABLE)):
            self.assertEqual((not_committed(why).code, not_committed(why).no_effect), (code, True))

    def test_hints_and_unknown_codes(self):
        error = error_from_message(messages.Error(
            code=61, message="moved", hint=messages.NodeHint(node_id=3, endpoint="h:1", epoch=9)))
        self.assertEqual((error.leader_id, error.leader_endpoint, error.leader_epoch),
                         (3, "h:1", 9))
        self.assertEqual(str(error), "NOT_LEADER_OR_FOLLOWER: moved")
        self.assertEqual(error_from_message(messages.Error(code=9999)).code,
                         ErrorCode.UNKNOWN_SERVER_ERROR)

    def test_errors_can_be_sent_to_another_process(self):
        error = UnreadableRecordsError(ConclaveError(ErrorCode.INVALID_RECORD, "m"), "t", 1, 5, 9)
        copy = pickle.loads(pickle.dumps(error))
        self.assertIsInstance(copy, UnreadableRecordsError)
        self.assertEqual((str(copy), vars(copy)), (str(error), vars(error)))

    def test_pauses_grow_up_to_the_limit(self):
        backoff = Backoff(1.0, 4.0)
        for expected in (1, 2, 4, 4):
            self.assertAlmostEqual(backoff.next(), expected, delta=expected * 0.21)
        backoff.reset()
        self.assertLess(backoff.next(), 1.3)


class ResponseSizeTest(unittest.TestCase):

    def test_follows_the_speed_of_the_link(self):
        size = ResponseSize()
        for bytes_per_second, limit in (50e3, 64 << 10), (100e6, 4 << 20), (50e3, 128 << 10):
            for _ in range(10):
                full = {"records": [{"value": bytes(size.limit)}]}
                size.adapt(messages.FetchResponse(partitions=[full]), size.limit / bytes_per_second)
            self.assertEqual(size.limit, limit)


if __name__ == "__main__":
    test_main.main(__name__)

"""Tests transactions: their records, their offsets, and producers that are used wrongly."""

import asyncio
import contextlib
import itertools
import datetime
import gc
import os
import random
from unittest import mock

import installed_package  # Makes the following modules importable.
import test_main
from cluster_case import INTERRUPTS, TIMEOUT_S, ClusterCase
from waiting import wait_until

from conclave import (ConclaveError, Consumer, ErrorCode, GroupConsumer, Producer, TopicPartition,
                      TransactionalProducer, aio)
from conclave._base.channels import Channels
from conclave._read.reader import Reader


@contextlib.contextmanager
def broken_connection(method, executes, not_sent=False):
    """Lets all requests of a method fail, after or before the broker has executed them."""
    call = Channels.call

    async def fail(channels, endpoint, called, request, timeout, *broker):
        if not called.path.endswith(f"/{method}"):
            return await call(channels, endpoint, called, request, timeout, *broker)
        if executes:
            await call(channels, endpoint, called, request, TIMEOUT_S)
        raise ConclaveError(ErrorCode.NETWORK_EXCEPTION, "the connection broke", not_sent=not_sent)

    with mock.patch.object(Channels, "call", fail):
        yield


def numbers(count):
    return [b"%d" % number for number in range(count)]


class TransactionTest(ClusterCase):
    """The name of a test is also its group and its transactional id."""

    def producer(self, **options):
        return self.enterContext(
            TransactionalProducer(self.bootstrap, self._testMethodName, **options))

    def member(self, topic, **options):
        return self.enterContext(GroupConsumer(self.bootstrap, self._testMethodName, [topic], **{
            "reset": "earliest", "transactional": True, **options}))

    def impatient_producer(self, **options):
        """Returns a producer with an open transaction, which retries only for a moment."""
        producer = self.producer(retry_timeout=2, **options)

        def has_begun():
            with contextlib.suppress(ConclaveError):
                return producer.begin() is None

        wait_until(has_begun, "the transaction has begun")
        return producer

    def values(self, topic, **options):
        """Returns the values in a topic with one partition. Waits for all transactions in it."""
        with Producer(self.bootstrap) as producer:
            producer.send(topic, b"end")
        values = []
        with Consumer(self.bootstrap, [topic], start="earliest", **options) as consumer:
            wait_until(lambda: values.extend(record.value for record in consumer.poll(0.2))
                       or values[-1:] == [b"end"], "all transactions have ended")
        return [value for value in values if value != b"end"]

    def copy(self, consumer, producer, target, count):
        """Sends the values of the next records, waits until they are stored, and returns them."""
        values = [record.value for record in self.read(consumer, count)]
        for result in [producer.send(target, value) for value in values]:
            result.result()
        return values

    # --- Records

    def test_consumers_get_only_committed_records(self):
        first, second = self.create(), self.create(suffix="2")
        producer = self.producer(compression="gzip")
        with producer.transaction():
            producer.send(first, b"a")
            producer.send(second, b"b")
        with self.assertRaises(ZeroDivisionError), producer.transaction():
            producer.send(first, b"aborted").result()
            raise ZeroDivisionError
        with producer.transaction():
            pass
        with producer.transaction():
            producer.send(first, b"c")
        self.assertEqual((self.values(first), self.values(second)), ([b"a", b"c"], [b"b"]))
        self.assertEqual(self.values(first, read_committed=False), [b"a", b"aborted", b"c"])

    def test_a_member_commits_where_latest_has_begun(self):
        topic = self.create(records=2)
        member = self.member(topic, reset="latest")
        wait_until(lambda: member.poll(0.1) or member.committed() == {TopicPartition(topic, 0): 2},
                   "the start is committed")

    def fail_fetches(self, code):
        """The fetches of new consumers fail until the test clears the returned list."""
        errors, handle = [ConclaveError(code, "the fetch has failed")], Reader._handle_result

        def fail(reader, wanted, result):
            for error in errors[:]:
                return reader._handle_error(wanted.partition, error)
            return handle(reader, wanted, result)

        self.enterContext(mock.patch.object(Reader, "_handle_result", fail))
        return errors

    def test_an_abort_restarts_a_partition_that_an_error_has_stopped(self):
        errors = self.fail_fetches(ErrorCode.MESSAGE_TOO_LARGE)
        member = self.member(self.create(records=1))
        producer = self.producer(consumer=member)
        with self.assertCode(ErrorCode.MESSAGE_TOO_LARGE), producer.transaction():
            try:
                self.read(member, 1)
            finally:
                errors.clear()
        with producer.transaction():
            self.read(member, 1)

    def test_a_partition_continues_after_a_lasting_storage_error(self):
        errors = self.fail_fetches(ErrorCode.STORAGE_ERROR)
        self.enterContext(mock.patch("conclave._read.reader._FINAL_ERROR_TIMEOUT", 0))
        consumer = self.enterContext(
            Consumer(self.bootstrap, [self.create(records=1)], start="earliest"))
        with self.assertCode(ErrorCode.STORAGE_ERROR):
            self.read(consumer, 1)
        errors.clear()

        def continues():
            with contextlib.suppress(ConclaveError):
                return consumer.poll(0.2)

        wait_until(continues, "the consumer continues")

    def test_an_open_transaction_holds_back_readers_and_lookups(self):
        topic = self.create(records=2)
        name, producer = TopicPartition(topic, 0), self.producer()
        producer.begin()
        producer.send(topic, b"open").result()
        tomorrow = datetime.datetime.now() + datetime.timedelta(days=1)
        for start in ("latest", tomorrow):
            self.assertEqual(self.admin.list_offsets([name], start), {name: 2})
            self.assertEqual(self.admin.list_offsets([name], start, read_committed=False),
                             {name: 3})
        eager, patient = (self.enterContext(GroupConsumer(
            self.bootstrap, f"{topic}-{option}", [topic], reset="earliest", read_committed=option))
            for option in (False, True))
        self.assertEqual(self.read(eager, 3)[2].value, b"open")
        self.assertEqual([record.offset for record in patient.poll(TIMEOUT_S)], [0, 1])
        with Consumer(self.bootstrap, [topic]) as latest:
            producer.commit()
            for consumer in (patient, latest):
                self.assertEqual(self.read(consumer, 1)[0].value, b"open")

    def test_an_abort_discards_the_records_that_wait(self):
        topic = self.create()
        producer = self.producer(linger=100)
        producer.begin()
        result = producer.send(topic, b"aborted")
        producer.abort()
        self.assertEqual(result.exception(0).code, ErrorCode.TRANSACTION_ABORTED)
        with producer.transaction():
            producer.send(topic, b"next")
        self.assertEqual(self.values(topic, read_committed=False), [b"next"])

    def test_a_failed_record_fails_its_transaction(self):
        topic = self.create(configs={"max.message.bytes": "2000"})
        producer = self.producer()
        producer.begin()
        producer.send(topic, b"aborted").result()
        producer.send(topic, bytes(3000)).exception()
        for call in (lambda: producer.send(topic, b"refused"), producer.commit, producer.commit):
            with self.assertCode(ErrorCode.MESSAGE_TOO_LARGE, "was not committed"):
                call()
        with producer.transaction():
            producer.send(topic, b"next")
        self.assertEqual(self.values(topic), [b"next"])

    def test_calls_in_the_wrong_order_change_nothing(self):
        topic, target = self.create(records=2), self.create(suffix="2")
        consumer = self.member(topic)
        producer = self.producer(consumer=consumer)
        for call in (lambda: producer.send(target, b"early"), producer.commit):
            with self.assertCode(ErrorCode.INVALID_TXN_STATE, "begin()"):
                call()
        producer.abort()
        producer.begin()
        self.copy(consumer, producer, target, 1)
        with self.assertCode(ErrorCode.INVALID_TXN_STATE, "is open"):
            producer.begin()
        with self.assertCode(ErrorCode.INVALID_REQUEST, "TransactionalProducer"):
            consumer.commit()
        self.copy(consumer, producer, target, 1)
        producer.commit()
        producer.abort()
        producer.commit()
        with self.assertCode(ErrorCode.INVALID_TXN_STATE, "begin()"):
            producer.send(target, b"late")
        producer.close()
        for call in (producer.begin, lambda: producer.send(target, b"closed"), producer.commit):
            with self.assertCode(ErrorCode.INVALID_REQUEST, "is closed"):
                call()
        self.assertEqual(self.values(target), numbers(2))

    # --- The coordinator

    def test_a_new_instance_fences_the_old_one(self):
        topic = self.create()
        old, new = self.producer(), self.producer()
        old.begin()
        old.send(topic, b"old").result()
        with new.transaction():
            new.send(topic, b"new")
        old.send(topic, b"fenced")
        for call in (old.commit, old.begin, old.begin):
            with self.assertCode(ErrorCode.PRODUCER_FENCED):
                call()
        self.assertEqual(self.values(topic), [b"new"])

    def test_the_producer_goes_on_after_a_timeout(self):
        topic = self.create()
        with self.assertCode(ErrorCode.INVALID_TRANSACTION_TIMEOUT):
            self.producer(transaction_timeout=86400).begin()
        producer = self.producer(transaction_timeout=2)
        with self.assertCode(ErrorCode.TRANSACTION_ABORTED, "timeout"), producer.transaction():
            producer.send(topic, b"slow").result()
            self.assertEqual(self.values(topic), [])
        with producer.transaction():
            producer.send(topic, b"next")
        self.assertEqual(self.values(topic), [b"next"])

    def test_an_operator_lists_describes_and_aborts(self):
        name = topic = self.create()
        with self.assertCode(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND):
            self.admin.describe_transaction(name)

        def listed(**options):
            return [one.state for one in self.admin.list_transactions(**options)
                    if one.transactional_id == name]

        producer = self.producer(transaction_timeout=100)
        with self.assertCode(ErrorCode.TRANSACTION_ABORTED, "operator"), producer.transaction():
            self.assertEqual((listed(), listed(only_open=False)), ([], ["empty"]))
            producer.send(topic, b"aborted").result()
            found = self.admin.describe_transaction(name)
            self.assertEqual((listed(), found.partitions, found.timeout),
                             (["ongoing"], ((topic, 0),), 100))
            self.assertIsNotNone(found.age)
            self.assertEqual([self.admin.abort_transaction(name) for _ in range(2)], [True, False])
        with producer.transaction():
            producer.send(topic, b"next")
        self.assertEqual(self.values(topic), [b"next"])

    def test_a_commit_without_an_answer_has_an_unknown_outcome(self):
        topic = self.create()
        producer = self.impatient_producer()
        producer.send(topic, b"once")
        with (broken_connection("EndTransaction", executes=True),
              self.assertCode(ErrorCode.REQUEST_TIMED_OUT, "unknown")):
            producer.commit()
        with self.assertCode(ErrorCode.REQUEST_TIMED_OUT, "may have committed"):
            producer.abort()
        producer.commit()
        self.assertEqual(self.values(topic), [b"once"])

    def test_a_commit_that_was_never_sent_has_no_effect(self):
        topic = self.create()
        producer = self.impatient_producer()
        producer.send(topic, b"aborted")
        with broken_connection("EndTransaction", executes=False, not_sent=True):
            self.assertRaises(ConclaveError, producer.commit)
        with self.assertCode(ErrorCode.TRANSACTION_ABORTABLE, "was not committed"):
            producer.commit()
        with producer.transaction():
            producer.send(topic, b"next")
        self.assertEqual(self.values(topic), [b"next"])

    # --- Offsets

    def test_offsets_have_the_outcome_of_their_transaction(self):
        topic, target = self.create(records=6), self.create(suffix="2")
        consumer = self.member(topic, auto_commit_interval=0.01)
        producer = self.producer(consumer=consumer)
        with producer.transaction():
            producer.send(target, next(consumer).value)
        self.assertEqual(consumer.committed(), {(topic, 0): 1})
        producer.begin()
        self.assertEqual(self.copy(consumer, producer, target, 2), [b"1", b"2"])
        producer.abort()
        with producer.transaction():
            producer.send(target, next(consumer).value)
        # A producer that is closed rewinds the consumer, too.
        producer.begin()
        self.copy(consumer, producer, target, 2)
        producer.close()
        producer = self.producer(consumer=consumer)
        with producer.transaction():
            self.copy(consumer, producer, target, 2)
        with self.assertCode(ErrorCode.INVALID_REQUEST, "is closed"), producer.transaction():
            self.copy(consumer, producer, target, 2)
            consumer.close()
        self.assertEqual(self.values(target), numbers(4))
        self.assertEqual(self.admin.describe_group(topic).offsets, {(topic, 0): 4})

    def test_members_say_that_they_wait_for_pending_offsets(self):
        topic, target = self.create(records=2), self.create(suffix="2")
        consumer = self.member(topic)
        producer = self.impatient_producer(consumer=consumer)
        self.copy(consumer, producer, target, 1)
        with (broken_connection("EndTransaction", executes=False),
              self.assertCode(ErrorCode.REQUEST_TIMED_OUT, "unknown")):
            producer.commit()
        consumer.close()
        result = self.cluster.cli("consume", topic, "--group", topic, "--exit-at-end", "--timeout", 5)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("the group waits for its end", result.stderr)
        events = []
        member = self.member(topic, on_event=events.append)
        wait_until(lambda: member.poll(0.1) or events, "the member reports something")
        self.assertEqual((events[0].kind, events[0].error.code),
                         ("trouble", ErrorCode.UNSTABLE_OFFSET_COMMIT))

    def test_pending_offsets_hold_back_readers_of_offsets(self):
        topic, target = self.create(records=2), self.create(suffix="2")
        consumer = self.member(topic)
        producer = self.impatient_producer(consumer=consumer)
        self.copy(consumer, producer, target, 1)
        with (broken_connection("EndTransaction", executes=False),
              self.assertCode(ErrorCode.REQUEST_TIMED_OUT, "unknown")):
            producer.commit()
        with Consumer(self.bootstrap, [topic], timeout=1) as observer:
            with self.assertCode(ErrorCode.UNSTABLE_OFFSET_COMMIT):
                observer.committed(topic)
            observer.assign([target])
            self.assertEqual(observer.committed(topic), {})
        self.assertEqual(consumer.poll(0), [])
        producer.commit()
        with producer.transaction():
            self.copy(consumer, producer, target, 1)
        self.assertEqual(self.values(target), numbers(2))

    def test_a_failed_begin_rewinds_the_consumer(self):
        topic = self.create(records=2)
        consumer = self.member(topic)
        self.read(consumer, 2)
        with self.assertCode(ErrorCode.INVALID_TRANSACTION_TIMEOUT):
            self.producer(consumer=consumer, transaction_timeout=86400).begin()
        self.assertEqual(self.read(consumer, 1)[0].offset, 0)

    def test_an_abort_keeps_the_position_of_the_reset_policy(self):
        topic = self.create(records=2)
        consumer = self.member(topic, reset="latest")
        producer = self.producer(consumer=consumer)
        wait_until(lambda: consumer.position((topic, 0)) == 2, "the member has a position")
        with Producer(self.bootstrap) as plain:
            plain.send(topic, b"new")
        for _ in range(3):
            producer.begin()
            self.assertEqual(self.read(consumer, 1)[0].value, b"new")
            producer.abort()

    def test_the_lag_does_not_count_markers(self):
        topic = self.create()
        name, producer = TopicPartition(topic, 0), self.producer()
        for _ in range(3):
            with producer.transaction():
                producer.send(topic, b"v")
        wait_until(lambda: self.admin.list_offsets([name]) == {name: 6}, "the markers are there")
        for offset, lag in ((0, 3), (1, 2), (5, 0)):
            self.admin.set_offsets(topic, {name: offset})
            self.assertEqual(self.admin.group_lag(topic), {name: lag})

    # --- Rebalances

    def begin_rebalance(self, **options):
        """Lets a second member join while the first one has all records in an open transaction."""
        topic, target = self.create(2, records=3), self.create(suffix="2")
        old = self.member(topic, **options)
        producer = self.producer(consumer=old)
        producer.begin()
        self.copy(old, producer, target, 6)
        new = self.member(topic)
        wait_until(lambda: None in map(old.position, old.assignment()), "the rebalance has begun")
        return old, new, producer, target

    def test_a_rebalance_waits_for_the_commit(self):
        old, new, producer, target = self.begin_rebalance()
        self.assertEqual((old.poll(0.1), new.assignment()), ([], []))
        producer.commit()
        moved, = wait_until(new.assignment, "the new member has a partition")
        wait_until(lambda: new.position(moved) == 3, "the new member continues after the records")
        self.assertEqual(sorted(self.values(target)), sorted(numbers(3) * 2))

    def test_a_transaction_of_an_iteration_holds_all_its_partitions(self):
        topic = self.create(2, records=3)
        old = self.member(topic, rebalance_timeout=3)
        wait_until(lambda: [old.position(name) for name in old.assignment()] == [0, 0],
                   "the member reads both partitions")
        producer = self.producer(consumer=old)
        producer.begin()
        list(itertools.islice(old, 6))
        # This member needs both partitions, because the old one subscribes to another topic.
        old.subscribe([self.create(suffix="2")])
        self.read(self.member(topic), 6)
        with self.assertCode(ErrorCode.STALE_MEMBER_EPOCH, f"has lost {topic}-0, {topic}-1"):
            producer.commit()

    def test_a_rebalance_goes_on_after_an_abort(self):
        old, new, producer, _ = self.begin_rebalance()
        producer.abort()
        for member in (old, new):
            self.assertEqual([record.value for record in self.read(member, 3)], numbers(3))

    def test_a_transaction_fails_if_a_rebalance_cannot_wait(self):
        old, new, producer, target = self.begin_rebalance(rebalance_timeout=3)
        self.read(new, 3)
        with self.assertCode(ErrorCode.STALE_MEMBER_EPOCH, "has lost"):
            producer.commit()
        with producer.transaction():
            self.copy(old, producer, target, 3)
        self.assertEqual(self.values(target), numbers(3))

    def test_a_transaction_fails_if_the_member_has_left_the_group(self):
        topic, target = self.create(records=3), self.create(suffix="2")
        consumer = self.member(topic, max_poll_interval=1)
        producer = self.producer(consumer=consumer)
        with self.assertCode(ErrorCode.STALE_MEMBER_EPOCH, "has lost"), producer.transaction():
            self.copy(consumer, producer, target, 3)
            wait_until(lambda: not consumer.assignment(), "the member has left")
            # The member joins again and gets the same records, which must not be committed twice.
            self.copy(consumer, producer, target, 3)
        self.assertEqual(self.values(target), [])

    # --- Exit, fork and interruptions

    def test_the_exit_and_the_garbage_collector_abort(self):
        topic = self.create()
        _, errors = self.run_program("""
            producer = TransactionalProducer(BOOTSTRAP, TOPIC, transaction_timeout=600)
            producer.begin()
            producer.send(TOPIC, b"exit").result()
            """, topic)
        self.assertIn("aborts its open transaction", errors)
        self.assertEqual(self.values(topic), [])
        producer = TransactionalProducer(self.bootstrap, topic, transaction_timeout=600)
        producer.begin()
        producer.send(topic, b"forgotten").result()
        del producer
        gc.collect()
        self.assertEqual(self.values(topic), [])

    def test_a_forked_child_cannot_end_the_transaction_of_its_parent(self):
        topic = self.create()
        self.enterContext(mock.patch.dict(os.environ, LD_PRELOAD=os.path.join(
            installed_package.ROOT, "client/python/libno_fork_handlers.so")))
        output, _ = self.run_program("""
            with TransactionalProducer(BOOTSTRAP, TOPIC) as producer, producer.transaction():
                producer.send(TOPIC, b"once").result()
                if os.fork() == 0:
                    for call in (lambda: producer.send(TOPIC, b"child"), producer.commit,
                                 producer.abort, producer.begin):
                        try:
                            call()
                        except ConclaveError as error:
                            print("fork()" in str(error), end=" ")
                    sys.exit(0)
                print(os.wait()[1])
            """, topic)
        self.assertEqual((output, self.values(topic)), ("True " * 4 + "0\n", [b"once"]))

    def test_keyboard_interrupts_lose_and_repeat_no_record(self):
        topic, target = self.create(records=300), self.create(suffix="2")
        output, _ = self.run_program("""
consumer = GroupConsumer(BOOTSTRAP, TOPIC, [TOPIC], reset="earliest", transactional=True)
producer = TransactionalProducer(BOOTSTRAP, TOPIC, consumer=consumer)
""" + INTERRUPTS + """
interruptions, is_interrupted = 0, False
while True:
    try:
        signal.setitimer(signal.ITIMER_REAL, random.uniform(0.0001, 0.1), 0.0003)
        if is_interrupted:
            producer.abort()
            is_interrupted = False
        with producer.transaction():
            for record in consumer.poll(0.01, 10):
                producer.send(TOPIC + "2", record.value)
        signal.setitimer(signal.ITIMER_REAL, 0)
        if interruptions >= 50 and list(consumer.committed().values()) == [300]:
            break
    except KeyboardInterrupt:
        interruptions, is_interrupted = interruptions + 1, True
    except ConclaveError as error:
        print(error)
producer.close()
consumer.close()
""", topic)
        self.assertEqual((output, self.values(target)), ("", numbers(300)))

    def test_cancelled_transactions_lose_and_repeat_no_record(self):
        topic, target = self.create(records=300), self.create(suffix="2")

        async def copy_some(consumer, producer):
            async with producer.transaction():
                for record in await consumer.poll(0.01, 10):
                    await producer.send(target, record.value)

        async def copy_all():
            async with (aio.GroupConsumer(self.bootstrap, topic, [topic], reset="earliest",
                                          transactional=True) as consumer,
                        aio.TransactionalProducer(self.bootstrap, topic,
                                                  consumer=consumer) as producer):
                while await consumer.committed() != {(topic, 0): 300}:
                    for limit in (0, random.uniform(0, 0.005), random.uniform(0, 0.05), None):
                        with contextlib.suppress(TimeoutError):
                            async with asyncio.timeout(limit):
                                await copy_some(consumer, producer)

        asyncio.run(asyncio.wait_for(copy_all(), TIMEOUT_S))
        self.assertEqual(self.values(target), numbers(300))


if __name__ == "__main__":
    test_main.main(__name__)

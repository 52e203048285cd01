"""Tests slow members of a group, commits, seek() and pause()."""

import datetime
import queue
import threading

import grpc
import installed_package  # noqa: F401  (makes the following modules importable)
import test_main
from cluster_case import TIMEOUT_S, ClusterCase
from waiting import wait_until

from conclave import ConclaveError, Consumer, ErrorCode, GroupConsumer, Producer, TopicPartition
from conclave._base import messages


class GroupTest(ClusterCase):

    def member(self, topic, **options):
        """Returns a member of the group with the topic's name. It collects its `events`."""
        events = []
        consumer = GroupConsumer(self.bootstrap, topic, [topic], **{
            "reset": "earliest", "on_event": lambda event: events.append(event.kind), **options})
        consumer.events = events
        return self.enterContext(consumer)

    def committed(self, topic):
        offsets = self.admin.describe_group(topic).offsets
        return [offsets[name] for name in sorted(offsets)]

    def committed_epochs(self, topic):
        node = self.cluster.node(f"broker-{self.admin.describe_group(topic).coordinator}")
        method = messages.method("GroupService", "FetchOffsets")
        with grpc.insecure_channel(node["endpoint"], [("grpc.enable_http_proxy", 0)]) as channel:
            answer = channel.unary_unary("/conclave.v1.GroupService/FetchOffsets")(
                method.request(group=topic).SerializeToString(), TIMEOUT_S)
        return [one.leader_epoch for one in method.response.FromString(answer).offsets]

    def test_offsets_that_an_operator_sets_have_a_leader_epoch(self):
        topic = self.create(2, records=1)
        self.admin.set_offsets(topic, {TopicPartition(topic, 0): 1})
        self.cluster.must("offsets", "set", topic, topic, "--to", "1:1")
        self.assertGreaterEqual(min(self.committed_epochs(topic)), 0)

    def test_the_last_commit_has_a_leader_epoch(self):
        topic = self.create(records=3)
        consumer = self.member(topic, auto_commit_interval=3600)
        consumer.poll(TIMEOUT_S, 1)
        consumer.poll(TIMEOUT_S, 1)
        consumer.close()
        self.assertGreater(self.committed(topic)[0], 0)
        self.assertGreaterEqual(self.committed_epochs(topic)[0], 0)

    def test_a_seek_or_a_commit_beyond_the_position_has_a_leader_epoch(self):
        topic = self.create(2, records=3)
        consumer = self.member(topic, auto_commit=False)
        wait_until(lambda: len(consumer.assignment()) == 2, "the member has its partitions")
        consumer.seek(TopicPartition(topic, 0), 2)
        consumer.commit()
        consumer.commit({TopicPartition(topic, 1): 2})
        self.assertEqual(self.committed(topic), [2, 2])
        self.assertGreaterEqual(min(self.committed_epochs(topic)), 0)

    def test_a_member_can_seek_back_while_a_rebalance_waits_for_it(self):
        topic = self.create(2, records=1)
        first = self.member(topic, auto_commit_interval=3600)
        # A poll counts earlier records as consumed, so one poll must return both.
        while len(records := first.poll(0.2)) < 2:
            for record in records:
                first.seek(TopicPartition(topic, record.partition), 0)
        second = self.member(topic)
        names = [TopicPartition(topic, index) for index in (0, 1)]
        wait_until(lambda: None in map(first.position, names), "the rebalance has begun")
        for name in first.assignment():
            first.seek(name, 0)
        repeated = set()
        wait_until(lambda: repeated.update(record.partition for member in (first, second)
                                           for record in member.poll(0.1)) or repeated == {0, 1},
                   "both records come again")

    def test_latest_reads_all_records_of_a_topic_that_is_created_later(self):
        name = TopicPartition(self._testMethodName, 0)
        with Consumer(self.bootstrap, [name]) as consumer:
            self.create()
            with Producer(self.bootstrap) as producer:
                producer.send(name.topic, b"old", timestamp=datetime.datetime.fromtimestamp(
                    1, datetime.timezone.utc))
            self.assertEqual(self.read(consumer, 1)[0].value, b"old")

    def test_work_that_holds_the_interpreters_lock_is_committed_at_last(self):
        topic = self.create(records=1)
        self.run_program("""
            import ctypes
            with GroupConsumer(BOOTSTRAP, TOPIC, [TOPIC], reset="earliest", auto_commit=False,
                               session_timeout=1) as consumer:
                for record in consumer:
                    ctypes.PyDLL(None).sleep(3)  # A call through PyDLL keeps the lock.
                    try:
                        consumer.commit()
                        break
                    except ConclaveError as error:
                        print(error)
            """, topic)
        self.assertEqual(self.committed(topic), [1])

    def test_a_slow_iteration_stays_in_the_group_and_commits_its_progress(self):
        topic = self.create(records=100)
        consumer = self.member(topic, max_poll_interval=3, auto_commit_interval=0.05)
        # Each step waits for a periodic commit, so all steps take longer than max_poll_interval.
        for expected, record in zip(range(100), consumer):
            self.assertEqual(record.offset, expected)
            wait_until(lambda: self.committed(topic) == [expected], "the progress is committed")
        self.assertEqual(consumer.events, ["assigned"])

    def test_a_lost_batch_comes_again_in_smaller_polls(self):
        topic = self.create(records=6)
        consumer = self.member(topic, max_poll_interval=1)
        self.assertEqual(consumer.poll(TIMEOUT_S)[0].offset, 0)
        wait_until(lambda: not consumer.assignment(), "the member has left")
        records = consumer.poll(TIMEOUT_S)
        self.assertEqual(records[0].offset, 0)
        self.assertLessEqual(len(records), 3)

    def test_work_that_always_takes_too_long_is_committed_at_last(self):
        for name, read in (("poll", "consumer.poll(1)"), ("iteration", "[next(consumer)]")):
            with self.subTest(read=name):
                topic = self.create(records=3, suffix=name)
                self.run_program(f"""
                    import time
                    with GroupConsumer(BOOTSTRAP, TOPIC, [TOPIC], reset="earliest",
                                       max_poll_interval=0.5, auto_commit_interval=0.1) as consumer:
                        while not any(consumer.committed().values()):
                            for record in {read}:
                                time.sleep(0.8)  # This is the slow work.
                    """, topic)
                self.assertGreater(self.committed(topic)[0], 0)

    def test_a_rebalance_waits_for_the_commit(self):
        topic = self.create(2, records=10)
        old = self.member(topic, auto_commit=False)
        wait_until(old.assignment, "the member has both partitions")
        # The coordinator takes partition 1 away, so the last poll() must return its records.
        old.pause(TopicPartition(topic, 1))
        self.read(old, 10)
        old.resume(TopicPartition(topic, 1))
        self.read(old, 10)
        new = self.member(topic, auto_commit=False)
        wait_until(lambda: old.position((topic, 1)) is None, "the rebalance has begun")
        self.assertEqual(new.assignment(), [])
        old.commit()
        self.assertEqual(self.committed(topic), [10, 10])
        self.assertGreaterEqual(min(self.committed_epochs(topic)), 0)
        wait_until(lambda: new.position((topic, 1)) == 10, "the new member continues there")

    def test_commit_fails_for_a_partition_that_was_revoked(self):
        for name, options in (("timeout", {"rebalance_timeout": 4}), ("poll", {})):
            with self.subTest(revoked_by=name):
                topic = self.create(2, records=10, suffix=name)
                old = self.member(topic, auto_commit=False, **options)
                self.read(old, 20)
                self.member(topic, auto_commit=False)
                wait_until(lambda: name == "poll" and old.poll(0.05) or "revoked" in old.events,
                           "a partition is revoked")
                kept, = old.assignment()
                for _ in range(2):
                    with self.assertCode(ErrorCode.STALE_MEMBER_EPOCH,
                                         f"{topic}-{1 - kept.partition} were not committed"):
                        old.commit()
                self.assertEqual(old.committed()[kept], 10)
                self.assertEqual(sorted(self.committed(topic)), [0, 10])
                old.poll(0)
                old.commit()

    def test_commit_fails_after_the_member_has_left_and_joined_again(self):
        topic = self.create(records=10)
        consumer = self.member(topic, auto_commit=False, max_poll_interval=1)
        self.read(consumer, 10)
        wait_until(lambda: not consumer.assignment(), "the member has left")
        self.assertEqual(self.read(consumer, 1)[0].offset, 0)
        with self.assertCode(ErrorCode.UNKNOWN_MEMBER_ID, "were not committed"):
            consumer.commit()

    def test_commit_of_given_offsets(self):
        topic = self.create(records=10)
        partition = TopicPartition(topic, 0)
        consumer = self.member(topic, auto_commit=False)
        self.read(consumer, 10)
        consumer.commit({partition: 4})
        with self.assertCode(ErrorCode.STALE_MEMBER_EPOCH, "does not own"):
            consumer.commit({partition: 5, TopicPartition(topic, 1): 0})
        with self.assertCode(ErrorCode.OFFSET_OUT_OF_RANGE):
            consumer.commit({partition: 11})
        self.assertEqual(consumer.position(partition), 10)
        consumer.close()
        self.assertEqual(self.read(self.member(topic), 1)[0].offset, 4)

    def test_seek_changes_the_position_and_the_next_commit(self):
        topic = self.create(records=10)
        partition = TopicPartition(topic, 0)
        consumer = self.member(topic, auto_commit=False)
        next(consumer)
        yesterday = datetime.datetime.now() - datetime.timedelta(days=1)
        for start, offset in (("latest", 10), (yesterday, 0), (7, 7)):
            consumer.seek(partition, start)
            consumer.commit()
            self.assertEqual(self.committed(topic), [offset])
        with self.assertCode(ErrorCode.OFFSET_OUT_OF_RANGE):
            consumer.seek(partition, int(yesterday.timestamp() * 1000))
        self.assertEqual(next(consumer).offset, 7)

    def test_pause_also_holds_back_records_that_were_read_ahead(self):
        topic = self.create(2, records=10)
        consumer = self.member(topic)
        paused = TopicPartition(topic, next(consumer).partition)
        consumer.pause(paused)
        self.assertEqual({next(consumer).partition for _ in range(10)}, {1 - paused.partition})
        self.assertEqual(consumer.poll(0.1), [])
        consumer.resume(paused)
        self.assertEqual([r.offset for r in self.read(consumer, 9)], list(range(1, 10)))

    def test_a_slow_callback_can_seek_before_the_first_record(self):
        topic = self.create(records=10)
        consumers, proceed = queue.SimpleQueue(), threading.Event()

        def on_event(event):
            consumer = consumers.get(timeout=TIMEOUT_S)
            proceed.wait(TIMEOUT_S)
            consumer.seek(event.partitions[0], 8)
            consumer.poll()

        consumer = self.member(topic, on_event=on_event)
        consumers.put(consumer)
        # The member works on while the callback waits.
        wait_until(lambda: consumer.assignment() and self.committed(topic) == [0],
                   "the member has committed its start")
        self.assertEqual(consumer.poll(0.2), [])
        with self.assertLogs("conclave", "ERROR") as logs:
            proceed.set()
            self.assertEqual(next(consumer).offset, 8)
        self.assertIn("must not read records", logs.output[0])

    def test_the_program_may_change_the_list_that_poll_returns(self):
        for change in (list.reverse, list.clear):
            with self.subTest(change=change.__name__):
                topic = self.create(records=10, suffix=change.__name__)
                with self.member(topic) as consumer:
                    records = consumer.poll(TIMEOUT_S)
                    count = len(records)
                    change(records)
                    self.assertEqual(consumer.position((topic, 0)), count)
                self.assertEqual(self.committed(topic), [0])

    def test_lost_records_come_again_after_a_failed_commit_or_seek(self):
        calls = {"commit": lambda consumer, _: consumer.commit(),
                 "offsets": lambda consumer, partition: consumer.commit({partition: 1}),
                 "seek": lambda consumer, partition: consumer.seek(partition, 0)}
        for name, call in calls.items():
            with self.subTest(call=name):
                topic = self.create(records=2, suffix=name)
                self.admin.set_offsets(topic, {(topic, 0): 0})
                consumer = self.member(topic, max_poll_interval=0.5)
                self.assertEqual(consumer.poll(TIMEOUT_S, 1)[0].offset, 0)
                wait_until(lambda: not consumer.assignment(), "the member has left")
                self.assertRaises(ConclaveError, call, consumer, (topic, 0))
                self.assertEqual(consumer.poll(TIMEOUT_S, 1)[0].offset, 0)

    def test_commit_fails_for_a_seek_that_a_rebalance_has_undone(self):
        for name, expected in (("undone", [0, 10]), ("committed", [0, 0])):
            with self.subTest(seek=name):
                topic = self.create(2, records=10, suffix=name)
                self.admin.set_offsets(topic, {(topic, 0): 10, (topic, 1): 10})
                old = self.member(topic, auto_commit=False)
                wait_until(lambda: len(old.assignment()) == 2, "the member has both partitions")
                for partition in old.assignment():
                    old.seek(partition, 0)
                if name == "committed":
                    old.commit()
                wait_until(self.member(topic, auto_commit=False).assignment, "a partition moves")
                if name == "committed":
                    old.commit()
                else:
                    with self.assertCode(ErrorCode.STALE_MEMBER_EPOCH, "were not committed"):
                        old.commit()
                self.assertEqual(sorted(self.committed(topic)), expected)

    def test_a_subscribed_topic_that_does_not_exist_is_reported(self):
        topic, events = self._testMethodName, queue.SimpleQueue()
        with self.assertLogs("conclave", "WARNING") as logs:
            consumer = self.member(topic, on_event=events.put)
            event = events.get(timeout=TIMEOUT_S)
        self.assertEqual((event.kind, event.error.code),
                         ("trouble", ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
        self.assertIn(f'topic "{topic}" does not exist', logs.output[-1])
        self.create(records=1)
        self.assertEqual(self.read(consumer, 1)[0].value, b"0")
        self.assertEqual(events.get(timeout=TIMEOUT_S).kind, "assigned")
        consumer.subscribe([topic, "misspelt"])
        self.assertIn('"misspelt" does not exist', events.get(timeout=TIMEOUT_S).error.message)


if __name__ == "__main__":
    test_main.main(__name__)

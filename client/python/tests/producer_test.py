"""Tests refused records, compression, futures and callbacks of the producer."""

import asyncio
import concurrent.futures
import datetime
import glob
import logging
import os
import queue
import re
import sys
import threading
import time
from unittest import mock

import installed_package  # noqa: F401  (makes the following modules importable)
import test_main
from cluster_case import TIMEOUT_S, ClusterCase
from loopback import unused_address
from waiting import wait_until

from conclave import ConclaveError, ErrorCode, Producer
from conclave._base.channels import Channels

# Batches leave only at flush().
LINGER_S = 100
DAY_MS = 86_400_000


class ProducerTest(ClusterCase):

    def batch_headers(self, topic):
        """Returns the header of each batch in the leader's log."""
        leader = self.admin.describe_topic(topic).partitions[0].leader
        path, = glob.glob(f"{self.cluster.dir}/broker-{leader}/data/{topic}-0/*.log")
        with open(path, "rb") as file:
            log = file.read()
        headers = []
        while length := int.from_bytes(log[8:12]):
            headers.append(log[:61])
            log = log[12 + length:]
        return headers

    def check_refusals(self, topic, code, odd, **options):
        """Sends 2,000 records, of which each tenth has the arguments odd(number), and then 2,000
        good ones. Returns the number of stored batches."""
        with (self.assertLogs("conclave", "ERROR") as logs,
              Producer(self.bootstrap, linger=LINGER_S, **options) as producer):
            results = [producer.send(topic, **{"value": b"%d" % number, "key": b"k",
                                               **(odd(number) if number % 10 == 0 else {})})
                       for number in range(2000)]
            producer.flush()
            results += [producer.send(topic, b"%d" % n, key=b"k") for n in range(2000, 4000)]
        failed = {number: (error.code, error.no_effect) for number, result in enumerate(results)
                  if (error := result.exception())}
        self.assertEqual(failed, dict.fromkeys(range(0, 2000, 10), (code, True)))
        good = [number for number in range(4000) if number not in failed]
        self.assertEqual(self.values(topic), [b"%d" % number for number in good])
        self.assertEqual([results[n].result().offset for n in good], list(range(len(good))))
        logged = re.findall(r"(\d+) records? for .* could not be stored", "\n".join(logs.output))
        self.assertEqual(sum(map(int, logged)), 200)
        return len(self.batch_headers(topic))

    def test_a_record_for_a_topic_with_a_new_name_is_no_duplicate(self):
        topic = self.create()
        with Producer(self.bootstrap) as producer:
            producer.send(topic, b"old").result(TIMEOUT_S)
            self.cluster.must("topic", "delete", topic)
            self.cluster.must("topic", "undelete", topic, "--as", topic + "-new")
            self.assertEqual(producer.send(topic + "-new", b"new").result(TIMEOUT_S).offset, 1)

    def test_records_without_a_key_fail_alone_and_batches_stay_large(self):
        topic = self.create(configs={"cleanup.policy": "compact"})
        self.assertEqual(
            self.check_refusals(topic, ErrorCode.INVALID_RECORD, lambda _: {"key": None}), 2)

    def test_records_with_refused_timestamps_fail_alone(self):
        topic = self.create(configs={"message.timestamp.before.max.ms": str(DAY_MS)})
        now = int(time.time() * 1000)
        self.assertEqual(self.check_refusals(
            topic, ErrorCode.INVALID_TIMESTAMP,
            lambda number: {"timestamp": now + (2 * DAY_MS + number) * (-1) ** (number // 10)}), 2)

    def test_records_that_are_too_large_fail_alone(self):
        for codec in ("none", "zstd"):
            with self.subTest(codec=codec):
                topic = self.create(configs={"max.message.bytes": "10000"}, suffix=codec)
                self.assertLess(self.check_refusals(
                    topic, ErrorCode.MESSAGE_TOO_LARGE, lambda _: {"value": os.urandom(10000)},
                    compression=codec, batch_bytes=4 << 20), 20)

    def lose_the_first_answer(self, then=lambda: None):
        """Lets the answer to the next produce request get lost, and calls `then`."""
        call, lost = Channels.call, []

        async def lossy(channels, endpoint, method, request, timeout, *broker):
            response = await call(channels, endpoint, method, request, timeout, *broker)
            if method.path.endswith("/Produce") and not lost:
                lost.append(response)
                await asyncio.to_thread(then)
                raise ConclaveError(ErrorCode.NETWORK_EXCEPTION, "the answer was lost")
            return response

        self.enterContext(mock.patch.object(Channels, "call", lossy))

    def test_good_records_are_stored_after_a_refusal_that_was_lost(self):
        topic = self.create(configs={"cleanup.policy": "compact", "max.message.bytes": "10000"})
        self.lose_the_first_answer()
        self.check_refusals(topic, ErrorCode.INVALID_RECORD, lambda _: {"key": None})

    def test_a_stored_batch_that_is_refused_later_is_not_stored_twice(self):
        topic = self.create()

        def compact():
            self.admin.alter_configs(topic, {"cleanup.policy": "compact"}, allow_deletion=True)
            with Producer(self.bootstrap) as other:
                wait_until(lambda: other.send(topic, b"probe").exception(), "the leader knows it")

        self.lose_the_first_answer(compact)
        with Producer(self.bootstrap, linger=LINGER_S) as producer:
            results = [producer.send(topic, b"v", key=key) for key in (b"a", None, b"b")]
            producer.flush()
            producer.send(topic, b"v", key=b"c")
        self.assertEqual([result.exception().no_effect for result in results], [False] * 3)
        self.assertEqual([r.key for r in self.stored(topic) if r.key], [b"a", b"b", b"c"])

    def test_all_codecs_are_stored_and_read(self):
        values = [b"%d" % number * 100 for number in range(1000)]
        for number, codec in enumerate(("none", "gzip", "snappy", "lz4", "zstd")):
            with self.subTest(codec=codec):
                topic = self.create(suffix=codec)
                with Producer(self.bootstrap, compression=codec, linger=LINGER_S) as producer:
                    for value in values:
                        producer.send(topic, value)
                self.assertEqual(self.values(topic), values)
                header, = self.batch_headers(topic)
                self.assertEqual(header[22] & 7, number)
                self.assertEqual(int.from_bytes(header[8:12]) < 100_000, codec != "none")

    def test_a_record_is_copied_at_the_call(self):
        topic = self.create()
        buffer = bytearray(b"old")
        headers = [["name", buffer]]
        when = datetime.datetime(1971, 1, 1, tzinfo=datetime.timezone.utc)
        with Producer(self.bootstrap, linger=LINGER_S) as producer:
            producer.send(topic, memoryview(buffer), key=buffer, headers=headers, timestamp=when)
            buffer[:] = b"new"
            headers.clear()
        record, = self.stored(topic)
        self.assertEqual((record.key, record.value, record.headers, record.timestamp),
                         (b"old", b"old", (("name", b"old"),), 365 * DAY_MS))

    def test_threads_share_a_small_buffer(self):
        topic = self.create()
        with Producer(self.bootstrap, buffer_bytes=5000, linger=LINGER_S) as producer:
            def send(name):
                for number in range(300):
                    producer.send(topic, b"%d" % number, key=name)

            with concurrent.futures.ThreadPoolExecutor() as pool:
                list(pool.map(send, (b"a", b"b", b"c")))
        records = self.stored(topic)
        for name in (b"a", b"b", b"c"):
            self.assertEqual([int(r.value) for r in records if r.key == name], list(range(300)))

    def test_futures_work_with_the_standard_library(self):
        topic = self.create()

        async def wrapped(result):
            return await asyncio.wrap_future(result)

        with Producer(self.bootstrap, linger=0.05) as producer:
            results = [producer.send(topic, b"v") for _ in range(50)]
            self.assertFalse(results[0].cancel())
            self.assertCountEqual(concurrent.futures.as_completed(results, TIMEOUT_S), results)
            results.append(producer.send(topic, b"v", partition=5))
            done, _ = concurrent.futures.wait(results, TIMEOUT_S, "FIRST_EXCEPTION")
            self.assertEqual(done, set(results))
            self.assertEqual(asyncio.run(wrapped(producer.send(topic, b"v"))).offset, 50)

    def test_callbacks_may_fail_and_call_the_producer(self):
        topic = self.create()
        offsets = queue.SimpleQueue()
        producer = Producer(self.bootstrap, linger=LINGER_S)

        def send_more(_):
            result = producer.send(topic, b"second")
            producer.flush()
            producer.close()
            offsets.put(result.result().offset)

        with self.assertLogs("conclave", "ERROR") as logs:
            result = producer.send(topic, b"first")
            for callback in (lambda _: 1 / 0, lambda _: sys.exit(1), send_more):
                result.add_done_callback(callback)
            producer.flush()
            self.assertEqual(offsets.get(timeout=TIMEOUT_S), 1)
        self.assertEqual([r.exc_info[0] for r in logs.records], [ZeroDivisionError, SystemExit])

    def test_a_logging_handler_may_fail(self):
        topic = self.create()
        with (mock.patch.object(logging.Logger, "callHandlers", side_effect=OSError) as handlers,
              Producer(self.bootstrap) as producer):
            self.assertIsNotNone(producer.send(topic, b"v", partition=1).exception())
            self.assertEqual(producer.send(topic, b"v").result().offset, 0)
        handlers.assert_called()

    def test_a_blocked_callback_delays_no_record(self):
        topic = self.create()
        unblocked = threading.Event()
        with Producer(self.bootstrap, linger=LINGER_S, batch_bytes=200) as producer:
            producer.send(topic, b"first").add_done_callback(lambda _: unblocked.wait(TIMEOUT_S))
            for number in (1, 2):  # These records fill a batch.
                self.assertEqual(producer.send(topic, bytes(200)).result().offset, number)
            with self.assertCode(ErrorCode.REQUEST_TIMED_OUT, "callback"):
                producer.flush(0.1)
            unblocked.set()

    def test_every_wait_ends_without_a_broker(self):
        producer = Producer(unused_address(), buffer_bytes=300)
        with self.assertLogs("conclave", "ERROR") as logs:
            result = producer.send("t", bytes(150))
            self.assertRaises(TimeoutError, result.result, 0.01)
            with self.assertCode(ErrorCode.REQUEST_TIMED_OUT, "1 of the records"):
                producer.flush(0.01)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                waits_for_room = pool.submit(producer.send, "t", bytes(150))
                producer.close(0.2)
                self.assertIn("closed", str(waits_for_room.exception(TIMEOUT_S)))
        self.assertTrue(result.exception(0).no_effect)
        self.assertIn('1 record for topic "t" could not be stored', logs.output[0])

    def test_a_failure_of_the_thread_fails_all_calls(self):
        topic = self.create(2)
        for part in ("batch.Batch.encode", "accumulator.partition_for_key"):
            with (self.subTest(part=part), self.assertLogs("conclave", "ERROR") as logs,
                  mock.patch(f"conclave._produce.{part}", side_effect=MemoryError),
                  Producer(self.bootstrap) as producer):
                result = producer.send(topic, b"v", key=b"k")
                with self.assertCode(ErrorCode.UNKNOWN_SERVER_ERROR, "MemoryError"):
                    producer.flush()
                self.assertIn("MemoryError", str(result.exception(TIMEOUT_S)))
                self.assertRaises(ConclaveError, producer.send, topic, b"v")
                self.assertIs(logs.records[0].exc_info[0], MemoryError)

    def test_the_program_may_change_its_buffers_after_send(self):
        topic = self.create()
        data = bytearray(b"old")
        headers = [["name", data]]
        with Producer(self.bootstrap, linger=100) as producer:
            producer.send(topic, data, key=memoryview(data), headers=headers)
            data[:] = b"new"
            headers.clear()
        record, = self.stored(topic)
        self.assertEqual((record.key, record.value, record.headers),
                         (b"old", b"old", (("name", b"old"),)))


if __name__ == "__main__":
    test_main.main(__name__)

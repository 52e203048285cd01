"""Tests the asyncio forms of the clients."""

import asyncio
import functools
import inspect
import random
import threading

import installed_package  # noqa: F401  (makes the following modules importable)
import test_main
from cluster_case import TIMEOUT_S, ClusterCase
from loopback import unused_address

import conclave
from conclave import ErrorCode, TopicPartition, aio


def in_event_loop(test):
    @functools.wraps(test)
    def run(self):
        asyncio.run(asyncio.wait_for(test(self), TIMEOUT_S))

    return run


class AioTest(ClusterCase):

    def test_every_method_has_an_asyncio_form_with_the_same_arguments(self):
        for kind in aio.__all__:
            for name, method in inspect.getmembers(getattr(conclave, kind), inspect.isfunction):
                if not name.startswith("_"):
                    with self.subTest(kind=kind, name=name):
                        form = getattr(getattr(aio, kind), name)
                        # transaction() returns an object for `async with`. Signal handlers call stop().
                        self.assertEqual(inspect.iscoroutinefunction(form), name not in ("transaction", "stop"))
                        # The handler of a worker is a coroutine function, too.
                        self.assertEqual(str(inspect.signature(form).parameters).replace("Awaitable[object]", "object"),
                                         str(inspect.signature(method).parameters))

    @in_event_loop
    async def test_records_go_from_the_producer_to_the_consumer_in_order(self):
        topic = "records"
        async with aio.Admin(self.bootstrap) as admin:
            await admin.create_topic(topic)
            async with aio.Producer(self.bootstrap, buffer_bytes=5000) as producer:
                # Most of these calls wait for room in the buffer.
                results = await asyncio.gather(*(producer.send(topic, b"%d" % number)
                                                 for number in range(500)))
                await producer.flush()
                self.assertEqual([r.result().offset for r in results], list(range(500)))
                with self.assertCode(ErrorCode.INVALID_PARTITIONS):
                    await (await producer.send(topic, b"v", partition=3))
            self.assertEqual(await admin.list_offsets([(topic, 0)]), {(topic, 0): 500})
        async with aio.Consumer(self.bootstrap, [topic], start="earliest") as consumer:
            async for record in consumer:
                self.assertEqual(record.value, b"%d" % record.offset)
                if record.offset == 400:
                    await consumer.close()
        self.assertEqual(record.offset, 400)

    @in_event_loop
    async def test_cancelled_reads_skip_no_record(self):
        topic = self.create(records=1000)
        offsets = []
        async with aio.GroupConsumer(self.bootstrap, topic, [topic], reset="earliest") as consumer:
            async def read():
                offsets.extend(record.offset for record in await consumer.poll(1, 3))
                offsets.append((await anext(consumer)).offset)
                await consumer.commit()

            while len(offsets) < 1000:
                task = asyncio.create_task(read())
                await asyncio.wait([task], timeout=random.expovariate(500))
                task.cancel()
                await asyncio.wait([task])
                self.assertTrue(task.cancelled() or task.exception() is None, task)
            await consumer.commit()
            self.assertEqual(await consumer.committed(), {(topic, 0): 1000})
        self.assertEqual(offsets, list(range(1000)))

    @in_event_loop
    async def test_cancelling_takes_no_accepted_record_back(self):
        topic = self.create()
        producer = aio.Producer(self.bootstrap, linger=100, buffer_bytes=150)
        (await producer.send(topic, b"accepted")).cancel()
        for call in (producer.send(topic, b"waits for room"), producer.close()):
            task = asyncio.create_task(call)
            await asyncio.sleep(0)  # Lets the task begin.
            task.cancel()
        await producer.flush()
        self.assertEqual(self.values(topic), [b"accepted"])

    @in_event_loop
    async def test_callbacks_run_in_the_event_loop_and_may_call_the_consumer(self):
        topic = self.create(records=10)
        threads = []

        async def on_event(event):
            threads.append(threading.current_thread())
            await consumer.seek(TopicPartition(topic, 0), 6)
            with self.assertRaises(RuntimeError):
                await consumer.poll()

        consumer = aio.GroupConsumer(self.bootstrap, topic, [topic], on_event=on_event)
        async with consumer:
            self.assertEqual((await anext(consumer)).offset, 6)
        self.assertEqual(threads, [threading.current_thread()])

    @in_event_loop
    async def test_calls_that_wait_do_not_block_the_event_loop(self):
        address = unused_address()
        admin, producer = aio.Admin(address), aio.Producer(address)
        consumer = aio.Consumer(address, ["t"])
        result = await producer.send("t", b"v")
        tasks = [asyncio.create_task(call) for call in
                 (admin.describe_cluster(), consumer.poll(), producer.close())]
        done, _ = await asyncio.wait(tasks, timeout=0.1)
        self.assertEqual(done, set())
        await asyncio.gather(admin.close(), consumer.close(), producer.close(0))
        ends = await asyncio.gather(*tasks, result, return_exceptions=True)
        self.assertEqual([isinstance(end, conclave.ConclaveError) for end in ends],
                         [True, True, False, True])

    @in_event_loop
    async def test_the_program_may_change_the_list_that_poll_returns(self):
        topic = self.create(records=10)
        async with aio.Consumer(self.bootstrap, [topic], start="earliest") as consumer:
            (await consumer.poll(TIMEOUT_S, 1)).clear()
            self.assertEqual((await anext(consumer)).offset, 1)

    @in_event_loop
    async def test_the_latest_position_is_known_when_the_call_returns(self):
        partition = TopicPartition(self.create(records=3), 0)
        async with aio.Consumer(self.bootstrap, [partition]) as consumer:
            self.assertEqual(await consumer.position(partition), 3)
            await consumer.seek(partition, "latest")
            self.assertEqual(await consumer.position(partition), 3)

    @in_event_loop
    async def test_the_first_poll_keeps_to_its_own_timeout(self):
        consumer = aio.Consumer(unused_address(), ["t"], timeout=10 * TIMEOUT_S)
        self.addCleanup(consumer._client.close)
        with self.assertRaisesRegex(conclave.ConclaveError, "no broker can be reached"):
            while True:
                self.assertEqual(await consumer.poll(0.2), [])

    @in_event_loop
    async def test_short_polls_complete_the_first_assignment(self):
        consumer = aio.Consumer(self.bootstrap, [self.create(records=1)], start="earliest")
        self.addCleanup(consumer._client.close)
        while not (records := await consumer.poll(0)):
            pass
        self.assertEqual([record.value for record in records], [b"0"])


if __name__ == "__main__":
    test_main.main(__name__)

"""Tests clients that are closed, forgotten, forked or interrupted."""

import concurrent.futures
import gc
import os
import tempfile
import textwrap
import threading
from unittest import mock

import installed_package  # Makes the following modules importable.
import test_main
from cluster_case import INTERRUPTS, TIMEOUT_S, ClusterCase
from loopback import unused_address
from waiting import wait_until

from conclave import Admin, ConclaveError, Consumer, ErrorCode, GroupConsumer, Producer


class LifetimeTest(ClusterCase):

    def test_close_ends_at_any_moment_and_from_several_threads(self):
        topic = self.create()
        threads = threading.active_count()
        kinds = (lambda: Admin(self.bootstrap), lambda: Producer(self.bootstrap),
                 lambda: Consumer(self.bootstrap),
                 lambda: GroupConsumer(self.bootstrap, topic, [topic]))
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            for create in kinds * 20:
                client = create()
                for closing in [pool.submit(client.close) for _ in range(3)]:
                    closing.result(TIMEOUT_S)
        wait_until(lambda: threading.active_count() <= threads, "all threads have ended")

    def test_calls_after_close_are_refused(self):
        topic = self.create(records=3)
        with (Admin(self.bootstrap) as admin, Producer(self.bootstrap) as producer,
              Consumer(self.bootstrap, [topic], start="earliest") as consumer,
              GroupConsumer(self.bootstrap, topic, [topic]) as member):
            next(consumer)
        for call in (admin.describe_topics, lambda: producer.send(topic, b"v"), consumer.poll,
                     lambda: iter(consumer), member.commit):
            with self.assertCode(ErrorCode.INVALID_REQUEST, "is closed"):
                call()
        self.assertIsNone(next(consumer, None))
        producer.flush()

    def test_close_ends_the_calls_of_other_threads(self):
        topic = self.create()
        consumer, admin = Consumer(self.bootstrap, [topic]), Admin(unused_address())
        with concurrent.futures.ThreadPoolExecutor() as pool:
            calls = [pool.submit(consumer.poll, 1000), pool.submit(admin.describe_topics)]
            wait_until(lambda: all(call.running() for call in calls), "the calls have begun")
            consumer.close()
            admin.close()
            for call in calls:
                self.assertIn("is closed", str(call.exception(TIMEOUT_S)))

    def test_records_that_race_with_close_are_stored_or_refused(self):
        topic = self.create()
        producer, results = Producer(self.bootstrap), []

        def send():
            while True:
                results.append(producer.send(topic, b"v"))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            senders = [pool.submit(send) for _ in range(3)]
            wait_until(lambda: results and results[0].done(), "a record is stored")
            producer.close()
        self.assertEqual({type(sender.exception()) for sender in senders}, {ConclaveError})
        self.assertEqual(sorted(r.result(0).offset for r in results), list(range(len(results))))

    def test_a_forgotten_producer_delivers_its_records(self):
        topic = self.create()
        threads = threading.active_count()
        result = Producer(self.bootstrap, linger=100).send(topic, b"v")
        gc.collect()
        self.assertEqual(result.result(TIMEOUT_S).offset, 0)
        wait_until(lambda: threading.active_count() <= threads, "its threads have ended")

    def test_the_exit_delivers_the_last_records(self):
        topic = self.create()
        output = self.run_program("""
            import multiprocessing
            producer = Producer(BOOTSTRAP, linger=100)
            def send():
                for number in range(1000):
                    producer.send(TOPIC, b"%d" % number)
            worker = multiprocessing.get_context("fork").Process(target=send)
            worker.start()
            worker.join()
            send()
            """, topic)
        self.assertEqual(output, ("", ""))
        self.assertEqual(self.values(topic), [b"%d" % number for number in range(1000)] * 2)

    def test_a_worker_delivers_its_records_if_a_client_was_used_at_import(self):
        path = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "program.py")
        with open(path, "w", encoding="utf-8") as file:
            file.write(textwrap.dedent("""
                import multiprocessing, sys
                from conclave import Admin, Producer
                method, bootstrap, topic, use = sys.argv[1:]
                producer = Producer(bootstrap, linger=100)
                if use == "producer":
                    producer.flush()
                else:
                    with Admin(bootstrap) as admin:
                        admin.describe_cluster()
                def send():
                    producer.send(topic, f"{method} {use}".encode())
                if __name__ == "__main__":
                    # Otherwise Python 3.14 imports this module before the fork, not in the worker.
                    multiprocessing.set_forkserver_preload([])
                    worker = multiprocessing.get_context(method).Process(target=send)
                    worker.start()
                    worker.join()
                """))
        topic = self.create()
        cases = [("forkserver", "admin"), ("forkserver", "producer"), ("spawn", "producer")]
        for method, use in cases:
            self.run_program(f"os.execv(sys.executable, [sys.executable, {path!r}, {method!r}, "
                             f"BOOTSTRAP, TOPIC, {use!r}])", topic)
        self.assertEqual(self.values(topic), [" ".join(case).encode() for case in cases])

    def test_the_exit_reports_records_that_it_cannot_deliver(self):
        _, errors = self.run_program("""
            from conclave._base import process
            process.EXIT_TIMEOUT = 0.2
            producer = Producer(BOOTSTRAP)
            for number in range(7):
                producer.send(TOPIC, b"v")
            """, "t", unused_address())
        self.assertRegex(errors, '7 records for topic "t" could not be stored.*without close')

    def test_a_fork_after_the_first_use_is_refused_and_sends_nothing_twice(self):
        topic = self.create()
        self.enterContext(mock.patch.dict(os.environ, LD_PRELOAD=os.path.join(
            installed_package.ROOT, "client/python/libno_fork_handlers.so")))
        output, _ = self.run_program("""
            consumer = Consumer(BOOTSTRAP, [TOPIC])
            producer = Producer(BOOTSTRAP, linger=100)
            result = producer.send(TOPIC, b"once")
            if os.fork() == 0:
                for call in (lambda: producer.send(TOPIC, b"child"), producer.flush, result.result,
                             consumer.poll, lambda: next(consumer),
                             Admin(BOOTSTRAP).describe_topics):
                    try:
                        call()
                    except (ConclaveError, RuntimeError) as error:
                        print("fork()" in str(error), end=" ")
                producer.close()
                sys.exit(0)
            print(os.wait()[1])
            producer.close()
            """, topic)
        self.assertEqual(output, "True " * 6 + "0\n")
        self.assertEqual(self.values(topic), [b"once"])

    def test_signal_handlers_may_call_the_producer(self):
        topic = self.create()
        output, _ = self.run_program("""
            producer, results, handled = Producer(BOOTSTRAP, buffer_bytes=20000), [], []
            def handle(*_):
                results.append(producer.send(TOPIC, b"handler"))
                producer.flush()
                handled.append(results[-1].result())
                if len(handled) < 100:
                    signal.setitimer(signal.ITIMER_REAL, 0.001)
                else:
                    producer.close()
            signal.signal(signal.SIGALRM, handle)
            signal.setitimer(signal.ITIMER_REAL, 0.001)
            try:
                while True:
                    results.append(producer.send(TOPIC, b"main"))
                    results[-1].done()
            except ConclaveError:
                print(len({result.result(0).offset for result in results}))
            """, topic)
        values = self.values(topic)
        self.assertEqual((len(values), values.count(b"handler")), (int(output), 100))

    def test_a_signal_handler_may_interrupt_the_first_call_at_any_line(self):
        topic = self.create()
        # The first call starts the client's thread, and threading.Thread.start() takes a lock. The
        # trace function acts as a signal handler that arrives at one chosen line.
        output, _ = self.run_program("""
            import itertools
            def interrupt(frame, event, _):
                if next(events) == position:
                    handled.append(producer.send(TOPIC, b"handler").result(30))
                return interrupt
            def trace(frame, *event):
                if frame.f_globals["__name__"].endswith(("threading", "event_loop")):
                    return interrupt(frame, *event)
            for position in itertools.count():
                events, handled = itertools.count(), []
                with Producer(BOOTSTRAP) as producer:
                    sys.settrace(trace)
                    producer.send(TOPIC, b"main")
                    sys.settrace(None)
                if not handled:
                    break
            print(position)
            """, topic)
        self.assertGreater(int(output), 10)
        self.assertEqual(self.values(topic).count(b"handler"), int(output))

    def test_a_signal_handler_ends_an_iteration(self):
        topic = self.create(records=10)
        output, _ = self.run_program("""
            consumer = GroupConsumer(BOOTSTRAP, TOPIC, [TOPIC], reset="earliest")
            signal.signal(signal.SIGTERM, lambda *_: consumer.close())
            for record in consumer:
                if record.offset == 4:
                    signal.raise_signal(signal.SIGTERM)
            print(record.offset)
            """, topic)
        self.assertEqual(output, "4\n")
        # The program had not finished the last record when the consumer was closed.
        self.assertEqual(list(self.admin.describe_group(topic).offsets.values()), [4])

    def test_keyboard_interrupts_lose_and_repeat_no_record(self):
        topic = self.create()
        output, _ = self.run_program("""
producer = Producer(BOOTSTRAP, buffer_bytes=100000)
consumer = GroupConsumer(BOOTSTRAP, TOPIC, [TOPIC], reset="earliest")
""" + INTERRUPTS + """
accepted, values = [], []
for number in range(20000):
    try:
        result = producer.send(TOPIC, b"%d" % number)
        accepted.append(number)
        if number % 100 == 0:
            random.choice((result.result, producer.flush))()
    except KeyboardInterrupt:
        pass
while not values or values[-1] < accepted[-1]:
    try:
        if random.random() < 0.1:
            values += [int(record.value) for record in consumer.poll(0.1, 50)]
        else:
            values.append(int(next(consumer).value))
    except KeyboardInterrupt:
        pass
signal.setitimer(signal.ITIMER_REAL, 0)
producer.close()
consumer.close()
print(len(accepted) < 20000, set(accepted) <= set(values), values == sorted(set(values)))
""", topic)
        self.assertEqual(output, "True True True\n")


if __name__ == "__main__":
    test_main.main(__name__)

"""Tests the parts of a worker without a cluster. tests/integration/queues_test.py has a cluster."""

import unittest

import installed_package  # noqa: F401
import test_main

from conclave import ConclaveError, ErrorCode, Release, Worker
from conclave._base import messages
from conclave._share.job_queue import JobQueue
from conclave._share.ledger import Ledger, Output


class ShareTest(unittest.TestCase):
    def setUp(self):
        self.output = Output()
        self.ledger = self.new_ledger(1)

    def new_ledger(self, leader):
        ledger = Ledger(leader, self.output)
        ledger.set_partitions({(b"id", 0): "t"})
        ledger.take_request(2, 0)
        return ledger

    def deliver(self, offset, ledger=None):
        (ledger or self.ledger).apply(messages.ShareSessionResponse(lock_duration_ms=3000, deliveries=[{
            "topic_id": b"id", "records": [{"offset": offset}],
            "acquired": [{"first_offset": offset, "last_offset": offset, "delivery_count": 1}]}]), 0)
        return self.output.locks[-1]

    def codes(self):
        return [result.error and result.error.code for result in self.output.results]

    def test_a_new_stream_names_the_locks_and_repeats_the_acknowledgement(self):
        self.ledger.acknowledge(self.deliver(9), "release", 1.5, 30)
        self.deliver(4)
        first = self.ledger.take_request(1, 0)
        [sent] = first.acknowledgements
        self.assertEqual((first.credit, sent.ranges[0].delay_ms), (1, 1500))
        self.ledger.stream_ended()
        second = self.ledger.take_request(1, 0)
        self.assertEqual([held.first_offset for held in second.added[0].held], [4, 9])
        self.assertIn(sent, second.acknowledgements)
        self.ledger.apply(messages.ShareSessionResponse(
            results=[{"id": sent.id, "error": {"code": ErrorCode.INVALID_RECORD_STATE}}]), 0)
        self.assertEqual(self.codes(), [ErrorCode.NETWORK_EXCEPTION])

    def test_lost_locks_and_silent_leaders_give_results(self):
        for lock in (self.deliver(1), self.deliver(1)):
            self.ledger.acknowledge(lock, "accept", None, 30)
        self.ledger.tick(30)
        self.assertEqual(self.codes(), [ErrorCode.INVALID_RECORD_STATE, ErrorCode.REQUEST_TIMED_OUT])

    def test_a_job_is_not_accepted_after_its_handler_has_seen_a_lost_lock(self):
        lock = self.deliver(1)
        self.assertTrue(lock.job.lock_is_lost)
        self.ledger.acknowledge(lock, "accept", None, 30)
        self.assertEqual((self.codes(), self.ledger.take_request(0, 0)), ([ErrorCode.INVALID_RECORD_STATE], None))

    def test_no_credit_is_granted_until_the_old_one_has_ended(self):
        self.assertTrue(self.ledger.take_request(None, 0).ends_credit)
        self.assertIsNone(self.ledger.take_request(5, 0))
        self.ledger.apply(messages.ShareSessionResponse(credit_has_ended=True), 0)
        self.assertEqual(self.ledger.take_request(5, 0).credit, 5)

    def test_a_busy_worker_returns_jobs_and_then_prefers_their_leader(self):
        jobs = JobQueue(1, 0, 0.2)
        near, far = self.deliver(0), self.deliver(0, self.new_ledger(2))
        jobs.add(near)
        jobs.add(far)
        self.assertEqual([jobs.start(0), jobs.start(0)], [near, None])
        self.assertEqual([jobs.take_surplus(0.1), jobs.take_surplus(0.2)], [[], [far]])
        self.assertIsNone(jobs.credit_for(2, 2, 5))
        jobs.finish(near, 5)
        for now, expected in ((5, [0, 1]), (6, [1, 1])):
            jobs.take_surplus(now)
            self.assertEqual([jobs.credit_for(leader, 2, now) for leader in (1, 2)], expected)

    def test_a_lock_moves_to_the_next_leader(self):
        lock, successor = self.deliver(3), self.new_ledger(2)
        self.ledger.set_partitions({})
        self.ledger.move_locks([self.ledger, successor])
        self.assertTrue(self.ledger.is_unused() and successor.holds(lock))
        self.assertEqual([each.id for each in successor.take_request(0, 0).acknowledgements], [lock.id + 1])

    def test_wrong_use(self):
        async def handle(_):
            pass
        self.assertRaises(TypeError, Worker, "127.0.0.1:1", "g", "topic")
        self.assertRaises(ValueError, Release, -1)
        worker = Worker("127.0.0.1:1", "g", ["t"], timeout=0.1)
        self.assertRaises(TypeError, worker.run, handle)
        with self.assertRaisesRegex(ConclaveError, 'cannot join share group "g"'):
            worker.run(print)
        self.assertRaises(RuntimeError, worker.run, print)


if __name__ == "__main__":
    test_main.main(__name__)

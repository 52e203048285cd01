"""The driver of Conclave's Python client; see README.md."""

import collections
import concurrent.futures

from conclave import ClientConfig, ConclaveError, GroupConsumer, Producer, Reject, Release, TransactionalProducer, Worker

from serving import describe_record, do_job, serve


class RecordingWorker:
    def __init__(self, *arguments, **options):
        self._done, self._attempts = {}, collections.deque()
        self._worker = Worker(*arguments, concurrency=2, prefetch=4, on_result=self._add, **options)
        self._running = concurrent.futures.ThreadPoolExecutor(1).submit(self._worker.run, self._handle)

    def take_attempts(self):
        return {"is_running": not self._running.done(),
                "attempts": [self._attempts.popleft() for _ in range(len(self._attempts))]}

    def stop(self):
        """Returns the error that has ended the worker, or None."""
        self._worker.stop()
        return self._running.exception()

    def _handle(self, job):
        done = self._done[id(job)] = do_job(job.offset, job.delivery_count)
        if done["outcome"] != "accept":
            raise Reject if done["outcome"] == "reject" else Release

    def _add(self, result):
        job = result.job
        self._attempts.append({"record": describe_record(job.partition, job.offset, job.key, job.value),
                               **self._done.pop(id(job)), "outcome": result.outcome, "error": str(result.error or "")})


class Client:
    """The library knows the offsets of the records that it has returned, and commits those."""

    def __init__(self):
        self._output = self._producer = self._consumer = self._worker = None

    def open(self, bootstrap, transactional_id, **options):
        self._output = options["output"]
        bootstrap = bootstrap.split(",")
        config = ClientConfig(ca_file=options["ca"], user=options["user"], password=options["password"])
        if options["protocol"] == "share":
            self._worker = RecordingWorker(bootstrap, options["group"], [options["input"]], config=config)
        elif options["input"]:
            self._consumer = GroupConsumer(
                bootstrap, options["group"], [options["input"]], config=config, reset="earliest",
                rack=options["rack"], auto_commit=False, transactional=bool(transactional_id),
                client_id=options["name"])
        if transactional_id:
            self._producer = TransactionalProducer(
                bootstrap, transactional_id, config=config, consumer=self._consumer,
                transaction_timeout=20, compression=options["compression"])
        elif self._output:
            self._producer = Producer(bootstrap, config=config, compression=options["compression"])

    def send(self, records):
        results = [self._producer.send(self._output, it["value"] and it["value"].encode(),
                                       key=it["key"].encode(), partition=it["partition"])
                   for it in records]
        return {"offsets": [result.result().offset for result in results]}

    def poll(self):
        return {"records": [describe_record(it.partition, it.offset, it.key, it.value)
                            for it in self._consumer.poll(timeout=0.5)]}

    def commit_offsets(self, **_):
        self._consumer.commit()

    def begin(self):
        self._producer.begin()

    def abort(self):
        self._producer.abort()

    def commit(self, **_):
        self._producer.commit()

    def take_attempts(self):
        return self._worker.take_attempts()

    def stop_worker(self):
        if error := self._worker.stop():
            raise error

    def close(self):
        if self._worker is not None:
            self._worker.stop()
        if self._producer is not None:
            self._producer.close(timeout=5)
        if self._consumer is not None:
            self._consumer.close()


serve(Client, ConclaveError)

"""The driver of librdkafka, through confluent-kafka; see README.md."""

from confluent_kafka import AcknowledgeType, Consumer, KafkaException, Producer, ShareConsumer, TopicPartition

from serving import describe_record, do_job, serve

_TIMEOUT_S = 60


def _do_jobs(consumer):
    """Does the jobs of one poll, and returns their attempts."""
    attempts = []
    for job in consumer.poll(0.5):
        if job.error():
            raise KafkaException(job.error())
        attempts.append({"record": describe_record(job.partition(), job.offset(), job.key(), job.value()),
                         **do_job(job.offset(), job.delivery_count())})
        consumer.acknowledge(job, AcknowledgeType[attempts[-1]["outcome"].upper()])
    errors = {it.partition: str(error or "") for it, error in consumer.commit_sync(_TIMEOUT_S).items()}
    return [{**it, "error": errors.get(it["record"]["partition"], "the commit has no result")} for it in attempts]


class Client:
    def __init__(self):
        self._options = self._producer = self._consumer = None
        self._polled = []

    def open(self, **options):
        self._options = options
        common = {"bootstrap.servers": options["bootstrap"], "client.id": options["name"],
                  "security.protocol": "SASL_SSL", "ssl.ca.location": options["ca"],
                  "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": options["user"],
                  "sasl.password": options["password"]}
        if options["output"]:
            transactions = {"transactional.id": options["transactional_id"],
                            "transaction.timeout.ms": 20000} if options["transactional_id"] else {}
            if options["input"]:
                # This ends a hang in send_offsets_to_transaction(); see the judge client-faults.
                transactions["connections.max.idle.ms"] = 20000
                transactions["enable.sparse.connections"] = False
            self._producer = Producer({**common, **transactions, "enable.idempotence": True,
                                       "compression.type": options["compression"]})
            if transactions:
                self._producer.init_transactions(_TIMEOUT_S)
        if options["protocol"] == "share":
            self._consumer = ShareConsumer({**common, "group.id": options["group"], "max.poll.records": 50,
                                            "share.acknowledgement.mode": "explicit"})
            self._consumer.subscribe([options["input"]])
        elif options["input"]:
            self._consumer = Consumer({
                **common, "group.id": options["group"], "group.protocol": options["protocol"],
                "client.rack": options["rack"], "auto.offset.reset": "earliest",
                "enable.auto.commit": False})
            self._consumer.subscribe([options["input"]], on_revoke=self._drop_polled)

    def send(self, records):
        results = {}
        for index, record in enumerate(records):
            self._producer.produce(
                self._options["output"], **record,
                on_delivery=lambda *result, index=index: results.update({index: result}))
        while len(results) < len(records):
            self._producer.poll(1)
        for error, _ in results.values():
            if error:
                raise KafkaException(error)
        return {"offsets": [results[index][1].offset() for index in range(len(records))]}

    def poll(self):
        self._polled, timeout = [], 0.5
        while len(self._polled) < 500 and (it := self._consumer.poll(timeout)) is not None:
            if it.error():
                return {"records": self._polled, "error": str(it.error())}
            self._polled.append(describe_record(it.partition(), it.offset(), it.key(), it.value()))
            timeout = 0
        return {"records": self._polled}

    def commit_offsets(self, offsets):
        for result in self._consumer.commit(offsets=self._offsets(offsets), asynchronous=False):
            if result.error:
                raise KafkaException(result.error)

    def begin(self):
        self._producer.begin_transaction()

    def abort(self):
        self._producer.abort_transaction(_TIMEOUT_S)

    def commit(self, offsets=()):
        if offsets:
            self._producer.send_offsets_to_transaction(
                self._offsets(offsets), self._consumer.consumer_group_metadata(), _TIMEOUT_S)
        self._producer.commit_transaction(_TIMEOUT_S)

    def take_attempts(self):
        is_running = self._consumer is not None
        return {"is_running": is_running, "attempts": _do_jobs(self._consumer) if is_running else []}

    def stop_worker(self):
        consumer, self._consumer = self._consumer, None
        consumer.close()

    def close(self):
        if self._consumer is not None:
            self._consumer.close()

    def _drop_polled(self, _, partitions):
        """A rebalance can happen between two records of one poll."""
        revoked = {it.partition for it in partitions}
        self._polled = [it for it in self._polled if it["partition"] not in revoked]

    def _offsets(self, offsets):
        return [TopicPartition(self._options["input"], **it) for it in offsets]


serve(Client, KafkaException)

"""The driver of Conclave's Python client; see README.md."""

from conclave import ClientConfig, ConclaveError, GroupConsumer, Producer, TransactionalProducer

from serving import describe_record, serve


class Client:
    """The library knows the offsets of the records that it has returned, and commits those."""

    def __init__(self):
        self._output = self._producer = self._consumer = None

    def open(self, bootstrap, transactional_id, **options):
        self._output = options["output"]
        bootstrap = bootstrap.split(",")
        config = ClientConfig(ca_file=options["ca"], user=options["user"], password=options["password"])
        if options["input"]:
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

    def close(self):
        if self._producer is not None:
            self._producer.close(timeout=5)
        if self._consumer is not None:
            self._consumer.close()


serve(Client, ConclaveError)

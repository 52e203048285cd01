"""Applications that send records in transactions."""

import contextlib
import itertools

from applications.member import poll
from applications.producer import Producer
from checks.ledger import Outcome
from clients.client import ClientError


class Transactor(Producer):
    """Commits most transactions, aborts some, and leaves a few to a successor."""

    def __init__(self, topic, libraries, **options):
        super().__init__(topic, libraries, **options)
        self.options["transactional_id"] = self.name
        self._transactions = itertools.count(1)

    def step(self):
        writes = self.begin([self.draw(self) for _ in range(self.random.randint(1, 3))])
        ending = self.random.random()
        if ending < 0.7:
            self.commit(writes)
        elif ending < 0.95:
            self.client.call("abort")
            self.journal.count("transactions aborted")
        elif ending < 0.99:
            self._fence()
        else:
            # Nobody uses the old id again. If the library does not abort, the coordinator must.
            self.options["transactional_id"] = self.episode.new_name("id")
            self.close_client()
            self.journal.count("transactions abandoned")
        self.rest_after_step()

    def begin(self, parts):
        """Begins a transaction, sends each list of drawn records, and returns all writes."""
        self.client.call("begin")
        transaction = f"{self.name}/{next(self._transactions)}"
        return [write for drawn in parts
                for write in self.send(drawn, transaction=transaction, outcome=Outcome.UNCOMMITTED)]

    def commit(self, writes, **arguments):
        for write in writes:
            write.outcome = Outcome.UNKNOWN
        self.client.call("commit", **arguments)
        self.acknowledge(writes)
        self.journal.count("transactions committed")

    def _fence(self):
        with contextlib.closing(self.client) as old:
            self.client, old.must_fail = None, True
            self.open_client()
            self.commit(self.begin([self.draw(self)]))
            with contextlib.suppress(ClientError):
                old.call("commit")
                self.journal.fail("aborted record", f"{old.name} has committed after {self.client.name}.")
        self.journal.count("transactions fenced")


class AbortedTransactor(Transactor):
    """The operator aborts each of its transactions, so no commit may succeed."""

    def step(self):
        self.begin([self.draw(self)])
        # A client sends its records in the background. Before the first one arrives, the coordinator
        # knows no transaction that the operator could abort.
        if self.episode.soak.ask("transaction", "describe", self.options["transactional_id"])["state"] == "open":
            self._abort_and_commit()
        self.close_client()
        self.rest_after_step()

    def _abort_and_commit(self):
        self.episode.soak.repeat("transaction", "abort", self.options["transactional_id"])
        self.client.must_fail = True
        with contextlib.suppress(ClientError):
            self.client.call("commit")
            self.topic.fail("aborted record", f"{self.client.name} has committed after 'transaction abort'.")
        self.journal.count("transactions that the operator has aborted")


class Copier(Transactor):
    """Writes the key of each record of `source` to `topic`, and commits its offsets with them."""

    def __init__(self, source, topic, libraries, **options):
        super().__init__(topic, libraries, input=source.name, **options)
        self._source = source

    def step(self):
        records, offsets = poll(self, self._source)
        if records:
            writes = self.begin([[(record.partition, record.key, 0) for record in records]])
            self.commit(writes, offsets=offsets)
            self.rest(0.5)

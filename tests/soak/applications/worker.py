"""The application that does the jobs of a share group."""

import contextlib
import time

from applications.application import Application
from checks.jobs import Attempt
from checks.ledger import Record
from clients.client import ClientError


class Worker(Application):
    """Appends to the list `attempts`. The driver decides the outcomes; see drivers/README.md."""

    def __init__(self, topic, libraries, lifetime, group, attempts):
        super().__init__(topic.episode, libraries, lifetime, input=topic.name, group=group, protocol="share")
        self.topic, self._attempts = topic, attempts

    def step(self):
        if not self._collect():
            self.close_client()
        self.rest(1)

    def close_client(self):
        if self.client:
            # The client has passed each error to the judge.
            with contextlib.suppress(ClientError):
                self.client.call("stop_worker")
            with contextlib.suppress(ClientError):
                self._collect()
        super().close_client()

    def _collect(self):
        """Returns true if the worker still runs."""
        response = self.client.call("take_attempts")
        answered = time.monotonic_ns() if self.client.library.kafka else None
        for each in response["attempts"]:
            attempt = Attempt(Record(**each.pop("record")), **each, answered=answered)
            self._attempts.append(attempt)
            # The balancer moves leaders, so a lock can end without any fault.
            self.journal.count("acknowledgements of jobs that have failed" if attempt.error
                               else f"jobs acknowledged by {self.client.library.name}")
        return response["is_running"]

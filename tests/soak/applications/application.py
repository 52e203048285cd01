"""The base of the programs that use a topic."""

import itertools
import os
import random
import threading

from clients.client import ClientError


def slowdown():
    """Returns a factor for the pauses and the lifetimes of clients. It grows on an overloaded machine,
    where logins would otherwise time out, and their repetitions would keep the machine overloaded."""
    return min(max(os.getloadavg()[0] / (4 * os.cpu_count()), 1), 3)


class Application:
    """Runs step() again and again in a thread. After `lifetime` seconds or a fatal error, it replaces
    its client by one of another library. `options` are those of the request `open`."""

    def __init__(self, episode, libraries, lifetime, **options):
        self.episode, self.journal = episode, episode.soak.journal
        self.name = episode.new_name(type(self).__name__.lower())
        self.random = random.Random(f"{episode.soak.seed}/{self.name}")
        self.client = None
        self.options = options
        self._libraries, self._lifetime = libraries, lifetime
        self._incarnations = itertools.count(1)
        self._replace_at = 0
        self._stopping = threading.Event()
        self._thread = None

    def step(self):
        raise NotImplementedError

    def start(self):
        self._thread = self.episode.soak.spawn(self._run)
        self.episode.applications.append(self)
        return self

    def request_stop(self):
        self._stopping.set()

    def has_stopped(self):
        return not self._thread.is_alive()

    def rest(self, most_seconds):
        self._stopping.wait(self.random.uniform(0, most_seconds))

    def open_client(self):
        library = self.random.choice(self._libraries)
        self.client = self.episode.open(
            library, f"{self.name}.{next(self._incarnations)}.{library.name}", self.random, **self.options)
        self._replace_at = self.journal.now() + self._lifetime * self.random.uniform(0.5, 1.5) * slowdown()

    def close_client(self):
        if self.client:
            self.client.close()
            self.client = None

    def _run(self):
        while not self._stopping.is_set():
            self.episode.soak.progress.until(lambda: self._try_step() or self._stopping.is_set(),
                                             f"{self.name} works without an error", interval=0.5)
            if self.journal.now() > self._replace_at:
                self.close_client()
        self.close_client()

    def _try_step(self):
        try:
            if not self.client:
                self.open_client()
            self.step()
            return True
        except ClientError as error:
            # A new producer ends the transaction of the old one, whatever its state is.
            if error.is_fatal or "transactional_id" in self.options:
                self.close_client()
            return False

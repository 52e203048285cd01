"""Chooses the broker for requests that any broker can answer."""

from __future__ import annotations

import random
import time
from typing import Mapping

# How long a broker that did not answer is asked only if no other one is left.
_AVOID = 10.0


class BrokerChoice:
    """Stays with one broker as long as its answers help, and then takes turns with the bootstrap
    addresses and all brokers that any metadata has named. Belongs to the thread of the client's
    loop."""

    def __init__(self, bootstrap: list[str]) -> None:
        self.current = random.choice(bootstrap)
        self.addresses: dict[int, str] = {}
        """The last known address of each broker. A broker that is cut off may omit others from its
        metadata, so no broker is forgotten."""
        self._bootstrap = bootstrap
        self._listed: set[str] = set()
        self._left_at: dict[str, float] = {}
        self._failed_at: dict[str, float] = {}

    def update(self, brokers: Mapping[int, str]) -> None:
        """Applies the brokers of the newest metadata."""
        self.addresses.update(brokers)
        self._listed = set(brokers.values())

    def failed(self, endpoint: str) -> None:
        """Reports that a broker does not answer, or that its answer is useless."""
        self._failed_at[endpoint] = time.monotonic()
        self.leave(endpoint)

    def leave(self, endpoint: str) -> None:
        """Chooses a different broker if `endpoint` is the current one."""
        others = {*self._bootstrap, *self.addresses.values()} - {endpoint}
        if endpoint != self.current or not others:
            return
        now = self._left_at[endpoint] = time.monotonic()
        never = float("-inf")
        self.current = min(others, key=lambda other: (
            now < self._failed_at.get(other, never) + _AVOID, other not in self._listed,
            self._left_at.get(other, never), random.random()))

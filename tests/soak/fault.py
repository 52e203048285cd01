"""What a file in faults/ gets to do its work."""

import contextlib
import random
import time


class NoFreeNode(Exception):
    """Other faults have taken all suitable nodes."""


class Fault:
    """Faults overlap on different nodes. The `spared` nodes are never taken."""

    def __init__(self, soak, cluster, kind, round_number, spared, is_final):
        self.soak, self.cluster, self.kind, self.is_final = soak, cluster, kind, is_final
        self.random = random.Random(f"{soak.seed}/{round_number}/{cluster.prefix}{kind}")
        self.has_run = False
        self._spared, self._releases = spared, contextlib.ExitStack()

    def run(self, module):
        time.sleep(self.random.uniform(0, 10))
        with self._releases, contextlib.suppress(NoFreeNode):
            module.inject(self)
            self.has_run = True

    def take_up_to(self, count, role=None, is_suitable=lambda node: True):
        """Returns at least one node. No other fault takes it until this one has ended."""
        candidates = self.cluster.nodes()
        self.random.shuffle(candidates)
        nodes = []
        for node in candidates:
            if (len(nodes) < count and role in (None, node.role) and node not in self._spared
                    and is_suitable(node) and node.owner.acquire(blocking=False)):
                nodes.append(node)
        if not nodes:
            raise NoFreeNode()
        for node in nodes:
            self._releases.callback(node.owner.release)
            node.await_listener()
        return sorted(nodes, key=str)

    def take(self, role=None, is_suitable=lambda node: True):
        return self.take_up_to(1, role, is_suitable)[0]

    @contextlib.contextmanager
    def borrow(self, node):
        """Waits until the node is free, and takes it while the block runs."""
        with node.owner:
            node.await_listener()
            yield

    def planned(self, text):
        """Returns a context for the work of an operator. Clients must make progress meanwhile."""
        return self.soak.journal.period(self.soak.journal.faults, self.kind, text)

    @contextlib.contextmanager
    def active(self, text):
        with self.soak.progress.hindered(), self.planned(text):
            yield

    def hold(self, at_least=0):
        """Lets the fault last. The times lie on both sides of the timeouts of nodes and clients."""
        seconds = self.random.choice([2, 5, 8, 12, 16, 25, 50]) * self.random.uniform(0.8, 1.2)
        time.sleep(max(at_least, min(seconds, self.soak.seconds / 12)))

"""What a file in faults/ gets to do its work."""

import contextlib
import random
import time

from checks.single_fault import Observer, SingleFaultCheck


class NoFreeNode(Exception):
    """Other faults have taken all suitable nodes."""


class Fault:
    """Faults overlap on different nodes. The `spared` nodes are never taken. A fault that `is_single`
    has its round for itself, and takes one node."""

    def __init__(self, soak, cluster, kind, round_number, spared, is_final=False, is_single=False):
        self.soak, self.cluster, self.kind, self.is_final = soak, cluster, kind, is_final
        self.random = random.Random(f"{soak.seed}/{round_number}/{cluster.prefix}{kind}")
        self.is_single, self.has_run = is_single, False
        self._taken = []
        self._spared, self._releases = spared, contextlib.ExitStack()

    def run(self, module):
        time.sleep(0 if self.is_single else self.random.uniform(0, 10))
        with self._releases, contextlib.suppress(NoFreeNode):
            module.inject(self)
            self.has_run = True

    def take_up_to(self, count, role=None, is_suitable=lambda node: True):
        """Returns at least one node. No other fault takes it until this one has ended."""
        candidates = self.cluster.nodes()
        self.random.shuffle(candidates)
        count, nodes = 1 if self.is_single else count, []
        for node in candidates:
            if (len(nodes) < count and role in (None, node.role) and node not in self._spared
                    and is_suitable(node) and node.owner.acquire(blocking=False)):
                nodes.append(node)
        if not nodes:
            raise NoFreeNode()
        for node in nodes:
            self._releases.callback(node.owner.release)
            node.await_listener()
        if self.is_single and nodes[0].role == "controller" and self.random.random() < 0.75:
            # The fault of an active controller is the harder case.
            self.soak.repeat("quorum", "transfer-leader", nodes[0].id, done_if="already")
            self.soak.journal.note(f"{nodes[0]} is the active controller.", show=True)
        self._taken += nodes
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

    def hold(self, at_least=0, must_be_named=True):
        """Lets the fault last. A single fault lasts until the cluster works despite it. Health must then
        name the node, unless `must_be_named` is false because no record depends on the broken part."""
        if self.is_single:
            self._check_cluster(must_be_named)
        else:
            # The times lie on both sides of the timeouts of nodes and clients.
            seconds = self.random.choice([2, 5, 8, 12, 16, 25, 50]) * self.random.uniform(0.8, 1.2)
            time.sleep(max(at_least, min(seconds, self.soak.seconds / 12)))

    def _check_cluster(self, must_be_named):
        [node], journal = self._taken, self.soak.journal
        check = SingleFaultCheck(journal, self.kind, node)
        observer = Observer(self.soak, node if must_be_named else None)
        while not check.add(journal.now(), observer.observe()):
            time.sleep(1)

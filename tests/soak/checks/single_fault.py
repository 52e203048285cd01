"""Checks that the cluster works while one node is broken, and that health names that node."""

import collections
import re

from checks.health import use_all_partitions

# The slowest cure is the removal of a follower from the ISR, which takes up to 15 s.
LIMIT_S = 30
# A client that waits for longer than this does not count as working.
SLOW_S = 5
# A cluster can work at first, and stop when a session or a lease ends.
_STEADY_S = 12

# Each field describes what is wrong at one moment, or is None.
Observation = collections.namedtuple("Observation", "stall wrong_health")


class SingleFaultCheck:
    """Create it when the fault has begun, and add observations until it is decided."""

    def __init__(self, journal, kind, node):
        self._journal, self._subject = journal, f"the fault '{kind}' of {node}"
        self._begin = journal.now()
        # The seconds after the begin at which each kind of failure was last seen.
        self._last_seen = {"no progress": 0, "wrong health": 0}

    def add(self, begin, observation):
        """Adds an observation that has lasted from `begin` until now. Returns true if the check is decided."""
        age = begin - self._begin
        problems = {kind: text for kind, text in zip(self._last_seen, observation) if text}
        for kind, text in problems.items():
            self._last_seen[kind] = self._journal.now() - self._begin
            self._report(kind, age, f"After {age:.0f} s of {self._subject}, {text}")
        if problems:
            return age > LIMIT_S
        if age < max(self._last_seen.values()) + _STEADY_S:
            return False
        self._journal.count("single faults during which the cluster has worked")
        self._journal.note(f"During {self._subject}, the last stall was seen after {self._last_seen['no progress']:.0f} s, "
                           f"and the last wrong health after {self._last_seen['wrong health']:.0f} s.", show=True)
        return True

    def _report(self, kind, age, text):
        if age <= LIMIT_S:
            self._journal.note(text)
        else:
            self._journal.fail(kind, text)


class Observer:
    """Looks at the first cluster of a soak. Health must name `node`, unless that is None."""

    def __init__(self, soak, node):
        self._soak, self._node = soak, node
        self._last_observed = soak.journal.now()

    def observe(self):
        report = self._soak.cluster.health()
        if report is None:
            return Observation(self._find_stall([]), "'cluster health' gets no answer.")
        return Observation(self._find_stall(report["findings"]), self._find_wrong_health(report["findings"]))

    def _find_wrong_health(self, findings):
        texts = [f"{it['what']}: {it['cause']}" for it in findings]
        if self._node and not re.search(rf"\b{self._node.role} {self._node.id}\b", "\n".join(texts)):
            return f"health does not name it, and reports {texts}."
        return None

    def _find_stall(self, findings):
        since, self._last_observed = self._last_observed, self._soak.journal.now()
        for finding in findings:
            if finding["problem"] in ("partitions_offline", "partitions_under_minimum"):
                return f"{finding['what']}: {finding['cause']}."
        if waits := {it.name: round(wait) for it in self._soak.topics() if (wait := it.longest_write(since)) > SLOW_S}:
            return f"producers have waited for these seconds: {waits}."
        error = use_all_partitions(self._soak.cluster, SLOW_S)
        return error and f"a new client fails: {error}"

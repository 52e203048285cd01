"""Finds a cluster that says "healthy" while a new client cannot work."""

import json

from machines.system import CommandFailed

_TOPIC, _PARTITIONS = "health-probe", 8
# Health needs up to ten seconds to notice a fault, and one fault can follow another.
_LIMIT_S = 35


def use_all_partitions(cluster, timeout):
    """Writes and reads each partition of HealthProbe's topic with new clients. Returns the error, or None."""
    lines = "".join(json.dumps({"partition": it, "value": "probe"}) + "\n" for it in range(_PARTITIONS))
    try:
        cluster.must("produce", _TOPIC, "--format", "json", "--keep-partitions", stdin=lines, timeout=timeout)
        cluster.must("consume", _TOPIC, "--tail", 1, "--exit-at-end", timeout=timeout)
    except CommandFailed as failure:
        return str(failure)
    return None


class HealthProbe:
    def __init__(self, soak):
        self._cluster, self._journal = soak.cluster, soak.journal
        self._failing_since = None
        soak.repeat("topic", "create", _TOPIC, "--partitions", _PARTITIONS, done_if="TOPIC_ALREADY_EXISTS")

    def check(self):
        begin = self._journal.now()
        report = self._cluster.health()
        if not report or not report["healthy"]:
            self._failing_since = None
        elif not (error := use_all_partitions(self._cluster, timeout=10)):
            self._journal.count("times that a new client has confirmed 'healthy'")
            self._failing_since = None
        elif self._failing_since is None:
            self._failing_since = begin
        elif begin - self._failing_since > _LIMIT_S:
            self._failing_since = None
            self._journal.fail("wrong health", f"For {_LIMIT_S} s, the cluster has said that it is "
                                               f"healthy, but new clients have failed: {error}")

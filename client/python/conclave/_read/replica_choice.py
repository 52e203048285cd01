"""Chooses the replica from which a consumer reads a partition (KIP-392)."""

from __future__ import annotations

from conclave._base.metadata import MetadataCache, Partition
from conclave.records import TopicPartition

_FIRST_PAUSE = 2.0
_LONGEST_PAUSE = 30.0


class ReplicaChoice:
    """Decides whether a consumer reads one partition from the leader or from a follower in its own
    rack. After a follower has failed, it chooses the leader for a pause of 2 seconds. The pause
    doubles up to 30 seconds while the failures continue."""

    def __init__(self) -> None:
        self.retry_at = float("-inf")
        """The end of the last pause."""
        self._failures = 0
        self._pause = 0.0

    def choose_follower(self, metadata: MetadataCache, name: TopicPartition, rack: str,
                        now: float) -> str | None:
        """Returns the address of an in-sync follower in `rack`, or None if the consumer must read
        from the leader."""
        partition = _find_if_led_elsewhere(metadata, name, rack)
        if partition is None or now < self.retry_at:
            return None
        followers = [broker for broker in partition.isr if metadata.rack_of(broker) == rack]
        if not followers:
            return None
        # Different partitions choose different followers, so that the rack shares the load.
        return metadata.endpoint_of(followers[(name.partition + self._failures) % len(followers)])

    def follower_failed(self, now: float) -> None:
        """Starts the pause. If the rack has several followers, the next attempt uses another
        one."""
        # A good answer does not reset the pause, because a follower may fail soon after each first
        # one.
        has_recovered = now >= self.retry_at + _LONGEST_PAUSE
        self._pause = _FIRST_PAUSE if has_recovered else min(2 * self._pause, _LONGEST_PAUSE)
        self.retry_at = now + self._pause
        self._failures += 1


def awaits_follower(metadata: MetadataCache, name: TopicPartition, rack: str) -> bool:
    """Returns true if the leader is in another rack, and `rack` may have a replica but has none
    that is in sync. Only newer metadata can then show that the consumer can return to its rack."""
    partition = _find_if_led_elsewhere(metadata, name, rack)
    # The metadata omits brokers that are down, so their racks are unknown.
    return (partition is not None and rack not in map(metadata.rack_of, partition.isr)
            and any(metadata.rack_of(broker) in (rack, None) for broker in partition.replicas))


def _find_if_led_elsewhere(metadata: MetadataCache, name: TopicPartition,
                           rack: str) -> Partition | None:
    partition = metadata.find_partition(name) if rack else None
    return None if partition is None or metadata.rack_of(partition.leader) == rack else partition

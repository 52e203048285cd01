"""What Admin returns about topics, groups and the cluster."""

from __future__ import annotations

from dataclasses import dataclass

from conclave.records import TopicPartition


@dataclass(frozen=True)
class PartitionDescription:
    partition: int
    leader: int
    """The id of the leader's broker; -1 if the partition has no leader."""
    leader_epoch: int
    replicas: tuple[int, ...]
    isr: tuple[int, ...]
    """The brokers whose replicas are in sync."""
    note: str
    """Why the partition has no leader, or that an unclean election took place."""


@dataclass(frozen=True)
class TopicDescription:
    name: str
    id: bytes
    partitions: tuple[PartitionDescription, ...]
    configs: dict[str, str]
    configs_error: str = ""
    """Why `configs` is empty: the user lacks the permission DescribeConfigs."""


@dataclass(frozen=True)
class BrokerDescription:
    id: int
    endpoint: str
    state: str
    """active, fenced or stopping."""
    leads: int
    """The number of partitions that the broker leads."""
    replicas: int
    rack: str


@dataclass(frozen=True)
class ClusterDescription:
    id: bytes
    brokers: tuple[BrokerDescription, ...]


@dataclass(frozen=True)
class GroupListing:
    group: str
    state: str
    """See GroupDescription for `state` and `type`."""
    members: int
    type: str = ""


@dataclass(frozen=True)
class MemberDescription:
    member_id: str
    instance_id: str
    client_id: str
    epoch: int
    assignment: tuple[TopicPartition, ...]


@dataclass(frozen=True)
class GroupDescription:
    group: str
    state: str
    """empty, reconciling or stable. A classic group is joining or assigning in a rebalance."""
    coordinator: int
    """The id of the broker that manages the group."""
    members: tuple[MemberDescription, ...]
    offsets: dict[TopicPartition, int]
    """The committed offsets."""
    type: str = ""
    """consumer, or classic for Kafka's classic protocol. Empty if the group never had a member."""

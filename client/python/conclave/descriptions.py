"""What Admin returns about topics, groups, transactions and the cluster."""

from __future__ import annotations

from dataclasses import dataclass

from conclave.errors import ConclaveError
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
    """consumer, share, or classic for Kafka's classic protocol. Empty if the group never had a
    member."""


@dataclass(frozen=True)
class SharePartitionDescription:
    """The numbers of records of one partition in a share group. They may include transaction
    markers."""
    start_offset: int | None
    """All records below this offset are finished. None: the group has not read the partition."""
    waiting: int
    locked: int
    delayed: int
    archiving: int
    """These records wait until their dead letters are written."""
    oldest_age: float | None
    """The age of the first unfinished record, in seconds."""
    accepted: int
    dead_letters: int
    discarded: int
    """These records have failed while the group had no topic for dead letters."""
    deleted_unread: int
    dead_letter_problem: str
    """The reason why the leader cannot write dead letters; empty if it can."""
    error: ConclaveError | None
    """If the leader has not answered, the numbers of unfinished records are not valid."""


@dataclass(frozen=True)
class TransactionDescription:
    transactional_id: str
    state: str
    """empty: no transaction has begun since the producer's start. ongoing: a transaction is open.
    prepare_commit, prepare_abort: the outcome is decided, but not all partitions have its marker.
    complete_commit, complete_abort: the last transaction has ended."""
    coordinator: int
    """The id of the broker that manages the transactional id."""
    producer_id: int
    producer_epoch: int
    timeout: float
    """The coordinator aborts a transaction that is open for this many seconds."""
    age: float | None
    """The seconds since the transaction began; None if no transaction is open."""
    partitions: tuple[TopicPartition, ...]
    groups: tuple[str, ...]
    """Admin.list_transactions() leaves `partitions` and `groups` empty."""
    marker_error: str
    """Why the coordinator could not write a marker so far; empty if there was no error."""

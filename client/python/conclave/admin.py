"""Administers topics, consumer groups, transactions and the cluster."""

from __future__ import annotations

import functools
import os
import uuid
from typing import Any, Awaitable, Callable, Iterable, Mapping, TypeVar

from conclave._admin.core import AdminCore
from conclave._base import arguments, messages
from conclave._base.call import Call, Step, blocking
from conclave._base.client import Client
from conclave._base.credentials import connection_of
from conclave._base.event_loop import EventLoopThread
from conclave.config import ClientConfig
from conclave.descriptions import (ClusterDescription, GroupDescription, GroupListing,
                                   SharePartitionDescription, TopicDescription,
                                   TransactionDescription)
from conclave.records import Start, TopicPartition

T = TypeVar("T")

_TOPIC = messages.values("ConfigResource")["CONFIG_RESOURCE_TOPIC"]


class Admin(Client):
    """Administers a cluster. All methods may be called from any thread, and raise ConclaveError."""

    def __init__(self, bootstrap: str | Iterable[str] | None = None, *,
                 config: ClientConfig | str | os.PathLike[str] | None = None,
                 timeout: float = 30.0) -> None:
        """Creates a client, which connects at its first use.

        bootstrap: addresses of one or more brokers, as host:port.
          None: the addresses in `config`.
        config: the credentials, or the path of a credentials file. By default the client reads the
          user's file, if there is one (see ClientConfig.load).
        timeout: the time limit of each method in seconds, including all retries."""
        self._timeout = arguments.seconds("timeout", timeout)
        addresses, credentials = connection_of(bootstrap, config)
        create = functools.partial(AdminCore, addresses, self._timeout)
        super().__init__(EventLoopThread("admin", create, credentials), self._timeout)

    # --- Topics

    @blocking
    def create_topic(self, name: str, *, partitions: int | None = None,
                     replication_factor: int | None = None,
                     configs: Mapping[str, str] | None = None,
                     validate_only: bool = False) -> Step[None]:
        """Creates a topic. Without `partitions` it has one. Without `replication_factor` it has 3
        replicas, or fewer if the cluster has fewer brokers."""
        # The id makes the request safe to send again after a lost response.
        topic = messages.NewTopic(name=arguments.topic(name), topic_id=uuid.uuid4().bytes,
                                  configs=arguments.configs("configs", configs))
        if partitions is not None:
            topic.partitions = arguments.integer("partitions", partitions, 1)
        if replication_factor is not None:
            topic.replication_factor = arguments.integer("replication_factor",
                                                         replication_factor, 1)
        return self._change("CreateTopics", messages.CreateTopicsRequest(
            topics=[topic], validate_only=arguments.boolean("validate_only", validate_only)))

    @blocking
    def delete_topic(self, name: str) -> Step[None]:
        """Deletes a topic with all its records. `conclave topic undelete` can bring it back for an
        hour by default."""
        return self._call(AdminCore.delete_topic, arguments.topic(name))

    @blocking
    def create_partitions(self, topic: str, partitions: int) -> Step[None]:
        """Adds partitions to a topic, which then has `partitions` partitions. Records with keys may
        go to other partitions than before."""
        return self._change("CreatePartitions", messages.CreatePartitionsRequest(
            topic=arguments.topic(topic),
            partitions=arguments.integer("partitions", partitions, 1)))

    @blocking
    def describe_topics(self) -> Step[list[TopicDescription]]:
        """Describes all topics."""
        return self._call(AdminCore.describe_topics)

    @blocking
    def describe_topic(self, name: str) -> Step[TopicDescription]:
        """Describes a topic. Raises UNKNOWN_TOPIC_OR_PARTITION if it does not exist."""
        return self._call(AdminCore.describe_topic, arguments.topic(name))

    @blocking
    def alter_configs(self, topic: str, set: Mapping[str, str] | None = None,
                      unset: Iterable[str] = (), *, allow_deletion: bool = False) -> Step[None]:
        """Changes settings of a topic, and resets the settings in `unset` to their defaults.

        allow_deletion: allows a change after which the brokers may delete records that the topic
          keeps now, such as a lower retention. Otherwise such a change raises POLICY_VIOLATION."""
        keys = [arguments.text("a key in unset", key) for key in arguments.items("unset", unset)]
        return self._change("AlterConfigs", messages.AlterConfigsRequest(
            resource=_TOPIC, name=arguments.topic(topic), set=arguments.configs("set", set),
            unset=keys, allow_deletion=arguments.boolean("allow_deletion", allow_deletion)))

    @blocking
    def list_offsets(self, partitions: Iterable[TopicPartition], start: Start = "latest", *,
                     read_committed: bool = True) -> Step[dict[TopicPartition, int]]:
        """Returns the offset of the first record ("earliest"), after the last one ("latest"), or of
        the first record that is not older than a datetime.

        read_committed: "latest" and searches by time end before the oldest open transaction."""
        names = [arguments.partition(name) for name in arguments.items("partitions", partitions)]
        return self._call(AdminCore.list_offsets, names, arguments.lookup(start),
                          arguments.boolean("read_committed", read_committed))

    # --- Groups

    @blocking
    def list_groups(self) -> Step[list[GroupListing]]:
        """Lists the groups of the whole cluster, sorted by name."""
        return self._call(AdminCore.list_groups)

    @blocking
    def describe_group(self, group: str) -> Step[GroupDescription]:
        """Describes a group. Raises GROUP_ID_NOT_FOUND if it does not exist."""
        return self._call(AdminCore.describe_group, arguments.group(group))

    @blocking
    def group_lag(self, group: str) -> Step[dict[TopicPartition, int]]:
        """Returns how many records follow the committed offsets of a group, for each partition that
        has one. The last 1,000 transaction markers of a partition do not count. Records of open and
        aborted transactions count, and so do records that compaction has removed. For a share
        group, it returns the numbers of unfinished records."""
        return self._call(AdminCore.group_lag, arguments.group(group))

    @blocking
    def delete_group(self, group: str) -> Step[None]:
        """Deletes a group and its committed offsets. Raises NON_EMPTY_GROUP if it has members."""
        return self._call(AdminCore.delete_group, arguments.group(group))

    @blocking
    def delete_offsets(self, group: str, partitions: Iterable[str | TopicPartition]
                       ) -> Step[dict[TopicPartition, int]]:
        """Deletes committed offsets of a group, and returns them. The name of a topic stands for
        all its partitions. Raises NON_EMPTY_GROUP if a member reads one of the topics."""
        names = arguments.topics_and_partitions(partitions)
        if not names:
            raise ValueError("partitions is empty; name at least one topic or partition")
        return self._call(AdminCore.delete_offsets, arguments.group(group), names)

    @blocking
    def set_offsets(self, group: str, offsets: Mapping[TopicPartition, int]) -> Step[None]:
        """Sets committed offsets of a group that has no members, and creates the group if it does
        not exist. Changes nothing if an offset is beyond the end of its log. If the coordinator
        refuses an offset, the other offsets are set nevertheless."""
        return self._call(AdminCore.set_offsets, arguments.group(group), arguments.offsets(offsets))

    @blocking
    def describe_share_offsets(self, group: str
                               ) -> Step[dict[TopicPartition, SharePartitionDescription]]:
        """Returns the waiting, locked, delayed and finished records of a share group."""
        return self._call(AdminCore.describe_share_offsets, arguments.group(group))

    @blocking
    def reset_share_offsets(self, group: str, offsets: Mapping[TopicPartition, int]) -> Step[None]:
        """Works like set_offsets(), for a share group. The group gets all records from these
        offsets on, also those that it has finished."""
        return self._call(AdminCore.reset_share_offsets, arguments.group(group),
                          arguments.offsets(offsets))

    # --- Transactions

    @blocking
    def list_transactions(self, *, only_open: bool = True) -> Step[list[TransactionDescription]]:
        """Lists the transactions of the whole cluster that have not ended, sorted by transactional
        id. With only_open=False, it lists all transactional ids."""
        return self._call(AdminCore.list_transactions, arguments.boolean("only_open", only_open))

    @blocking
    def describe_transaction(self, transactional_id: str) -> Step[TransactionDescription]:
        """Describes a transactional id. Raises TRANSACTIONAL_ID_NOT_FOUND if it does not exist."""
        return self._call(AdminCore.describe_transaction,
                          arguments.transactional_id(transactional_id))

    @blocking
    def abort_transaction(self, transactional_id: str) -> Step[bool]:
        """Aborts the open transaction of a transactional id. Returns false if none was open. Raises
        INVALID_TXN_STATE if its commit has been decided. The producer can begin the next one."""
        return self._call(AdminCore.abort_transaction, arguments.transactional_id(transactional_id))

    # --- Cluster

    @blocking
    def describe_cluster(self) -> Step[ClusterDescription]:
        """Describes the cluster and its brokers."""
        return self._call(AdminCore.describe_cluster)

    @blocking
    def close(self) -> Step[None]:
        """Ends the connections. Calls that are still running fail."""
        return self._closing()

    def _call(self, method: Callable[..., Awaitable[T]], *values: Any) -> Step[T]:
        return Call(self._loop, lambda core: method(core, *values), self._timeout)

    def _change(self, method: str, request: Any) -> Step[None]:
        return self._call(AdminCore.change, method, request)

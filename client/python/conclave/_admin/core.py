"""The state of an Admin."""

from __future__ import annotations

import asyncio
import time
from typing import Any, Callable

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.channels import raise_if_error
from conclave._base.event_loop import EventLoopThread
from conclave._base.failover import FailoverCaller
from conclave._base.messages import Method
from conclave._base.metadata import MetadataCache
from conclave._group.coordinator import CoordinatorCaller
from conclave._read.offsets import OffsetLookup
from conclave.descriptions import (BrokerDescription, ClusterDescription, GroupDescription,
                                   GroupListing, MemberDescription, PartitionDescription,
                                   TopicDescription)
from conclave.errors import AuthorizationError, ConclaveError
from conclave.records import Start, TopicPartition

_BROKER_STATES = {number: name.removeprefix("BROKER_LIFECYCLE_").lower()
                  for name, number in messages.values("BrokerLifecycle").items()}
_ATTEMPT_TIMEOUT = 5.0


class AdminCore:
    """Sends the requests of Admin, and converts the responses. Each method ends within the timeout.
    Belongs to the thread of the client's loop."""

    def __init__(self, bootstrap: list[str], timeout: float, loop: EventLoopThread[Any]) -> None:
        self._timeout = timeout
        self._channels = loop.channels
        self._metadata = MetadataCache(bootstrap, loop)
        self._caller = FailoverCaller(bootstrap, loop.channels, self._metadata.known_endpoints)
        self._lookup = OffsetLookup(self._metadata, loop.channels)
        self._may_describe_cluster = True

    async def close(self) -> None:
        pass

    def abort(self, why: str) -> None:
        pass

    # --- Topics

    async def change(self, method: str, request: Any, timeout: float | None = None) -> None:
        """Sends a change that may be repeated. The brokers forward it to the active controller."""
        request.timeout_ms = int(self._timeout * 1000)
        response = await self._caller.call(_admin_method(method), request,
                                           self._timeout if timeout is None else timeout)
        for topic in getattr(response, "topics", ()):
            raise_if_error(topic.error)

    async def delete_topic(self, name: str) -> None:
        deadline = time.monotonic() + self._timeout
        found = await self.describe_topic(name)
        # With the id, a repetition cannot delete a new topic of the same name.
        request = messages.DeleteTopicsRequest(names=[name], topic_ids=[found.id])
        await self.change("DeleteTopics", request, deadline - time.monotonic())

    async def describe_topics(self) -> list[TopicDescription]:
        response = await self._ask("DescribeTopics", messages.DescribeTopicsRequest())
        return [_topic(topic) for topic in response.topics if not topic.error.code]

    async def describe_topic(self, name: str) -> TopicDescription:
        response = await self._ask("DescribeTopics", messages.DescribeTopicsRequest(names=[name]))
        raise_if_error(response.topics[0].error)
        return _topic(response.topics[0])

    async def list_offsets(self, names: list[TopicPartition],
                           start: Start) -> dict[TopicPartition, int]:
        answers = await self._lookup.ask_all(names, start, time.monotonic() + self._timeout)
        return {name: answer.position for name, answer in answers.items()}

    # --- Groups

    async def describe_group(self, group: str) -> GroupDescription:
        response = await self._ask_coordinator(
            group, "DescribeGroups", messages.DescribeGroupsRequest(groups=[group]), self._timeout,
            lambda response: raise_if_error(response.groups[0].error))
        return _group(response.groups[0])

    async def delete_group(self, group: str) -> None:
        await self._ask_coordinator(group, "DeleteGroup", messages.DeleteGroupRequest(group=group),
                                    self._timeout)

    async def delete_offsets(self, group: str,
                             names: list[str | TopicPartition]) -> dict[TopicPartition, int]:
        request = messages.DeleteOffsetsRequest(group=group, topics=[
            {"topic": name} if isinstance(name, str)
            else {"topic": name.topic, "partitions": [name.partition]} for name in names])
        response = await self._ask_coordinator(group, "DeleteOffsets", request, self._timeout)
        return {TopicPartition(one.topic, one.partition): one.offset for one in response.offsets}

    async def set_offsets(self, group: str, offsets: dict[TopicPartition, int]) -> None:
        deadline = time.monotonic() + self._timeout
        await self._lookup.check_in_log(offsets, deadline)
        request = messages.CommitOffsetsRequest(group=group, member_epoch=-1)
        for name, offset in offsets.items():
            request.offsets.add(topic=name.topic, partition=name.partition, offset=offset,
                                leader_epoch=-1)

        def check(response: Any) -> None:
            for result in response.offsets:
                raise_if_error(result.error)

        await self._ask_coordinator(group, "CommitOffsets", request, deadline - time.monotonic(),
                                    check)

    async def list_groups(self) -> list[GroupListing]:
        """Asks all brokers. Fails if one does not answer, because an incomplete list would look
        complete."""
        deadline = time.monotonic() + self._timeout
        pause = Backoff(0.05, 0.5)
        while True:
            brokers = await self._active_brokers(deadline)
            answers = await asyncio.gather(*(
                self._channels.call(broker.endpoint, _group_method("ListGroups"),
                                    messages.ListGroupsRequest(),
                                    min(_ATTEMPT_TIMEOUT, deadline - time.monotonic()))
                for broker in brokers), return_exceptions=True)
            groups: dict[str, GroupListing] = {}
            failed: list[tuple[Any, BaseException]] = []
            for broker, answer in zip(brokers, answers):
                if isinstance(answer, BaseException):
                    failed.append((broker, answer))
                    continue
                for group in answer.groups:
                    groups[group.group] = GroupListing(group.group, group.state, group.members,
                                                       group.type)
            if not failed:
                return [groups[name] for name in sorted(groups)]
            broker, error = failed[0]
            wait = pause.next()
            if not isinstance(error, ConclaveError):
                raise error
            if not error.retriable or time.monotonic() + wait >= deadline:
                raise ConclaveError(error.code, f"broker {broker.broker_id} did not return the "
                                    f"groups that it coordinates: {error.message}")
            await asyncio.sleep(wait)

    # --- Cluster

    async def _active_brokers(self, deadline: float) -> list[Any]:
        """Asks the controller if the user may, because a broker that is cut off may not know all
        others. A fenced broker leads no partitions, and so it coordinates no groups."""
        if self._may_describe_cluster:
            try:
                cluster = await self._caller.call(_admin_method("DescribeCluster"),
                                                  messages.DescribeClusterRequest(),
                                                  deadline - time.monotonic())
                return [b for b in cluster.brokers if _BROKER_STATES[b.state] != "fenced"]
            except AuthorizationError:
                self._may_describe_cluster = False
        metadata = await self._caller.call(messages.method("MetadataService", "GetMetadata"),
                                           messages.GetMetadataRequest(),
                                           deadline - time.monotonic())
        return list(metadata.brokers)

    async def describe_cluster(self) -> ClusterDescription:
        response = await self._ask("DescribeCluster", messages.DescribeClusterRequest())
        return ClusterDescription(response.cluster_id, tuple(
            BrokerDescription(broker.broker_id, broker.endpoint, _BROKER_STATES[broker.state],
                              broker.leads, broker.replicas, broker.rack)
            for broker in response.brokers))

    # --- Requests

    async def _ask(self, method: str, request: Any) -> Any:
        return await self._caller.call(_admin_method(method), request, self._timeout)

    async def _ask_coordinator(self, group: str, method: str, request: Any, timeout: float,
                               check: Callable[[Any], None] = lambda response: None) -> Any:
        caller = CoordinatorCaller(group, self._metadata, self._channels)
        return await caller.call(_group_method(method), request, timeout, check)


def _admin_method(name: str) -> Method:
    return messages.method("AdminService", name)


def _group_method(name: str) -> Method:
    return messages.method("GroupService", name)


def _topic(topic: Any) -> TopicDescription:
    return TopicDescription(
        topic.name, topic.topic_id,
        tuple(PartitionDescription(
            partition.partition, partition.leader, partition.leader_epoch,
            tuple(replica.broker_id for replica in partition.replicas), tuple(partition.isr),
            partition.note) for partition in topic.partitions),
        {config.key: config.value for config in topic.configs}, topic.configs_error.message)


def _group(group: Any) -> GroupDescription:
    members = tuple(
        MemberDescription(
            member.member_id, member.instance_id, member.client_id, member.member_epoch,
            tuple(TopicPartition(topic.topic, partition) for topic in member.assignment
                  for partition in topic.partitions))
        for member in group.members)
    offsets = {TopicPartition(one.topic, one.partition): one.offset for one in group.offsets
               if one.HasField("offset")}
    return GroupDescription(group.group, group.state, group.coordinator, members, offsets,
                            group.type)

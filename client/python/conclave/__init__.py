"""A client for Conclave, a distributed, partitioned and replicated commit log."""

from conclave import aio
from conclave.admin import Admin
from conclave.consumer import Consumer
from conclave.descriptions import (BrokerDescription, ClusterDescription, GroupDescription,
                                   GroupListing, MemberDescription, PartitionDescription,
                                   TopicDescription)
from conclave.errors import ConclaveError, ErrorCode, UnreadableRecordsError
from conclave.group_consumer import GroupConsumer
from conclave.producer import Producer
from conclave.records import (ConsumerEvent, GroupEvent, Record, RecordMetadata, TopicPartition)

__all__ = [
    "Admin", "BrokerDescription", "ClusterDescription", "ConclaveError", "Consumer",
    "ConsumerEvent", "ErrorCode", "GroupConsumer", "GroupDescription", "GroupEvent", "GroupListing",
    "MemberDescription", "PartitionDescription", "Producer", "Record", "RecordMetadata",
    "TopicDescription", "TopicPartition", "UnreadableRecordsError", "aio",
]

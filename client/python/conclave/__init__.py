"""A client for Conclave, a distributed, partitioned and replicated commit log."""

from conclave import aio
from conclave.admin import Admin
from conclave.config import ClientConfig
from conclave.consumer import Consumer
from conclave.descriptions import (BrokerDescription, ClusterDescription, GroupDescription,
                                   GroupListing, MemberDescription, PartitionDescription,
                                   SharePartitionDescription, TopicDescription,
                                   TransactionDescription)
from conclave.errors import (AccessError, AuthenticationError, AuthorizationError, ConclaveError,
                             ErrorCode, UnreadableRecordsError)
from conclave.group_consumer import GroupConsumer
from conclave.jobs import Job, JobResult, Reject, Release
from conclave.producer import Producer
from conclave.records import (ConsumerEvent, GroupEvent, Record, RecordMetadata, TopicPartition)
from conclave.transactional_producer import TransactionalProducer
from conclave.worker import Worker

__all__ = [
    "AccessError", "Admin", "AuthenticationError", "AuthorizationError", "BrokerDescription",
    "ClientConfig", "ClusterDescription", "ConclaveError", "Consumer",
    "ConsumerEvent", "ErrorCode", "GroupConsumer", "GroupDescription", "GroupEvent", "GroupListing",
    "Job", "JobResult", "MemberDescription", "PartitionDescription", "Producer", "Record",
    "RecordMetadata", "Reject", "Release", "SharePartitionDescription",
    "TopicDescription", "TopicPartition", "TransactionDescription", "TransactionalProducer",
    "UnreadableRecordsError", "Worker", "aio",
]

"""The errors of all clients."""

from __future__ import annotations

import enum
from typing import Any

from conclave._base import messages


class ErrorCode(enum.IntEnum):
    """The error codes of the cluster. proto/conclave/v1/errors.proto explains each of them."""

    NONE = 0
    UNKNOWN_SERVER_ERROR = 1
    INVALID_REQUEST = 2
    REQUEST_TIMED_OUT = 3
    NETWORK_EXCEPTION = 4
    OVERLOADED = 5
    UNSUPPORTED_VERSION = 6
    NOT_READY = 7
    INCONSISTENT_CLUSTER_ID = 8
    NOT_CONTROLLER = 20
    CONTROLLER_CHANGED = 21
    STALE_BROKER_EPOCH = 22
    BROKER_ID_NOT_REGISTERED = 23
    DUPLICATE_BROKER_REGISTRATION = 24
    BROKER_SESSION_ALIVE = 25
    BROKER_FENCED = 26
    METADATA_BEHIND = 27
    INVALID_UPDATE_VERSION = 28
    INELIGIBLE_REPLICA = 29
    INCONSISTENT_VOTER_SET = 30
    INVALID_TOPIC = 40
    TOPIC_ALREADY_EXISTS = 41
    UNKNOWN_TOPIC_OR_PARTITION = 42
    UNKNOWN_TOPIC_ID = 43
    INVALID_PARTITIONS = 44
    INVALID_REPLICATION_FACTOR = 45
    INVALID_REPLICA_ASSIGNMENT = 46
    INVALID_CONFIG = 47
    TOPIC_DELETED = 48
    ELECTION_NOT_NEEDED = 49
    ELIGIBLE_LEADERS_NOT_AVAILABLE = 50
    POLICY_VIOLATION = 51
    CORRUPT_MESSAGE = 60
    NOT_LEADER_OR_FOLLOWER = 61
    LEADER_NOT_AVAILABLE = 62
    FENCED_LEADER_EPOCH = 63
    UNKNOWN_LEADER_EPOCH = 64
    MESSAGE_TOO_LARGE = 65
    INVALID_TIMESTAMP = 66
    INVALID_RECORD = 67
    UNSUPPORTED_COMPRESSION_TYPE = 68
    INVALID_REQUIRED_ACKS = 69
    NOT_ENOUGH_REPLICAS = 70
    NOT_ENOUGH_REPLICAS_AFTER_APPEND = 71
    OUT_OF_ORDER_SEQUENCE_NUMBER = 72
    DUPLICATE_SEQUENCE_NUMBER = 73
    INVALID_PRODUCER_EPOCH = 74
    UNKNOWN_PRODUCER_ID = 75
    OFFSET_OUT_OF_RANGE = 76
    OFFSET_NOT_AVAILABLE = 77
    STORAGE_ERROR = 78
    LEADER_CHANGED_AFTER_APPEND = 79
    OUT_OF_RESOURCES = 80
    LOG_TRUNCATED = 81
    INVALID_GROUP_ID = 90
    GROUP_ID_NOT_FOUND = 91
    COORDINATOR_NOT_AVAILABLE = 92
    COORDINATOR_LOAD_IN_PROGRESS = 93
    NOT_COORDINATOR = 94
    UNKNOWN_MEMBER_ID = 95
    STALE_MEMBER_EPOCH = 96
    FENCED_MEMBER_EPOCH = 97
    UNRELEASED_INSTANCE_ID = 98
    NON_EMPTY_GROUP = 99
    UNSUPPORTED_ASSIGNOR = 100
    OFFSET_METADATA_TOO_LARGE = 101
    GROUP_MAX_SIZE_REACHED = 102
    ILLEGAL_GENERATION = 103
    INCONSISTENT_GROUP_PROTOCOL = 104
    REBALANCE_IN_PROGRESS = 105
    INVALID_SESSION_TIMEOUT = 106
    MEMBER_ID_REQUIRED = 107
    FENCED_INSTANCE_ID = 108
    GROUP_SUBSCRIBED_TO_TOPIC = 109
    INVALID_REGULAR_EXPRESSION = 110
    AUTHENTICATION_FAILED = 120
    LOGIN_EXPIRED = 121
    TOPIC_AUTHORIZATION_FAILED = 122
    GROUP_AUTHORIZATION_FAILED = 123
    CLUSTER_AUTHORIZATION_FAILED = 124
    RESOURCE_NOT_FOUND = 125
    DUPLICATE_RESOURCE = 126
    UNACCEPTABLE_CREDENTIAL = 127
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED = 128
    PRODUCER_FENCED = 140
    INVALID_PRODUCER_ID_MAPPING = 141
    INVALID_TXN_STATE = 142
    INVALID_TRANSACTION_TIMEOUT = 143
    CONCURRENT_TRANSACTIONS = 144
    TRANSACTION_ABORTABLE = 145
    TRANSACTION_ABORTED = 146
    TRANSACTIONAL_ID_NOT_FOUND = 147
    UNSTABLE_OFFSET_COMMIT = 148
    INVALID_RECORD_STATE = 160
    SHARE_SESSION_LIMIT_REACHED = 161
    FENCED_STATE_EPOCH = 162


_RETRIABLE = messages.values_with_option("ErrorCode", "retriable")
_NO_EFFECT = messages.values_with_option("ErrorCode", "no_effect")


class ConclaveError(Exception):
    """An error of the cluster, or of the connection to it."""

    def __new__(cls, *arguments: Any, **keywords: Any) -> ConclaveError:
        # The code decides the class, so that a program can catch denials by their type.
        if cls is ConclaveError and arguments:
            return Exception.__new__(_CLASSES.get(arguments[0], cls), *arguments)
        return super().__new__(cls, *arguments)

    def __init__(self, code: ErrorCode, message: str, *, leader_id: int = -1,
                 leader_endpoint: str = "", leader_epoch: int = -1, not_sent: bool = False) -> None:
        super().__init__(f"{code.name}: {message}")
        self.code = code
        """The kind of error."""
        self.message = message
        """What happened, to which thing, and what to do."""
        self.leader_id = leader_id
        """The node that can execute the request; -1 if it is unknown."""
        self.leader_endpoint = leader_endpoint
        """The address (host:port) of that node; empty if it is unknown."""
        self.leader_epoch = leader_epoch
        """The leader epoch of the partition for which the hint is valid; -1 if it is unknown."""
        self.not_sent = not_sent
        """True if there was no connection, so the request did not leave this process."""

    def __reduce__(self) -> tuple[Any, ...]:
        # multiprocessing.Pool waits for ever if it cannot unpickle the exception of a worker.
        return _restore, (type(self), self.args), self.__dict__

    @property
    def retriable(self) -> bool:
        """True if the same request may succeed later or at another node."""
        return self.code in _RETRIABLE

    @property
    def no_effect(self) -> bool:
        """True if the request has certainly changed nothing. Otherwise the outcome is unknown."""
        return self.not_sent or self.code in _NO_EFFECT


def _restore(kind: type[ConclaveError], arguments: tuple[Any, ...]) -> ConclaveError:
    return kind.__new__(kind, *arguments)


class AccessError(ConclaveError):
    """The cluster has refused the login or a request. The client stays usable, and works again when
    the credentials or the ACLs have been corrected."""


class AuthenticationError(AccessError):
    """The client has no login, or its certificate, password or token is not accepted."""


class AuthorizationError(AccessError):
    """The user lacks a permission for a topic, a group, a transactional id or the cluster."""


_CLASSES: dict[ErrorCode, type[ConclaveError]] = {
    ErrorCode.AUTHENTICATION_FAILED: AuthenticationError,
    ErrorCode.TOPIC_AUTHORIZATION_FAILED: AuthorizationError,
    ErrorCode.GROUP_AUTHORIZATION_FAILED: AuthorizationError,
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED: AuthorizationError,
    ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED: AuthorizationError,
}


class UnreadableRecordsError(ConclaveError):
    """Records are in the log, but their batch is malformed, so no consumer can read them. To skip
    the records, seek to `to_offset`."""

    def __init__(self, cause: ConclaveError, topic: str, partition: int, from_offset: int,
                 to_offset: int) -> None:
        super().__init__(cause.code, f"{topic}-{partition}: {cause.message}")
        self.topic = topic
        self.partition = partition
        self.from_offset = from_offset
        self.to_offset = to_offset
        """The offset after the unreadable records."""

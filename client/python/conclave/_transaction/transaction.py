"""The state of one transaction."""

from __future__ import annotations

import enum
from dataclasses import dataclass

from conclave.errors import ConclaveError, ErrorCode


class State(enum.Enum):
    OPEN = 1
    PREPARING = 2
    """commit() waits for the results of the records and the offsets."""
    UNKNOWN = 3
    """The producer has asked the coordinator to commit, and has no definite answer."""
    COMMITTED = 4
    ABORTED = 5
    """The transaction will never commit, even if the coordinator has not aborted it yet."""


def not_open() -> ConclaveError:
    return ConclaveError(ErrorCode.INVALID_TXN_STATE, "no transaction is open; call begin() first")


def not_committed(why: ConclaveError) -> ConclaveError:
    """Returns an error whose `no_effect` is true, whatever has happened to a single request."""
    # The new error lacks `not_sent`, so its code alone must show that nothing was changed.
    is_definite = ConclaveError(why.code, "").no_effect
    return ConclaveError(why.code if is_definite else ErrorCode.TRANSACTION_ABORTABLE,
                         f"the transaction was not committed: {why.message}")


@dataclass(eq=False)
class Transaction:
    """Only the producer's thread changes a transaction. Any thread may call refusal()."""
    state: State = State.OPEN
    failure: ConclaveError | None = None
    """The first reason why the transaction cannot commit."""
    is_empty: bool = True
    """True if the transaction has no records and no offsets, so its end needs no request."""
    may_have_committed: bool = False
    """True if the outcome of a request to commit is unknown."""

    def refusal(self) -> ConclaveError | None:
        """Returns the error for a new record; None if the transaction accepts records."""
        if self.state is not State.OPEN:
            return not_open()
        return None if self.failure is None else not_committed(self.failure)

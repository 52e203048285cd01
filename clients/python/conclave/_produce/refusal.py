"""Finds the records for which a broker has refused a batch.

A broker refuses a whole batch, and the message of its error names the rule that a record breaks
(common/record/batch_check.cc). The producer applies this rule to all records of the batch, so one
more request stores the good ones. If it does not know the message, it sends halves of the batch."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Callable

from conclave._produce.batch import Batch, size_alone
from conclave._produce.pending_record import PendingRecord
from conclave.errors import ConclaveError, ErrorCode

MAY_CONCERN_ONE_RECORD = frozenset((ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_TIMESTAMP,
                                    ErrorCode.INVALID_RECORD))

_NO_KEY = re.compile(r"is compacted, but .* has no key")
_TIME = re.compile(r"timestamp (\d+) is (\d+) ms (ahead of|behind) the broker's clock; "
                   r"(\S+) is (\d+)")
_SIZE = re.compile(r"max\.message\.bytes is (\d+)")


@dataclass
class Remainder:
    """What becomes of a refused batch."""
    batches: list[Batch]
    """The records to send again, in their order."""
    refused: list[PendingRecord] = field(default_factory=list)
    error: ConclaveError | None = None
    """The error of the refused records."""


def sort_out(batch: Batch, error: ConclaveError, compressed: bool) -> Remainder:
    """Separates the records of a batch that has several records and is certainly not stored. Each
    resulting batch has fewer records than `batch`."""
    rule = _rule(batch.records[0].topic, error, compressed)
    if rule is not None:
        breaks, why = rule
        refused = list(filter(breaks, batch.records))
        if refused:
            good = (record for record in batch.records if not breaks(record))
            return Remainder(batch.repack(good, batch.size), refused,
                             ConclaveError(error.code, why))
    size = _SIZE.search(error.message)
    # The records differ in how well they compress, so the parts stay a tenth below the limit.
    share = min(int(size[1]) / batch.encoded_size, 1) * 0.9 if size else 0.5
    return Remainder(batch.repack(batch.records, batch.size * share))


def _rule(topic: str, error: ConclaveError,
          compressed: bool) -> tuple[Callable[[PendingRecord], bool], str] | None:
    """Returns a test for records that the broker refuses, and the message for them."""
    if _NO_KEY.search(error.message):
        return (lambda record: record.key is None,
                f'topic "{topic}" is compacted, but the record has no key. Give every record a '
                "key, or use a topic with cleanup.policy=delete")
    if found := _TIME.search(error.message):
        timestamp, distance, side, setting, limit = found.groups()
        why = (f"the record's timestamp is too far {side} the broker's clock; {setting} is "
               f"{limit}. Check the clocks, and that the timestamps are in milliseconds")
        excess = int(distance) - int(limit)
        if side == "behind":
            return lambda record: 0 <= record.timestamp < int(timestamp) + excess, why
        return lambda record: record.timestamp > int(timestamp) - excess, why
    if (found := _SIZE.search(error.message)) and not compressed:
        largest = int(found[1])
        return (lambda record: size_alone(record) > largest,
                f"the record is too large; max.message.bytes is {largest}; send smaller records, "
                f"or raise the limit ('conclave topic alter {topic} --set max.message.bytes=N')")
    return None

"""Separates the good records of a batch that a broker has refused."""

from __future__ import annotations

from typing import Any

from conclave._base.channels import error_from_message
from conclave._produce.batch import Batch, Remainder
from conclave.errors import ErrorCode

MAY_CONCERN_ONE_RECORD = frozenset((ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_TIMESTAMP,
                                    ErrorCode.INVALID_RECORD))


def sort_out(batch: Batch, refused_records: Any) -> Remainder:
    """Removes the records that the broker has named in RefusedRecords messages (KIP-467), so one
    more request stores the good ones. If it has named none, the batch as a whole is too large, or
    too large to be inspected, and is cut in half.

    The batch must have several records. Each resulting batch has fewer records."""
    good = dict(enumerate(batch.records))
    refused = [([good.pop(index) for index in named.indexes if index in good],
                error_from_message(named.error)) for named in refused_records]
    records = list(good.values())
    middle = len(records) // 2 if len(records) == len(batch.records) else 0
    return Remainder([batch.with_records(part) for part in (records[:middle], records[middle:])
                      if part], refused)

"""Checks what the workers of a share group have got, and what has become of each record."""

import collections

# `record` is a Record of the ledger. The handler has run from `begin` to `end`. `error` is empty if
# the broker has confirmed the outcome. Only Kafka's clients have `answered`, a time after that answer.
Attempt = collections.namedtuple("Attempt", "record count outcome begin end error answered", defaults=[None])
Letter = collections.namedtuple("Letter", "record count")


def job_violations(records, starts, attempts, letters, limit):
    """Yields pairs of a kind and a text. `records` are the committed records of the topic. The group
    has finished those below `starts`, by partition. `limit` is its delivery limit."""
    histories = {record: ([], []) for record in records}
    for index, events in enumerate((sorted(attempts, key=lambda it: it.begin), letters)):
        for event in events:
            if event.record in histories:
                histories[event.record][index].append(event)
            else:
                yield "invented record", f"the topic has no committed record for {event}."
    for record, (tried, dead) in histories.items():
        is_finished = record.offset < starts[record.partition]
        tried = [it._replace(error="late") if _may_be_ignored(it, tried, dead, limit) else it for it in tried]
        for kind, text in (*_check_attempts(tried, limit), *_check_end(tried, dead, is_finished, limit)):
            yield kind, (f"offset {record.offset} of partition {record.partition} {text}; "
                         f"its attempts were {[it[1:] for it in tried]}.")


def _may_be_ignored(attempt, tried, dead, limit):
    """On Kafka's protocol, the acknowledgement of a finished record succeeds and has no effect. Returns
    true if the record may have been finished between this delivery and its acknowledgement."""
    if attempt.error or attempt.answered is None:
        return False
    return any(it.count >= limit for it in dead) or any(
        it is not attempt and it.outcome != "release" and it.count >= attempt.count and it.end < attempt.answered
        for it in tried)


def _check_attempts(tried, limit):
    if any(not 1 <= it.count <= limit for it in tried):
        yield "wrong delivery", "has an impossible delivery count"
    # Any other delivery may have been in the network until after the end of its lock.
    confirmed = [it for it in tried if not it.error]
    for earlier, later in zip(confirmed, confirmed[1:]):
        if earlier.outcome != "release":
            yield "wrong delivery", f"was delivered after a confirmed {earlier.outcome}"
        elif later.begin < earlier.end:
            yield "wrong delivery", "was locked by two workers at the same time"
        elif later.count <= earlier.count:
            yield "wrong delivery", "has a delivery count that did not rise after a confirmed release"


def _check_end(tried, dead, is_finished, limit):
    outcomes = {it.outcome for it in tried}
    if dead and any(it.outcome == "accept" and not it.error for it in tried):
        yield "wrong dead letter", "has a dead letter despite a confirmed accept"
    elif "reject" not in outcomes and any(it.count < limit for it in dead):
        yield "wrong dead letter", "has a dead letter before the delivery limit"
    must_be_dead = "accept" not in outcomes or any(
        not it.error and (it.outcome == "reject" or (it.outcome, it.count) == ("release", limit)) for it in tried)
    if is_finished and must_be_dead and not dead:
        yield "skipped record", "is finished, but is neither accepted nor a dead letter"

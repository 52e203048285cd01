"""Changes the partitions of a group member."""

from __future__ import annotations

import asyncio
import time
from dataclasses import dataclass
from typing import Any, Callable

from conclave._base import messages
from conclave._base.backoff import Backoff
from conclave._base.channels import error_from_message
from conclave._base.event_loop import EventLoopThread
from conclave._group.commits import Committer, HeldPartition
from conclave._group.coordinator import GroupCaller
from conclave._group.membership import GroupPartitions, Membership, topics_of
from conclave._group.offsets import FETCH_OFFSETS
from conclave._read.reader import Reader
from conclave.errors import AccessError, ConclaveError, ErrorCode
from conclave.records import GroupEvent, TopicPartition

_FETCH_OFFSETS_TIMEOUT = 30.0


@dataclass(frozen=True)
class RebalanceOptions:
    auto_commit: bool
    commit_timeout: float
    rebalance_timeout: float


class Rebalancer:
    """Revokes and starts partitions until the member owns its target assignment. Belongs to the
    thread of the client's loop."""

    def __init__(self, options: RebalanceOptions, reader: Reader, committer: Committer,
                 membership: Membership, caller: GroupCaller, loop: EventLoopThread[Any],
                 report: Callable[[GroupEvent], None]) -> None:
        self._options = options
        self._reader = reader
        self._committer = committer
        self._membership = membership
        self._caller = caller
        self._loop = loop
        self._report = report
        self._active = True
        self._target: GroupPartitions = {}
        self._reason = ""
        # Partitions whose committed offsets the member has requested, with the id of their topic
        # and the number of the request.
        self._starting: dict[TopicPartition, tuple[bytes, int]] = {}
        self._last_request = 0
        # The partitions before rewind(). The reset policy must not choose later positions for them.
        self._rewound: dict[TopicPartition, HeldPartition] = {}
        self._start_pause = Backoff(0.05, 1.0)
        self._revoking = False
        self._revoke_by: float | None = None

    def set_target(self, partitions: GroupPartitions, reason: str) -> None:
        """Handles a new target assignment."""
        self._target = partitions
        self._reason = reason
        self.reconcile()
        # The coordinator needs this report as a confirmation, even if nothing has changed.
        self._membership.report_owned(self._owned())

    def drop(self) -> None:
        """Forgets all partitions, because the member has lost them."""
        self._starting = {}
        self._target = {}
        self._revoking = False
        self._revoke_by = None
        self._reader.assign({})

    def rewind(self) -> None:
        """Gives up the revoked partitions at once. Starts the others again, at the committed
        offsets of the group."""
        if not self._active:
            return
        self._reader.assign({})
        before = dict(self._committer.held)
        self._committer.held.clear()
        self._rewound.update(before)
        self._revoking = False
        self._revoke_by = None
        if revoked := tuple(name for name, held in before.items() if held.revoked):
            self._membership.report_owned(self._owned())
            self._report(GroupEvent("revoked", revoked, self._reason))
        self.reconcile()

    def close(self) -> None:
        """Changes no partitions from now on."""
        self._active = False

    def is_overdue(self) -> bool:
        """Returns true if partitions must be revoked now, although the program has not consumed all
        of their records."""
        return self._revoke_by is not None and time.monotonic() >= self._revoke_by

    def reconcile(self) -> None:
        """Takes the next steps from the owned partitions to the target assignment. Call this after
        records have been consumed, too."""
        if not self._active:
            return
        stops = False
        for name, held in self._committer.held.items():
            if not held.revoked and self._target.get(name) != held.id:
                self._reader.withdraw()
                held.last = self._reader.position(name)
                partition = self._reader.find(name)
                held.epoch = partition.epoch if partition is not None else -1
                held.revoked = stops = True
        if stops:
            self._assign_reader()
            if self._revoke_by is None:
                timeout = self._options.rebalance_timeout
                self._revoke_by = time.monotonic() + timeout / 2
        self._revoke_partitions()
        self._start_partitions()

    def _revoke_partitions(self) -> None:
        """Revokes partitions when all returned records count as consumed, or when half of the
        rebalance timeout has passed."""
        revoked = {name: held for name, held in self._committer.held.items() if held.revoked}
        if self._revoking:
            return
        if not revoked:
            self._revoke_by = None
            return
        outstanding = any(held.outstanding for held in revoked.values())
        if outstanding and self._revoke_by is not None and time.monotonic() < self._revoke_by:
            return
        self._revoking = True
        self._loop.spawn(self._revoke(revoked))

    async def _revoke(self, revoked: dict[TopicPartition, HeldPartition]) -> None:
        error: ConclaveError | None = None
        if self._options.auto_commit:
            timeout = self._options.rebalance_timeout / 3
            try:
                await self._committer.commit(self._membership,
                                             min(self._options.commit_timeout, timeout),
                                             consumed=True)
            except ConclaveError as failure:
                error = failure
        else:
            async with self._committer.lock:
                pass  # A commit of the program that is already running must finish first.
        if any(self._committer.held.get(name) is not held for name, held in revoked.items()):
            return  # The member has lost its partitions meanwhile.
        self._revoking = False
        for name in revoked:
            self._committer.release(name)
        self._revoke_by = None
        self._membership.report_owned(self._owned())
        self._report(GroupEvent("revoked", tuple(revoked), self._reason, error))
        self.reconcile()

    def _start_partitions(self) -> None:
        """Requests the committed offsets of new partitions."""
        self._starting = {name: start for name, start in self._starting.items()
                          if self._target.get(name) == start[0]}
        new = {name: topic_id for name, topic_id in self._target.items()
               if name not in self._committer.held and name not in self._starting}
        if not new:
            return
        self._last_request += 1
        for name, topic_id in new.items():
            self._starting[name] = (topic_id, self._last_request)
        self._loop.spawn(self._fetch_offsets(new, self._last_request))

    async def _fetch_offsets(self, new: GroupPartitions, number: int) -> None:
        error: ConclaveError | None = None
        request = messages.FetchOffsetsRequest(group=self._caller.group, topics=topics_of(new),
                                               require_stable=True)
        try:
            response = await self._caller.call(FETCH_OFFSETS, request, _FETCH_OFFSETS_TIMEOUT)
            error = self._take_partitions(response, number)
        except ConclaveError as failure:
            error = failure
        missing = tuple(name for name, start in self._starting.items() if start[1] == number)
        if not missing or not self._active:
            return
        # Does not apply the reset policy: the group may have a committed offset that the member
        # could not fetch.
        error = error or ConclaveError(
            ErrorCode.UNKNOWN_SERVER_ERROR,
            "the coordinator's answer lacks the committed offsets of these partitions")
        pause = self._start_pause.next()
        # The previous owner's transaction usually ends within milliseconds, while the pauses are
        # short.
        if error.code is not ErrorCode.UNSTABLE_OFFSET_COMMIT or pause >= 0.5:
            self._report(GroupEvent("trouble", missing, error=error))
        if isinstance(error, AccessError):
            self._reader.report_denial(missing[0].topic, error)
        await asyncio.sleep(pause)
        self._starting = {name: start for name, start in self._starting.items()
                          if start[1] != number}
        self.reconcile()

    def _take_partitions(self, response: Any, number: int) -> ConclaveError | None:
        """Starts the partitions for which the response has a result. Returns the last error of the
        others."""
        error: ConclaveError | None = None
        taken: list[TopicPartition] = []
        for answer in response.offsets if self._active else ():
            name = TopicPartition(answer.topic, answer.partition)
            if self._starting.get(name) != (answer.topic_id, number):
                continue
            if answer.error.code != ErrorCode.NONE:
                error = error_from_message(answer.error)
                continue
            held = self._committer.held[name] = HeldPartition(answer.topic_id)
            if answer.HasField("offset"):
                held.start = held.committed = held.consumed = answer.offset
                held.epoch = answer.leader_epoch if answer.HasField("leader_epoch") else -1
            self._keep_chosen_position(name, held)
            del self._starting[name]
            taken.append(name)
        if taken:
            self._start_pause.reset()
            self._assign_reader()
            self._membership.report_owned(self._owned())
            self._report(GroupEvent("assigned", tuple(taken), self._reason))
        return error

    def _keep_chosen_position(self, name: TopicPartition, held: HeldPartition) -> None:
        rewound = self._rewound.pop(name, None)
        if rewound is not None and rewound.id == held.id and held.committed is None:
            held.start = held.chosen = rewound.chosen

    def _assign_reader(self) -> None:
        self._reader.assign({name: (held.start, held.epoch)
                            for name, held in self._committer.held.items() if not held.revoked})

    def _owned(self) -> GroupPartitions:
        """Returns all partitions that the member owns, also those that it must revoke."""
        return {name: held.id for name, held in self._committer.held.items()}

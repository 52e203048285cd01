"""Keeps a member in its share group."""

from __future__ import annotations

import uuid
from typing import Any, Callable

from conclave._base import messages
from conclave._base.log import log
from conclave._base.signal import Signal
from conclave._group.coordinator import GroupCaller
from conclave.errors import ConclaveError, ErrorCode

_HEARTBEAT = messages.method("ShareService", "ShareHeartbeat")
# The session of 10 s must have room for a second attempt.
_TIMEOUT = 3.0
_SHORTEST_PAUSE = 0.1
_NO_MEMBER = (ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH,
              ErrorCode.GROUP_ID_NOT_FOUND)
LEAVE_TIMEOUT = 2 * _TIMEOUT + 1


class Membership:
    """Sends heartbeats, and joins again if the coordinator has removed the member. It calls
    `changed` with None after a join or a new assignment, and with the error of each failed
    heartbeat. Belongs to the thread of the client's loop."""

    def __init__(self, caller: GroupCaller, topics: list[str],
                 changed: Callable[[ConclaveError | None], None]) -> None:
        self.member_id = str(uuid.uuid4())
        self.has_joined = False
        self._caller = caller
        self._topics = topics
        self._changed = changed
        self._epoch = 0
        self._is_leaving = False
        self._leaving = Signal()

    async def run(self) -> None:
        """Returns when the member has left."""
        while not self._is_leaving:
            pause = await self._heartbeat()
            if not self._is_leaving:
                await self._leaving.wait(max(pause, _SHORTEST_PAUSE))
        try:
            if self.has_joined:
                await self._send(-1)
        except ConclaveError as error:
            if error.code not in _NO_MEMBER:
                log.warning("the worker could not leave its group, which will remove it soon: %s",
                            error)

    def leave(self) -> None:
        self._is_leaving = True
        self._leaving.notify()

    async def _heartbeat(self) -> float:
        """Returns the time until the next one."""
        try:
            response = await self._send(self._epoch)
        except ConclaveError as error:
            if self._epoch and error.code in _NO_MEMBER:
                self._epoch = 0
                return 0
            self._changed(_explain(error))
            return 0 if error.retriable else _TIMEOUT
        self.has_joined = True
        if not self._epoch or response.HasField("assignment"):
            self._changed(None)
        self._epoch = response.member_epoch
        return float(response.heartbeat_interval_ms / 1000)

    async def _send(self, epoch: int) -> Any:
        return await self._caller.call(_HEARTBEAT, messages.ShareHeartbeatRequest(
            group=self._caller.group, member_id=self.member_id, member_epoch=epoch,
            topics=None if epoch else {"names": self._topics}, reads_all_partitions=True), _TIMEOUT)


def _explain(error: ConclaveError) -> ConclaveError:
    if error.code is not ErrorCode.UNSUPPORTED_VERSION:
        return error
    return ConclaveError(error.code, "share groups need the addresses of brokers with Conclave 0.4 "
                                     f"or later, and feature level 5: {error.message}")

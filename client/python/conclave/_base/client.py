"""What all public clients have in common."""

from __future__ import annotations

from types import TracebackType
from typing import Any, NoReturn, Self

from conclave._base.call import Closing
from conclave._base.event_loop import EventLoopThread
from conclave._base.log import log
from conclave.errors import ConclaveError


def raise_or_log(failure: ConclaveError, earlier: BaseException | None) -> None:
    """Handles an error of close() at the end of a `with` statement. An earlier exception is the one
    that the program needs to see."""
    if earlier is None:
        raise failure
    log.warning("%s", failure)


class Client:
    """Closes the client at the end of a `with` statement, or when it is garbage collected."""

    def __init__(self, loop: EventLoopThread[Any], close_timeout: float) -> None:
        self._loop = loop
        self._close_timeout = close_timeout
        loop.close_with(self, close_timeout)

    def _closing(self) -> Closing:
        return Closing(self._loop, self._close_timeout)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        try:
            self._closing().wait()
        except ConclaveError as failure:
            raise_or_log(failure, error)

    def __reduce__(self) -> NoReturn:
        raise TypeError(f"a {type(self).__name__} cannot be copied or sent to another process; "
                        "create one there")

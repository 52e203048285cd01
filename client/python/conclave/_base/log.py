"""The logger of all clients. Without a configuration, Python writes its warnings to stderr."""

import logging
import traceback
from typing import Any


class _SafeLogger(logging.LoggerAdapter):  # type: ignore[type-arg]
    """Keeps an exception in one of the program's logging handlers from ending a client."""

    def log(self, level: int, msg: object, *args: object, **kwargs: Any) -> None:
        try:
            super().log(level, msg, *args, stacklevel=2, **kwargs)
        except Exception:
            traceback.print_exc()


log = _SafeLogger(logging.getLogger("conclave"))

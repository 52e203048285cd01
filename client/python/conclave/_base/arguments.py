"""Checks the arguments of public methods, in the thread of the caller.

Each function returns a plain, private copy of the value, or raises TypeError or ValueError. The
client's thread therefore never sees a value that it cannot handle, or that changes later."""

from __future__ import annotations

import datetime
import inspect
import numbers
import operator
import re
from typing import Any, Callable, Iterable, Mapping, TypeVar

from conclave.records import ResetPolicy, Start, TopicPartition

T = TypeVar("T")

MAX_INT32 = 2**31 - 1
MAX_INT64 = 2**63 - 1
MAX_SECONDS = MAX_INT32 // 1000
"""The longest timeout. Requests contain timeouts as milliseconds in 32 bits."""
PLAUSIBLE_MILLISECONDS = range(10**11, 10**14)
"""The years 1973 to 5138. A present time in seconds or microseconds lies outside of this range."""

_EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.timezone.utc)
_TOPIC = re.compile(r"[A-Za-z0-9._-]{1,249}")
_ADDRESS = re.compile(r"(?:[A-Za-z0-9._-]+|\[[A-Za-z0-9:.%]+\]):([0-9]{1,5})")


def _wrong_type(name: str, expected: str, value: object) -> TypeError:
    return TypeError(f"{name} must be {expected}, not {type(value).__name__}")


def integer(name: str, value: Any, minimum: int, maximum: int = MAX_INT32) -> int:
    if isinstance(value, bool) or not hasattr(value, "__index__"):
        raise _wrong_type(name, "an integer", value)
    number = int(operator.index(value))
    if not minimum <= number <= maximum:
        raise ValueError(f"{name} must be from {minimum} to {maximum}, not {number}")
    return number


def seconds(name: str, value: Any, minimum: float = 0.001, maximum: float = MAX_SECONDS) -> float:
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        raise _wrong_type(name, "a number of seconds", value)
    if not minimum <= value <= maximum:  # type: ignore[operator]  # NaN fails both comparisons.
        raise ValueError(f"{name} must be from {minimum} to {maximum} seconds, not {value}")
    return float(value)


def boolean(name: str, value: Any) -> bool:
    if not isinstance(value, bool):
        raise _wrong_type(name, "True or False", value)
    return value


def choice(name: str, value: Any, choices: Iterable[T]) -> T:
    for allowed in choices:
        # True equals 1, so the types must match, too.
        if isinstance(value, type(allowed)) and not isinstance(value, bool) and value == allowed:
            return allowed
    raise ValueError(f"{name} must be one of {', '.join(map(repr, choices))}, not {value!r}")


def text(name: str, value: Any) -> str:
    if not isinstance(value, str):
        raise _wrong_type(name, "a str", value)
    try:
        return value.encode().decode()
    except UnicodeError as error:
        raise ValueError(f"{name} cannot be encoded as UTF-8: {error}") from None


def data(name: str, value: Any) -> bytes | None:
    if value is None:
        return None
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise _wrong_type(name, "bytes or None", value)
    return bytes(memoryview(value))


def items(name: str, value: Any) -> list[Any]:
    """Returns the items of a list or another iterable. A single str is not a list of names."""
    if isinstance(value, (str, bytes, bytearray, TopicPartition)):
        raise _wrong_type(name, "a list", value)
    try:
        iterator = iter(value)
    except TypeError:
        raise _wrong_type(name, "a list", value) from None
    return list(iterator)


def callback(name: str, value: T) -> T:
    if value is not None and not callable(value):
        raise _wrong_type(name, "a function or None", value)
    if inspect.iscoroutinefunction(value):
        raise TypeError(f"{name} is a coroutine function; use a plain function, or conclave.aio")
    return value


def bootstrap(value: Any) -> list[str]:
    """Returns the addresses in a list, or in a text in which commas separate them."""
    parts = [value] if isinstance(value, str) else items("bootstrap", value)
    joined = ",".join(text("an address in bootstrap", part) for part in parts)
    addresses = [address.strip() for address in joined.split(",") if address.strip()]
    if not addresses:
        raise ValueError("the client needs the address of at least one broker, as host:port")
    for address in addresses:
        match = _ADDRESS.fullmatch(address)
        if match is None or not 0 < int(match[1]) < 65536:
            raise ValueError(f"bootstrap has the address {address!r}; write it as host:port")
    return addresses


def topic(value: Any) -> str:
    """Applies the rules of common/data/metadata/topic_name.h."""
    name = text("the name of a topic", value)
    if not _TOPIC.fullmatch(name) or name in (".", ".."):
        raise ValueError(f"{name[:60]!r} is not a valid name of a topic; use 1 to 249 ASCII "
                         "letters, digits, '.', '_' and '-'")
    return name


def topics(value: Any) -> list[str]:
    return list(dict.fromkeys(map(topic, items("topics", value))))


def group(value: Any) -> str:
    name = text("group", value)
    if not name:
        raise ValueError("the name of a group must not be empty")
    return name


def transactional_id(value: Any) -> str:
    name = text("transactional_id", value)
    if not 1 <= (size := len(name.encode())) <= 255:
        raise ValueError(f"transactional_id must have 1 to 255 bytes in UTF-8, not {size}")
    return name


def partition(value: Any) -> TopicPartition:
    if not isinstance(value, tuple) or len(value) != 2:
        raise _wrong_type("a partition", "a TopicPartition", value)
    return TopicPartition(topic(value[0]), integer("the number of a partition", value[1], 0))


def topics_and_partitions(value: Any) -> list[str | TopicPartition]:
    return [topic(one) if isinstance(one, str) else partition(one)
            for one in items("partitions", value)]


def _mapping(name: str, value: Any, key: Callable[[Any], Any],
             item: Callable[[Any], Any]) -> dict[Any, Any]:
    if not isinstance(value, Mapping):
        raise _wrong_type(name, "a dict", value)
    return {key(one): item(other) for one, other in value.items()}


def offsets(value: Any) -> dict[TopicPartition, int]:
    return _mapping("offsets", value, partition,
                    lambda offset: integer("an offset", offset, 0, MAX_INT64))


def configs(name: str, value: Any) -> dict[str, str]:
    if value is None:
        return {}
    return _mapping(name, value, lambda key: text(f"a key in {name}", key),
                    lambda setting: text(f"a value in {name}", setting))


def milliseconds(time: datetime.datetime) -> int:
    """Returns the milliseconds since 1970. A time without a zone is a local time."""
    return (time.astimezone(datetime.timezone.utc) - _EPOCH) // datetime.timedelta(milliseconds=1)


def timestamp(value: Any) -> int:
    """Returns the timestamp of a record in milliseconds since 1970, or -1 for none."""
    if isinstance(value, datetime.datetime):
        return integer("timestamp in milliseconds since 1970", milliseconds(value), 0, MAX_INT64)
    if isinstance(value, float):
        raise TypeError("timestamp must be a datetime or an integer of milliseconds since 1970, "
                        "not float; use int(time.time() * 1000)")
    number = integer("timestamp", value, -1, MAX_INT64)
    if number > 0 and number not in PLAUSIBLE_MILLISECONDS:
        raise ValueError(f"timestamp {number} is probably not in milliseconds since 1970, because "
                         "it is before 1973 or after 5138; convert it, or pass a datetime")
    return number


def lookup(value: Any) -> Start:
    """Returns a position that the leader must look up: "earliest", "latest" or a time."""
    if isinstance(value, datetime.datetime):
        if milliseconds(value) not in PLAUSIBLE_MILLISECONDS:
            raise ValueError(f"start is {value}, which is before 1973 or after 5138; check whether "
                             'seconds and milliseconds were confused, or use "earliest"')
        return value
    if not isinstance(value, str):
        raise _wrong_type("start", '"earliest", "latest" or a datetime', value)
    starts: tuple[Start, ...] = ("earliest", "latest")
    return choice("start", value, starts)


def start(value: Any) -> Start:
    if isinstance(value, (str, datetime.datetime)):
        return lookup(value)
    if not hasattr(value, "__index__"):
        raise _wrong_type("start", '"earliest", "latest", an offset or a datetime', value)
    return integer("the offset to start at", value, 0, MAX_INT64)


def reset(value: Any) -> ResetPolicy:
    if not isinstance(value, datetime.timedelta):
        policies: tuple[ResetPolicy, ...] = ("earliest", "latest", "none")
        return choice("reset", value, policies)
    if not datetime.timedelta(0) <= value <= datetime.datetime.now(datetime.timezone.utc) - _EPOCH:
        raise ValueError(f"reset is {value}; an age must not be negative or reach back before 1970")
    return value

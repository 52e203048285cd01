"""Encodes records in Kafka's v2 format."""

from __future__ import annotations

from typing import Any, Mapping

from conclave._base import arguments

_CACHED = 1 << 14


class _Varints(dict[int, bytes]):
    """Encodes signed integers like protobuf's sint64. Small numbers are cached, because a lookup
    costs far less than a function call."""

    def __missing__(self, number: int) -> bytes:
        value = number << 1 if number >= 0 else (-number << 1) - 1
        parts = []
        while value >= 0x80:
            parts.append(value & 0x7F | 0x80)
            value >>= 7
        encoded = bytes((*parts, value))
        if -1 <= number < _CACHED:
            self[number] = encoded
        return encoded


VARINT = _Varints()
"""VARINT[number] is the encoding of a number."""

_NULL = VARINT[-1]


def encode_headers(headers: Any) -> bytes:
    """Checks and encodes headers: pairs of a name and a value, or a dict."""
    pairs = arguments.items("headers", headers.items() if isinstance(headers, Mapping) else headers)
    parts = [VARINT[len(pairs)]]
    for pair in pairs:
        if not isinstance(pair, (tuple, list)) or len(pair) != 2:
            raise TypeError("each header must be a pair of a name (str) and a value (bytes)")
        name = arguments.text("the name of a header", pair[0]).encode()
        value = arguments.data("the value of a header", pair[1])
        parts += VARINT[len(name)], name, _NULL if value is None else VARINT[len(value)] + value
    return b"".join(parts)


NO_HEADERS = encode_headers(())


def encode_content(key: bytes | None, value: bytes | None, headers: bytes) -> bytes:
    """Returns the part of a record that does not depend on its batch."""
    return b"".join((_NULL if key is None else VARINT[len(key)], key or b"",
                     _NULL if value is None else VARINT[len(value)], value or b"", headers))

"""Compresses record batches, in the formats that common/data/record/compression.h describes."""

from __future__ import annotations

import functools
import importlib
import zlib
from dataclasses import dataclass
from typing import Any, Callable

NAMES = ("none", "gzip", "snappy", "lz4", "zstd")
"""The codecs, in the order of their numbers in the attributes of a batch."""

# With this value for `wbits`, zlib writes the header and the trailer of gzip.
_GZIP_FORMAT = 31


@dataclass(frozen=True)
class Codec:
    number: int
    compress: Callable[[bytes], bytes]


NO_COMPRESSION = Codec(0, lambda data: data)


def _library(codec: str, module: str, package: str, debian: str) -> Any:
    try:
        return importlib.import_module(module)
    except ImportError as error:
        raise ImportError(f'compression="{codec}" needs another package; install it with '
                          f"'pip install {package}' or 'apt install {debian}'") from error


def load_codec(name: str) -> Codec:
    """Returns a codec for use in one thread. Raises ImportError if its library is missing."""
    compress: Callable[[bytes], bytes]
    if name == "none":
        return NO_COMPRESSION
    if name == "gzip":
        compress = functools.partial(zlib.compress, wbits=_GZIP_FORMAT)
    elif name == "snappy":
        compress = _library(name, "snappy", "python-snappy", "python3-snappy").compress
    elif name == "lz4":
        # Kafka requires independent blocks (KIP-57).
        compress = functools.partial(_library(name, "lz4.frame", "lz4", "python3-lz4").compress,
                                     block_linked=False, store_size=False)
    else:
        zstandard = _library(name, "zstandard", "zstandard", "python3-zstandard")
        compress = zstandard.ZstdCompressor().compress
    return Codec(NAMES.index(name), compress)

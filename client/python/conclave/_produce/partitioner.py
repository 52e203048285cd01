"""Chooses the partitions of records."""

from __future__ import annotations

import random
import struct
from typing import Sequence

_SEED = 0x9747B28C
_MULTIPLIER = 0x5BD1E995
_MASK = 0xFFFFFFFF


def murmur2(data: bytes) -> int:
    """Returns the 32 bits of MurmurHash2, with the seed that Kafka's clients use. Java shows the
    same bits as a signed integer."""
    value = _SEED ^ len(data)
    whole = len(data) & ~3
    for word in struct.unpack_from(f"<{whole >> 2}I", data):
        word = word * _MULTIPLIER & _MASK
        value = (value * _MULTIPLIER ^ (word ^ word >> 24) * _MULTIPLIER) & _MASK
    if whole < len(data):
        value = (value ^ int.from_bytes(data[whole:], "little")) * _MULTIPLIER & _MASK
    value = (value ^ value >> 13) * _MULTIPLIER & _MASK
    return value ^ value >> 15


def partition_for_key(key: bytes, partitions: int) -> int:
    """Returns the partition for a key, like Kafka's Java client. Partitions without a leader count,
    too."""
    if partitions == 1:
        return 0
    return (murmur2(key) & 0x7FFFFFFF) % partitions


class StickyPartitioner:
    """Distributes records without a key (KIP-794). It uses one partition for about a batch of
    bytes, and then chooses another one at random."""

    def __init__(self) -> None:
        self._current = -1
        self._used = 0

    def choose(self, available: Sequence[int], record_bytes: int, batch_bytes: int) -> int:
        """Returns the partition for a record. `available` has the partitions with a leader, or all
        partitions if none has one."""
        if self._current not in available or self._used >= batch_bytes:
            others = [partition for partition in available if partition != self._current]
            self._current = random.choice(others or available)
            self._used = 0
        self._used += record_bytes
        return self._current

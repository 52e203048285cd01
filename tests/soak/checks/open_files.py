"""Decides which open files of a node could be a leak."""

import collections
import re

# The name of a partition's directory may have the id of the topic after a tilde.
_SEGMENT_FILE = re.compile(r".*/(?P<topic>[^/~]+)(~[^/]+)?-\d+/\d+\.(log|index|timeindex)")


def count_by_kind(paths, topics):
    """Returns a Counter of `paths`, which are the targets of a process's file descriptors. Paths that differ only
    in numbers are of one kind.

    The segment files of `topics` do not count, because their number follows the workloads. Such a file does
    count if it has been deleted, or if it is open more than once."""
    counts = collections.Counter()
    for path, descriptors in collections.Counter(paths).items():
        match = _SEGMENT_FILE.fullmatch(path)
        is_expected = bool(match) and match["topic"] in topics
        counts[re.sub(r"\d+", "N", "/".join(path.split("/")[-2:]))] += descriptors - is_expected
    return +counts

"""Finds processes whose memory, open files or threads keep growing."""

import collections

from checks.open_files import count_by_kind

# Caches fill during the first minutes of a process.
_WARM_UP_S = 300
_MINIMUM_LIFETIME_S = 780
_PARTS = 4
# The growth from each part of a lifetime to the next that counts as a leak. Memory is in MiB.
# gRPC adds a thread now and then after a peak.
_STEPS = {"memory": 3, "files": 10, "threads": 2}


class Growth:
    def __init__(self, journal):
        self._journal = journal
        # For each pair of node and process id, the pairs of time and usage.
        self.samples = collections.defaultdict(list)

    def add(self, node, pid, topics, memory, threads, paths):
        """`topics` are the names of the topics that the workloads use now. `paths` are the node's open files."""
        kinds = count_by_kind(paths, topics)
        usage = {"memory": memory, "threads": threads, "files": kinds.total(), "kinds of files": kinds}
        self.samples[node, pid].append((self._journal.now(), usage))

    def check(self):
        self._journal.count("processes that lived long enough to show growth", 0)
        for (node, _), samples in list(self.samples.items()):
            if samples[-1][0] - samples[0][0] >= _MINIMUM_LIFETIME_S:
                self._journal.count("processes that lived long enough to show growth")
                self._check_process(node, [usage for time, usage in samples
                                           if time >= samples[0][0] + _WARM_UP_S])

    def _check_process(self, node, usages):
        size = len(usages) // _PARTS
        for resource, step in _STEPS.items():
            # Faults and workloads cause peaks, but only a leak raises the lowest values.
            lowest = [min(usages[part * size:][:size], key=lambda it: it[resource]) for part in range(_PARTS)]
            floors = [round(it[resource]) for it in lowest]
            text = f"The lowest use of {resource} in each quarter of the lifetime of {node} was {floors}."
            if resource == "files" and (added := lowest[-1]["kinds of files"] - lowest[0]["kinds of files"]):
                text += f" The last quarter had more of these files than the first one: {dict(added.most_common(5))}."
            self._journal.note(text)
            if all(later - earlier >= step for earlier, later in zip(floors, floors[1:])):
                self._journal.fail("growth", text)

"""Finds the parts of a soak that have not run, because they must not count as passed."""

# A soak of this length has time for every fault, and for a trend of its memory.
FULL_SOAK_S = 1200
_EFFECTS = {"compaction": "records that compaction has removed", "retention": "records that retention has removed"}


def check_completeness(journal, seconds, workloads, faults):
    counts = ["times that a new client has confirmed 'healthy'",
              *(f"episodes of the workload '{name}'" for name in workloads)]
    missing = []
    if seconds >= FULL_SOAK_S:
        counts += ["processes that lived long enough to show growth",
                   *(effect for name, effect in _EFFECTS.items() if name in workloads)]
        missing = [f"faults of the kind '{kind}'" for kind in set(faults) - {it.kind for it in journal.faults}]
    for what in missing + [it for it in counts if not journal.counts[it]]:
        journal.fail("incomplete", f"There were no {what}.")

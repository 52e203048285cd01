"""Kills or pauses the store with the bucket. A directory disappears instead."""

WEIGHT = 2


def inject(fault):
    with fault.active("The store with the bucket fails."):
        if fault.soak.has_bucket.is_set():
            with fault.cluster.store.failing(fault.random):
                fault.hold(at_least=5)

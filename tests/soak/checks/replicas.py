"""Compares the files of all in-sync replicas."""

import hashlib


def _digest(broker, log):
    """Replicas start their segments at different offsets, but they store the same bytes."""
    stored = b"".join(file.read_bytes() for file in sorted(broker.directory.glob(f"disk*/{log}/*.log")))
    return hashlib.sha256(stored).hexdigest()[:8] if stored else f"{broker} has no records"


def await_equal_replicas(soak, topic):
    """The topic must keep all records, and have no producers. The balancer may still move it."""
    def are_equal():
        partitions = soak.ask("topic", "describe", topic)["topics"][0]["partitions"]
        for index, partition in enumerate(partitions):
            try:
                digests = {broker.name: _digest(broker, f"{topic}-{index}")
                           for broker in soak.cluster.brokers if broker.id in partition["isr"]}
            except FileNotFoundError:
                return False
            if len(digests) < 3 or len(set(digests.values())) > 1:
                soak.journal.note(f"The replicas of {topic}-{index} have the digests {digests}.")
                return False
        return True

    soak.progress.until(are_equal, f"all replicas of {topic} have the same bytes", interval=2)

"""Destroys the cluster, restores it from its bucket, and compares the records and the committed offsets."""

import json

from applications.topic import parse_records
from machines.system import run


def _contents(command, topic):
    """The backup of a compacted topic may have more old values and tombstones than its log."""
    records = parse_records(command("consume", topic.name, "--from-beginning", "--exit-at-end", "--format", "json"))
    if topic.is_compacted:
        records = [it for it in {it.key: it for it in records}.values() if it.value is not None]
    offsets = [(name, it["partition"], it["committed"])
               for name in topic.groups
               for group in json.loads(command("group", "describe", name, "--output", "json"))["groups"]
               for it in group["offsets"] if it["topic"] == topic.name]
    return set(records), set(offsets)


def check_restore(soak):
    cluster, journal = soak.cluster, soak.journal
    # An open transaction would keep all later records out of the bucket.
    soak.progress.until(lambda: not soak.ask("transaction", "list")["transactions"], "all transactions have ended", interval=2)
    before = {topic: _contents(soak.repeat, topic) for topic in soak.kept_topics}
    soak.repeat("bucket", "flush")
    soak.repeat("bucket", "verify")
    journal.note("All machines are lost, and a new cluster is restored from the bucket.", show=True)
    for node in cluster.nodes():
        node.kill()
    conclave = soak.programs / "conclave"
    begin = journal.now()
    started = json.loads(run(conclave, "cluster", "start", "--dir", soak.directory / "restored", "--bucket", cluster.store.url,
                             "--restore", "--yes", "--output", "json", timeout=300))
    journal.note(f"The restore has taken {journal.now() - begin:.0f} s.", show=True)
    for topic, expected in before.items():
        found = _contents(lambda *words: run(conclave, "--bootstrap", started["bootstrap"], *words), topic)
        for kind, old, new in zip(("lost record", "lost offset"), expected, found):
            if old != new:
                topic.fail(kind, f"the restored cluster lacks {list(old - new)[:3]}, and also has {list(new - old)[:3]}.")
        journal.count("records that were compared after the restore", len(expected[0]))

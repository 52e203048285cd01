"""Measures what TLS, logins and ACLs cost with Conclave's own client, and how well quotas hold."""

import contextlib

from cluster import started
from comparison import systems
from context import MIB, RECORD, in_turns
from processes import cpu_seconds

QUOTA = 2_000_000


def _measure_cluster(cluster, mib):
    cluster.create("t")
    pids = cluster.pids("broker").values()
    before = sum(map(cpu_seconds, pids))
    wrote = cluster.burst("produce", mib, 3, "produce", "--topic", "t", "--acks", "all", "--no-verify")
    cpu = sum(map(cpu_seconds, pids)) - before
    read = cluster.bench("consume", "consume", "--topic", "t", "--bytes", mib * MIB, "--record-size", RECORD,
                         "--no-verify")
    return {"produce, MB/s": wrote["mb_per_second"], "consume, MB/s": read["mb_per_second"],
            "CPU of the brokers, s for a produced GB": cpu / (mib * MIB / 1e9),
            "acknowledgement p50 at 1,000 records a second, ms": cluster.acks("t", 1000, 3000, "--warm-up", 300)[0]}


def tls(context):
    for secure in in_turns((False, True), context.round):
        with started(context, secure=secure) as cluster:
            context.add_all(_measure_cluster(cluster, context.amount(512, 64)), "TLS: " if secure else "plain text: ")


def quotas(context):
    """Measures the rates of one client at a time, as shares of its quota."""
    seconds = context.amount(20, 4)
    records = QUOTA * seconds // RECORD
    with contextlib.ExitStack() as stack:
        cluster = systems.start_conclave(context, stack, secure=True)
        cluster.create("quota", partitions=1)
        cluster.must("quota", "set", "--user", "admin", "--produce", QUOTA, "--fetch", QUOTA)
        amount = ["--topic", "quota", "--bytes", records * RECORD, "--record-size", RECORD, "--no-verify"]
        rates = {f"gRPC, {what}": cluster.bench("quota", what, *amount)["mb_per_second"]
                 for what in ("produce", "consume")}
        for what, options in (("produce", ["-duration", f"{seconds}s"]),
                              ("consume", ["-reread", records, "-duration", "1s"])):
            rates[f"Kafka's protocol, {what}"] = systems.measure_load(
                systems.of_conclave(cluster), ["-partitions", 1, "-batch", 524288, *options])["mb_s"]
    context.add_all({f"{name}, % of the quota": 100 * rate * 1e6 / QUOTA for name, rate in rates.items()})

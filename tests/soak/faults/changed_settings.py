"""Changes settings of the cluster and of a broker, and unsets them later. No client may notice it."""

import re


def inject(fault):
    soak, random = fault.soak, fault.random
    # Versions before 0.3.0 lack the command.
    if not re.search(r"(?m)^ +config ", fault.cluster.must("--help")):
        return
    broker = fault.take("broker")
    # All clients must be able to read the converted batches, and KafkaJS knows only gzip.
    of_cluster = {"compression.type": random.choice(["uncompressed", "gzip"]),
                  "log.segment.bytes": "64KiB", "log.retention.ms": "30d", "broker.session.timeout.ms": "8s"}
    of_broker = {"replica.lag.time.max.ms": "5s", "kafka.buffer.bytes": "64MiB", "log.level": "debug",
                 "replica.copy.min.bytes.per.second": "256KiB"}
    targets = [([], of_cluster), (["--broker", broker.id], of_broker)]
    with fault.planned(f"Settings of the cluster and of {broker} change: {of_cluster | of_broker}."):
        for options, settings in targets:
            soak.repeat("config", "set", *options, *(f"{key}={value}" for key, value in settings.items()))
        fault.hold()
        for options, settings in targets:
            soak.repeat("config", "unset", *options, "--allow-deletion", *settings)

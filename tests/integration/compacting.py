"""Helpers for tests and measurements of compaction on real clusters."""

import glob
import json
import os
import subprocess

from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE

CODECS = ("none", "gzip", "snappy", "lz4", "zstd")


def check_logs_often(cluster, brokers):
    """Restarts the brokers so that they look for logs to compact ten times a second."""
    for number in range(1, brokers + 1):
        name = f"broker-{number}"
        cluster.kill(name, "TERM")
        with open(os.path.join(cluster.dir, name, "conclave.toml"), "a", encoding="utf-8") as file:
            file.write('\n"log.cleaner.backoff.ms" = 100\n')
        cluster.restart(name)
    cluster.wait_until_active(brokers)


def create_compacted(cluster, topic, *settings):
    """Creates a topic with one partition whose records are all compacted within a moment."""
    settings = ("cleanup.policy=compact", "max.compaction.lag.ms=200", *settings)
    cluster.must("topic", "create", topic, "--partitions", 1,
                 *(word for setting in settings for word in ("--config", setting)))


def produce(cluster, topic, records, codec="none"):
    """Sends pairs of key and value. The value None is a tombstone."""
    lines = "".join(json.dumps({"key": key, "value": value}) + "\n" for key, value in records)
    subprocess.run([CONCLAVE, "--bootstrap", cluster.bootstrap, "produce", topic, "--format", "json",
                    "--compression", codec], input=lines, text=True, check=True,
                   stdout=subprocess.DEVNULL, timeout=COMMAND_TIMEOUT_S)


def consume(cluster, topic, *options):
    """Returns the offset, the key and the value of all records."""
    text = cluster.must("consume", topic, "--from-beginning", "--exit-at-end", "--format", "json",
                        *options)
    return [(r["offset"], r["key"], r["value"]) for r in map(json.loads, text.splitlines())]


def log_directory(cluster, broker, topic):
    """Returns the directory of the topic's first partition."""
    return glob.glob(os.path.join(cluster.dir, broker, "**", f"{topic}-0"), recursive=True)[0]

"""Measures a cluster with Kafka's own ProducerPerformance and ConsumerPerformance."""

import os
import random
import re
import statistics
import string

import kafka
from context import MIB, RECORD
from processes import ProgramFailed, cpu_seconds

BATCHES = {"batches of 512 KiB": ["batch.size=524288", "linger.ms=5"], "default batches": []}


def print_table(figures):
    """`figures` has the values of each figure for "Conclave" and for "Kafka"."""
    print("| median (lowest to highest) | Conclave | Kafka | ratio |\n| --- | --- | --- | --- |")
    for name, values in figures.items():
        cells = [f"{statistics.median(v):.2f} ({min(v):.2f} to {max(v):.2f})"
                 for v in (values["Conclave"], values["Kafka"])]
        ratio = statistics.median(values["Conclave"]) / statistics.median(values["Kafka"])
        print(f"| {name} | {' | '.join(cells)} | {ratio:.2f} |")


class System:
    """A running cluster of Kafka or Conclave, as Kafka's tools see it."""

    def __init__(self, name, context, tools, bootstrap, broker_pids, properties=None):
        """`properties` is the path of a file with the security settings of the tools."""
        self.name = name
        self._context = context
        self._tools = tools
        self._bootstrap = bootstrap
        self._pids = broker_pids
        self._login = ["--command-config", properties] if properties else []

    def measure(self, topic, batches, mib):
        """Fills a new topic, reads it, and deletes it. Returns the figures by name."""
        records = mib * MIB // RECORD
        warm_up = records // 2
        gigabytes = (warm_up + records) * RECORD / 1e9
        kafka.create_topic(self._tools, self._bootstrap, topic, *self._login)
        self._context.settle(5 * mib + 256)
        start = self._cpu_seconds()
        per_second = self.produce(topic, batches, warm_up, records)
        produced = self._cpu_seconds()
        consume_mb = self.consume(topic, warm_up + records)
        consumed = self._cpu_seconds()
        self._tools.run("topics", "--bootstrap-server", self._bootstrap, "--delete", "--topic", topic,
                        *self._login)
        return {f"produce, {batches}: MB/s": per_second * RECORD / 1e6,
                f"produce, {batches}: CPU seconds of the brokers per GB": (produced - start) / gigabytes,
                f"consume, {batches}: MB/s": consume_mb,
                f"consume, {batches}: CPU seconds of the brokers per GB": (consumed - produced) / gigabytes}

    def _cpu_seconds(self):
        return sum(map(cpu_seconds, self._pids))

    def produce(self, topic, batches, warm_up, records):
        """Returns records per second, without the first `warm_up` records.

        The values come from a file. Otherwise the tool spends most of its time on random bytes."""
        values = os.path.join(self._context.directory, "values")
        with open(values, "w", encoding="ascii") as file:
            for _ in range(1000):
                print("".join(random.choices(string.ascii_uppercase, k=RECORD)), file=file)
        output = self._tools.run(
            "produce", "--topic", topic, "--num-records", warm_up + records,
            *(["--warmup-records", warm_up] if warm_up else []),
            "--payload-file", values, "--throughput", -1, *self._login, "--producer-props",
            f"bootstrap.servers={self._bootstrap}", "acks=all", *BATCHES[batches])
        # The last line is for the records after the warm-up.
        rates = re.findall(r"records sent, ([\d.]+) records/sec", output)
        if not rates:
            raise ProgramFailed(f"Kafka's tool printed no result for {self.name}: {output[-500:]}")
        return float(rates[-1])

    def consume(self, topic, records):
        """Returns MB/s, without the time for joining the group."""
        output = self._tools.run("consume", "--bootstrap-server", self._bootstrap, "--topic", topic,
                                 "--num-records", records, "--timeout", 60000, *self._login)
        header, values = (re.split(r",\s*", line) for line in output.splitlines()
                          if line.count(",") == 9)
        result = dict(zip(header, values))
        if int(result["data.consumed.in.nMsg"]) != records:
            raise ProgramFailed(f"{self.name} has returned {result['data.consumed.in.nMsg']} records instead of "
                                f"{records}: {output[-500:]}")
        return float(result["fetch.nMsg.sec"]) * RECORD / 1e6

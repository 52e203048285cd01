"""Measures Apache Kafka in KRaft mode with its own tool: three controllers and three brokers,
started from the jars of a release."""

import contextlib
import glob
import itertools
import os
import re
import shutil
import subprocess
import zipfile

from context import MIB, RECORD
from loopback import listens, new_addresses
from peers import NotFound
from processes import ProgramFailed, check_alive, running
from waiting import wait_until

MAINS = {
    "server": ["kafka.Kafka"],
    "storage": ["kafka.tools.StorageTool"],
    "topics": ["org.apache.kafka.tools.TopicCommand", "kafka.admin.TopicCommand"],
    "offsets": ["org.apache.kafka.tools.GetOffsetShell", "kafka.tools.GetOffsetShell"],
    "produce": ["org.apache.kafka.tools.ProducerPerformance"],
    "consume": ["org.apache.kafka.tools.ConsumerPerformance"],
}
CLUSTER_ID = "QmVuY2htYXJrQ2x1c3RlcQ"
# The options of Kafka's own scripts.
JVM = ["-Xmx1g", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
       "-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent"]


def version(directory):
    """Returns the version in the name of the clients' jar, or None."""
    names = [os.path.basename(p) for p in glob.glob(os.path.join(directory, "kafka-clients-*.jar"))]
    return names[0][len("kafka-clients-"):-len(".jar")] if names else None


class Kafka:
    def __init__(self, context):
        if not context.kafka:
            raise NotFound("to measure Kafka, add --kafka with the directory of its jars")
        self._java = shutil.which("java")
        if self._java is None:
            raise NotFound("Kafka needs java, which is not on the path")
        jars = glob.glob(os.path.join(context.kafka, "*.jar"))
        classes = set()
        for jar in jars:
            with zipfile.ZipFile(jar) as archive:
                classes.update(archive.namelist())
        self._mains = {}
        for what, names in MAINS.items():
            found = [n for n in names if n.replace(".", "/") + ".class" in classes]
            if not found:
                raise NotFound(f"none of the {len(jars)} jars in {context.kafka} contains "
                               f"{' or '.join(names)}; choose 'libs' of an unpacked release")
            self._mains[what] = found[0]
        self._classpath = os.path.join(context.kafka, "*")

    def command(self, what, *arguments):
        """`what` is a key of MAINS, or the path of a Java source file that uses Kafka's jars."""
        return [self._java, *JVM, "-cp", self._classpath, self._mains.get(what, what),
                *map(str, arguments)]

    def run(self, what, *arguments):
        command = self.command(what, *arguments)
        result = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, timeout=1800, check=False)
        if result.returncode != 0:
            raise ProgramFailed(f"{self._mains.get(what, what)} exited {result.returncode}: "
                                f"{result.stdout[-2000:]}")
        return result.stdout


def _settings(node, role, address, directory, voters, tls_dir):
    listener = "CONTROLLER" if role == "controller" else "BROKER"
    protocol = "SSL" if tls_dir else "PLAINTEXT"
    lines = [
        f"process.roles={role}", f"node.id={node}", f"log.dirs={directory}/{node}",
        f"listeners={listener}://{address}", f"controller.quorum.voters={voters}",
        "controller.listener.names=CONTROLLER",
        f"listener.security.protocol.map=CONTROLLER:{protocol},BROKER:{protocol}",
        "inter.broker.listener.name=BROKER",
        "offsets.topic.replication.factor=3", "min.insync.replicas=2",
    ]
    if role == "broker":
        lines.append(f"advertised.listeners={listener}://{address}")
    if tls_dir:
        lines += ["ssl.keystore.type=PEM", f"ssl.keystore.location={tls_dir}/keystore.pem",
                  "ssl.truststore.type=PEM", f"ssl.truststore.location={tls_dir}/ca.crt"]
    return "\n".join(lines) + "\n"


@contextlib.contextmanager
def started(context, kafka, certify=None):
    """Yields the addresses of the brokers, and their process ids. With `certify`, all connections
    use TLS. It takes a host, and returns a directory with ca.crt and keystore.pem."""
    addresses = list(itertools.islice(new_addresses(), 6))
    tls_dir = certify and certify(addresses[0].rpartition(":")[0])
    voters = ",".join(f"{i + 1}@{addresses[i]}" for i in range(3))
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(context.scratch("kafka"))
        for i, address in enumerate(addresses):
            config = f"{directory}/{i + 1}.properties"
            with open(config, "w", encoding="ascii") as file:
                file.write(_settings(i + 1, "controller" if i < 3 else "broker", address, directory,
                                     voters, tls_dir))
            kafka.run("storage", "format", "-t", CLUSTER_ID, "-c", config)
        servers = []
        for i in range(6):
            log = f"{directory}/{i + 1}.log"
            server = stack.enter_context(running(
                kafka.command("server", f"{directory}/{i + 1}.properties"), log, cwd=directory))
            servers.append((server, log, address))
        for server, log, address in servers:
            wait_until(lambda it=server, of=log, at=address: check_alive(it, of) or listens(at),
                       f"Kafka listens on {address}", timeout=120)
        yield ",".join(addresses[3:]), [server.pid for server, _, _ in servers[3:]]


def create_topic(kafka, bootstrap, topic, *options, partitions=6):
    def create():
        try:
            return kafka.run("topics", "--bootstrap-server", bootstrap, "--create", "--topic",
                             topic, "--partitions", partitions, "--replication-factor", 3, *options)
        except ProgramFailed as failure:
            # Some brokers have not registered yet.
            if "INVALID_REPLICATION_FACTOR" in str(failure) or "larger than" in str(failure):
                return None
            raise
    wait_until(create, f"Kafka creates topic {topic}", timeout=120)


def produce(context, kafka, bootstrap, topic, what, records, throughput, *properties):
    output = kafka.run("produce", "--topic", topic, "--num-records", records, "--record-size",
                       RECORD, "--throughput", throughput, "--producer-props",
                       f"bootstrap.servers={bootstrap}", "acks=all", *properties)
    context.keep(f"kafka {topic}, {what}", output)
    last = re.findall(r"([\d.,]+) records/sec .*? (\d+) ms 50th", output)
    if not last:
        raise ProgramFailed(f"Kafka's tool printed no result: {output[-500:]}")
    return float(last[-1][0].replace(",", ".")), int(last[-1][1])


def check_count(kafka, bootstrap, topic, expected):
    # One line per partition with its log end offset, such as burst:0:12345.
    lines = re.findall(rf"^{topic}:\d+:(\d+)$", kafka.run(
        "offsets", "--bootstrap-server", bootstrap, "--topic", topic), re.MULTILINE)
    stored = sum(map(int, lines))
    if stored != expected:
        raise ProgramFailed(f"Kafka has stored {stored} records in topic {topic}, but {expected} "
                            "were sent")


def measure(context):
    kafka = Kafka(context)
    with started(context, kafka) as (bootstrap, _):
        # Measures the latency before any burst, as for the other logs. The first run of each kind
        # only warms up, because Java compiles the code while it runs.
        create_topic(kafka, bootstrap, "paced")
        # The tool includes its own start in the result, so the run must be long enough.
        paced = context.amount(30000, 5000)
        for what, records in (("warm-up", paced // 3), ("measured", paced)):
            _, p50_ms = produce(context, kafka, bootstrap, "paced", what, records, 1000,
                                 "linger.ms=0")
        # The tool prints whole milliseconds.
        context.add("kafka.ack_1000_p50_us", max(p50_ms, 0.5) * 1000)
        check_count(kafka, bootstrap, "paced", paced // 3 + paced)
        create_topic(kafka, bootstrap, "burst")
        burst = context.amount(512, 64) * MIB // RECORD
        for what in ("warm-up", "measured"):
            context.settle(3 * burst * RECORD // MIB + 256)
            per_second, _ = produce(context, kafka, bootstrap, "burst", what, burst, -1,
                                     "batch.size=524288", "linger.ms=5",
                                     "max.request.size=1048576")
        context.add("kafka.produce_rf3_mb", per_second * RECORD / 1e6)
        check_count(kafka, bootstrap, "burst", 2 * burst)

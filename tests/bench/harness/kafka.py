"""Runs Apache Kafka with one controller and three brokers, from the jars that tests/compat installs."""

import contextlib
import itertools
import os
import shutil
import signal
from pathlib import Path

import install
from loopback import listens, new_addresses
from processes import check_alive, output_of, print_message, running
from programs import write_properties
from waiting import wait_until

SERVER, STORAGE_TOOL = "kafka.Kafka", "kafka.tools.StorageTool"
CLUSTER_ID = "QmVuY2htYXJrQ2x1c3RlcQ"
# These are the options of Kafka's own scripts. The last one only keeps the compiler's threads alive,
# so that the warm-up can read their CPU time.
_JVM = ["-Xms1g", "-Xmx1g", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
        "-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent", "-XX:MaxInlineLevel=15",
        "-XX:-UseDynamicNumberOfCompilerThreads"]
_DAY_MS = 86_400_000


def java(main, *arguments, jars=None):
    """Returns the command that runs a class from Kafka's jars, or a source file that uses them."""
    return ["java", *_JVM, "-cp", (jars or install.kafka_jars()) / "*", main, *arguments]


def _settings(node, addresses, directory, tls_dir):
    """Returns the settings of a node. Node 0 is the controller."""
    role = "broker" if node else "controller"
    protocol = "SSL" if tls_dir else "PLAINTEXT"
    settings = {
        "process.roles": role, "node.id": node, "listeners": f"{role.upper()}://{addresses[node]}",
        "log.dirs": directory / f"data-{node}", "metadata.log.dir": directory / f"metadata-{node}",
        "controller.quorum.voters": f"0@{addresses[0]}", "controller.listener.names": "CONTROLLER",
        "inter.broker.listener.name": "BROKER", "min.insync.replicas": 2,
        "listener.security.protocol.map": f"CONTROLLER:{protocol},BROKER:{protocol}",
        # The files of a deleted topic must be gone before the turn of the next system.
        "log.segment.delete.delay.ms": 500, "log.initial.task.delay.ms": 500,
        # The workers of a share group must get their partitions soon after they have started.
        "group.share.min.heartbeat.interval.ms": 1000,
        # No node may give up on another one because the cluster was paused.
        "broker.session.timeout.ms": _DAY_MS, "controller.quorum.fetch.timeout.ms": _DAY_MS,
    }
    if tls_dir:
        settings |= {"ssl.keystore.type": "PEM", "ssl.keystore.location": tls_dir / "keystore.pem",
                     "ssl.truststore.type": "PEM", "ssl.truststore.location": tls_dir / "ca.crt"}
    return settings


def _create_certificate(conclave, tls_dir, host):
    output_of(conclave, "cert", "authority", f"{tls_dir}.ca", "--new-cluster")
    output_of(conclave, "cert", "node", tls_dir, "--authority", f"{tls_dir}.ca", "--role", "broker",
              "--node-id", 1, "--host", host)
    (tls_dir / "keystore.pem").write_text((tls_dir / "tls.key").read_text() + (tls_dir / "tls.crt").read_text())


class Kafka:
    """A running cluster. `stack` kills it and removes its data. With `tls`, all connections use TLS."""

    def __init__(self, context, stack, tls=False):
        print_message(f"starting Kafka {install.KAFKA}" + " with TLS" * tls)
        directory = Path(stack.enter_context(context.scratch("kafka")))
        addresses = list(itertools.islice(new_addresses(), 4))
        tls_dir = directory / "tls" if tls else None
        if tls:
            _create_certificate(context.program("tools/conclave"), tls_dir, addresses[0].rpartition(":")[0])
        self._servers = []
        for node in range(len(addresses)):
            config = write_properties(directory / f"{node}.properties", _settings(node, addresses, directory, tls_dir))
            output_of(*java(STORAGE_TOOL, "format", "-t", CLUSTER_ID, "-c", config))
            # move_data() replaces this link later.
            (directory / f"data-{node}").symlink_to((directory / f"data-{node}").rename(directory / f"disk-{node}"))
            self._servers.append(stack.enter_context(running(java(SERVER, config), directory / f"{node}.log")))
            stack.callback(self._servers[-1].kill)
        for node, address in enumerate(addresses):
            wait_until(lambda: check_alive(self._servers[node], directory / f"{node}.log") or listens(address),
                       f"Kafka listens on {address}", timeout=300)
        self.bootstrap = ",".join(addresses[1:])
        self.ca_file = tls and tls_dir / "ca.crt"
        self.broker_pids = [server.pid for server in self._servers[1:]]
        self.data_dirs = [directory / f"data-{node}" for node in range(1, len(addresses))]

    def move_data(self, places):
        """Gives each broker another directory. The cluster must be paused, and must have no topics.
        A restart would lose the work of Java's compiler."""
        for link, place in zip(self.data_dirs, places):
            shutil.copytree(link, place)
            link.unlink()
            link.symlink_to(place)

    def pause(self):
        """Stops all nodes, so that their compilers and timers take no CPU time from another system."""
        for server in self._servers:
            os.kill(server.pid, signal.SIGSTOP)

    @contextlib.contextmanager
    def resumed(self):
        for server in self._servers:
            os.kill(server.pid, signal.SIGCONT)
        try:
            yield
        finally:
            self.pause()

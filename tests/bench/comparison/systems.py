"""Gives Conclave, Kafka and RabbitMQ the same interface, and puts a load on any of them."""

import contextlib
import json
import os
import shutil
import subprocess
import threading
from pathlib import Path
from typing import Callable, NamedTuple

import install
from cluster import started
from comparison import usage
from processes import ProgramFailed, end
from waiting import wait_until

_CLIENT_TIMEOUT_S = 400


def _sources(*names):
    return [Path(__file__).parent / "client" / f"{name}.go" for name in (*names, "measure", "pace", "queue")]


def client_program():
    """Builds the client at the first call. Go downloads franz-go for that."""
    return install.franz_go_program(*_sources("load", "cluster", "share_group"))


def rabbitmq_client_program():
    return install.amqp_go_program(*_sources("rabbitmq"))


class System(NamedTuple):
    # These options tell the client how to connect.
    connection: list
    broker_pids: list
    data_dirs: list
    # The system runs within the block of this context manager.
    turn: Callable = contextlib.nullcontext
    # This function returns the program that creates the load.
    client: Callable = client_program
    # This context manager sets the system up for a load with trouble.
    tuned: Callable = lambda uses_quorum: contextlib.nullcontext()


def of_kafka(kafka):
    connection = ["-bootstrap", kafka.bootstrap, *(["-ca-file", kafka.ca_file] if kafka.ca_file else [])]
    return System(connection, kafka.broker_pids, kafka.data_dirs, kafka.resumed)


def of_rabbitmq(rabbitmq):
    return System(["-node", rabbitmq.address], rabbitmq.pids, rabbitmq.data_dirs,
                  client=rabbitmq_client_program)


@contextlib.contextmanager
def _tuned(cluster, uses_quorum):
    """Sets the flush policy. Ends a demotion afterwards, so that the next load gains nothing from it."""
    cluster.must("config", "set", f"log.flush.policy={'quorum' if uses_quorum else 'fsync'}")
    yield
    cluster.must("config", "set", "broker.demotion.min.delay.ms=0")
    wait_until(lambda: "demoted" not in cluster.must("broker", "list"), "no broker is demoted")
    cluster.must("config", "unset", "broker.demotion.min.delay.ms")


def of_conclave(cluster):
    """Call this while the cluster's version is selected, because it asks the command of that version."""
    described, brokers = cluster.description, cluster.nodes("broker")
    connection = ["-bootstrap", described["kafka_bootstrap"]]
    if described["secure"]:
        connection += ["-ca-file", described["ca_file"], "-password-file", described["admin_password_file"]]
    system = System(connection, [node["pid"] for node in brokers], [Path(node["data_dir"]) for node in brokers])
    # Versions up to 0.4.0 have neither demotion nor flush.policy=quorum.
    if "demote" not in cluster.must("broker", "--help"):
        return system
    return system._replace(tuned=lambda uses_quorum: _tuned(cluster, uses_quorum))


def start_conclave(context, stack, settings=(), secure=False, places=None):
    """Starts a cluster of the selected version that frees the space of a deleted topic at once.
    `settings` are lines for the brokers, and `places` has a new data directory for each of them."""
    cluster = stack.enter_context(started(context, controllers=1, secure=secure))
    if places:
        with cluster.stopped("broker") as brokers:
            for broker, place in zip(brokers, places):
                Path(broker["data_dir"]).symlink_to(shutil.move(broker["data_dir"], place))
    cluster.restart_with("broker", "file.delete.delay.ms = 0", *settings)
    # Older versions keep no deleted topics, and do not know this setting.
    if "--purge" in cluster.must("topic", "delete", "--help"):
        cluster.must("config", "set", "deleted.topic.retention.ms=0", "--allow-deletion")
    return cluster


def _run_client(system, options):
    """Returns the output of the client, and the counters before and after its measurement."""
    command = [str(word) for word in (system.client(), *system.connection, *options)]
    client = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    deadline = threading.Timer(_CLIENT_TIMEOUT_S, client.kill)
    counters, lines = [], []
    try:
        deadline.start()
        for line in client.stdout:
            if line in ("begin\n", "end\n"):
                counters.append(usage.read_counters(system.broker_pids, client.pid, system.data_dirs))
            else:
                lines.append(line)
        if client.wait() != 0:
            reason = "".join(lines).strip() or f"it was killed, or did not end in {_CLIENT_TIMEOUT_S} s"
            raise ProgramFailed(f"{' '.join(command)} exited {client.returncode}: {reason}")
    finally:
        deadline.cancel()
        end(client)
    return json.loads(lines[-1]), *counters


def _logs_in(directory):
    """Returns the logs of the client's topics. Conclave moves them to deleted/ before it removes them."""
    return {*directory.glob("load-*"), *directory.glob("deleted/*")}


def measure_load(system, options, on_volumes=False):
    """Returns the figures of one load. The system has finished its work when this function returns."""
    # A client that has failed earlier may have left its topic.
    old_logs = set().union(*map(_logs_in, system.data_dirs))
    with system.turn():
        output, before, after = _run_client(system, options)
        wait_until(lambda: all(_logs_in(directory) <= old_logs for directory in system.data_dirs),
                   "the brokers have removed the files of the deleted topic", timeout=120)
    os.sync()
    return usage.figures_of(output, before, after, on_volumes)

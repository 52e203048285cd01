"""Runs Kafka Connect in distributed mode. One connector copies a file into a topic, and another
copies the topic into a second file."""

import contextlib
import functools
import json
import urllib.error
import urllib.request

import install
from loopback import unused_address
from processes import check_alive
from programs import java, write_properties
from session import expect_equal
from waiting import wait_until

_TIMEOUT_S = 300


class Worker:
    """A worker of Connect, which runs until the exit stack is closed."""

    def __init__(self, session, cluster, stack, jars=None, settings=None):
        self.address = unused_address()
        directory = session.new_directory("worker")
        converter = "org.apache.kafka.connect.converters.ByteArrayConverter"
        replicas = len(cluster.brokers)
        stores = ("config", "offset", "status")
        config = write_properties(directory / "worker.properties", {
            "bootstrap.servers": cluster.bootstrap, "group.id": "connect",
            "listeners": f"http://{self.address}", "key.converter": converter,
            "value.converter": converter, "plugin.discovery": "service_load",
            "offset.flush.interval.ms": 1000, "scheduled.rebalance.max.delay.ms": 0,
            **{f"{it}.storage.topic": f"connect-{it}" for it in stores},
            **{f"{it}.storage.replication.factor": replicas for it in stores},
            **(settings or {})})
        self._log = directory / "log"
        self.process = stack.enter_context(session.programs.running(
            java("org.apache.kafka.connect.cli.ConnectDistributed", config, log_level="info",
                 jars=jars or install.connect_jars()), self._log))

    def request(self, path, body=None):
        """Returns the response of the REST API, or None while the worker is not ready for it."""
        check_alive(self.process, self._log)
        request = urllib.request.Request(
            f"http://{self.address}/{path}", body and json.dumps(body).encode(),
            {"Content-Type": "application/json"}, method="PUT" if body else "GET")
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    request, timeout=_TIMEOUT_S) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            assert error.code != 400, f"Connect refuses {path}: {error.read().decode()}"
            return None
        except OSError:
            return None

    def wait_until_ready(self):
        wait_until(lambda: self.request("health"), f"the worker is ready; see {self._log}",
                   _TIMEOUT_S)
        return self

    def add(self, connector, config):
        wait_until(lambda: self.request(f"connectors/{connector}/config", config),
                   f"Connect accepts the connector {connector}; see {self._log}", _TIMEOUT_S)

    def workers_of_tasks(self):
        """Returns the addresses of the workers with running tasks. Fails if a task has failed."""
        statuses = [
            it["status"] for it in (self.request("connectors?expand=status") or {}).values()
        ]
        for part in (part for it in statuses for part in [it["connector"], *it["tasks"]]):
            assert part["state"] != "FAILED", f"a connector has failed: {part['trace'][:1500]}"
        return {task["worker_id"] for it in statuses for task in it["tasks"]
                if task["state"] == "RUNNING"}


class _Pipeline:
    def __init__(self, session):
        self.source = session.directory / "source.txt"
        self.sink = session.directory / "sink.txt"
        self._lines = []
        self.source.touch()
        self.sink.touch()

    def copy_lines(self, worker):
        """Appends lines to the source, and waits until they have arrived and are committed."""
        new = [f"line {len(self._lines) + i}" for i in range(500)]
        self._lines += new
        with open(self.source, "a", encoding="ascii") as file:
            file.write("\n".join(new) + "\n")

        def arrived():
            return self.sink.read_text(encoding="ascii").splitlines()

        def offsets(connector):
            return [it["offset"] for it in
                    (worker.request(f"connectors/{connector}/offsets") or {}).get("offsets", [])]

        wait_until(lambda: worker.workers_of_tasks() and new[-1] in arrived(),
                   "the sink has the last line", _TIMEOUT_S)
        expect_equal(arrived(), self._lines, "the lines in the sink")
        wait_until(lambda: offsets("source") == [{"position": self.source.stat().st_size}]
                   and offsets("sink") == [{"kafka_offset": len(self._lines)}],
                   "both connectors have committed their offsets", _TIMEOUT_S)


def distributed(session, cluster):
    pipeline = _Pipeline(session)
    with contextlib.ExitStack() as stack:
        start_worker = functools.partial(Worker, session, cluster, stack)
        first = start_worker().wait_until_ready()
        strings = {"value.converter": "org.apache.kafka.connect.storage.StringConverter"}
        first.add("source", {"connector.class": "FileStreamSource", "file": str(pipeline.source),
                             "topic": "lines", "topic.creation.default.partitions": 1,
                             "topic.creation.default.replication.factor": 3, **strings})
        first.add("sink", {"connector.class": "FileStreamSink", "file": str(pipeline.sink),
                           "topics": "lines", **strings})
        pipeline.copy_lines(first)
        second = start_worker().wait_until_ready()
        wait_until(lambda: second.workers_of_tasks() == {first.address, second.address},
                   "each worker runs a task", _TIMEOUT_S)
        pipeline.copy_lines(second)
        session.programs.kill(first.process)
        pipeline.copy_lines(second)
    return "a worker joined, and the first worker was killed"


def judge(session):
    tests = session.admitted([distributed])
    if tests:
        with session.cluster() as cluster:
            session.run(tests, session, cluster)

"""Secures a running cluster node by node, and then replaces all its certificates and its authority.
Producers of both protocols run all the time."""

import os
import signal
import sys
import threading
import unittest

import confluent_kafka

import test_main
from conclave_cluster import CONCLAVE, run, runfile
from manual_cluster import must
from tls_cluster import TlsCluster
from waiting import wait_until

sys.path.insert(0, runfile("client/python/tests"))
import installed_package  # noqa: E402,F401

from conclave import ClientConfig, Producer  # noqa: E402


class Load:
    """Sends numbered records through gRPC and Kafka's protocol, until stop()."""

    def __init__(self, name, native, kafka):
        self.acknowledged, self.errors = [], []
        self._stopping = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(f"{name}-{index}", send), daemon=True)
                         for index, send in enumerate((self._native(native), self._kafka(kafka)))]
        self._producers = native, kafka
        for thread in self._threads:
            thread.start()

    @staticmethod
    def _native(producer):
        return lambda value: producer.send("t", value).result()

    def _kafka(self, producer):
        def send(value):
            producer.produce("t", value, on_delivery=lambda error, _: error and self.errors.append(error))
            producer.flush()
        return send

    def _run(self, name, send):
        number = 0
        while not self._stopping.wait(0.01):
            number += 1
            try:
                send(f"{name}-{number}".encode())
                self.acknowledged.append(f"{name}-{number}")
            except Exception as error:  # The test reports it.
                self.errors.append(error)

    def wait_for_progress(self):
        before = len(self.acknowledged)
        wait_until(lambda: self.errors or len({value.split("-")[1] for value in self.acknowledged[before:]}) == 2,
                   "both producers continue")

    def stop(self):
        self._stopping.set()
        for thread in self._threads:
            thread.join()
        self._producers[0].close()


class SecuringTest(unittest.TestCase):
    def setUp(self):
        self.cluster = TlsCluster(brokers=3, controllers=3)
        self.addCleanup(self.cluster.close)
        self.bootstrap = ",".join(node.address for node in self.cluster.brokers)
        self.tls_dirs = {node: node.settings.pop("tls.dir") for node in self.cluster.nodes}
        self.loads = []
        self.administer = lambda *arguments: must("--bootstrap", self.bootstrap, *arguments)

    def start_load(self, config, **kafka):
        servers = ",".join(node.settings["kafka.listener"] for node in self.cluster.brokers)
        self.loads.append(Load(len(self.loads), Producer(self.bootstrap, config=config), confluent_kafka.Producer(
            {"bootstrap.servers": servers, "enable.idempotence": True, "log_level": 0, "retry.backoff.ms": 20,
             "reconnect.backoff.max.ms": 200, **kafka})))
        self.addCleanup(self.loads[-1].stop)
        self.loads[-1].wait_for_progress()

    def next_steps(self):
        """Waits until the cluster is healthy, and returns what its warnings advise."""
        health = self.administer("--timeout", 100, "cluster", "health", "--wait")
        self.loads[-1].wait_for_progress()
        return " ".join(finding["next_step"] for finding in health["findings"])

    def restart_each(self, nodes, change):
        for node in nodes:
            node.process.send_signal(signal.SIGTERM)
            self.assertEqual(node.process.wait(60), 0, node.log())
            node.kill()
            change(node)
            node.start()
            self.next_steps()

    def would_deny(self):
        return {(event["principal"], event.get("resource")) for node in self.cluster.brokers
                for event in self.cluster.audited(node) if event["outcome"] == "would-deny"}

    def secure(self):
        self.start_load(ClientConfig())
        self.assertIn("set tls.dir", self.next_steps())
        self.restart_each(self.cluster.nodes, lambda node: node.settings.update({"tls.dir": self.tls_dirs[node]}))
        self.assertIn("would have denied", self.next_steps())

        self.administer = self.cluster.json
        password_file = os.path.join(self.cluster.dir, "password")
        self.administer("user", "add", "app", "--generate-password", password_file)
        with open(password_file, encoding="utf-8") as file:
            password = file.read().strip()
        # librdkafka does not read its authorities again, so it gets the future one now.
        must("cert", "authority", self.new_authority, "--replaces", self.cluster.authority)
        must("cert", "client", self.client, "--authority", self.cluster.authority, "--user", "app")
        must("cert", "trust", "--authority", self.cluster.authority, "--authority", self.new_authority, self.client)
        self.start_load(os.path.join(self.client, "client.toml"), **{
            "security.protocol": "SASL_SSL", "ssl.ca.location": os.path.join(self.client, "ca.crt"),
            "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "app", "sasl.password": password})
        self.loads[0].stop()
        wait_until(lambda: ("User:app", "topic:t") in self.would_deny(), "the missing ACL is in the audit log")
        self.administer("acl", "add", "--user", "app", "--producer", "--topic", "t")
        self.restart_each(self.cluster.brokers + self.cluster.controllers, lambda node: node.settings.pop("security.insecure"))
        self.assertEqual(self.next_steps(), "")

    def rotate(self):
        old, new = self.cluster.authority, self.new_authority
        for step in (["trust", "--authority", old, "--authority", new], ["renew", "--authority", new],
                     ["trust", "--authority", new]):
            loads = {node: node.log().count("TLS uses") for node in self.cluster.nodes}
            must("cert", *step, self.cluster.admin, self.client, *self.tls_dirs.values())
            wait_until(lambda: all(node.log().count("TLS uses") > count for node, count in loads.items()), "a reload")
            self.next_steps()
        # The connections with the old certificates end now.
        wait_until(lambda: any("not trusted any more" in event.get("reason", "")
                               for event in self.cluster.audited(self.cluster.brokers[0])), "an old stream ends")
        self.assertEqual(self.next_steps(), "")

    def test_no_produce_fails(self):
        self.new_authority, self.client = (os.path.join(self.cluster.dir, name) for name in ("ca2", "app"))
        for node in self.cluster.nodes:
            node.settings["security.insecure"] = "true"
            node.start()
        wait_until(lambda: sum(b["state"] == "active" for b in self.administer("broker", "list")["brokers"]) == 3, "the brokers")
        self.administer("topic", "create", "t", "--partitions", 3)
        self.secure()
        self.rotate()
        self.loads[1].stop()
        self.assertEqual([load.errors for load in self.loads], [[], []])
        stored = run(CONCLAVE, "--bootstrap", self.bootstrap, "--client-config", os.path.join(self.cluster.admin, "client.toml"),
                     "consume", "t", "--from-beginning", "--exit-at-end").stdout.split()
        self.assertEqual(sorted(stored), sorted(value for load in self.loads for value in load.acknowledged))
        self.assertNotEqual(run(CONCLAVE, "--bootstrap", self.bootstrap, "--timeout", 2, "topic", "list").returncode, 0)


if __name__ == "__main__":
    test_main.main(__name__)

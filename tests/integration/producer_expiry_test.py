"""Idle producers expire, and continue afterwards without losing or repeating a record."""

import os
import subprocess
import unittest

import confluent_kafka

import test_main
from conclave_cluster import CONCLAVE, run
from tls_cluster import TlsCluster
from waiting import wait_until


class ProducerExpiryTest(unittest.TestCase):
    def test_producers_of_both_protocols_continue_after_they_have_expired(self):
        cluster = TlsCluster(brokers=1)
        self.addCleanup(cluster.close)
        broker = cluster.brokers[0]
        broker.settings["producer.id.expiration.ms"] = 1000
        cluster.start()
        cluster.json("topic", "create", "t", "--partitions", 1)
        command = [CONCLAVE, "--bootstrap", broker.address, "--client-config", os.path.join(cluster.admin, "client.toml")]
        kafka = confluent_kafka.Producer({
            "bootstrap.servers": broker.settings["kafka.listener"], "security.protocol": "SSL",
            "ssl.ca.location": f"{cluster.admin}/ca.crt", "ssl.certificate.location": f"{cluster.admin}/tls.crt",
            "ssl.key.location": f"{cluster.admin}/tls.key", "enable.idempotence": True, "batch.num.messages": 1})
        with subprocess.Popen([*command, "produce", "t"], stdin=subprocess.PIPE, text=True) as native:
            def send(numbers):
                for number in numbers:
                    print(f"native-{number}", file=native.stdin, flush=True)
                    kafka.produce("t", f"kafka-{number}")
                self.assertEqual(kafka.flush(30), 0)
            send(range(10))
            wait_until(lambda: cluster.metric(broker, 'conclave_producer_entries_removed_total{reason="expired"}') >= 2
                       and cluster.metric(broker, "conclave_producer_entries") == 0, "both producers have expired")
            send(range(10, 20))
        self.assertEqual(native.returncode, 0)
        stored = run(*command, "consume", "t", "--from-beginning", "--exit-at-end").stdout.split()
        for client in ("native", "kafka"):
            self.assertEqual([each for each in stored if each.startswith(client)], [f"{client}-{number}" for number in range(20)])


if __name__ == "__main__":
    test_main.main(__name__)

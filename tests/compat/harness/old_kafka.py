"""A local cluster of the oldest Kafka that a link accepts as its source."""

import itertools

import install
import topics
from clusters import KafkaCluster
from loopback import listens
from processes import check_alive
from programs import java, write_properties
from waiting import wait_until

_ZOOKEEPER = "zookeeper"


class OldKafkaCluster(KafkaCluster):
    """Its brokers keep their metadata in one node of ZooKeeper. Broker 1 starts first and becomes
    the controller, because the harness sends its administrative requests there."""

    def start(self, brokers, settings):
        zookeeper, *addresses = itertools.islice(self._unused, brokers + 1)
        self.brokers = dict(enumerate(addresses, 1))
        self._start_zookeeper(zookeeper)
        for node, address in self.brokers.items():
            self._write_config(node, {
                "broker.id": node, "listeners": f"PLAINTEXT://{address}",
                "zookeeper.connect": zookeeper, "zookeeper.session.timeout.ms": 9000,
                "zookeeper.connection.timeout.ms": 60000, **settings})
            self._launch(node)
            wait_until(self._has_controller, "broker 1 is the controller", timeout=240)
        self._wait_until_ready()

    def _has_controller(self):
        check_alive(self._processes[1], self._log(1))
        return listens(self.brokers[1]) and topics.call(self, 1, "metadata", 11).get("controller_id") == 1

    def _start_zookeeper(self, address):
        host, port = address.split(":")
        write_properties(self._config(_ZOOKEEPER), {
            "dataDir": self._directory / _ZOOKEEPER, "clientPortAddress": host, "clientPort": port,
            "admin.enableServer": "false"})
        self._launch(_ZOOKEEPER)
        wait_until(lambda: check_alive(self._processes[_ZOOKEEPER], self._log(_ZOOKEEPER))
                   or listens(address), f"ZooKeeper listens on {address}")

    def _server_command(self, node):
        main = ("org.apache.zookeeper.server.ZooKeeperServerMain" if node == _ZOOKEEPER
                else "kafka.Kafka")
        return java(main, self._config(node), jars=install.old_kafka_jars())

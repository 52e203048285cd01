"""Tests that outdated or missing nodes neither mislead clients nor stay unnoticed."""

import json
import os
import shutil
import subprocess
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, wait_until


def problems(cluster):
    """Returns the kinds of all findings but warnings, or None if no controller answers."""
    result = cluster.cli("cluster", "health", "--bootstrap", cluster.bootstrap, "--output", "json")
    if result.returncode not in (0, 1) or not result.stdout:
        return None
    return {finding["problem"] for finding in json.loads(result.stdout)["findings"]
            if not finding["warning"]}


def partitions(cluster, topic):
    return cluster.json("topic", "describe", topic)["topics"][0]["partitions"]


def described(cluster):
    """Returns the first partition of topic t, as the first controller describes it."""
    address = cluster.node("controller-1")["endpoint"]
    return cluster.json("topic", "describe", "t", "--bootstrap", address)["topics"][0]["partitions"][0]


def produce(cluster, value):
    subprocess.run([CONCLAVE, "--bootstrap", cluster.bootstrap, "produce", "t"], input=value + "\n",
                   text=True, timeout=120, check=True)


class MisleadingStateTest(unittest.TestCase):

    def test_a_replaced_quorum_accepts_no_change_and_health_reports_it(self):
        with Cluster() as cluster:
            cluster.must("topic", "create", "t")
            for controller in (1, 2, 3):
                cluster.kill(f"controller-{controller}")
            cluster.must("quorum", "recover", "--yes",
                         "--data-dir", cluster.node("controller-3")["data_dir"],
                         "--from-broker", cluster.node("broker-1")["data_dir"])
            cluster.restart("controller-3")
            wait_until(lambda: problems(cluster) == set(), "a healthy cluster")

            old = [subprocess.Popen(cluster.program(f"controller-{controller}"),
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                   for controller in (1, 2)]
            try:
                address = cluster.node("controller-1")["endpoint"]
                cluster.must("topic", "describe", "t", "--bootstrap", address)
                self.assertEqual(problems(cluster), {"other_quorum"})
                cluster.kill("controller-3")
                result = cluster.cli("topic", "alter", "t", "--set", "retention.ms=-1",
                                     "--timeout", 5)
                self.assertNotEqual(result.returncode, 0, result.stdout)
                self.assertIn("'conclave quorum recover' has replaced", result.stderr)
            finally:
                for process in old:
                    process.kill()
                    process.wait()

    def test_a_copy_of_a_running_brokers_directory_does_not_overrule_the_others(self):
        with Cluster(controllers=1, brokers=2) as cluster:
            cluster.wait_until_active(2)
            cluster.must("topic", "create", "t")
            directories = {broker: cluster.node(f"broker-{broker}")["data_dir"] for broker in (1, 2)}
            produce(cluster, "old")
            for directory in directories.values():
                subprocess.run(["cp", "-a", directory, directory + ".copy"], check=False)
            produce(cluster, "new")
            cluster.kill("broker-1")
            cluster.kill("broker-2")
            wait_until(lambda: described(cluster)["leader"] in (None, -1), "no leader")
            [restored] = described(cluster)["isr"]
            shutil.rmtree(directories[restored])
            os.rename(directories[restored] + ".copy", directories[restored])
            cluster.restart(f"broker-{restored}")
            cluster.restart(f"broker-{3 - restored}")
            self.assertEqual(cluster.must("consume", "t", "--from-beginning", "--exit-at-end"),
                             "old\nnew\n")

    def test_health_reports_a_controller_that_has_only_just_ended(self):
        with Cluster(brokers=1) as cluster:
            wait_until(lambda: problems(cluster) == set(), "a healthy cluster")
            follower = cluster.quorum()["leader_id"] % 3 + 1
            cluster.kill(f"controller-{follower}")
            self.assertEqual(problems(cluster), {"controller_down"})

    def test_topics_that_are_created_while_a_broker_is_down_get_three_replicas(self):
        with Cluster(controllers=1) as cluster:
            cluster.kill("broker-2", "TERM")
            cluster.must("topic", "create", "t", "--partitions", 3)
            produce(cluster, "one")
            cluster.must("consume", "t", "--group", "g", "--from-beginning", "--exit-at-end")
            cluster.restart("broker-2")
            wait_until(lambda: problems(cluster) == set(), "a healthy cluster")
            for topic in ("t", "__consumer_offsets"):
                for partition in partitions(cluster, topic):
                    self.assertEqual(sorted(partition["isr"]), [1, 2, 3], topic)
            cluster.must("broker", "safe-to-stop", 1)


if __name__ == "__main__":
    test_main.main(__name__)

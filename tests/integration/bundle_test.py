"""Checks 'conclave cluster bundle' on real clusters."""

import json
import os
import stat
import tarfile
import unittest

import test_main
from conclave_cluster import Cluster
from waiting import pause


def collect(cluster, name, *options):
    """Returns the exit code of the command, and the files of its archive."""
    path = os.path.join(cluster.dir, name + ".tar.gz")
    result = cluster.cli("cluster", "bundle", "--file", path, "--output", "json", *options)
    assert json.loads(result.stdout)["file"] == path, result.stderr
    assert stat.S_IMODE(os.stat(path).st_mode) == 0o600
    with tarfile.open(path, "r:gz") as archive:
        return result.returncode, {member.name.partition("/")[2]: archive.extractfile(member).read().decode()
                                   for member in archive}


def missing_parts(files):
    return {entry["part"] for entry in json.loads(files["index.json"])["missing"]}


def node_names(files):
    return [node["name"] for node in json.loads(files["index.json"])["nodes"]]


class HealthyClusterTest(unittest.TestCase):
    def test_has_everything_but_secrets_and_records(self):
        with Cluster(controllers=1, brokers=1, secure=True, shards=None) as cluster:
            cluster.must("topic", "create", "orders")
            cluster.must("produce", "orders", stdin="a-private-record\n")
            cluster.must("offsets", "set", "shop", "orders", "--to", "end")
            exit_code, files = collect(cluster, "all")
            self.assertEqual((exit_code, files["missing.txt"]), (0, "No part is missing.\n"))
            self.assertEqual(node_names(files), ["controller-1", "broker-1"])
            self.assertEqual(json.loads(files["cluster/health.json"])["brokers"], 1)
            self.assertIn('"orders"', files["cluster/topics.json"])
            self.assertIn('"shop"', files["nodes/broker-1/groups.json"])
            self.assertIn('"broker.id"', files["nodes/broker-1/settings.json"])
            self.assertIn('"node.id"', files["nodes/controller-1/settings.json"])
            self.assertIn('"log.retention.ms"', files["cluster/settings.json"])
            self.assertIn('"conclave-cpp/', files["cluster/clients.json"])
            self.assertIn("orders-0: this broker is the leader", files["nodes/broker-1/log.txt"])
            self.assertIn("\nconclave_controller_active 1\n", files["nodes/controller-1/metrics.txt"])
            with open(cluster.description["admin_password_file"], encoding="utf-8") as file:
                password = file.read().strip()
            for secret in (password, "PRIVATE KEY", "a-private-record"):
                self.assertEqual([name for name, text in files.items() if secret in text], [])

            again = cluster.cli("cluster", "bundle", "--file", os.path.join(cluster.dir, "all.tar.gz"))
            self.assertEqual(again.returncode, 1)
            self.assertIn("File exists", again.stderr)


class ClusterInTroubleTest(unittest.TestCase):
    def test_collects_what_is_left(self):
        everyone = ["controller-1", "controller-2", "controller-3", "broker-1", "broker-2"]
        with Cluster(controllers=3, brokers=2, shards=None) as cluster:
            cluster.must("topic", "create", "orders")
            quorum = cluster.quorum()
            follower = next(voter for voter in (1, 2, 3) if voter != quorum["leader_id"])
            _, files = collect(cluster, "follower", "--bootstrap", cluster.node(f"controller-{follower}")["endpoint"])
            self.assertEqual((node_names(files), missing_parts(files)), (everyone, set()))

            pause(cluster.node("broker-1")["pid"])
            pause(cluster.node("controller-1")["pid"])
            cluster.kill("controller-2")
            exit_code, files = collect(cluster, "trouble", "--timeout", 6)
            self.assertEqual((exit_code, node_names(files)), (0, everyone))
            self.assertIn('"orders"', files["nodes/broker-2/metadata.json"])
            self.assertIn("nodes/controller-3/quorum.json", files)
            self.assertIn("Term ", files["nodes/controller-3/log.txt"])
            self.assertLess({"cluster/health.json", "nodes/broker-1/state.json", "nodes/controller-1/quorum.json",
                             "nodes/controller-2/quorum.json"}, missing_parts(files))
            self.assertRegex(files["missing.txt"], "nodes/broker-1/state.json: (NETWORK_EXCEPTION|REQUEST_TIMED_OUT)")

            cluster.kill()
            exit_code, files = collect(cluster, "nothing", "--timeout", 1)
            self.assertEqual((exit_code, set(files)), (3, {"index.json", "missing.txt"}))


if __name__ == "__main__":
    test_main.main(__name__)

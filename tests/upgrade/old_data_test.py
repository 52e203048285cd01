"""Starts the current programs on the data directories of each release."""

import glob
import os
import subprocess
import sys
import tarfile
import tempfile
import unittest

import crc32c

sys.path.insert(1, os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"], "tests/integration"))
import test_main  # noqa: E402
from conclave_cluster import BROKER, CONCLAVE, CONTROLLER, files_of, runfile  # noqa: E402
from sample import LAST_RECORDS, NODES, RECORDS, SampleCluster  # noqa: E402
from waiting import wait_until  # noqa: E402

PROGRAMS = {"conclave": CONCLAVE, "conclave-broker": BROKER, "conclave-controller": CONTROLLER}
ARCHIVES = sorted(glob.glob(runfile("tests/upgrade/releases") + "/*/data.tar.xz"))


class OldDataTest(unittest.TestCase):
    def unpack(self, archive):
        directory = self.enterContext(tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR")))
        with tarfile.open(archive) as file:
            file.extractall(directory)
        cluster = SampleCluster(PROGRAMS, directory)
        self.addCleanup(cluster.kill)
        return cluster

    def test_everything_is_still_there(self):
        self.assertNotEqual(ARCHIVES, [])
        for archive in ARCHIVES:
            with self.subTest(archive):
                cluster = self.unpack(archive)
                self.check(cluster)
                if [int(it) for it in archive.split("/")[-2].split(".")[:2]] >= [0, 4]:
                    self.check_share_group(cluster)
                cluster.kill()

    def check(self, cluster):
        def read(topic, *options):
            return sorted(cluster.must("consume", topic, "--exit-at-end", "--template", r"{key}:{value}\n", *options).split())

        def is_healthy():
            try:
                return cluster.json("cluster", "health")["brokers"] == 1
            except AssertionError:
                return False

        cluster.start()
        wait_until(is_healthy, "the cluster is healthy")
        self.assertEqual(read("events", "--from-beginning"), sorted(RECORDS + LAST_RECORDS))
        self.assertLessEqual(set(RECORDS[-7:]), set(read("state", "--from-beginning")))
        self.assertEqual(read("events", "--group", "readers"), LAST_RECORDS)
        for command in ("user", "acl", "quota"):
            self.assertIn("alice", cluster.must(command, "list"))
        cluster.must("cluster", "upgrade")
        cluster.must("produce", "events", stdin="new")

    def check_share_group(self, cluster):
        cluster.must("produce", "jobs", stdin="new")
        self.assertCountEqual(cluster.must("consume", "jobs", "--share-group", "workers", "--count", 2).split(),
                              ["bad", "new"])

    def test_a_directory_of_a_higher_level_is_refused_and_not_changed(self):
        cluster = self.unpack(ARCHIVES[-1])
        for node in NODES:
            with open(os.path.join(cluster.directory, node, "feature.level"), "w", encoding="utf-8") as file:
                file.write(f"level=999\ncrc32c={crc32c.crc32c(b'level=999' + bytes([10])):08x}\n")
        before = files_of(cluster.directory)
        cluster.start(stderr=subprocess.PIPE)
        for process in cluster.processes.values():
            self.assertIn(b"has feature level 999", process.communicate(timeout=60)[1])
            self.assertEqual(process.returncode, 1)
        self.assertEqual(files_of(cluster.directory), before)


if __name__ == "__main__":
    test_main.main(__name__)

"""Tests how the commands for a local cluster start and stop its web console."""

import json
import os
import shutil
import signal
import socket
import unittest
import urllib.request

import test_main
from conclave_cluster import CONCLAVE, Cluster, files_of, run, wait_until


def serves(url):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"{url}/livez", timeout=60) as answer:
            return answer.status == 200
    except OSError:
        return False


class LocalConsoleTest(unittest.TestCase):

    def make(self, **options):
        # These tests check the cluster as the first 'cluster start' leaves it.
        self.cluster = Cluster(controllers=1, brokers=1, shards=None, **options)
        self.addCleanup(self.cluster.close)
        self.url = f"http://{self.cluster.host}:7500"

    def console_after(self, *arguments, directory=None):
        """Runs a command of 'conclave cluster', and returns the field `console` of its output."""
        directory = directory or self.cluster.dir
        return self.cluster.json("cluster", *arguments, "--dir", directory)["console"]

    def pid(self):
        with open(os.path.join(self.cluster.dir, "cluster.json"), encoding="utf-8") as file:
            return json.load(file)["console"]["pid"]

    def test_the_console_starts_and_stops_with_the_cluster(self):
        self.make(console=True)
        self.assertEqual(self.cluster.console, self.url)
        self.assertTrue(serves(self.url))
        self.assertEqual(len(self.cluster.description["nodes"]), 2)
        self.assertIn(f"Web console: {self.url}\n",
                      self.cluster.must("cluster", "status", "--dir", self.cluster.dir))
        for end, begin in ((["stop"], ["start"]), (["kill", "--all"], ["restart", "--all"])):
            self.assertIsNone(self.console_after(*end))
            self.assertFalse(serves(self.url))
            self.assertEqual(self.console_after(*begin), self.url)
            self.assertTrue(serves(self.url))

    def test_the_console_outlasts_the_nodes(self):
        self.make(console=True)
        pid = self.pid()
        self.cluster.add_broker()
        self.cluster.kill_nodes()
        self.assertTrue(serves(self.url))
        self.assertEqual(self.console_after("start"), self.url)
        self.assertEqual(self.pid(), pid)

    def test_a_start_replaces_a_console_that_has_died(self):
        self.make(console=True)
        os.kill(self.pid(), signal.SIGKILL)
        wait_until(lambda: self.console_after("status") is None, "the console has ended")
        self.assertEqual(self.console_after("start"), self.url)
        self.assertTrue(serves(self.url))

    def test_a_cluster_without_a_console_gets_one_at_its_next_start(self):
        self.make()
        self.assertIsNone(self.cluster.console)
        self.cluster.kill()
        self.assertIsNone(self.console_after("restart", "--all"))
        self.assertEqual(self.console_after("start"), self.url)

    def test_the_cluster_starts_if_the_port_of_the_console_is_in_use(self):
        self.make(console=True)
        self.console_after("stop")
        with socket.create_server((self.cluster.host, 7500)):
            result = self.cluster.cli("cluster", "start", "--dir", self.cluster.dir)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertNotIn("Web console", result.stdout)
        for part in ("web console cannot start", f"{self.cluster.host}:7500", "cluster.json"):
            self.assertIn(part, result.stderr)
        self.assertEqual(self.console_after("start"), self.url)

    def test_the_console_follows_a_moved_directory_but_not_a_copy(self):
        self.make(console=True)
        self.cluster.kill_nodes()
        copy, moved = self.cluster.dir + ".copy", self.cluster.dir + ".moved"
        self.addCleanup(shutil.rmtree, copy)
        shutil.copytree(self.cluster.dir, copy)
        self.assertIsNone(self.console_after("stop", directory=copy))
        os.rename(self.cluster.dir, moved)
        self.addCleanup(os.rename, moved, self.cluster.dir)
        self.assertEqual(self.console_after("status", directory=moved), self.url)
        self.assertTrue(serves(self.url))
        self.console_after("stop", directory=moved)
        self.assertFalse(serves(self.url))

    def test_the_console_of_a_secure_cluster_gets_only_the_authority(self):
        self.make(secure=True)
        # The user's variables must not lead the console to another cluster or another login.
        started = run(CONCLAVE, "cluster", "start", "--dir", self.cluster.dir, env={
            **os.environ, "CONCLAVE_BOOTSTRAP": "wrong", "CONCLAVE_CLIENT_CONFIG": "/nonexistent"})
        password_file = self.cluster.description["admin_password_file"]
        self.assertIn(f"{self.url}\n  Log in as admin, with the password in {password_file}\n",
                      started.stdout, started.stderr)
        files = files_of(os.path.join(self.cluster.dir, "console"))
        self.assertEqual(set(files), {"ca.crt", "client.toml", "log"})
        self.assertEqual(files["client.toml"].decode().splitlines()[1:],
                         [f'bootstrap = "{self.cluster.bootstrap}"', 'ca.file = "ca.crt"'])


if __name__ == "__main__":
    test_main.main(__name__)

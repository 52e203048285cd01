"""Tests local clusters whose directory is moved, copied, edited, or written by an earlier
version."""

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
import unittest

import test_main
from conclave_cluster import CONCLAVE, Cluster, files_of, run, wait_until
from loopback import new_host, unused_address


def copy_if_present(source, target):
    """A running node renames and deletes files while its directory is copied."""
    with contextlib.suppress(FileNotFoundError):
        shutil.copy2(source, target)


def ports_of(description):
    return [node[key].split(":")[1] for node in description["nodes"]
            for key in ("endpoint", "http")]


class DirectoryTest(unittest.TestCase):

    def setUp(self):
        self.cluster = Cluster(controllers=1, brokers=1)
        self.addCleanup(self.cluster.close)
        place = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(place.cleanup)
        self.other = os.path.join(place.name, "other")
        self.addCleanup(run, CONCLAVE, "cluster", "kill", "--all", "--dir", self.other)

    def on(self, directory, *arguments):
        return run(CONCLAVE, "cluster", *arguments, "--dir", directory)

    def topics_in(self, directory):
        """Runs `topic list` for the cluster that is in `directory` as ./.conclave."""
        with tempfile.TemporaryDirectory() as here:
            os.symlink(directory, os.path.join(here, ".conclave"))
            return run(CONCLAVE, "topic", "list", "--output", "json", cwd=here)

    def assert_done(self, result):
        self.assertEqual(result.returncode, 0, result.stderr)
        return result

    def states(self, directory):
        status = self.assert_done(self.on(directory, "status", "--output", "json"))
        return [node["state"] for node in json.loads(status.stdout)["nodes"]]

    def assert_refused_for(self, directory, running):
        """Checks that all commands for the cluster in `directory` fail, because its copy in
        `running` runs."""
        before = files_of(directory)
        for command in (["start"], ["stop"], ["status"], ["kill", "--all"], ["kill", "broker-1"],
                        ["restart", "--all"], ["restart", "broker-1"]):
            result = self.on(directory, *command)
            self.assertEqual(result.returncode, 1, command)
            self.assertEqual(result.stdout, "")
            self.assertIn(running, result.stderr)
            self.assertIn("only one can run at a time", result.stderr)
        result = self.topics_in(directory)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn(running, result.stderr)
        self.assertEqual(files_of(directory), before)
        self.assertEqual(self.states(running), ["running", "running"])

    # --- Copies

    def test_a_copy_of_a_running_cluster_cannot_be_used(self):
        shutil.copytree(self.cluster.dir, self.other, copy_function=copy_if_present)
        self.assert_refused_for(self.other, self.cluster.dir)
        # After this, the copied cluster.json does not contain the processes of the original.
        self.assert_done(self.on(self.cluster.dir, "stop"))
        self.assert_done(self.on(self.cluster.dir, "start"))
        self.assert_refused_for(self.other, self.cluster.dir)

    def test_a_copy_of_a_stopped_cluster_keeps_its_own_records(self):
        self.assert_done(self.on(self.cluster.dir, "stop"))
        shutil.copytree(self.cluster.dir, self.other)
        started = self.assert_done(self.on(self.other, "start"))
        self.assertIn(self.cluster.dir, started.stderr)
        self.cluster.must("topic", "create", "of-the-copy")
        wait_until(lambda: os.path.isdir(os.path.join(self.other, "broker-1/data/of-the-copy-0")),
                   "the copy has the topic's directory")
        self.assert_refused_for(self.cluster.dir, self.other)
        self.assert_done(self.on(self.other, "stop"))
        self.assert_done(self.on(self.cluster.dir, "start"))
        self.assertEqual(self.cluster.topics(), {})

    def test_a_copy_with_a_data_directory_elsewhere_does_not_share_it(self):
        self.assert_done(self.on(self.cluster.dir, "stop"))
        data = os.path.join(os.path.dirname(self.other), "data")
        shutil.move(os.path.join(self.cluster.dir, "broker-1", "data"), data)
        self.cluster.configure("broker-1", '"data"', f'"{data}"')
        self.assert_done(self.on(self.cluster.dir, "start"))
        self.assert_done(self.on(self.cluster.dir, "stop"))
        shutil.copytree(self.cluster.dir, self.other)
        refused = self.on(self.other, "start")
        self.assertEqual(refused.returncode, 1)
        self.assertIn(f"have the same data directory, {data}", refused.stderr)

    # --- Moves

    def test_a_moved_cluster_starts(self):
        self.cluster.must("topic", "create", "kept")
        self.assert_done(self.on(self.cluster.dir, "stop"))
        shutil.move(self.cluster.dir, self.other)
        started = self.assert_done(self.on(self.other, "start"))
        self.assertEqual(started.stderr, "")
        self.assertIn("kept", self.cluster.topics())

    def test_a_cluster_that_is_moved_while_it_runs_keeps_running(self):
        os.rename(self.cluster.dir, self.other)
        self.assertEqual(self.states(self.other), ["running", "running"])
        self.cluster.must("topic", "create", "later")
        self.assertTrue(os.path.isdir(os.path.join(self.other, "broker-1/data/later-0")))
        self.assert_done(self.on(self.other, "stop"))
        self.assert_done(self.on(self.other, "start"))
        self.assertIn("later", self.cluster.topics())

    def test_a_symbolic_link_to_a_cluster_is_that_cluster(self):
        os.symlink(self.cluster.dir, self.other)
        self.assertEqual(self.states(self.other), ["running", "running"])
        self.assert_done(self.on(self.other, "stop"))
        self.assertEqual(self.states(self.cluster.dir), ["stopped", "stopped"])
        started = self.assert_done(self.on(self.other, "start"))
        self.assertEqual(started.stderr, "")
        self.assertEqual(self.states(self.cluster.dir), ["running", "running"])

    # --- Changed configuration

    def test_a_listener_that_was_changed_in_the_configuration_is_found(self):
        before = self.cluster.node("broker-1")["endpoint"]
        after = unused_address()
        self.cluster.configure("broker-1", before, after)
        self.cluster.kill("broker-1", "TERM")
        self.cluster.restart("broker-1")
        self.assertEqual(self.cluster.node("broker-1")["endpoint"], after)
        self.assert_done(self.on(self.cluster.dir, "start"))
        self.assert_done(self.topics_in(self.cluster.dir))

    def test_a_pid_that_belongs_to_another_program_is_left_alone(self):
        self.assert_done(self.on(self.cluster.dir, "stop"))
        stranger = subprocess.Popen(["sleep", "1000"])
        self.addCleanup(stranger.wait)
        self.addCleanup(stranger.kill)
        with open(f"/proc/{stranger.pid}/stat", encoding="utf-8") as file:
            start_time = int(file.read().rsplit(")", 1)[1].split()[19])
        path = os.path.join(self.cluster.dir, "cluster.json")
        with open(path, encoding="utf-8") as file:
            state = json.load(file)
        for node in state["nodes"]:
            node.update(pid=stranger.pid, start_time=start_time)
        with open(path, "w", encoding="utf-8") as file:
            json.dump(state, file)
        self.assertEqual(self.states(self.cluster.dir), ["stopped", "stopped"])
        self.assert_done(self.on(self.cluster.dir, "stop"))
        self.assert_done(self.on(self.cluster.dir, "start"))
        self.assertIsNone(stranger.poll())

    # --- Version 1 of cluster.json

    def make_old(self, directory):
        """Rewrites the files of a stopped cluster in the format of earlier versions."""
        nodes = json.loads(self.on(directory, "status", "--output", "json").stdout)["nodes"]
        state = {"version": 1, "cluster_id": self.cluster.cluster_id, "nodes": []}
        for node in nodes:
            folder = os.path.join(directory, node["name"])
            config = os.path.join(folder, "conclave.toml")
            self.cluster.configure(node["name"], '"data"', f'"{folder}/data"')
            state["nodes"].append({
                "name": node["name"], "role": node["role"], "id": node["id"],
                "endpoint": node["endpoint"], "data_dir": f"{folder}/data", "config_file": config,
                "log_file": node["log_file"], "pid": 1, "start_time": 1})
        with open(os.path.join(directory, "cluster.json"), "w", encoding="utf-8") as file:
            json.dump(state, file)

    def test_a_cluster_of_an_earlier_version_starts(self):
        self.cluster.must("topic", "create", "kept")
        self.assert_done(self.on(self.cluster.dir, "stop"))
        self.make_old(self.cluster.dir)
        self.assert_done(self.on(self.cluster.dir, "start"))
        self.assertIn("kept", self.cluster.topics())

    def test_a_cluster_of_an_earlier_version_is_copied_and_moved(self):
        self.assert_done(self.on(self.cluster.dir, "stop"))
        self.make_old(self.cluster.dir)
        shutil.copytree(self.cluster.dir, self.other)
        self.assert_done(self.on(self.other, "start"))
        self.cluster.must("topic", "create", "of-the-copy")
        self.assertTrue(os.path.isdir(os.path.join(self.other, "broker-1/data/of-the-copy-0")))
        self.assertFalse(os.path.exists(
            os.path.join(self.cluster.dir, "broker-1/data/of-the-copy-0")))

    # --- Hosts and ports

    def test_a_stopped_node_restarts_although_another_cluster_was_started_meanwhile(self):
        self.cluster.must("topic", "create", "kept")
        self.cluster.kill()
        # Like the cluster of another test or user, this one cannot know about the stopped nodes.
        with tempfile.TemporaryDirectory() as state:
            started = self.assert_done(run(
                CONCLAVE, "cluster", "start", "--dir", self.other, "--controllers", 1, "--brokers",
                1, "--host", new_host(), "--output", "json",
                env={**os.environ, "XDG_STATE_HOME": state}))
        # Only the hosts keep the two clusters apart.
        self.assertEqual(ports_of(json.loads(started.stdout)), ports_of(self.cluster.description))
        self.cluster.restart()
        self.assertIn("kept", self.cluster.topics())
        self.assertEqual(self.states(self.other), ["running", "running"])

    def test_a_cluster_keeps_its_host(self):
        refused = self.on(self.cluster.dir, "start", "--host", new_host())
        self.assertEqual(refused.returncode, 1)
        self.assertIn("use another --dir", refused.stderr)
        self.assert_done(self.on(self.cluster.dir, "start", "--host", self.cluster.host))

    def test_the_host_must_be_a_loopback_address_unless_an_option_allows_others(self):
        for host in ("", "0.0.0.0", "192.0.2.1", "localhost", "127.0.0.2:7401", "127.255.255.255"):
            refused = self.on(self.other, "start", "--host", host)
            self.assertEqual(refused.returncode, 2, host)
            self.assertIn("--host", refused.stderr)
        self.assertFalse(os.path.exists(self.other))

    def test_a_restart_replaces_a_running_node(self):
        def pids(*command):
            return [it["pid"] for it in json.loads(self.assert_done(self.on(self.cluster.dir, *command, "-o", "json")).stdout)["nodes"]]
        before, after = pids("status"), pids("restart", "broker-1")
        self.assertEqual(after[0], before[0])
        self.assertNotIn(after[1], (before[1], None))

    def test_a_new_cluster_takes_the_ports_of_a_stopped_one(self):
        self.assert_done(self.on(self.cluster.dir, "stop"))
        started = self.assert_done(self.on(
            self.other, "start", "--controllers", 1, "--brokers", 1, "--host", self.cluster.host,
            "--output", "json"))
        new = {node["endpoint"] for node in json.loads(started.stdout)["nodes"]}
        old = {self.cluster.node(name)["endpoint"] for name in ("controller-1", "broker-1")}
        self.assertEqual(new, old)
        self.assertIn("the other local cluster", self.on(self.cluster.dir, "start").stderr)
        self.assertEqual(self.on(self.other, "delete").returncode, 1)
        self.assertEqual(self.states(self.other), ["running", "running"])
        self.assert_done(self.on(self.other, "delete", "--yes"))
        self.assertFalse(os.path.exists(self.other))
        self.assert_done(self.on(self.cluster.dir, "start"))

    def test_a_cluster_starts_with_a_warning_if_the_list_of_clusters_cannot_be_written(self):
        env = {k: v for k, v in os.environ.items() if k not in ("XDG_STATE_HOME", "HOME")}
        result = run(CONCLAVE, "cluster", "start", "--dir", self.other, "--controllers", 1,
                     "--brokers", 1, "--host", new_host(), env=env)
        self.assert_done(result)
        self.assertIn("neither XDG_STATE_HOME nor HOME is set", result.stderr)


if __name__ == "__main__":
    test_main.main(__name__)

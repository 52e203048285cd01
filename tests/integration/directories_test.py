"""Tests brokers with two data directories and four shards. tests/root lets real disks fail."""

import contextlib
import os
import shutil
import unittest
import urllib.request

import test_main
from conclave_cluster import Cluster, files_of, run
from waiting import wait_until

PARTITIONS = 12
VALUES = sorted(str(number) for number in range(300))
LINES = "".join(f"{value}:{value}\n" for value in VALUES)


@contextlib.contextmanager
def killed(cluster, node):
    """Kills a node, and starts it again after the block."""
    cluster.must("cluster", "kill", node, "--dir", cluster.dir)
    yield
    cluster.must("cluster", "restart", node, "--dir", cluster.dir)


class DirectoriesTest(unittest.TestCase):
    """Each test leaves the cluster whole."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(controllers=1, data_dirs=2, shards=4))

    def create(self, topic, replicas=3):
        self.cluster.must("topic", "create", topic, "--partitions", PARTITIONS,
                          "--replicas", replicas)
        self.cluster.must("produce", topic, "--key-separator", ":", stdin=LINES)

    def values(self, topic):
        return sorted(
            self.cluster.must("consume", topic, "--from-beginning", "--exit-at-end").split())

    def partitions(self, topic):
        return self.cluster.json("topic", "describe", topic)["topics"][0]["partitions"]

    def wait_until_in_sync(self, topic):
        wait_until(lambda: all(p["leader"] >= 0 and len(p["isr"]) == len(p["replicas"])
                               for p in self.partitions(topic)), f"{topic} is in sync")

    def describe(self, broker):
        return self.cluster.json("broker", "describe", broker)

    def kcat(self, *arguments, stdin=""):
        result = run("kcat", "-b", self.cluster.description["kafka_bootstrap"], "-q", *arguments,
                     stdin=stdin)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    @staticmethod
    def logs_in(directory, topic):
        return sorted(int(name.rpartition("-")[2]) for name in os.listdir(directory)
                      if name.startswith(topic + "-"))

    def test_both_protocols_use_all_directories(self):
        self.create("both")
        self.kcat("-P", "-t", "both", "-K", ":", stdin=LINES)
        self.assertEqual(self.values("both"), sorted(VALUES * 2))
        self.assertEqual(sorted(self.kcat("-C", "-t", "both", "-e").split()), sorted(VALUES * 2))
        node, broker = self.cluster.node("broker-1"), self.describe(1)
        self.assertEqual(node["data_dir"], node["data_dirs"][0])
        self.assertEqual([d["path"] for d in broker["directories"]], node["data_dirs"])
        self.assertEqual((broker["shards"], broker["problem"]), (4, None))
        self.assertEqual(sum(d["logs"] for d in broker["directories"]), broker["replicas"])
        text = self.cluster.must("broker", "describe", 1)
        for directory in broker["directories"]:
            self.assertEqual((directory["state"], directory["shards"]), ("online", 2))
            self.assertNotEqual(self.logs_in(directory["path"], "both"), [])
            self.assertGreater(directory["log_bytes"], 0)
            self.assertGreater(directory["total_bytes"], directory["free_bytes"])
            self.assertRegex(text, f"{directory['path']} +{directory['id']} +online")
        listed = self.cluster.json("broker", "describe", 1, "--replicas")["replicas"]
        for path in node["data_dirs"]:
            self.assertEqual([r["partition"] for r in listed if (r["directory"], r["topic"]) == (path, "both")],
                             self.logs_in(path, "both"))
        self.assertIn("there is no broker 9", self.cluster.cli("broker", "describe", 9).stderr)
        self.assertIn("--data-dirs cannot change", self.cluster.cli(
            "cluster", "start", "--dir", self.cluster.dir, "--data-dirs", 3).stderr)

    def test_the_last_copy_in_a_lost_directory_is_not_deleted(self):
        with Cluster(controllers=1, brokers=2, data_dirs=2) as cluster:
            def restart_with(old, new):
                cluster.must("cluster", "kill", "broker-1", "--dir", cluster.dir)
                cluster.configure("broker-1", old, new)
                cluster.must("cluster", "restart", "broker-1", "--dir", cluster.dir)

            cluster.must("topic", "create", "last", "--partitions", 4, "--replicas", 1)
            cluster.must("produce", "last", "--key-separator", ":", stdin=LINES)
            second = cluster.node("broker-1")["data_dirs"][1]
            [partition] = self.logs_in(second, "last")
            restart_with(', "data-2"]', "] # removed")
            cluster.must("topic", "elect-leader", "last", "--partition", partition, "--unclean")
            cluster.must("topic", "reassign", "last", "--partition", partition, "--to", 2)
            # After an unclean election, the broker also keeps the new, empty log when the replica has moved.
            [empty] = wait_until(lambda: cluster.json("broker", "list-stray")["logs"], "the replica has moved")
            cluster.must("broker", "delete-stray", 1, empty["path"])
            restart_with("] # removed", ', "data-2"]')
            wait_until(lambda: self.logs_in(second, "last") == [], "the log is moved away")
            self.assertEqual(len(os.listdir(os.path.join(second, "stray"))), 1)

            [log] = wait_until(lambda: cluster.json("broker", "list-stray")["logs"], "the log is listed")
            self.assertEqual((log["broker"], log["topic"], log["partition"]), (1, "last", partition))
            self.assertIn("keeps 1 unused log", cluster.must("cluster", "health", "--wait"))
            with urllib.request.urlopen(f"http://{cluster.node('broker-1')['http']}/metrics") as page:
                self.assertIn(f'conclave_directory_stray_bytes{{directory="{second}"}} {log["size_bytes"]}\n',
                              page.read().decode())
            for broker, path in (2, log["path"]), (1, f"{second}/stray/.."), (1, f"{second}/stray/"):
                self.assertIn("no such stray log", cluster.cli("broker", "delete-stray", broker, path).stderr)
            cluster.must("broker", "delete-stray", 1, log["path"] + "/")
            self.assertEqual(os.listdir(os.path.join(second, "stray")), [])
            self.assertNotIn("unused log", cluster.must("cluster", "health"))

            cluster.must("cluster", "kill", "broker-2", "--dir", cluster.dir)
            incomplete = cluster.cli("broker", "list-stray")
            # The exit code is 1 if the controller has fenced the dead broker already, and 3 before that.
            self.assertIn(incomplete.returncode, (1, 3))
            self.assertIn("may lack stray logs of broker 2", incomplete.stderr)

    def move_an_only_replica(self, cluster):
        """Moves a replica with one record to the second directory. Returns the partition, the first
        directory, and the name of the old log in its folder deleted/."""
        cluster.must("topic", "create", "only", "--partitions", 2)
        old, new = cluster.node("broker-1")["data_dirs"]
        [partition] = self.logs_in(old, "only")
        cluster.must("produce", "only", "--partition", partition, stdin="precious\n")
        cluster.must("topic", "reassign", "only", "--partition", partition, "--directory", f"1:{new}")
        [name] = wait_until(lambda: os.listdir(f"{old}/deleted"), "the move has ended")
        return partition, old, name

    def test_the_old_log_of_a_move_is_not_kept_after_a_power_loss(self):
        with Cluster(controllers=1, brokers=1, data_dirs=2) as cluster:
            partition, old, name = self.move_an_only_replica(cluster)
            place = f"{old}/only-{partition}"
            # A power loss can undo the last step of the move.
            with killed(cluster, "broker-1"):
                os.rename(f"{old}/deleted/{name}", place)
            wait_until(lambda: not os.path.exists(place), "the old log is moved away")
            self.assertEqual((os.listdir(f"{old}/deleted"), os.listdir(f"{old}/stray")), ([name], []))

    def test_the_old_log_of_a_move_is_kept_if_the_target_fails(self):
        with Cluster(controllers=1, brokers=1, data_dirs=2) as cluster:
            partition, old, _ = self.move_an_only_replica(cluster)
            place, empty = f"{old}/only-{partition}", f"{old}/only-{1 - partition}"
            with killed(cluster, "broker-1"):
                cluster.configure("broker-1", ', "data-2"]', "]")
            [log] = wait_until(lambda: cluster.json("broker", "list-stray")["logs"], "the log is kept")
            self.assertIn("list-stray", cluster.must("topic", "describe", "only"))
            # These are the steps of docs/emergencies.md. The broker creates an empty log only for
            # the partition that has never been in this directory.
            wait_until(lambda: os.path.exists(empty), "the broker has an empty log")
            wait_until(lambda: f"only-{partition} is missing" in cluster.cli("cluster", "health").stdout,
                       "the health names the missing log")
            with killed(cluster, "broker-1"):
                os.rename(log["path"], place)
            cluster.must("topic", "elect-leader", "only", "--partition", partition, "--unclean")
            self.assertEqual(cluster.must("consume", "only", "--partition", partition,
                                          "--from-beginning", "--exit-at-end"), "precious\n")

    def test_a_copy_can_replace_the_empty_log_of_a_lost_replica(self):
        with Cluster(controllers=1, brokers=1, data_dirs=2) as cluster:
            cluster.must("topic", "create", "only", "--partitions", 2)
            kept, lost = cluster.node("broker-1")["data_dirs"]
            [partition] = self.logs_in(lost, "only")
            place = f"{kept}/only-{partition}"
            cluster.must("produce", "only", "--partition", partition, stdin="precious\n")
            with killed(cluster, "broker-1"):
                cluster.configure("broker-1", ', "data-2"]', "]")
            wait_until(lambda: os.path.exists(place), "the broker has an empty log")
            with killed(cluster, "broker-1"):
                shutil.rmtree(place)
                os.rename(f"{lost}/only-{partition}", place)
            cluster.must("topic", "elect-leader", "only", "--partition", partition, "--unclean")
            self.assertEqual(cluster.must("consume", "only", "--partition", partition,
                                          "--from-beginning", "--exit-at-end"), "precious\n")

    def test_a_directory_that_is_not_mounted_returns_with_its_records(self):
        self.create("single", replicas=1)
        node = self.cluster.node("broker-2")
        disk = node["data_dirs"][1]
        absent = self.logs_in(disk, "single")
        self.assertNotEqual(absent, [])
        ids = self.describe(2)["directory_ids"]
        self.cluster.kill("broker-2", "TERM")
        wait_until(lambda: self.describe(2)["state"] == "fenced", "broker 2 is fenced")
        down = self.describe(2)
        self.assertEqual((down["directories"], down["directory_ids"]), (None, ids))
        self.assertIn("Broker 2 does not answer", self.cluster.must("broker", "describe", 2))

        os.rename(disk, disk + ".unmounted")
        os.mkdir(disk)
        self.cluster.must("cluster", "start", "--dir", self.cluster.dir)
        directories = self.describe(2)["directories"]
        self.assertEqual([d["state"] for d in directories], ["online", "offline"])
        self.assertIn("is not formatted", directories[1]["problem"])
        self.assertIn(f"{disk}, which is offline", self.cluster.cli("cluster", "health").stdout)
        with urllib.request.urlopen(f"http://{node['http']}/metrics", timeout=60) as page:
            self.assertIn(f'conclave_directory_state{{directory="{disk}",state="offline"}} 1',
                          page.read().decode())
        wait_until(lambda: absent == [p["partition"] for p in self.partitions("single")
                                      if p["leader"] < 0], "only that directory has no leaders")
        self.create("meanwhile")

        self.cluster.kill("broker-2", "TERM")
        self.assertEqual(os.listdir(disk), [])
        os.rename(disk + ".unmounted", disk)
        self.cluster.restart("broker-2")
        self.wait_until_in_sync("single")
        self.assertEqual(self.values("single"), VALUES)

    def test_a_replaced_directory_is_filled_again(self):
        self.create("refilled")
        kept, disk = self.cluster.node("broker-3")["data_dirs"]
        logs = self.logs_in(disk, "refilled")
        self.cluster.kill("broker-3", "TERM")
        shutil.rmtree(disk)
        os.makedirs(os.path.join(disk, "lost+found"))
        command = ("storage", "format", "--data-dir", disk, "--like", kept)
        self.assertIn("probably not mounted", self.cluster.cli(*command).stderr)
        new_id = self.cluster.json(*command, "--allow-shared-disk")["directory_id"]
        self.cluster.restart("broker-3")
        self.wait_until_in_sync("refilled")
        self.assertEqual(self.describe(3)["directories"][1]["id"], new_id)
        self.assertEqual(self.logs_in(disk, "refilled"), logs)
        self.cluster.must("topic", "elect-leader", "refilled", "--preferred")
        self.assertEqual(self.values("refilled"), VALUES)

    def test_the_number_of_threads_can_change_after_a_kill(self):
        self.create("threads", replicas=1)
        for round_number, (old, new) in enumerate(((4, 7), (7, 4)), 2):
            self.cluster.kill("broker-1")
            self.cluster.configure("broker-1", f"threads = {old}", f"threads = {new}")
            self.cluster.restart("broker-1")
            self.assertEqual(self.describe(1)["shards"], new)
            self.cluster.must("produce", "threads", "--key-separator", ":", stdin=LINES)
            self.assertEqual(self.values("threads"), sorted(VALUES * round_number))

    def test_a_broker_refuses_directories_that_are_named_wrongly(self):
        def formatted(name, broker=7, cluster_id=self.cluster.cluster_id):
            path = os.path.join(self.cluster.dir, name)
            self.cluster.must("storage", "format", "--role", "broker", "--node-id", broker,
                              f"--cluster-id={cluster_id}", "--data-dir", path)
            return path

        own = formatted("own")
        copy = shutil.copytree(own, own + "-copy")
        other_id = self.cluster.json("storage", "random-id")["id"]
        for second, settings, message in (
                (own + "/", [], "is the same directory as"),
                (copy, [], "one is a copy of the other"),
                (formatted("other-broker", broker=8), [], "belongs to broker 8"),
                (formatted("other-cluster", cluster_id=other_id), [], "different clusters"),
                (formatted("second"), [f"--set=data.dir={own}"], "are both set")):
            with self.subTest(message):
                result = run(self.cluster.program("broker")[0], "--set=broker.id=7",
                             f"--set=controllers={self.cluster.host}:1",
                             f"--set=listener={self.cluster.host}:0",
                             f"--set=data.dirs={own},{second}", *settings)
                self.assertNotEqual(result.returncode, 0)
                self.assertIn(message, result.stderr)
                self.assertLessEqual({*files_of(own), *files_of(second)},
                                     {"meta.properties", ".lock"})


if __name__ == "__main__":
    test_main.main(__name__)

"""Watches a new cluster, failures and a move in the web console."""

import os
import tempfile

from console_harness import BrowserTest, Console
import test_main
from conclave_cluster import Cluster


class TroubleTest(BrowserTest):
    """The tests run in the order of their names, and each leaves a healthy cluster."""

    @classmethod
    def setUpClass(cls):
        cls.start(Cluster())
        # Only the tests may move replicas.
        cls.cluster.must("balance", "pause")

    def broker(self, number):
        return self.page.texts(f"[data-broker='{number}']")[0]

    def squares(self, broker, kind):
        return self.page.run("return document.querySelector(arguments[0])?.getAttribute('d').split('M').length - 1",
                             f"[data-broker='{broker}'] path.{kind}")

    def test_1_a_new_cluster_explains_its_empty_views(self):
        for path, text in [("", "There are no partitions yet."), ("topics", "No topics yet"), ("groups", "No consumer groups yet"),
                           ("transactions", "No transaction is open"), ("balancer", "No replica is moving"),
                           ("bucket", "The cluster has no bucket"), ("links", "The cluster has no links"),
                           ("users", "No users yet"), ("acls", "No ACLs yet")]:
            self.visit("/" + path)
            self.page.expect(text)
            self.page.screenshot("empty-" + (path or "overview"))

    def test_2_a_failover_shows_in_every_view(self):
        self.cluster.must("topic", "create", "safe", "--partitions", 6)
        self.cluster.must("topic", "create", "single", "--partitions", 3, "--replicas", 1)
        self.produce("single", [{"key": str(number), "value": "v"} for number in range(30)])
        self.cluster.must("offsets", "set", "readers", "single", "--to", "beginning")
        self.visit("/?topic=safe")
        self.page.expect("The cluster is healthy.")
        self.page.wait(lambda: self.squares(1, "leader") == 2, "broker 1 leads two partitions")

        self.cluster.kill("broker-1")
        self.page.wait(lambda: "Down" in self.broker(1) and self.squares(1, "behind") == 6, "broker 1 is down")
        self.assertEqual(self.squares(2, "leader") + self.squares(3, "leader"), 6)
        self.page.expect("Broker 1 went down.", "became the leader of", "Next step")
        self.page.choose("Topic in the map", "All topics")
        self.page.screenshot("trouble-overview")
        self.page.click("Topics")
        self.page.expect_row("safe", "6 under-replicated")
        self.page.expect_row("single", "1 offline")
        self.page.screenshot("trouble-topics")
        self.page.click("single")
        self.page.expect("are missing.", "records shown.")
        self.page.screenshot("trouble-records")
        self.visit("/groups/readers")
        self.page.expect("1 partition whose leader does not answer")
        self.page.screenshot("trouble-group")
        self.page.click("Reset offsets")
        self.page.expect("no leader")

        self.cluster.restart("broker-1")
        self.visit("/")
        self.page.expect("The cluster is healthy.")

    def test_3_a_move_shows_in_the_map_and_in_the_balancer(self):
        self.cluster.must("topic", "create", "moving", "--replicas", 1)
        self.cluster.must("topic", "reassign", "moving", "--partition", 0, "--to", 1)
        self.cluster.must("bench", "produce", "--topic", "moving", "--records", 20_000, "--no-verify")
        self.cluster.must("topic", "reassign", "moving", "--partition", 0, "--to", 2, "--throttle", "64KiB")
        self.visit("/balancer")
        self.page.expect_row("moving-0", "1 → 2")
        self.page.screenshot("moving-balancer")
        self.visit("/?topic=moving")
        self.page.wait(lambda: self.squares(2, "arriving") == 1, "a replica moves to broker 2")
        self.cluster.must("topic", "reassign", "moving", "--partition", 0, "--throttle", "none")
        self.page.expect("Broker 1 gave up its replica of moving-0.")
        self.assertEqual(self.squares(2, "leader"), 1)

    def test_4_the_page_says_how_old_its_data_is(self):
        self.visit("/")
        self.page.expect("The cluster is healthy.", "Controller 3")
        follower = next(number for number in (1, 2) if number != self.cluster.quorum()["leader_id"])
        self.cluster.kill(f"controller-{follower}")
        self.page.wait(lambda: "Unreachable" in self.page.texts(f"[data-controller='{follower}']")[0], "the controller is unreachable")
        self.cluster.kill("controller-3")
        self.page.expect("A part of the cluster does not answer.", "The health of the cluster is unknown.")
        self.page.screenshot("no-quorum")
        self.cluster.kill("--all")
        self.page.expect("The cluster does not answer. The data on this page is up to")
        self.assertNotIn("healthy", self.page.text())
        self.page.screenshot("no-cluster")
        self.cluster.restart("--all")
        self.page.wait(lambda: "is healthy" in self.page.text() and "does not answer" not in self.page.text(), "the page has recovered")

    def test_5_the_page_notices_the_end_of_the_console(self):
        console = Console(self.cluster)
        self.page.open(console.url + "/topics")
        self.page.expect_row("safe")
        self.assertEqual(console.close(), 0)
        self.page.expect("The console does not answer. The data on this page is up to", "safe")

    def test_6_the_console_of_a_local_cluster_outlives_its_first_broker(self):
        with Cluster(controllers=1, brokers=1, console=True) as cluster:
            self.page.open(cluster.console)
            self.page.expect("Broker 1")
            cluster.add_broker()
            self.page.expect("Broker 2 became active.")
            cluster.kill("broker-1")
            self.page.expect("Broker 1 went down.", "Next step")

    def test_7_a_failing_bucket_shows_in_its_view(self):
        directory = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "bucket")
        with Cluster(controllers=1, brokers=1, console=True, options=("--bucket", "file://" + directory)) as cluster:
            cluster.must("topic", "create", "plain")
            cluster.must("topic", "create", "old", "--config", "remote.storage.enable=true")
            cluster.must("produce", "old", stdin="uploaded\n")
            cluster.must("bucket", "flush")
            self.page.open(cluster.console.rstrip("/") + "/bucket")
            self.page.expect_row("old", "Tiered")
            self.page.expect_row("plain", "No backup")
            self.page.screenshot("bucket-without-backup")
            self.page.click("Back up plain")
            self.page.confirm("Start backup")
            self.page.expect_row("plain", "Tiered")
            os.rename(directory, directory + ".away")
            cluster.cli("bucket", "flush", "--timeout", 1)
            self.page.expect("Broker 1 cannot use the bucket.")
            self.page.screenshot("bucket")

    def test_8_a_link_shows_its_progress_and_its_lost_source(self):
        with Cluster(controllers=1, brokers=1, shards=None) as source:
            source.must("topic", "create", "copied")
            source.must("produce", "copied", stdin="one\ntwo\n")
            source.must("offsets", "set", "billing", "copied", "--to", "end")
            self.cluster.must("link", "create", "old", "--from", source.description["kafka_bootstrap"])
            self.visit("/links")
            self.page.expect_row("copied", "Copying")
            self.page.expect_row("billing", "Same offsets")
            self.page.wait(lambda: self.page.texts("[role=progressbar][aria-valuenow='100']"), "the bar is full")
            self.page.screenshot("links")
            self.visit("/topics")
            self.page.expect("Read-only copy")
            self.page.click("copied")
            self.page.expect("This topic is a read-only copy.")
            self.assertNotIn("Send record", self.page.text())
            self.page.screenshot("read-only-copy")
            self.visit("/links")
            for verb, state in (("Pause", "Paused"), ("Resume", "Copying")):
                self.page.click(f"{verb} old")
                self.page.confirm(f"{verb} link")
                self.page.expect_row("copied", state)
        self.page.expect_row("copied", "Failing")
        self.page.expect("use the source's broker at")
        self.page.screenshot("trouble-links")
        self.cluster.must("link", "promote", "old", "--force", "--yes")
        self.page.expect_row("copied", "Promoted")
        self.cluster.must("link", "delete", "old")


if __name__ == "__main__":
    test_main.main(__name__)

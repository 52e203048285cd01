"""A running broker forgets purged topics."""

import itertools
import pathlib
import unittest

import test_main
from manual_cluster import must
from tls_cluster import TlsCluster
from waiting import wait_until


class DeletedTopicsTest(unittest.TestCase):
    def test_the_list_of_partitions_does_not_keep_them(self):
        cluster = TlsCluster(brokers=1)
        self.addCleanup(cluster.close)
        cluster.start()
        listed = pathlib.Path(cluster.brokers[0].settings["data.dir"], "partitions")
        for topic in ("kept", "deleted"):
            cluster.json("topic", "create", topic, "--partitions", 1)
        wait_until(lambda: listed.exists() and '"deleted"' in listed.read_text(), "the broker lists the topic")
        cluster.json("topic", "delete", "deleted", "--purge")
        # The broker may still be creating these logs when it learns of the deletion.
        for command in (("create", "deleted-early", "--partitions", 100), ("delete", "deleted-early", "--purge")):
            must("--bootstrap", cluster.controllers[0].address, "--client-config", f"{cluster.admin}/client.toml", "topic", *command)
        numbers = itertools.count()

        def is_forgotten():
            # The broker writes the file when it gets a new partition.
            cluster.json("topic", "create", f"new-{next(numbers)}", "--partitions", 1)
            return '"deleted' not in listed.read_text()
        wait_until(is_forgotten, "the broker has forgotten the topic")
        self.assertIn('"kept"', listed.read_text())


if __name__ == "__main__":
    test_main.main(__name__)

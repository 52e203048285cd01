"""Tests a broker whose standard error is a journal that nobody reads."""

import contextlib
import os
import subprocess
import unittest

import test_main
from conclave_cluster import BROKER, CONCLAVE, run
from manual_cluster import ManualCluster, Node


class ServerLogTest(unittest.TestCase):

    def test_a_blocked_journal_stops_nothing_and_gets_priorities(self):
        cluster = self.enterContext(contextlib.closing(ManualCluster(0, {})))
        output, journal = os.pipe()
        os.set_blocking(journal, False)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(journal, b"\n" * 4096)
        os.set_blocking(journal, True)
        node = Node(cluster, "broker", 1, {"controllers": cluster.bootstrap}).format()
        os.mkdir(os.path.join(node.dir, "foreign"))
        status = os.fstat(journal)
        node.process = subprocess.Popen(
            [BROKER, f"--set=listener={node.address}",
             *(f"--set={key}={value}" for key, value in node.settings.items())],
            stdout=subprocess.DEVNULL, stderr=journal,
            env={**os.environ, "JOURNAL_STREAM": f"{status.st_dev}:{status.st_ino}"})
        os.close(journal)
        cluster.brokers.append(node)
        cluster.wait_until_healthy()
        cluster.json("topic", "create", "t")
        produced = run(CONCLAVE, "--bootstrap", node.address, "produce", "t", stdin="x\n")
        self.assertEqual(produced.returncode, 0, produced.stderr)

        node.process.terminate()
        with open(output, encoding="utf-8") as pipe:
            log = pipe.read().lstrip()
        self.assertRegex(log, r"(?m)^<4>W\d{8} .*foreign is ignored")
        self.assertRegex(log, r"(?m)^<6>I\d{8} .*stopping on signal")


if __name__ == "__main__":
    test_main.main(__name__)

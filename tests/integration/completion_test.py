"""Tests the scripts that complete the command line of conclave in a shell."""

import os
import shutil
import socket
import subprocess
import tempfile
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, Cluster, run

# Calls the completion function as bash does when the user presses the tab key at the end of a line.
COMPLETE = r"""
source "$1"
COMP_LINE=$2 COMP_POINT=${#2} COMP_WORDBREAKS=$' \t\n"\'><=;|&(:'
_conclave "$3"
printf '%s\n' "${COMPREPLY[@]}"
"""


class CompletionTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(controllers=1, brokers=1)
        cls.cluster.must("topic", "create", "payments", "orders")
        cls.cluster.must("offsets", "set", "my group:1", "orders", "--to", "end")
        cls.directory = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        cls.script = os.path.join(cls.directory, "completion")
        with open(cls.script, "w", encoding="utf-8") as file:
            file.write(run(CONCLAVE, "completion", "bash").stdout)

    @classmethod
    def tearDownClass(cls):
        shutil.rmtree(cls.directory)
        cls.cluster.close()

    def complete(self, line, bootstrap=None):
        environment = dict(os.environ, CONCLAVE_BOOTSTRAP=bootstrap or self.cluster.bootstrap)
        result = subprocess.run(
            ["bash", "--norc", "-c", COMPLETE, "bash", self.script, line, CONCLAVE],
            cwd=self.directory, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            text=True, timeout=COMMAND_TIMEOUT_S)
        self.assertEqual((result.returncode, result.stderr), (0, ""), line)
        return [word for word in result.stdout.split("\n") if word]

    def test_commands(self):
        commands = self.complete("conclave ")
        self.assertLess({"topic", "produce", "consume", "completion", "help"}, set(commands))
        self.assertNotIn("list-names", commands)
        self.assertEqual(self.complete("conclave cons"), ["consume", "console"])
        self.assertEqual(self.complete("conclave --timeout 3 topic de"),
                         ["describe", "delete", "delete-records"])
        self.assertEqual(self.complete("conclave help topic cr"), ["create"])

    def test_options(self):
        self.assertEqual(self.complete("conclave consume --key k --exit"), ["--exit-at-end"])
        # Options of the program may follow every command.
        self.assertEqual(self.complete("conclave topic list --out"), ["--output"])
        self.assertIn("-h", self.complete("conclave topic -"))

    def test_fixed_values(self):
        self.assertEqual(self.complete("conclave consume t --format "), ["lines", "json", "value"])
        self.assertEqual(self.complete("conclave consume t --format=j"), ["json"])
        self.assertEqual(self.complete("conclave topic list --output t"), ["table"])
        self.assertEqual(self.complete("conclave completion "), ["bash", "zsh"])
        self.assertEqual(self.complete("conclave consume t --count "), [])

    def test_names_of_the_cluster(self):
        self.assertEqual(sorted(self.complete("conclave consume orders ")),
                         ["__consumer_offsets", "orders", "payments"])
        self.assertEqual(self.complete("conclave produce pay"), ["payments"])
        self.assertEqual(self.complete("conclave offsets set g pay"), ["payments"])
        # The shell needs a backslash before the space.
        self.assertEqual(self.complete("conclave consume --group my"), [r"my\ group:1"])
        self.assertEqual(self.complete("conclave offsets describe "), [r"my\ group:1"])
        self.assertEqual(self.complete("conclave topic create "), [])

    def test_without_an_answer_there_are_no_names(self):
        with socket.socket() as silent:
            silent.bind(("127.0.0.1", 0))
            silent.listen()
            nobody = "127.0.0.1:%d" % silent.getsockname()[1]
            self.assertEqual(self.complete("conclave produce ", bootstrap=nobody), [])
            # An option on the line is more important than the environment.
            line = f"conclave --bootstrap {self.cluster.bootstrap} produce pay"
            self.assertEqual(self.complete(line, bootstrap=nobody), ["payments"])

    def test_the_script_for_zsh_is_valid(self):
        script = run(CONCLAVE, "completion", "zsh")
        self.assertEqual(script.returncode, 0)
        self.assertTrue(script.stdout.startswith("#compdef conclave\n"))
        subprocess.run(["zsh", "-n"], input=script.stdout, text=True, check=True,
                       timeout=COMMAND_TIMEOUT_S)


if __name__ == "__main__":
    test_main.main(__name__)

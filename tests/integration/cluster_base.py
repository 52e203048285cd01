"""The base of the test clusters, which runs the conclave command for them. It does not need Bazel."""

import json
import subprocess

from waiting import wait_until

# The limit for one command. A slow machine must not fail the test.
COMMAND_TIMEOUT_S = 120

# The brokers of tests get this value of broker.threads. On a small machine, they would otherwise
# have one shard and no router, unlike on a real server.
SHARDS = 4


def run(*arguments, timeout=COMMAND_TIMEOUT_S, cwd=None, env=None, stdin=""):
    """Runs a program until it ends. Returns the result for any exit code."""
    return subprocess.run(
        [str(a) for a in arguments], stdin=None if stdin else subprocess.DEVNULL,
        input=stdin or None, capture_output=True, text=True, timeout=timeout, cwd=cwd, env=env)


def output_of(*command, stdin=""):
    """Returns the standard output of a program that must succeed."""
    result = run(*command, stdin=stdin)
    if result.returncode != 0:
        raise AssertionError(f"{' '.join(result.args)} exited {result.returncode}:\n{result.stdout}{result.stderr}")
    return result.stdout


def _is_local(arguments):
    """Returns true if the command works on files or processes, and needs no address."""
    remote = [("cluster", verb) for verb in ("health", "upgrade", "bundle", "rolling-restart")]
    remote += [("cert", verb) for verb in ("revoke", "revoked", "list-revoked")]
    while arguments and arguments[0] in ("--timeout", "--output"):
        arguments = arguments[2:]
    if arguments[:2] == ("quorum", "recover"):
        return True
    local = ("cluster", "storage", "dump", "node", "cert", "completion", "help")
    return bool(arguments) and arguments[0] in local and arguments[:2] not in remote


class ClusterBase:
    """A subclass starts and stops the nodes, and provides these attributes:

    conclave       the path of the conclave command
    bootstrap      the addresses of the brokers
    client_config  the credentials file of the administrator, if the cluster has logins
    cluster_id     the id with which format_directory() formats"""

    client_config = None

    # --- Commands

    def command(self, *arguments):
        """Returns the command line for this cluster. The arguments may name other addresses or credentials."""
        words = [self.conclave]
        if not _is_local(arguments):
            for option, value in (("--bootstrap", self._addresses()), ("--client-config", self.client_config)):
                if value and option not in arguments:
                    words += [option, value]
        return [str(word) for word in (*words, *arguments)]

    def cli(self, *arguments, stdin=""):
        """Runs a command, and returns the result for any exit code."""
        return run(*self.command(*arguments), stdin=stdin)

    def must(self, *arguments, stdin=""):
        """Runs a command that must succeed, and returns its output."""
        return self._output_of(*self.command(*arguments), stdin=stdin)

    def json(self, *arguments):
        return json.loads(self.must(*arguments, "--output", "json"))

    def _addresses(self):
        """Returns the value of --bootstrap. Override it if `bootstrap` names the Kafka listeners."""
        return self.bootstrap

    def _output_of(self, *command, stdin=""):
        """A subclass overrides this method if it supervises its processes itself."""
        return output_of(*command, stdin=stdin)

    # --- The files of a new cluster

    def create_authority(self, authority, admin):
        """Creates the directories of an authority and an administrator. Sets `cluster_id` and `client_config`."""
        self.authority, self.client_config = authority, f"{admin}/client.toml"
        self.cluster_id = self._prepare("cert", "authority", authority, "--new-cluster")["certificates"][0]["cluster_id"]
        self._prepare("cert", "client", admin, "--authority", authority, "--user", "root", "--admin")

    def create_certificate(self, directory, role, node_id, host):
        self._prepare("cert", "node", directory, "--authority", self.authority, "--role", role,
                      "--node-id", node_id, "--host", host)

    def random_id(self):
        return self._prepare("storage", "random-id")["id"]

    def voters_at(self, *addresses):
        """Returns the initial voters for controllers with the ids 1, 2 and so on."""
        return ",".join(f"{number}@{address}#{self.random_id()}" for number, address in enumerate(addresses, 1))

    def format_directory(self, directory, role, node_id, voters=None):
        """Formats an empty data directory, and returns its id."""
        return self._prepare("storage", "format", "--role", role, "--node-id", node_id, "--data-dir", directory,
                             f"--cluster-id={self.cluster_id}",
                             *(["--initial-voters", voters] if voters else []))["directory_id"]

    def _prepare(self, *arguments):
        return json.loads(self._output_of(self.conclave, *arguments, "--output", "json"))

    # --- The state of the cluster

    def topics(self):
        return {topic["name"]: topic for topic in self.json("topic", "list")["topics"]}

    def partitions(self, topic):
        return self.json("topic", "describe", topic)["topics"][0]["partitions"]

    def wait_until_active(self, brokers=3):
        wait_until(lambda: sum(it["state"] == "active" for it in self.json("broker", "list")["brokers"]) >= brokers,
                   f"{brokers} active brokers")

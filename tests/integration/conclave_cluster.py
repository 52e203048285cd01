"""Starts real clusters for tests with the command line."""

import json
import os
import re
import shutil
import subprocess
import tempfile

from cluster_base import SHARDS, ClusterBase, run
from loopback import new_host
from waiting import wait_until

# Each test program has its own list of local clusters, which is not the user's. It does not use
# the user's credentials either.
_STATE = tempfile.TemporaryDirectory(prefix="state.", dir=os.environ.get("TEST_TMPDIR"))
os.environ["XDG_STATE_HOME"] = os.environ["XDG_CONFIG_HOME"] = _STATE.name
os.environ.pop("CONCLAVE_CLIENT_CONFIG", None)


def runfile(path):
    """Returns the path of a file that the test's target has in `data`."""
    return os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"], path)


CONCLAVE = runfile("tools/conclave")
CONTROLLER = runfile("controller/conclave-controller")
BROKER = runfile("broker/conclave-broker")


def current_grpc_prefix():
    """Returns the directory with the libraries of `tools/test --current-libraries`, or None if the
    programs use Debian's libraries."""
    found = re.search(r"=> (\S+)/lib/libgrpc\.so", subprocess.check_output(["ldd", CONCLAVE], text=True))
    return found and found[1]


def _directory_with_room():
    """Returns the test's temporary directory, or a directory in memory if the disk is nearly full."""
    directories = (os.environ.get("TEST_TMPDIR", tempfile.gettempdir()), "/dev/shm")
    for directory in filter(os.path.isdir, directories):
        space = shutil.disk_usage(directory)
        if space.free > max(2 << 30, space.total // 10):
            return directory
    return directories[0]


class Cluster(ClusterBase):
    """A local cluster with its own directory and its own loopback host. close() stops the cluster
    and removes the directory. The commands for a `secure` cluster log in as the user admin, unless
    they have --client-config. With `console=True`, the attribute `console` is the URL of the
    cluster's web console. With `shards=None`, the brokers choose the number of their shards and
    are not restarted to configure it. `options` are further ones for 'cluster start'.

    Pass `needs_room=True` to test the balancer or to undelete a topic. On a nearly full disk, the
    balancer moves no replicas, and the controller purges deleted topics at once."""

    conclave = CONCLAVE

    def __init__(self, controllers=3, brokers=3, secure=False, data_dirs=1, racks=0, console=False,
                 shards=SHARDS, options=(), needs_room=False):
        parent = _directory_with_room() if needs_room else os.environ.get("TEST_TMPDIR")
        self.dir = tempfile.mkdtemp(prefix="cluster.", dir=parent)
        self.host = new_host()
        self.description = self.json("cluster", "start", "--dir", self.dir, "--host", self.host,
                                     "--controllers", controllers, "--brokers", brokers,
                                     *(["--data-dirs", data_dirs] if data_dirs > 1 else []),
                                     *(["--racks", racks] if racks else []),
                                     *(["--secure"] if secure else []),
                                     *([] if console else ["--no-console"]), *options)
        self.console = self.description["console"]
        self.bootstrap = self.description["bootstrap"]
        self.cluster_id = self.description["cluster_id"]
        if self.description["secure"]:
            self.client_config = self.description["client_config_file"]
        if shards and brokers:
            self._restart_with_shards(shards)

    def _restart_with_shards(self, shards):
        """Edits the files of the brokers, because 'cluster start' accepts no settings."""
        names = [node["name"] for node in self.description["nodes"] if node["role"] == "broker"]
        self.must("cluster", "kill", *names, "--signal", "TERM", "--dir", self.dir)
        for name in names:
            self.configure(name, "broker.id =", f"broker.threads = {shards}\n"
                           "group.initial.rebalance.delay.ms = 500\nbroker.id =")
        self.description["nodes"] = self.json("cluster", "start", "--dir", self.dir,
                                              *([] if self.console else ["--no-console"]))["nodes"]

    def close(self):
        run(CONCLAVE, "cluster", "kill", "--all", "--dir", self.dir)
        shutil.rmtree(self.dir, ignore_errors=True)

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.close()

    def add_user(self, name, *acl):
        """Creates a user in a secure cluster, with the options `acl` of 'acl create'. Returns the path
        of its credentials file. The password is in the file NAME.password next to it."""
        self.must("user", "add", name, "--generate-password",
                  os.path.join(self.dir, f"{name}.password"))
        if acl:
            self.must("acl", "add", "--user", name, *acl)
        path = os.path.join(self.dir, f"{name}.toml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(f'bootstrap = "{self.bootstrap}"\n'
                       f'ca.file = "{self.description["ca_file"]}"\n'
                       f'user = "{name}"\npassword.file = "{name}.password"\n')
        return path

    # --- Nodes

    def node(self, name):
        nodes = self.json("cluster", "status", "--dir", self.dir)["nodes"]
        return next(n for n in nodes if n["name"] == name)

    def kill(self, name="--all", signal="KILL"):
        """Sends a signal to a node. With --all, KILL and TERM also end the web console."""
        self.must("cluster", "kill", name, "--signal", signal, "--dir", self.dir)

    def kill_nodes(self):
        """Kills all nodes, which must be running. The web console keeps running."""
        names = [node["name"] for node in self.description["nodes"]]
        self.must("cluster", "kill", *names, "--dir", self.dir)

    def restart(self, name="--all"):
        self.must("cluster", "restart", name, "--dir", self.dir)

    def add_broker(self, *options):
        """Adds a broker with the default number of shards, and returns its description."""
        self.description = self.json("cluster", "add-broker", "--dir", self.dir, *options)
        self.bootstrap = self.description["bootstrap"]
        return self.description["nodes"][-1]

    def configure(self, name, old, new):
        """Replaces text in a node's configuration file."""
        path = os.path.join(self.dir, name, "conclave.toml")
        with open(path, encoding="utf-8") as file:
            text = file.read()
        if old not in text:
            raise AssertionError(f"{old} is not in {path}:\n{text}")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text.replace(old, new))

    def program(self, name):
        """Returns the command line that runs a node in the foreground."""
        program = CONTROLLER if name.startswith("controller") else BROKER
        return [program, "--config", os.path.join(self.dir, name, "conclave.toml")]

    # --- State of the cluster

    def quorum(self):
        """Returns the state of the quorum, once there is a leader."""
        def ask():
            result = self.cli("quorum", "status", "--output", "json")
            if result.returncode != 0:
                return None
            status = json.loads(result.stdout)
            return status if status["leader_id"] >= 0 else None
        return wait_until(ask, "a leader of the quorum")

    def wait_until_caught_up(self, controllers=3):
        """Waits until the logs of all voters contain everything that was committed when this was
        called."""
        goal = self.quorum()["commit_index"]
        wait_until(
            lambda: sum((v["last_index"] or 0) >= goal for v in self.quorum()["voters"])
            >= controllers, f"{controllers} controllers at index {goal}")


def files_of(directory):
    """Returns the contents of all files below a directory."""
    contents = {}
    for path, _, names in os.walk(directory):
        for name in names:
            full = os.path.join(path, name)
            with open(full, "rb") as file:
                contents[os.path.relpath(full, directory)] = file.read()
    return contents

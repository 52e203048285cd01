"""Runs clusters of real processes, and kills, pauses and disconnects their nodes. The nodes use the
loopback interface, or each one its own network namespace."""

import json
import os
import shutil
import signal
import subprocess
import sys

TESTS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..")
sys.path[:0] = [os.path.join(TESTS, "powerloss"), os.path.join(TESTS, "integration")]
from loopback import new_addresses  # noqa: E402
from power_loss import PowerLoss  # noqa: E402
from waiting import wait_until  # noqa: E402


# A limit for everything that a cluster must reach. A slow machine must not cause a failure.
LIMIT_S = 120


class Programs:
    def __init__(self, root):
        self.conclave = os.path.join(root, "tools/conclave")
        self.controller = os.path.join(root, "controller/conclave-controller")
        self.broker = os.path.join(root, "broker/conclave-broker")
        self.load = os.path.join(root, "tests/rounds/history_load")
        self.check = os.path.join(root, "tests/history/check_history")
        self.sync_journal = os.path.join(root, "tests/powerloss/libsync_journal.so")


def must(*arguments, **keywords):
    result = subprocess.run([str(a) for a in arguments], stdout=subprocess.PIPE,
                            stderr=subprocess.PIPE, text=True, **keywords)
    if result.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, arguments))} exited {result.returncode}:\n"
                             f"{result.stdout}{result.stderr}")
    return result.stdout


class Loopback:
    """All nodes listen on one loopback host that belongs to this cluster."""

    def __init__(self):
        self._addresses = new_addresses()

    def address(self, name):
        return next(self._addresses)

    def inside(self, name):
        return []

    def close(self):
        pass


class Namespaces:
    """Gives each node its own network namespace. A bridge connects them, and iptables cuts links.
    Needs root."""

    @staticmethod
    def missing():
        """Returns which programs are missing and how to install them, or None."""
        if os.geteuid() != 0:
            return "only root can create network namespaces: run it as root, or use loopback"
        for program, package in (("ip", "iproute2"), ("iptables", "iptables")):
            if shutil.which(program) is None:
                return f"{program} is not installed: apt-get install {package}, or use loopback"
        return None

    def __init__(self, names):
        self.prefix = f"cv{os.getpid()}"
        self.bridge, self.subnet = self._create_bridge()
        self.numbers = {name: number for number, name in enumerate(names, 2)}
        must("ip", "addr", "add", f"{self.subnet}.1/24", "dev", self.bridge)
        must("ip", "link", "set", self.bridge, "up")
        for name, number in self.numbers.items():
            space = self._space(name)
            must("ip", "netns", "add", space)
            must("ip", "link", "add", f"{self.prefix}v{number}", "type", "veth", "peer", "name",
                 "eth0", "netns", space)
            must("ip", "link", "set", f"{self.prefix}v{number}", "master", self.bridge, "up")
            must(*self.inside(name), "ip", "addr", "add", f"{self._host(name)}/24", "dev", "eth0")
            must(*self.inside(name), "ip", "link", "set", "eth0", "up")
            must(*self.inside(name), "ip", "link", "set", "lo", "up")

    @staticmethod
    def _create_bridge():
        """Returns the name of a new bridge and the first three numbers of its subnet. The name
        reserves the subnet, because the kernel refuses a second bridge with that name."""
        for number in range(256):
            bridge = f"conclave{number}"
            try:
                must("ip", "link", "add", bridge, "type", "bridge")
                return bridge, f"10.77.{number}"
            except AssertionError as failure:
                if "File exists" not in str(failure):
                    raise
        raise AssertionError("the bridges conclave0 to conclave255 exist; remove those of earlier "
                             "runs with 'ip link del NAME'")

    def _space(self, name):
        return f"{self.prefix}-{name}"

    def _host(self, name):
        return f"{self.subnet}.{self.numbers[name]}"

    def address(self, name):
        return f"{self._host(name)}:7400"

    def inside(self, name):
        return ["ip", "netns", "exec", self._space(name)]

    def cut(self, name, other):
        """Drops all packets from `other` to `name`."""
        must(*self.inside(name), "iptables", "-A", "INPUT", "-s", self._host(other), "-j", "DROP")

    def heal(self):
        for name in self.numbers:
            must(*self.inside(name), "iptables", "-F")

    def close(self):
        for name in self.numbers:
            subprocess.run(["ip", "netns", "del", self._space(name)], check=False)
        subprocess.run(["ip", "link", "del", self.bridge], check=False)


class Node:
    def __init__(self, name, folder, program, network):
        self.name = name
        self.folder = folder
        self.data = os.path.join(folder, "data")
        # The data directories. Several are inside `data`, so that they lose power together.
        self.data_dirs = [self.data]
        self.config = os.path.join(folder, "conclave.toml")
        self.program = program
        self.network = network
        self.address = network.address(name)
        self.process = None
        self.stopped = False
        self.power = None

    def start(self):
        with open(os.path.join(self.folder, "log"), "ab") as log:
            self.process = subprocess.Popen(
                [*self.network.inside(self.name), self.program, "--config", self.config],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env=self.power.environment() if self.power else None)
        self.stopped = False

    def is_up(self):
        return self.process is not None and self.process.poll() is None

    def signal(self, number):
        self.process.send_signal(number)
        self.stopped = number == signal.SIGSTOP

    def wait(self, timeout=120):
        return self.process.wait(timeout)


class Cluster:
    def __init__(self, directory, programs, network_of=lambda names: Loopback(), brokers=3,
                 controllers=3, settings="", data_dirs=1):
        self.directory = directory
        self.programs = programs
        names = [f"controller-{i}" for i in range(1, controllers + 1)]
        names += [f"broker-{i}" for i in range(1, brokers + 1)]
        self.network = network_of(names)
        self.nodes = {}
        for name in names:
            folder = os.path.join(directory, name)
            os.makedirs(folder)
            program = programs.controller if name.startswith("c") else programs.broker
            self.nodes[name] = Node(name, folder, program, self.network)
        if data_dirs > 1:
            for node in self.brokers():
                node.data_dirs = [os.path.join(node.data, str(i + 1)) for i in range(data_dirs)]
        self._format(settings)
        self.bootstrap = ",".join(self.nodes[n].address for n in names if n.startswith("b"))

    def _format(self, settings):
        def random_id():
            return must(self.programs.conclave, "storage", "random-id").strip()
        cluster = random_id()
        controllers = [n for n in self.nodes.values() if n.name.startswith("c")]
        voters = ",".join(f"{n.name.split('-')[1]}@{n.address}#{random_id()}" for n in controllers)
        for node in self.nodes.values():
            role, number = node.name.split("-")
            founding = ["--initial-voters", voters] if role == "controller" else []
            for data in node.data_dirs:
                must(self.programs.conclave, "storage", "format", "--data-dir", data, "--role",
                     role, "--node-id", number, "--cluster-id", cluster, *founding)
            host = node.address.split(":")[0]
            lines = [f'listener = "{node.address}"', f'http.listener = "{host}:0"']
            if role == "controller":
                lines.append(f"node.id = {number}")
                lines.append(f'data.dir = "{node.data}"')
            else:
                lines.append(f"broker.id = {number}")
                lines.append(f"data.dirs = {json.dumps(node.data_dirs)}")
                addresses = ", ".join(f'"{n.address}"' for n in controllers)
                lines.append(f"controllers = [{addresses}]")
                lines.append(settings)
            with open(node.config, "w", encoding="utf-8") as file:
                file.write("\n".join(lines) + "\n")

    def watch_syncs(self):
        """From now on, every node's disk can lose unsynced data. No node may run."""
        for node in self.nodes.values():
            node.power = PowerLoss(node.data, self.programs.sync_journal)

    def start(self):
        for node in self.nodes.values():
            node.start()
        wait_until(lambda: len(self.active_brokers()) == len(self.brokers()),
                   "every broker is active", LIMIT_S)

    def brokers(self):
        return [n for n in self.nodes.values() if n.name.startswith("b")]

    def cli(self, *arguments, timeout=30):
        """Returns the command's JSON output, or None if it failed."""
        try:
            result = subprocess.run(
                [self.programs.conclave, "--bootstrap", self.bootstrap, "--timeout", "5",
                 *map(str, arguments), "--output", "json"],
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                text=True, timeout=timeout)
        except subprocess.TimeoutExpired:
            return None
        return json.loads(result.stdout) if result.returncode == 0 else None

    def active_brokers(self):
        answer = self.cli("broker", "list")
        return [b for b in answer["brokers"] if b["state"] == "active"] if answer else []

    def leaders(self, topic):
        """Returns the names of the brokers that lead a partition."""
        answer = self.cli("topic", "describe", topic)
        partitions = answer["topics"][0]["partitions"] if answer else []
        return sorted({f"broker-{p['leader']}" for p in partitions if p["leader"] >= 0})

    def is_whole(self, topic):
        answer = self.cli("topic", "describe", topic)
        return bool(answer) and all(len(p["isr"]) == len(p["replicas"])
                                    for p in answer["topics"][0]["partitions"])

    def has_noticed(self, victims):
        """Returns true if the sessions of the victims have ended. Returns false if no quorum or no
        broker can answer."""
        controllers = [v for v in victims if v.startswith("c")]
        if len(controllers) > 1 or len(victims) - len(controllers) == len(self.brokers()):
            return True
        controller = self.active_controller()
        answer = self.cli("broker", "list")
        if controller is None or answer is None:
            return False
        active = {f"broker-{b['id']}" for b in answer["brokers"] if b["state"] == "active"}
        return not {*active, controller} & set(victims)

    def active_controller(self):
        answer = self.cli("quorum", "status")
        return f"controller-{answer['leader_id']}" if answer and answer["leader_id"] >= 0 else None

    def check_up(self):
        """Fails if a process has ended by itself."""
        for node in self.nodes.values():
            if not node.is_up():
                raise AssertionError(f"{node.name} has ended by itself; see {node.folder}/log")

    def stop(self):
        """Stops all nodes, the brokers first. Fails if a node does not end cleanly."""
        for role in "bc":
            nodes = [n for n in self.nodes.values() if n.name.startswith(role) and n.is_up()]
            for node in nodes:
                node.signal(signal.SIGTERM)
            for node in nodes:
                code = node.wait()
                if code != 0:
                    raise AssertionError(f"{node.name} stopped with exit code {code}")

    def close(self, keep=False):
        for node in self.nodes.values():
            if node.is_up():
                node.process.kill()
                node.process.wait()
        self.network.close()
        if not keep:
            shutil.rmtree(self.directory, ignore_errors=True)

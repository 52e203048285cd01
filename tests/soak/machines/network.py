"""The network of the soak: a bridge, a name server, and a network namespace for each host."""

import collections
import contextlib
import os
import signal
import socket
import subprocess
import threading
import time

from machines.system import CommandFailed, run

_CLIENTS = "10.77.0.1"


class Network:
    """The clients and the name server run at the address of the bridge. Thread-safe."""

    def __init__(self, directory):
        self._lock = threading.Lock()
        self._addresses = {"clients.soak.test": _CLIENTS}
        self._free = collections.deque(f"10.77.0.{number}" for number in range(10, 250))
        self._hosts_file = directory / "hosts"
        os.makedirs("/run/netns", exist_ok=True)
        run("mount", "-t", "tmpfs", "tmpfs", "/run/netns")
        # Without its own hardware address, a bridge changes it when a host joins or leaves.
        run("ip", "-batch", "-", stdin="link set lo up\n"
            "link add switch address 02:00:00:00:00:01 type bridge\n"
            f"address add {_CLIENTS}/24 dev switch\nlink set switch up\n")
        (directory / "resolv.conf").write_text(f"nameserver {_CLIENTS}\n")
        run("mount", "--bind", directory / "resolv.conf", "/etc/resolv.conf")
        self._write_hosts()
        self._name_server = subprocess.Popen(
            ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
             "--user=root", "--pid-file=", "--local=/#/", f"--addn-hosts={self._hosts_file}",
             f"--log-facility={directory / 'dnsmasq.log'}"], start_new_session=True)
        self._await_name("clients.soak.test")

    def assign_address(self, name):
        """Gives the name another address, and returns it. The next caller gets the old address."""
        with self._lock:
            address = self._free.popleft()
            if name in self._addresses:
                self._free.appendleft(self._addresses[name])
            self._addresses[name] = address
            self._write_hosts()
            self._name_server.send_signal(signal.SIGHUP)
            self._await_name(name)
            return address

    def _write_hosts(self):
        self._hosts_file.write_text(
            "".join(f"{address} {name}\n" for name, address in self._addresses.items()))

    def _await_name(self, name):
        deadline = time.monotonic() + 30
        while time.monotonic() < deadline:
            with contextlib.suppress(socket.gaierror):
                if socket.gethostbyname(name) == self._addresses[name]:
                    return
            time.sleep(0.02)
        raise CommandFailed(f"dnsmasq does not resolve {name}; see dnsmasq.log")


class Host:
    """A network namespace with one link to the bridge."""

    def __init__(self, network, label):
        self._network, self._label = network, label
        self.name = f"{label}.soak.test"
        # The words in front of a command that runs on this host, in its own mount namespace.
        self.prefix = ["ip", "netns", "exec", label]
        run("ip", "netns", "add", label)
        run("ip", "link", "add", label, "type", "veth", "peer", "name", "eth0", "netns", label)
        run("ip", "link", "set", label, "master", "switch", "up")
        # The host announces its address when its link comes up.
        run(*self.prefix, "sysctl", "-w", "net.ipv4.conf.eth0.arp_notify=1")
        self.change_address()

    def change_address(self):
        self.address = self._network.assign_address(self.name)
        run(*self.prefix, "ip", "-batch", "-", stdin="link set lo up\nlink set eth0 down\n"
            f"address flush dev eth0\naddress add {self.address}/24 dev eth0\nlink set eth0 up\n")

    @contextlib.contextmanager
    def unplugged(self):
        """Drops all packets. Unlike after a kill, the peers get no reset."""
        run("ip", "link", "set", self._label, "nomaster")
        yield
        run("ip", "link", "set", self._label, "master", "switch")

    @contextlib.contextmanager
    def cut_from(self, others, only_their_connections):
        """Drops the packets from other hosts, or only those of the connections that they open."""
        rule = ["INPUT", "-s", ",".join(host.address for host in others), "-j", "DROP"]
        if only_their_connections:
            rule += ["-p", "tcp", "--dport", "1:10000"]
        run(*self.prefix, "iptables-legacy", "--wait", "-A", *rule)
        yield
        run(*self.prefix, "iptables-legacy", "--wait", "-D", *rule)

    @contextlib.contextmanager
    def slowed(self, kilobits):
        """Limits each direction of the link to this many kilobits per second."""
        ends = (([], self._label), (self.prefix, "eth0"))
        for prefix, link in ends:
            run(*prefix, "tc", "qdisc", "add", "dev", link, "root", "tbf", "rate", f"{kilobits}kbit",
                "burst", "16kb", "latency", "200ms")
        yield
        for prefix, link in ends:
            run(*prefix, "tc", "qdisc", "del", "dev", link, "root")

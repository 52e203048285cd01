"""The network of the containers. The test itself stands for a machine outside: it has other host
names than the containers, and reaches them through forwarded ports."""

import contextlib
import itertools
import socket
import threading
from dataclasses import dataclass

from steps import run

GATEWAY = "10.77.0.1"


class HostsFile:
    """A file that is mounted as /etc/hosts."""

    def __init__(self, path):
        self.path = path
        path.touch()
        self.write([])

    def write(self, entries):
        """Replaces the entries, which are pairs of an address and a name."""
        text = "".join(f"{address} {name}\n" for address, name in [("127.0.0.1", "localhost"), *entries])
        # A mounted file cannot be renamed, and readers must never see it empty.
        with self.path.open("r+") as file:
            file.write(text.ljust(self.path.stat().st_size - 1) + "\n")


@dataclass
class Interface:
    """A network namespace with one address."""
    namespace: str
    address: str

    def remove(self):
        run(["ip", "netns", "delete", self.namespace])


class Network:
    """A bridge to which containers attach. Create it only in a private network and mount namespace."""

    def __init__(self, work):
        self.inside = HostsFile(work / "hosts-inside")
        self.outside = HostsFile(work / "hosts-outside")
        self._numbers = itertools.count(2)
        run(f"""mount --bind {self.outside.path} /etc/hosts
                mkdir -p /run/netns
                mount -t tmpfs none /run/netns
                ip link set lo up
                ip link add bridge0 address 02:00:00:00:00:01 type bridge
                ip address add {GATEWAY}/24 dev bridge0
                ip link set bridge0 up""")
        self._lock = threading.Lock()
        server = socket.socket(type=socket.SOCK_DGRAM)
        server.bind((GATEWAY, 53))
        threading.Thread(target=_deny_all_names, args=(server,), daemon=True).start()
        (work / "resolv.conf").write_text(f"nameserver {GATEWAY}\n")
        run(f"mount --bind {work}/resolv.conf /etc/resolv.conf")

    def attach(self):
        """Returns a new interface. Its address has never been used before."""
        with self._lock:
            number = next(self._numbers)
            name, address = f"container{number}", f"10.77.0.{number}"
            run(f"""ip netns add {name}
                    ip link add {name} type veth peer name eth0 netns {name}
                    ip link set {name} master bridge0 up
                    ip -n {name} address add {address}/24 dev eth0
                    ip -n {name} link set eth0 up
                    ip -n {name} link set lo up""")
        return Interface(name, address)


def _deny_all_names(server):
    """Answers each DNS query with NXDOMAIN. gRPC asks for IPv6 addresses that /etc/hosts lacks, and
    would wait for seconds without a name server."""
    while True:
        query, client = server.recvfrom(512)
        server.sendto(query[:2] + b"\x81\x83" + query[4:], client)


def forward(address, find_target):
    """Forwards the connections to an address. `find_target` returns an address or None."""
    listener = socket.create_server(address)

    def copy(source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def serve(client):
        # The client sees a closed connection if the target does not answer.
        with client, contextlib.suppress(OSError):
            if target := find_target():
                with socket.create_connection(target, timeout=3) as server:
                    server.settimeout(None)
                    threading.Thread(target=copy, args=(server, client), daemon=True).start()
                    copy(client, server)

    def accept():
        while True:
            threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()

"""Runs a cluster of three nodes of RabbitMQ, which listen only on a loopback address."""

import contextlib
import os
import signal
from pathlib import Path

import install
from loopback import listens, new_addresses
from processes import check_alive, output_of, print_message, running
from programs import write_properties
from waiting import wait_until


def _kill(pid):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


class RabbitMq:
    """A running cluster. `stack` kills it and removes its data."""

    def __init__(self, context, stack):
        print_message(f"starting RabbitMQ {install.RABBITMQ}")
        programs = install.rabbitmq()
        self._stack = stack
        self._directory = Path(stack.enter_context(context.scratch("rabbitmq")))
        self._unused = new_addresses()
        self._host, mapper_port = next(self._unused).split(":")
        self._names = [f"node{number}@{self._host}" for number in (1, 2, 3)]
        self._env = ["env", f"PATH={programs}/lib/rabbitmq/sbin:{programs}/bin:{os.environ['PATH']}",
                     f"HOME={self._directory}", f"ERL_EPMD_ADDRESS={self._host}", f"ERL_EPMD_PORT={mapper_port}",
                     "RABBITMQ_USE_LONGNAME=true"]
        # Erlang would otherwise start its port mapper as a daemon, which outlives the run.
        self._serve(["epmd"], "epmd", f"{self._host}:{mapper_port}")
        self.pids = []
        self.data_dirs = [self._directory / name for name in self._names]
        self.address, *_ = [self._start_node(*node) for node in zip(self._names, self.data_dirs)]
        output_of(*self._env, "rabbitmqctl", "--node", self._names[0], "await_online_nodes", 3, "--timeout", 60)

    def _serve(self, command, name, address):
        log = self._directory / f"{name}.log"
        process = self._stack.enter_context(running([*self._env, *command], log, cwd=self._directory))
        wait_until(lambda: check_alive(process, log) or listens(address), f"{name} listens on {address}", timeout=300)

    def _start_node(self, name, directory):
        """Returns the address for clients."""
        directory.mkdir()
        address = next(self._unused)
        config = write_properties(directory / "rabbitmq.conf", {
            "listeners.tcp.1": address, "distribution.listener.interface": self._host,
            "cluster_formation.peer_discovery_backend": "classic_config",
            **{f"cluster_formation.classic_config.nodes.{i}": it
               for i, it in enumerate(self._names[:len(self.pids) + 1], 1)}})
        variables = {"NODENAME": name, "CONFIG_FILE": config, "MNESIA_BASE": directory, "LOG_BASE": directory,
                     "ENABLED_PLUGINS_FILE": directory / "plugins", "PID_FILE": directory / "pid",
                     "DIST_PORT": next(self._unused).partition(":")[2]}
        self._serve([*(f"RABBITMQ_{key}={value}" for key, value in variables.items()), "rabbitmq-server"],
                    name, address)
        self.pids.append(int((directory / "pid").read_text()))
        self._stack.callback(_kill, self.pids[-1])
        return address

"""Runs the services of a Compose file, as `docker-compose config` prints them."""

import json
import subprocess

from container import IMAGE_USER, ContainerSpec, Mount
from network import forward
from steps import run, wait_until


class ComposeProject:
    """New volumes belong to root, which is the worst case with Docker."""

    def __init__(self, file, work, network, runtime):
        text = run(["docker-compose", "--file", file, "--profile", "*", "config", "--format", "json"])
        self.services = json.loads(text.replace("$$", "$"))["services"]
        self.containers = {}
        self._volumes = work / "volumes"
        self._runtime = runtime
        self._interfaces = {name: network.attach() for name, service in self.services.items()
                            if service.get("network_mode") != "none"}
        network.inside.write([(interface.address, name) for name, interface in self._interfaces.items()])
        for name, service in self.services.items():
            for port in service.get("ports", []):
                target = (self._interfaces[name].address, port["target"])
                forward((port["host_ip"], int(port["published"])), lambda target=target: target)

    def volume(self, name):
        (self._volumes / name).mkdir(parents=True, exist_ok=True)
        return self._volumes / name

    def start(self, name, command=None):
        """Starts a container of a service, without those on which it depends."""
        service = self.services[name]
        mounts = [Mount(self.volume(each["source"]), each["target"], each.get("read_only", False))
                  for each in service["volumes"]]
        spec = ContainerSpec(service["image"], command or service["command"], service.get("environment", {}),
                             mounts, int(service.get("user", str(IMAGE_USER)).partition(":")[0]),
                             service.get("cap_add", []), service.get("working_dir", "/"))
        (self._runtime.logs / f"{name}.log").unlink(missing_ok=True)
        return self._runtime.start(name, spec, self._interfaces.get(name))

    def up(self):
        """Starts the services that have no profile and do not run, each after its dependencies."""
        started = set()

        def start(name):
            if name in started:
                return
            started.add(name)
            for other, dependency in self.services[name].get("depends_on", {}).items():
                start(other)
                if dependency["condition"] == "service_completed_successfully":
                    assert self.containers[other].wait() == 0, f"{other} has failed"
                else:
                    assert dependency["condition"] == "service_started"
            if name not in self.containers or self.containers[name].exit_code() is not None:
                self.containers[name] = self.start(name)

        for name, service in self.services.items():
            if "profiles" not in service:
                start(name)

    def down(self):
        """Stops the containers in the opposite order, and returns their exit codes."""
        codes = {name: container.stop(150) for name, container in reversed(self.containers.items())}
        self.containers = {}
        return codes

    def is_healthy(self, name):
        kind, *command = self.services[name]["healthcheck"]["test"]
        command = {"CMD": [], "CMD-SHELL": ["/bin/sh", "-c"]}[kind] + command
        return subprocess.run(self.containers[name].exec_prefix() + command, capture_output=True,
                              timeout=60, check=False).returncode == 0

    def wait_until_healthy(self):
        for name, service in self.services.items():
            if "healthcheck" in service:
                wait_until(lambda name=name: self.is_healthy(name), f"{name} is healthy")

"""Runs the containers of one pod, and reports their state to the API server."""

import http.client
import ssl

from container import ContainerSpec, Mount
from control_plane import PORT
from network import GATEWAY
from pod_volumes import PodVolumes, field_of


class Pod:
    """Call sync() repeatedly. It probes more often than the manifest says, to save time."""

    def __init__(self, manifest, work, api, network, runtime):
        self.manifest = manifest
        self.name, self.uid = manifest["metadata"]["name"], manifest["metadata"]["uid"]
        self.namespace = manifest["metadata"]["namespace"]
        self.volumes = PodVolumes(manifest, work, api)
        self.interface = None
        self.container = None
        self.is_ready = False
        self.restarts = 0
        self.exit_code = None
        self._api, self._network, self._runtime = api, network, runtime
        self._path = f"namespaces/{self.namespace}/pods/{self.name}"
        (self._main,) = manifest["spec"]["containers"]
        self._remaining = [*manifest["spec"].get("initContainers", []), self._main]
        self._has_started = False
        self._status = None

    def container_name(self):
        """Returns the name of the container that runs now."""
        return self._remaining[0]["name"] if self._remaining and self.container else None

    def log(self):
        """Returns the output of the container that runs now."""
        container = self.container
        return container.log.read_text() if container else ""

    def port(self, name):
        return next(each["containerPort"] for each in self._main["ports"] if each["name"] == name)

    def sync(self, objects):
        if not self.volumes.update(objects) and not self.interface:
            return
        if not self.interface:
            self._api.request("POST", f"{self._path}/binding",
                              {"metadata": {"name": self.name, "uid": self.uid}, "target": {"name": "node"}})
            self.interface = self._network.attach()
        if self.container and (code := self.container.exit_code()) is not None:
            self.container, self._has_started = None, False
            restarts_always = self.manifest["spec"]["restartPolicy"] == "Always"
            if code == 0 and not (len(self._remaining) == 1 and restarts_always):
                self._remaining.pop(0)
            else:
                self.restarts += 1
        if self._remaining and not self.container:
            self.container = self._start(self._remaining[0])
        self.is_ready = len(self._remaining) == 1 and self._probe_all()
        self._report()

    def terminate(self):
        self.is_ready = False
        if self.container:
            self.exit_code = self.container.stop(self.manifest["spec"]["terminationGracePeriodSeconds"])
        if self.interface:
            self.interface.remove()
        self._api.request("DELETE", self._path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def _start(self, container):
        environment = {"KUBERNETES_SERVICE_HOST": GATEWAY, "KUBERNETES_SERVICE_PORT": PORT}
        for each in container.get("env", []):
            source = each.get("valueFrom")
            environment[each["name"]] = field_of(self.manifest, source["fieldRef"]) if source else each["value"]
        mounts = [Mount(self.volumes.paths[each["name"]], each["mountPath"], each.get("readOnly", False))
                  for each in container["volumeMounts"]]
        spec = ContainerSpec(container["image"], container["command"] + container.get("args", []), environment,
                             mounts, self.manifest["spec"]["securityContext"]["runAsUser"])
        return self._runtime.start(f"{self.name}-{self.uid[:4]}-{container['name']}", spec, self.interface)

    def _probe_all(self):
        self._has_started = self._has_started or self._probe("startupProbe") == 200
        if not self._has_started:
            return False
        assert self._probe("livenessProbe") in (200, None), f"{self.name} has failed its liveness probe"
        return self._probe("readinessProbe") == 200

    def _probe(self, kind):
        """Returns the HTTP status, or None without an answer. The kubelet checks no certificate."""
        if kind not in self._main:
            return 200
        request = self._main[kind]["httpGet"]
        assert request["scheme"] == "HTTPS"
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        tls.set_alpn_protocols(["h2", "http/1.1"])
        connection = http.client.HTTPSConnection(self.interface.address, self.port(request["port"]),
                                                 context=tls, timeout=self._main[kind]["timeoutSeconds"])
        try:
            connection.request("GET", request["path"])
            return connection.getresponse().status
        except OSError:
            return None
        finally:
            connection.close()

    def _report(self):
        conditions = {"Initialized": len(self._remaining) <= 1, "Ready": self.is_ready}
        status = {"phase": {0: "Succeeded", 1: "Running"}.get(len(self._remaining), "Pending"),
                  "conditions": [{"type": name, "status": str(value)} for name, value in conditions.items()]}
        if status != self._status:
            self._status = status
            self._api.request("PATCH", f"{self._path}/status", {"status": status})

"""Does the work of a Kubernetes node for the API server: it runs pods, publishes their DNS names,
and forwards the ports of services."""

import json
import os
import threading
import time
import traceback

from network import forward
from pod import Pod

# The address of the node, at which clients outside reach the node ports.
NODE_ADDRESS = "127.2.0.1"


class Kubelet:
    """Works on its own threads. An error there ends the test."""

    def __init__(self, work, api, network, runtime):
        self._work, self._api, self._network, self._runtime = work, api, network, runtime
        self._objects = {}
        self._pods = {}
        self._forwarded = set()
        self._balancers = {}
        # The names of the pods that do not start, as if no machine had room for them.
        self.unschedulable = set()
        self.ended = []
        _start_thread(self._watch)

    def pod(self, name):
        """Returns the pod with this name if it is not being deleted, or else None."""
        return next((pod for pod in self.pods() if pod.name == name and self._is_wanted(pod)), None)

    def pods(self):
        return list(self._pods.values())

    def _is_wanted(self, pod):
        metadata = self._objects.get(("pods", pod.namespace, pod.name), {}).get("metadata", {})
        return metadata.get("uid") == pod.uid and "deletionTimestamp" not in metadata

    def _list(self, kind):
        return [each for key, each in self._objects.items() if key[0] == kind]

    def _watch(self):
        while True:
            # The pods come first, so that a new pod never gets older volumes.
            self._objects = {
                (kind.partition("?")[0], each["metadata"]["namespace"], each["metadata"]["name"]): each
                for kind in ["pods", "persistentvolumeclaims", "configmaps", "services",
                             "secrets?fieldSelector=type=Opaque"]
                for each in self._api.request("GET", kind)["items"]}
            known = {pod.uid for pod in self.pods()} | {pod.uid for pod in self.ended}
            for manifest in self._list("pods"):
                if manifest["metadata"]["uid"] not in known:
                    pod = Pod(manifest, self._work, self._api, self._network, self._runtime)
                    self._pods[pod.uid] = pod
                    _start_thread(self._run, pod)
            self._publish_names()
            self._publish_containers()
            for service in self._list("services"):
                self._forward(service)
            time.sleep(0.4)

    def _run(self, pod):
        while self._is_wanted(pod):
            if pod.name not in self.unschedulable:
                pod.sync(self._objects)
            time.sleep(0.5)
        pod.terminate()
        self.ended.append(pod)
        del self._pods[pod.uid]

    def _endpoints(self, service):
        spec = service["spec"]
        return [pod for pod in self.pods()
                if pod.interface and pod.namespace == service["metadata"]["namespace"]
                and spec["selector"].items() <= pod.manifest["metadata"]["labels"].items()
                and (pod.is_ready or spec.get("publishNotReadyAddresses"))]

    def _publish_names(self):
        entries = []
        for service in self._list("services"):
            name = service["metadata"]["name"]
            domain = f"{name}.{service['metadata']['namespace']}.svc.cluster.local"
            for pod in self._endpoints(service) if service["spec"]["clusterIP"] == "None" else []:
                entries.append((pod.interface.address, domain))
                if pod.manifest["spec"].get("subdomain") == name:
                    entries.append((pod.interface.address, f"{pod.name}.{domain}"))
        self._network.inside.write(entries)

    def _publish_containers(self):
        """Writes the file from which the script `kubectl` learns how to enter a container."""
        running = [{"pod": pod.name, "container": pod.container_name(), "prefix": container.exec_prefix()}
                   for pod in self.pods() if (container := pod.container) and self._is_wanted(pod)]
        (self._work / "containers.new").write_text(json.dumps(running))
        (self._work / "containers.new").rename(self._work / "containers.json")

    def _forward(self, service):
        key = ("services", service["metadata"]["namespace"], service["metadata"]["name"])
        kind = service["spec"]["type"]
        if kind == "LoadBalancer" and key not in self._balancers:
            self._balancers[key] = f"127.1.0.{len(self._balancers) + 1}"
            self._api.request("PATCH", f"namespaces/{key[1]}/services/{key[2]}/status",
                              {"status": {"loadBalancer": {"ingress": [{"ip": self._balancers[key]}]}}})
        for port in service["spec"]["ports"] if kind != "ClusterIP" else []:
            address = ((NODE_ADDRESS, port["nodePort"]) if kind == "NodePort"
                       else (self._balancers[key], port["port"]))
            if address not in self._forwarded:
                self._forwarded.add(address)
                forward(address, lambda name=port["targetPort"]: self._target(key, name))

    def _target(self, key, port_name):
        pods = self._endpoints(self._objects[key]) if key in self._objects else []
        return (pods[0].interface.address, pods[0].port(port_name)) if pods else None


def _start_thread(function, *arguments):
    def run_or_exit():
        try:
            function(*arguments)
        except BaseException:
            traceback.print_exc()
            os._exit(1)

    threading.Thread(target=run_or_exit, daemon=True).start()

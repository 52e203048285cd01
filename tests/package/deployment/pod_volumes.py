"""The volumes of a pod, as directories."""

import base64
import os
import shutil
import tempfile
from pathlib import Path


class PodVolumes:
    """Creates and renews the volumes in the way of the kubelet. `objects` maps a kind, a namespace
    and a name to an object of the API server."""

    def __init__(self, pod, work, api):
        self._pod = pod
        self._namespace = pod["metadata"]["namespace"]
        self._work = work
        self._api = api
        self._contents = {}
        self._token = None
        self.paths = {}

    def update(self, objects):
        """Returns false if an object that a volume needs does not exist."""
        return all([self._update(volume, objects) for volume in self._pod["spec"]["volumes"]])

    def _update(self, volume, objects):
        name = volume["name"]
        if "persistentVolumeClaim" in volume:
            claim = objects.get(("persistentvolumeclaims", self._namespace,
                                 volume["persistentVolumeClaim"]["claimName"]))
            if name not in self.paths and claim and "deletionTimestamp" not in claim["metadata"]:
                # The root of a new ext4 file system is not empty.
                (self._create(name, claim["metadata"]["uid"]) / "lost+found").mkdir(0o700, exist_ok=True)
            return name in self.paths
        if name not in self.paths:
            self._create(name, f"{self._pod['metadata']['uid']}-{name}")
        if "emptyDir" in volume:
            return True
        (kind, source), = [item for item in volume.items() if item[0] != "name"]
        files = self._files(kind, source, objects)
        if files is not None and files != self._contents.get(name):
            self._contents[name] = files
            self._write(self.paths[name], files, source["defaultMode"])
        return files is not None

    def _create(self, name, directory):
        path = self._work / "volumes" / directory
        path.mkdir(parents=True, exist_ok=True)
        os.chown(path, 0, self._pod["spec"]["securityContext"]["fsGroup"])
        path.chmod(0o2775)
        self.paths[name] = path
        return path

    def _files(self, kind, source, objects):
        """Returns the contents of the files by name, or None if their object is missing."""
        if kind == "projected":
            parts = [self._files(*item, objects) for each in source["sources"] for item in each.items()]
            return None if None in parts else {name: data for part in parts for name, data in part.items()}
        if kind == "serviceAccountToken":
            account = f"namespaces/{self._namespace}/serviceaccounts/{self._pod['spec']['serviceAccountName']}"
            self._token = self._token or self._api.request("POST", f"{account}/token", {"spec": {}})
            return self._token and {source["path"]: self._token["status"]["token"].encode()}
        if kind == "downwardAPI":
            return {item["path"]: field_of(self._pod, item["fieldRef"]).encode() for item in source["items"]}
        is_secret = {"secret": True, "configMap": False}[kind]
        found = objects.get((f"{kind.lower()}s", self._namespace, source["secretName" if is_secret else "name"]))
        if not found:
            return {} if source.get("optional") else None
        files = {name: base64.b64decode(text) if is_secret else text.encode()
                 for name, text in found.get("data", {}).items()}
        if "items" not in source:
            return files
        if any(item["key"] not in files for item in source["items"]):
            return None
        return {item["path"]: files[item["key"]] for item in source["items"]}

    @staticmethod
    def _write(path, files, mode):
        """Replaces all files at once: each is a link into the directory that `..data` points to."""
        new = Path(tempfile.mkdtemp(prefix="..", dir=path))
        new.chmod(0o755)
        for name, data in files.items():
            (new / name).write_bytes(data)
            os.chown(new / name, 0, path.stat().st_gid)
            (new / name).chmod(mode)
        (path / "..link").symlink_to(new.name)
        (path / "..link").rename(path / "..data")
        for name in files:
            if not (path / name).is_symlink():
                (path / name).symlink_to(f"..data/{name}")
        for old in path.iterdir():
            if old.name not in [*files, "..data", new.name]:
                old.unlink() if old.is_symlink() else shutil.rmtree(old)


def field_of(pod, reference):
    """Returns the field of a pod that a `fieldRef` names."""
    part, name = reference["fieldPath"].split(".")
    return pod[part][name]

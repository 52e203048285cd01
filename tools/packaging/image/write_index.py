"""Joins the images of an OCI layout under one name, so that an engine chooses the one for its processor.

    write_index.py LAYOUT VERSION

It also writes the file manifest.json of 'docker save'. Docker reads that file unless it keeps its images
in containerd. The file knows no processors, so only the first image has the plain name there."""

import hashlib
import json
import os
import sys
from pathlib import Path

INDEX = "application/vnd.oci.image.index.v1+json"


def path_of(descriptor):
    return "blobs/" + descriptor["digest"].replace(":", "/")


def load(path):
    return json.loads(Path(path).read_bytes())


def encode_index(manifests):
    return json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests}).encode()


def main():
    os.chdir(sys.argv[1])
    name = f"conclave:{sys.argv[2]}"
    images, for_docker = load("index.json")["manifests"], []
    for image in images:
        manifest = load(path_of(image))
        architecture = load(path_of(manifest["config"]))["architecture"]
        del image["annotations"]
        image["platform"] = {"os": "linux", "architecture": architecture}
        for_docker.append({"Config": path_of(manifest["config"]), "Layers": list(map(path_of, manifest["layers"])),
                           "RepoTags": [f"{name}-{architecture}" if for_docker else name]})
    index = encode_index(images)
    # Engines add this prefix to a name without a registry.
    names = dict.fromkeys(["io.containerd.image.name", "org.opencontainers.image.ref.name"], f"docker.io/library/{name}")
    descriptor = {"mediaType": INDEX, "digest": f"sha256:{hashlib.sha256(index).hexdigest()}", "size": len(index),
                  "annotations": names}
    Path(path_of(descriptor)).write_bytes(index)
    Path("index.json").write_bytes(encode_index([descriptor]))
    Path("manifest.json").write_bytes(json.dumps(for_docker).encode())


if __name__ == "__main__":
    main()

"""Prepares podman, so that the commands and the libraries for Docker use it."""

import json
import os
from pathlib import Path

from steps import IMAGE_FILE, run

WRAPPERS = {
    # podman 4.3 does not report the exit code of `compose run`, so a failure would go unnoticed.
    "docker": """[ "$1" = compose ] || exec podman "$@"
                 shift
                 [ "$1 $2" = "run --rm" ] || exec docker-compose "$@"
                 shift 2
                 docker-compose run --name "run-$$" "$@"
                 code=$(podman wait "run-$$") && podman rm "run-$$" >/dev/null && exit $code""",
    # In a user namespace, podman starts its name server with --user, but the machine has no user session.
    "systemd-run": 'for word; do shift; [ "$word" = --user ] || set -- "$@" "$word"; done; exec /usr/bin/systemd-run "$@"',
}
# Without udev, a bridge borrows the MAC address of a container. When that container ends, the others
# cannot reach the name server for half a minute. This service gives each bridge a fixed address.
FIX_BRIDGE_ADDRESSES = """ip -oneline monitor link | while read -r _ name _; do
    case $name in podman?:) ;; *) continue ;; esac
    grep -q ^02:00:00:00:00:01 "/sys/class/net/${name%:}/address" || ip link set "${name%:}" address 02:00:00:00:00:01
  done"""


def podman_loads_the_image():
    for name, script in WRAPPERS.items():
        file = Path("/usr/local/bin", name)
        file.write_text(f"#!/bin/sh\n{script}\n")
        file.chmod(0o755)
    # Debian's crun refuses machines that have both versions of cgroups. The machine cannot raise its limits.
    Path("/etc/containers/containers.conf").write_text(
        '[containers]\nlog_driver = "k8s-file"\ndefault_ulimits = []\n[engine]\nruntime = "runc"\n')
    os.environ.update(PATH=f"/usr/local/bin:{os.environ['PATH']}", DOCKER_HOST="unix:///run/podman/podman.sock")
    Path("/run/bridges.sh").write_text(FIX_BRIDGE_ADDRESSES)
    run("systemd-run sh /run/bridges.sh")
    run(f"systemctl stop podman.service; systemctl start podman.socket; docker load --input {IMAGE_FILE}")


def inspect(container):
    return json.loads(run(f"podman inspect {container}"))[0]


def log_of(container):
    return run(f"podman logs {container} 2>&1")


def volume_path(name):
    return Path(run(["podman", "volume", "inspect", "--format={{.Mountpoint}}", name]).strip())


# Prints the state of the containers after a failure.
DIAGNOSIS = "podman ps --all; for each in $(podman ps --all --quiet); do podman logs --names --tail 15 $each; done"

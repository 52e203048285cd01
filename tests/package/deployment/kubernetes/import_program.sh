# Gives containerd an image with one program of the machine, because the machine cannot pull images.
#
#   import_program.sh IMAGE PROGRAM [ARGUMENT]
set -euo pipefail

program=$(command -v "$2")
tar --create --dereference "$program" /lib64/ld-linux-x86-64.so.2 /lib/x86_64-linux-gnu/lib{c.so.6,dl.so.2,pthread.so.0,resolv.so.2} |
  podman import --quiet --change "ENTRYPOINT [\"$2\"${3:+, \"$3\"}]" --change "ENV PATH=$(dirname "$program")" - "$1"
podman save --quiet "$1" | ctr --namespace k8s.io images import -

# Functions for the tests in this folder. Each test has its own cluster in a temporary directory.
set -eu

dir=$(mktemp -d)
# Prints a loopback host that nothing else uses.
new_host() { /usr/bin/python3 "$(dirname "$0")/../integration/loopback.py"; }
host=$(new_host)
# The tests use neither the user's cluster nor the user's list of clusters.
export CONCLAVE_BOOTSTRAP=$host:1 XDG_STATE_HOME=$dir/state
mounted=()
cleanup() {
  local path
  # A process that waits for a frozen file system cannot be killed.
  for path in "${mounted[@]}"; do
    if mountpoint -q "$path"; then fsfreeze --unfreeze "$path" 2>/dev/null || true; fi
  done
  conclave cluster kill --all --dir "$dir/cluster" >/dev/null 2>&1 || true
  for path in "${mounted[@]}"; do
    if mountpoint -q "$path"; then umount "$path" 2>/dev/null || umount -l "$path" || true; fi
  done
  rm -rf "$dir"
}
trap cleanup EXIT

fail() { printf '%s: %s\n' "$(basename "$0")" "$*" >&2; exit 1; }

# Waits up to 30 s until the command succeeds.
eventually() {
  local deadline=$((SECONDS + 30))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.05
  done
}

start_cluster() {
  conclave cluster start --dir "$dir/cluster" --host "$host" --no-console "$@" >"$dir/start" 2>&1 ||
    fail "$(cat "$dir/start")"
  CONCLAVE_BOOTSTRAP=$(conclave cluster status --dir "$dir/cluster" --output json |
    /usr/bin/python3 -c 'import json, sys; print(json.load(sys.stdin)["bootstrap"])')
  export CONCLAVE_BOOTSTRAP
}

# Prints the number of records in a topic.
stored() {
  conclave topic describe "$1" --output json | /usr/bin/python3 -c '
import json, sys
print(sum(p["high_watermark"] for p in json.load(sys.stdin)["topics"][0]["partitions"]))'
}

# Mounts a new ext4 file system of 600 MB at the path. Its image is the file PATH.image.
mount_new_volume() {
  truncate -s 600M "$1.image"
  mkfs.ext4 -q -m 0 "$1.image"
  mkdir -p "$1"
  mounted+=("$1")
  mount -o loop "$1.image" "$1"
}

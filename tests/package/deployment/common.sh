# Functions for chart_test and compose_test.
. "$(dirname "${BASH_SOURCE[0]}")/../../../tools/lib/common.sh"

# Runs a Python test of this folder. The test has its own network, mounts and processes, so it can
# use fixed ports, and nothing of it remains when it ends.
run_isolated() {  # run_isolated FILE
  [ "$(id -u)" = 0 ] || fail "this test creates namespaces: run it as root"
  install_packages bubblewrap busybox iproute2 python3-yaml
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  if [ -z "${CONCLAVE_PROGRAMS:-}" ]; then
    local archives=(dist/conclave-*-linux-x86_64.tar.gz)
    [ "${#archives[@]}" = 1 ] && [ -e "${archives[0]}" ] ||
      fail "dist/ must have exactly one archive: run tools/package, or set CONCLAVE_PROGRAMS"
    mkdir "$work/archive"
    tar -xzf "${archives[0]}" -C "$work/archive" --strip-components 1
    CONCLAVE_PROGRAMS=$work/archive/bin
  fi
  CONCLAVE_PROGRAMS=$(realpath "$CONCLAVE_PROGRAMS") \
    unshare --net --mount --pid --fork --mount-proc --kill-child \
    /usr/bin/python3 -B "tests/package/deployment/$1" "$work"
}

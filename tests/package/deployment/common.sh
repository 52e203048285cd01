# Functions for chart_test, compose_test and image_test.
. "$(dirname "${BASH_SOURCE[0]}")/../../../tools/lib/common.sh"

[ "$(id -u)" = 0 ] || fail "this test creates namespaces: run it as root"
umask 022
# The machine has this directory in /inputs.
inputs=$(mktemp -d)
trap 'rm -rf "$inputs"' EXIT
chmod 755 "$inputs"

# run_in_machine FILE [ARGUMENT...]: runs a Python test of this folder in a new machine, with the
# programs that use_conda_packages has put at the front of the PATH.
run_in_machine() {
  tests/package/run_in_machine --share /inputs "$inputs" --share /tools "$(dirname "${PATH%%:*}")" -- \
    /usr/bin/python3 -B "/source/tests/package/deployment/$1" "${@:2}"
}

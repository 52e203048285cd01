# Functions for the scripts in tools/: they install packages and run Bazel.
set -eu

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cd "$root"
package_cache=${CONCLAVE_PACKAGE_CACHE:-${HOME:-/root}/.cache/conclave-package}
# run_bazel adds these options to each build. The functions in variants.sh set them.
variant_options=()
# Only the tests of the web console need these packages.
browser_packages=(chromium chromium-driver fonts-liberation node-typescript nodejs python3-selenium)

# Prints a message to stderr.
message() { printf '%s\n' "$*" >&2; }
fail() { message "$*"; exit 1; }

# Runs a command as root.
as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
  else
    command -v sudo >/dev/null || fail "only root can run this, and sudo is missing: $*"
    sudo "$@"
  fi
}

update_package_lists() {
  as_root apt-get update -qq ||
    fail "apt-get update failed; is there a network, and a Debian mirror in /etc/apt?"
}

# Succeeds if this system has or can install the packages of tools/test. Otherwise it prints the
# reason. It changes nothing.
system_has_packages() (
  ! grep -qsxE 'VERSION_CODENAME=(bookworm|trixie)' /etc/os-release || exit 0
  command -v dpkg-query >/dev/null && command -v apt-get >/dev/null || fail "this system does not use Debian's packages"
  options=(-o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=)
  if [ -z "$(apt-get "${options[@]}" indextargets)" ]; then
    # A fresh system has no package lists yet.
    lists=$(mktemp -d)
    trap 'rm -rf "$lists"' EXIT
    options+=(-o "Dir::State::lists=$lists" -o APT::Sandbox::User=root)
    apt-get "${options[@]}" update -qq >&2
  fi
  lacking=$(printf '%s\n' "${browser_packages[@]}" | grep -hv '^#' tools/lib/packages - |
    grep -vxFf <(apt-cache "${options[@]}" pkgnames) | xargs)
  [ -z "$lacking" ] || fail "this system does not offer the packages $lacking"
)

# Succeeds if a script must continue in tools/container.
needs_container() {
  [ -n "${CONCLAVE_CONTAINER:-}" ] || ! system_has_packages || return 1
  message "continuing in the development container"
}

# Installs the Debian packages that are missing: those in tools/lib/packages, and the arguments.
install_packages() {
  local package missing=""
  for package in $(grep -v '^#' tools/lib/packages) "$@"; do
    dpkg-query -W -f '${Status}\n' "$package" 2>/dev/null | grep -q 'install ok installed' ||
      missing="$missing $package"
  done
  [ -n "$missing" ] || return 0
  system_has_packages || fail "run this command in the development container: tools/container COMMAND"
  message "installing:$missing"
  update_package_lists
  # shellcheck disable=SC2086
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing >&2 ||
    fail "apt-get could not install:$missing"
}

# Installs promtool, which tests the alert rules. Debian 13 has a package for it. In Debian 12 it is a
# part of the package prometheus, whose installation starts a server. This function therefore copies
# only the one program from that package.
install_promtool() {
  [ ! -x /usr/bin/promtool ] && [ ! -x /usr/local/bin/promtool ] || return 0
  update_package_lists
  if apt-cache show promtool >/dev/null 2>&1; then
    install_packages promtool
    return
  fi
  message "installing: /usr/local/bin/promtool, from the package prometheus"
  local directory
  directory=$(mktemp -d)
  (cd "$directory" && apt-get download -qq -o APT::Sandbox::User=root prometheus &&
    dpkg-deb --extract prometheus_*.deb files) || fail "apt-get could not download the package prometheus"
  as_root install "$directory/files/usr/bin/promtool" /usr/local/bin/promtool
  rm -rf "$directory"
}

# Installs everything that tools/test needs. The development container calls this, too.
install_test_packages() {
  install_packages "${browser_packages[@]}" "$@"
  install_promtool
}

# Prints the commit that CHANGELOG.md names for a version. The default is the last release.
commit_of_release() {
  sed -n 's/.*It is commit `\([0-9a-f]*\)`, with the tag `v'"${1:-[0-9.rc-]*}"'`.*/\1/p' CHANGELOG.md | head -n 1
}

# clone_release COMMIT DIRECTORY: checks out an earlier release. Its tools/package gets the current
# search for libraries, because its own one fails on a machine with a newer GCC.
clone_release() {
  git clone --quiet --no-checkout "$root" "$2"
  git -C "$2" checkout --quiet "$1"
  cat "$root/tools/packaging/libraries.sh" >>"$2/tools/packaging/contents.sh"
}

# Runs Bazel and prints its progress every 15 seconds, also if the output is a file or a pipe. Leaves
# out the messages of Debian's sandbox helper. If CONCLAVE_BAZEL_CACHE is set, it is the directory of a
# cache for built files.
run_bazel() {
  local verb=$1
  shift
  # With --curses=no, Bazel would print the progress less and less often. The control characters of
  # --curses=yes are removed below.
  local options="--curses=yes --color=no --ui_actions_shown=1 --show_progress_rate_limit=15"
  [ -z "${CONCLAVE_BAZEL_CACHE:-}" ] || options="$options --disk_cache=$CONCLAVE_BAZEL_CACHE"
  [ "$verb" != shutdown ] || options=""
  local status=0
  set +e
  # shellcheck disable=SC2086
  "$root/tools/bazel" "$verb" $options "${variant_options[@]}" "$@" 2>&1 |
    sed -u -e 's/\x1b\[[0-9;]*[A-Za-z]//g' -e 's/\r//g' |
    grep --line-buffered -v -e 'linux-sandbox\(-pid1\)\?\.cc' -e '^Loading:' -e '^Analyzing:' \
      -e '^INFO: From ' -e '^    [A-Z/.].*; [0-9]*s [a-z-]*' -e '^    Testing .*\.\.\.$' \
      -e '^    \[Prepa\] ' >&2
  status=${PIPESTATUS[0]}
  set -e
  return "$status"
}

# Like run_bazel, but the progress shows how many of the named targets are finished, and about how
# long the rest takes. Bazel writes its build events to EVENTS, which must be an empty file.
run_bazel_with_estimate() (  # run_bazel_with_estimate EVENTS VERB ARGUMENT...
  set -o pipefail
  run_bazel "$2" --build_event_json_file="$1" "${@:3}" 2>&1 |
    /usr/bin/python3 tools/lib/progress.py "$1" >&2
)

# Builds programs with an estimate. It also names their libraries, because Bazel reports only the
# targets on its command line.
build_with_estimate() (  # build_with_estimate TARGET...
  libraries=$(tools/bazel query --noshow_progress "filter('^//', kind(cc_library, deps(set($*))))")
  events=$(mktemp)
  trap 'rm -f "$events"' EXIT
  # shellcheck disable=SC2086
  run_bazel_with_estimate "$events" build "$@" $libraries
)

# Installs packages of conda-forge into a cache directory, and prints its path.
conda_prefix() {
  local directory
  directory=$package_cache/conda-$(echo "$*" | sha256sum | cut -c1-12)
  if [ ! -e "$directory/complete" ]; then
    command -v micromamba >/dev/null ||
      fail "micromamba is missing; this command uses it to install from conda-forge: $*"
    message "installing into $directory: $*"
    rm -rf "$directory"
    micromamba create --yes --quiet --prefix "$directory" --override-channels --channel conda-forge "$@" >&2 ||
      fail "micromamba could not install: $*"
    touch "$directory/complete"
  fi
  echo "$directory"
}

# Installs packages of conda-forge, and puts their programs into PATH.
use_conda_packages() {
  local directory
  directory=$(conda_prefix "$@") || exit
  export PATH="$directory/bin:$PATH"
}

# Functions that choose other libraries or another processor for the builds of run_bazel.
# Read common.sh first. docs/building.md describes the variants.

# Builds with a current gRPC, Protobuf and Abseil from conda-forge instead of Debian's.
use_current_libraries() {
  local prefix
  prefix=$(conda_prefix libgrpc=1.83)
  variant_options=(--platform_suffix=current "--repo_env=CONCLAVE_GRPC_PREFIX=$prefix")
}

# Runs the Python tests with a current Python and the latest libraries from PyPI instead of Debian's.
use_current_python() {
  local python directory
  python=python${CONCLAVE_PYTHON_VERSION:-$(cat .python-version)}
  directory=$package_cache/$python
  command -v "$python" >/dev/null ||
    fail "$python is missing; install it, or name another version in CONCLAVE_PYTHON_VERSION"
  "$python" -m venv "$directory" && "$directory/bin/pip" install --quiet --upgrade \
    crc32c grpcio lz4 protobuf python-snappy setuptools wheel zstandard ||
    fail "could not install the libraries of the Python client into $directory"
  # Bazel does not notice a new version of a library.
  variant_options+=("--test_env=CONCLAVE_PYTHON=$directory/bin/python" --cache_test_results=no)
}

# use_processor PROCESSOR: builds for x86_64 or aarch64, with Debian's libraries. Sets these variables:
#   processor      the argument
#   architecture   the processor's name in Debian and in images
#   sysroot        the directory with the libraries; it is empty for this machine's processor
#   emulator       the words in front of a command that runs a program for the processor
use_processor() {
  processor=$1 sysroot="" emulator=() variant_options=()
  case "$processor" in
    x86_64) architecture=amd64 ;;
    aarch64) architecture=arm64 ;;
    *) fail "Conclave has no packages for the processor $processor; choose x86_64 or aarch64" ;;
  esac
  [ "$processor" != "$(uname -m)" ] || return 0
  install_packages qemu-user-static
  sysroot=$(tools/lib/create-sysroot "$architecture")
  emulator=("qemu-$processor-static" -L "$sysroot")
  variant_options=("--platform_suffix=$processor" "--repo_env=CONCLAVE_PROCESSOR=$processor"
    "--repo_env=CONCLAVE_SYSROOT=$sysroot")
}

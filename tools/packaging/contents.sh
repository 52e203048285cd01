# Functions that collect what several parts of tools/package contain. They use its variables
# `work`, `version` and `built_programs`.

program_names=(conclave conclave-broker conclave-controller)
# The paths of the dynamic loaders.
declare -A loaders=([x86_64]=/lib64/ld-linux-x86-64.so.2 [aarch64]=/lib/ld-linux-aarch64.so.1)
# The Debian packages of libraries that consist of headers, and are compiled into the programs.
header_packages=(libcli11-dev libtomlplusplus-dev nlohmann-json3-dev)
# The Debian packages whose scripts, styles and icons the web console contains.
console_packages=(bootstrap-icons libjs-bootstrap5 libjs-chart.js node-chart.js node-react node-react-dom node-scheduler)

# Runs a command, and shows its output only if it fails.
quietly() {
  "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "this command has failed: $*"; }
}

# copy_sources DIRECTORY PATH...: copies the files that git tracks below the paths.
copy_sources() {
  mkdir -p "$1"
  git ls-files -z -- "${@:2}" | xargs -0 cp --parents --target-directory "$1"
  chmod -R u=rwX,go=rX "$1"
}

# write_tar DIRECTORY FILE: packs the directory. The same contents always give the same bytes.
write_tar() {
  tar --create --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner \
    --directory "$(dirname "$1")" "$(basename "$1")" | gzip --no-name >"$2"
}

# prepare_programs PROCESSOR: builds the programs unless --programs was given, and copies them to
# $programs. They keep their symbols, so that the stack trace of a crash has the names of functions.
# It sets `programs`, `loader` and the variables of use_processor, which the functions below read.
prepare_programs() {
  use_processor "$1"
  programs=$work/programs/$processor loader=${loaders[$processor]}
  [ ! -d "$programs" ] || return 0
  local files=("${program_names[@]/#/$built_programs/${sysroot:+$processor/}}") file name
  if [ -z "$built_programs" ]; then
    # The link bazel-bin must keep leading to programs that run on this machine.
    run_bazel build "--symlink_prefix=${sysroot:+$work/}bazel-" \
      //tools:conclave //broker:conclave-broker //controller:conclave-controller
    files=("${sysroot:+$work/}"bazel-bin/{tools/conclave,broker/conclave-broker,controller/conclave-controller})
  fi
  for file in "${files[@]}"; do
    name=$(basename "$file")
    [ -x "$file" ] || fail "there is no program $file"
    [ "$("${emulator[@]}" "$file" --version)" = "$name $version" ] ||
      fail "$file --version does not print '$name $version'; build it from this source tree"
    install -D "$file" "$programs/$name"
  done
}

# Runs dpkg-query for the packages of the processor.
query_packages() {
  dpkg-query --admindir "$sysroot/var/lib/dpkg" "$@"
}

# root_of PACKAGE: prints the root directory of a package. Those for all processors are on this machine.
root_of() {
  [ ! -e "$sysroot/var/lib/dpkg/info/$1.list" ] || echo "$sysroot"
}

# packages_of FILE...: prints the Debian packages that contain the files.
packages_of() {
  local files file owners
  mapfile -t files < <(realpath "$@")
  [ -z "$sysroot" ] || files=("${files[@]#"$(realpath "$sysroot")"}")
  # Debian 12 records some files of /usr/lib under /lib. One of the two names is always unknown.
  owners=$(query_packages --search "${files[@]}" "${files[@]#/usr}" 2>/dev/null | grep -v '^diversion ') || true
  for file in "${files[@]#/usr}"; do
    grep -qF "$file" <<<"$owners" || fail "/usr$file belongs to no Debian package, so its licence is unknown"
  done
  cut -d : -f 1 <<<"$owners" | sort -u
}

# copy_licences DIRECTORY PACKAGE...: copies the licences of the Debian packages and of the
# libraries that are compiled into the programs, lists where their source code is, and writes the
# software bill of materials (SBOM) as sbom.cdx.json.
copy_licences() {
  local directory=$1 package packages
  packages=$({ printf '%s\n' "${@:2}" "${header_packages[@]}" "${console_packages[@]}"
    packages_of "$sysroot/usr/include/boost/version.hpp"; } | sort -u)
  for package in $packages; do
    install -D -m 644 "$(root_of "$package")/usr/share/doc/$package/copyright" "$directory/$package.txt"
    sysroot=$(root_of "$package") query_packages --show --showformat \
      '${Package}\t${Version}\t${Architecture}\t${source:Package}\t${source:Version}\n' "$package"
  done >"$work/packages"
  /usr/bin/python3 tools/packaging/sbom.py "$version" <"$work/packages" >"$directory/sbom.cdx.json"
  install -m 644 tools/packaging/kurkle-color.txt "$directory"
  cp -rL /usr/share/common-licenses "$directory"
  {
    cat <<END
Conclave includes files of the following packages of Debian $(cat /etc/debian_version), unchanged.
PACKAGE.txt has the licence of each. The texts to which those files refer are in common-licenses/.
Debian provides the source code: apt-get source SOURCE=VERSION

END
    awk '{ printf "%-28s %s=%s\n", $1, $4, $5 }' "$work/packages"
  } >"$directory/README"
}

# copy_documents DIRECTORY: copies the documents for users, with the files for monitoring.
copy_documents() {
  copy_sources "$1" README.md CHANGELOG.md SECURITY.md CONTRIBUTING.md docs monitoring client/python/README.md \
    tools/packaging/compose/README.md tools/packaging/helm ':(glob)tests/package/**/README.md' \
    tests/compat/README.md 'tests/compat/*.txt' ':!*BUILD.bazel' ':!*_test.*'
}

# write_completions DIRECTORY: writes the completions where bash and zsh look below share/.
write_completions() {
  mkdir -p "$1/bash-completion/completions" "$1/zsh/vendor-completions"
  "${emulator[@]}" "$programs/conclave" completion bash >"$1/bash-completion/completions/conclave"
  "${emulator[@]}" "$programs/conclave" completion zsh >"$1/zsh/vendor-completions/_conclave"
}

# write_man_page DIRECTORY SECTION PROGRAM: writes DIRECTORY/manSECTION/NAME.SECTION.
write_man_page() {
  mkdir -p "$1/man$2"
  /usr/bin/python3 tools/packaging/man_page.py "$3" "$2" "$version" "${emulator[@]}" >"$1/man$2/$(basename "$3").$2"
}

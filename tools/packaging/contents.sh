# Functions that collect what several parts of tools/package contain. They use its variables
# `work`, `version` and `built_programs`.

program_names=(conclave conclave-broker conclave-controller)
# The directory with the programs. prepare_programs creates it.
programs=$work/programs
loader=/lib64/ld-linux-x86-64.so.2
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

# Builds the programs unless --programs was given, and copies them to $programs. They keep their
# symbols, so that the stack trace of a crash has the names of functions.
prepare_programs() {
  [ ! -d "$programs" ] || return 0
  local files=("${program_names[@]/#/$built_programs/}") file name
  if [ -z "$built_programs" ]; then
    run_bazel build //tools:conclave //broker:conclave-broker //controller:conclave-controller
    files=(bazel-bin/tools/conclave bazel-bin/broker/conclave-broker bazel-bin/controller/conclave-controller)
  fi
  for file in "${files[@]}"; do
    name=$(basename "$file")
    [ -x "$file" ] || fail "there is no program $file"
    [ "$("$file" --version)" = "$name $version" ] ||
      fail "$file --version does not print '$name $version'; build it from this source tree"
    install -D "$file" "$programs/$name"
  done
}

# libraries_of PROGRAM...: prints the paths of the shared libraries that the programs load.
libraries_of() {
  local found
  found=$(env -u LD_LIBRARY_PATH -u LD_PRELOAD ldd "$@")
  if grep 'not found' <<<"$found" >&2; then fail "the programs need these libraries, which are missing"; fi
  awk '$2 == "=>" { print $3 }' <<<"$found" | sort -u
}

# packages_of FILE...: prints the Debian packages that contain the files.
packages_of() {
  local files file owners
  mapfile -t files < <(realpath "$@")
  # Debian 12 records some files of /usr/lib under /lib. One of the two names is always unknown.
  owners=$(dpkg-query --search "${files[@]}" "${files[@]#/usr}" 2>/dev/null | grep -v '^diversion ') || true
  for file in "${files[@]#/usr}"; do
    grep -qF "$file" <<<"$owners" || fail "/usr$file belongs to no Debian package, so its licence is unknown"
  done
  cut -d : -f 1 <<<"$owners" | sort -u
}

# copy_licences DIRECTORY PACKAGE...: copies the licences of the Debian packages and of the
# libraries that are compiled into the programs, and lists where their source code is.
copy_licences() {
  local directory=$1 package packages
  packages=$({ printf '%s\n' "${@:2}" "${header_packages[@]}" "${console_packages[@]}"
    packages_of /usr/include/boost/version.hpp; } | sort -u)
  for package in $packages; do
    install -D -m 644 "/usr/share/doc/$package/copyright" "$directory/$package.txt"
  done
  install -m 644 tools/packaging/kurkle-color.txt "$directory"
  cp -rL /usr/share/common-licenses "$directory"
  {
    cat <<END
Conclave includes files of the following packages of Debian $(cat /etc/debian_version), unchanged.
PACKAGE.txt has the licence of each. The texts to which those files refer are in common-licenses/.
Debian provides the source code: apt-get source SOURCE=VERSION

END
    # shellcheck disable=SC2086
    dpkg-query --show --showformat '${Package;-28} ${source:Package}=${source:Version}\n' $packages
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
  "$programs/conclave" completion bash >"$1/bash-completion/completions/conclave"
  "$programs/conclave" completion zsh >"$1/zsh/vendor-completions/_conclave"
}

# write_man_page DIRECTORY SECTION PROGRAM: writes DIRECTORY/manSECTION/NAME.SECTION.
write_man_page() {
  mkdir -p "$1/man$2"
  /usr/bin/python3 tools/packaging/man_page.py "$3" "$2" "$version" >"$1/man$2/$(basename "$3").$2"
}

# Finds the libraries that a package contains. Earlier releases are packed with this file, too; see
# clone_release in tools/lib/common.sh. It uses the variables `work` and `loader`, and for another
# processor also `sysroot` and `emulator`.

# libraries_of PROGRAM...: prints the paths of the shared libraries that the programs load.
# It chooses Debian's libraries, also if a newer GCC has added its own to the loader's cache, or has
# redirected the link libstdc++.so.6.
libraries_of() {
  local program sysroot=${sysroot:-} options=(--inhibit-cache)
  if [ -z "$sysroot" ]; then
    mkdir -p "$work/libstdc++"
    ln -sf "$(dpkg-query --listfiles "libstdc++6:$(dpkg --print-architecture)" | grep '/libstdc++\.so\.6\.[0-9.]*$')" \
      "$work/libstdc++/libstdc++.so.6"
    options+=(--library-path "$work/libstdc++")
  fi
  for program in "$@"; do
    env -u LD_LIBRARY_PATH -u LD_PRELOAD "${emulator[@]}" "$sysroot$loader" "${options[@]}" --list "$program" ||
      fail "$program needs a library that is missing"
  done | awk -v root="$sysroot" '$1 !~ /\// && $2 == "=>" { print root $3 }' | sort -u
}

# Builds the Debian packages with debhelper, from the programs that are built already.
# tools/package reads this file.

build_deb() {
  install_packages build-essential debhelper
  prepare_programs "$(uname -m)"
  local source=$work/deb/conclave name role maintainer
  maintainer="${DEBFULLNAME:-$(git log -1 --format=%cn)} <${DEBEMAIL:-$(git log -1 --format=%ce)}>"
  copy_sources "$work/deb" tools/packaging/debian
  mkdir "$source"
  mv "$work/deb/tools/packaging/debian" "$source"
  cp -r "$programs" "$source/bin"
  for name in "${program_names[@]}"; do write_man_page "$source/man" 1 "$programs/$name"; done
  write_man_page "$source/man" 8 tools/packaging/debian/conclave-install-node
  run_bazel build //client/package:conclave-client.tar
  mkdir "$source/library"
  tar --extract --touch --no-same-owner --file bazel-bin/client/package/conclave-client.tar --directory "$source/library"
  cp proto/conclave/v1/*.proto "$source/library/include/conclave/v1"
  copy_sources "$source" client/examples/project
  write_completions "$source/share"
  copy_documents "$source/documents"
  copy_licences "$source/documents/licenses"
  for role in broker controller; do
    sed "s/@ROLE@/$role/g" "$source/debian/node.service.in" >"$source/debian/conclave-server.conclave-$role.service"
  done
  sed -i "1a Maintainer: ${maintainer//\\/}" "$source/debian/control"
  # The tilde sorts a release candidate before its release.
  cat >"$source/debian/changelog" <<END
conclave ($(tr - '~' <<<"$version")) unstable; urgency=medium

  * Release $version. CHANGELOG.md describes the changes.

 -- $maintainer  $(date --utc --rfc-email --date "@$SOURCE_DATE_EPOCH")
END
  quietly env --chdir "$source" dpkg-buildpackage --build=binary --no-sign
  mv "$work"/deb/*.deb "$output"
}

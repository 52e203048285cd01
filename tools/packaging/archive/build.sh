# Builds the archives that run on any Linux. tools/package reads this file.

write_archive() {
  local top=$work/$processor/conclave-$version name libraries packages
  mkdir -p "$top"/{bin,lib/loaders,libexec}
  for name in "${program_names[@]}"; do
    install tools/packaging/archive/launcher "$top/bin/$name"
    install "$programs/$name" "$top/libexec"
    ln -s "../$(basename "$loader")" "$top/lib/loaders/$name"
    write_man_page "$top/share/man" 1 "$programs/$name"
  done
  # The C library may load the machine's modules for name resolution. Those must not load parts of
  # the machine's C library beside ours, so the archive also has the parts that they commonly use.
  # libcurl needs one of them anyway.
  libraries=$(libraries_of "$programs"/*)
  libraries=$(printf '%s\n' "$libraries" "$sysroot/lib/$processor-linux-gnu"/lib{dl.so.2,resolv.so.2,rt.so.1} | sort -u)
  # shellcheck disable=SC2086
  {
    install -m 644 $libraries "$top/lib"
    packages=$(packages_of $libraries)
    copy_licences "$top/licenses" $packages
  }
  install "$sysroot$loader" "$top/lib"
  write_completions "$top/share"
  copy_documents "$top"
  install -m 644 LICENSE "$top"
  write_tar "$top" "$output/conclave-$version-linux-$processor.tar.gz"
  cp "$top/licenses/sbom.cdx.json" "$output/conclave-$version-linux-$processor.cdx.json"
}

build_archive() {
  local name
  for name in "${processors[@]}"; do
    prepare_programs "$name"
    write_archive
  done
}

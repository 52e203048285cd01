# Builds the container image without a container engine. tools/package reads this file.

image_user=10001
# The jobs of the Helm chart call the API of Kubernetes with these programs. Testcontainers needs bash.
image_tools=(/bin/bash /usr/bin/curl /usr/bin/jq)

# Writes the files that make the directory a small Linux system, with the image's user.
write_image_system() {
  local image=$1 applet
  mkdir -p "$image"/{dev,etc/ssl/certs,proc,run,sys,usr/bin,"usr/lib/$processor-linux-gnu",usr/lib64,var/lib}
  # Every user may write here, because a platform may run the image with any user id.
  mkdir -m 1777 "$image/tmp" "$image/var/lib/conclave"
  ln -s usr/bin usr/lib usr/lib64 "$image"
  install "$sysroot/bin/busybox" "$image/usr/bin"
  for applet in $("${emulator[@]}" "$image/usr/bin/busybox" --list | grep -vx busybox); do ln -s busybox "$image/usr/bin/$applet"; done
  install "$sysroot$loader" "$image$loader"
  install -m 644 /etc/os-release /etc/debian_version "$image/etc"
  # The bundle in /etc/ssl may contain private authorities of the machine that builds the image.
  awk 1 /usr/share/ca-certificates/mozilla/*.crt >"$image/etc/ssl/certs/ca-certificates.crt"
  printf '%s\n' root:x:0:0::/:/bin/sh "conclave:x:$image_user:$image_user::/var/lib/conclave:/bin/sh" \
    >"$image/etc/passwd"
  printf '%s\n' root:x:0: "conclave:x:$image_user:" >"$image/etc/group"
  echo 'hosts: files dns' >"$image/etc/nsswitch.conf"
  echo '127.0.0.1 localhost' >"$image/etc/hosts"
}

# Writes all files of the image into a directory.
write_image_files() {
  local image=$1 tools=("${image_tools[@]/#/$sysroot}") libraries package packages
  write_image_system "$image"
  install "$programs"/* "${tools[@]}" tools/packaging/image/conclave-entrypoint "$image/usr/bin"
  # Testcontainers starts Kafka's image with this path.
  mkdir -p "$image/etc/kafka/docker"
  ln -s /usr/bin/conclave-entrypoint "$image/etc/kafka/docker/run"
  install -D -m 644 -t "$image/usr/share/conclave/development" tools/packaging/image/{*.toml,kafka-variables.sh}
  install -D -m 644 LICENSE "$image/usr/share/doc/conclave/LICENSE"
  libraries=$(libraries_of "$programs"/* "$sysroot/bin/busybox" "${tools[@]}")
  # shellcheck disable=SC2086
  {
    install -m 644 $libraries "$image/usr/lib/$processor-linux-gnu"
    packages="$(packages_of $libraries "${tools[@]}") busybox ca-certificates"
    copy_licences "$image/usr/share/doc/conclave/licenses" $packages
  }
  # Vulnerability scanners read the versions of the packages from this directory.
  mkdir -p "$image/var/lib/dpkg/status.d"
  for package in $packages; do
    sysroot=$(root_of "$package") query_packages --status "$package" >"$image/var/lib/dpkg/status.d/$package"
  done
  cp "$image/usr/share/doc/conclave/licenses/sbom.cdx.json" "$output/conclave-$version-image-$architecture.cdx.json"
}

# add_image LAYOUT: adds the image for the processor to an OCI layout.
add_image() {
  local files=$work/$processor/image name=$1:$architecture created
  write_image_files "$files"
  local tar=(tar --file "$work/layer.tar" --directory "$files" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --numeric-owner)
  "${tar[@]}" --create --owner=0 --group=0 --anchored --exclude=./var/lib/conclave .
  "${tar[@]}" --append --owner=$image_user --group=$image_user ./var/lib/conclave

  created=$(date --utc --date "@$SOURCE_DATE_EPOCH" +%FT%TZ)
  umoci new --image "$name"
  umoci raw add-layer --image "$name" --history.created "$created" \
    --history.created_by tools/package "$work/layer.tar"
  umoci config --image "$name" --no-history --created "$created" --os linux --architecture "$architecture" \
    --config.user "$image_user:$image_user" --config.entrypoint /usr/bin/conclave-entrypoint \
    --config.env PATH=/usr/bin --config.workingdir /var/lib/conclave --config.volume /var/lib/conclave \
    --config.exposedports 7400/tcp --config.exposedports 7480/tcp --config.exposedports 7500/tcp \
    --config.exposedports 9092/tcp \
    --config.label org.opencontainers.image.title=Conclave \
    --config.label "org.opencontainers.image.version=$version" \
    --config.label "org.opencontainers.image.revision=$(git rev-parse HEAD)"
}

build_image() {
  install_packages busybox curl jq umoci
  local layout=$work/layout name
  umoci init --layout "$layout"
  for name in "${processors[@]}"; do
    prepare_programs "$name"
    add_image "$layout"
  done
  umoci gc --layout "$layout"
  /usr/bin/python3 tools/packaging/image/write_index.py "$layout" "$version"
  # Only the layers are compressed: podman 4.3 sometimes fails to read a compressed archive.
  tar --create --file "$output/conclave-$version-image.tar" --directory "$layout" --sort=name \
    --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
    oci-layout index.json manifest.json blobs
}

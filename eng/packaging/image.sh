#!/bin/bash
# Makes a container image of a built folder, without a container engine: an OCI layout in one archive, which `docker load` reads
# as well. It holds the folder, curl and the system libraries that they are linked with, no shell and no package manager.
# The image VERSION-minio has one more layer, with a shell and the commands of MinIO's images.
# Usage: image.sh FOLDER VERSION ARCHITECTURE OUTPUT [MINIO-OUTPUT]
set -euo pipefail
folder=$(readlink -f "$1")
version=$2
architecture=$3
output=$(readlink -m "$4")
. "$(dirname "$(readlink -f "$0")")/../prerequisites.sh"
. "$repository/eng/owner.env"
. "$repository/eng/packaging/apt.sh"
. "$repository/eng/packaging/minio-image/layer.sh"
time=${SOURCE_DATE_EPOCH:-0}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

# ldd prints "libc.so.6 => /lib/libc.so.6 (0x...)", and the loader without an arrow. It fails for a script.
list_libraries() {
  { ldd "$@" 2>/dev/null || true; } | sed -nE 's|^[^/]*(/[^ ]+) \(0x.*|\1|p'
}

# Adds the license of the package that a file belongs to, and the record that vulnerability scanners look for.
add_package_of() {
  local package
  package=$(dpkg-query --search "$1" "${1#/usr}" "$(readlink -f "$1")" 2>/dev/null | grep -v '^diversion ' | head -1 | cut -d: -f1 || true)
  if [ -n "$package" ] && [ ! -e "$root/var/lib/dpkg/status.d/$package" ]; then
    mkdir -p "$root/var/lib/dpkg/status.d" "$root/usr/share/doc/$package"
    echo "$package" >>"$work/copied"
    dpkg-query --status "$package" >"$root/var/lib/dpkg/status.d/$package"
    cp --dereference "/usr/share/doc/$package/copyright" "$root/usr/share/doc/$package/"
  fi
}

# Copies the files that standard input lists, unless the first layer has them.
add_system_files() {
  local file
  sort -u | while read -r file; do
    if [ ! -e "$work/layers/strict$file" ]; then
      mkdir -p "$root$(dirname "$file")"
      cp --dereference "$file" "$root$file"
      add_package_of "$file"
    fi
  done
}

add_notices() {
  find "$work/layers" -path '*/var/lib/dpkg/status.d/*' -print0 |
    xargs -0 "$repository/eng/packaging/system-notices.sh" "$folder" "$root/usr/share/doc/cairn"
}

# Warns of the outdated packages among the arguments, and among those whose files were copied since the last call.
check_copies() {
  local copied
  mapfile -t copied <"$work/copied"
  : >"$work/copied"
  warn_of_outdated "$work/apt" "${copied[@]}" "$@"
}
touch "$work/copied"
prepare_apt "$work/apt" "$architecture"

# The layer that is being filled.
root=$work/layers/strict
mkdir -p "$root"/{etc/ssl/certs,tmp,usr/bin,usr/lib,usr/share/doc/cairn,var/lib/cairn} "$root"/data{,1,2,3,4}
cp -r "$folder" "$root/usr/lib/cairn"
# OpenSSL lies where the system has it.
rm -r "$root"/usr/lib/cairn/{native,cairn.1,cairn.service,cairn-mounts,README.md,CHANGELOG.md,SECURITY.md,docs,deploy}
rm "$root"/usr/lib/cairn/{THIRD-PARTY-NOTICES.txt,sbom.cdx.json}
ln -s ../lib/cairn/cairn "$root/usr/bin/cairn"
# Kubernetes takes the first word of MinIO's "gateway s3 /data" for the program.
ln -s cairn "$root/usr/bin/gateway"

# What .NET loads while it runs. Only sign-in through LDAP needs libldap.
loaded=("$(find_library 'libssl[.]so[.]3')" "$(find_library 'libcrypto[.]so[.]3')")
ldap=$(find_library 'libldap(-[0-9.]+)?[.]so[.][0-9]+')
if [ -n "$ldap" ]; then
  loaded+=("$ldap")
else
  echo "The image is made without sign-in through LDAP: libldap is not installed here" >&2
fi
# Stacks that were written for MinIODB check the health of a container with curl.
if [ -x /usr/bin/curl ]; then
  loaded+=(/usr/bin/curl)
else
  echo "The image is made without curl: it is not installed here" >&2
fi
# What these and the programs are linked with.
mapfile -t programs < <(find "$folder" -maxdepth 1 -type f \( -name '*.so' -o -name cairn \))
{
  printf '%s\n' "${loaded[@]}"
  list_libraries "${programs[@]}" "${loaded[@]}"
} | grep -vF "$folder/" | add_system_files
add_notices
[ ! -d /usr/share/common-licenses ] || cp -r /usr/share/common-licenses "$root/usr/share/"
[ ! -e /etc/os-release ] || cp --dereference /etc/os-release "$root/etc/"

# The authorities of the distribution; what somebody has added to this machine does not concern others.
if ! cat /usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt" 2>/dev/null; then
  echo "The image is made without certificate authorities: the package ca-certificates is not installed here" >&2
fi
# Named time zones in SQL and in imports need this database. The link localtime belongs to this machine.
if [ -d /usr/share/zoneinfo ]; then
  cp -r /usr/share/zoneinfo "$root/usr/share/"
  rm -rf "$root"/usr/share/zoneinfo/{localtime,posix,right}
else
  echo "The image is made without named time zones: the package tzdata is not installed here" >&2
fi
check_copies ca-certificates tzdata
printf '%s\n' 'root:x:0:0::/:/sbin/nologin' 'cairn:x:10001:10001::/var/lib/cairn:/sbin/nologin' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'cairn:x:10001:' >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
chmod -R u=rwX,go=rX "$root"
chmod 1777 "$root/tmp"

# Volumes that are made from these folders get their owner. The rest belongs to root: the server cannot change itself.
own=(data{,1,2,3,4} var/lib/cairn)
archive() {
  tar -C "$1" --format=gnu --sort=name --numeric-owner --mtime="@$time" "${@:2}"
}
archive "$root" --owner=0 --group=0 --exclude=var/lib/cairn -cf "$work/layer.tar" $(cd "$root" && ls -d etc lib* tmp usr var)
archive "$root" --owner=10001 --group=10001 -rf "$work/layer.tar" "${own[@]}"

blobs=$work/image/blobs/sha256
mkdir -p "$blobs"
sum() { sha256sum "$1" | cut -d' ' -f1; }
# Prints what others refer to a blob by, and puts it where they find it.
store() {
  local digest size
  digest=$(sum "$2")
  size=$(stat --format=%s "$2")
  mv "$2" "$blobs/$digest"
  printf '{"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s%s}' "$1" "$digest" "$size" "${3:-}"
}
blob() { sed 's|.*"digest":"sha256:\([0-9a-f]*\)".*|blobs/sha256/\1|' <<<"$1"; }

# Adds layer.tar to the image. Each variable holds the items of a JSON array.
add_layer() {
  local layer
  differences+="${differences:+,}\"sha256:$(sum "$work/layer.tar")\""
  gzip -n "$work/layer.tar"
  layer=$(store layer.v1.tar+gzip "$work/layer.tar.gz")
  layers+=${layers:+,}$layer
  layer_files+="${layer_files:+,}\"$(blob "$layer")\""
  history+="${history:+,}{\"created\": \"$created\", \"created_by\": \"build.sh --image\"}"
}
differences='' layers='' layer_files='' history=''

# Prints a label as a JSON member with a leading comma, unless its value is empty: label NAME VALUE
label() {
  [ -z "$2" ] || printf ', "org.opencontainers.image.%s": "%s"' "$1" "$(sed 's/["\\]/\\&/g' <<<"$2")"
}
owner=$(label authors "$CAIRN_MAINTAINER")$(label url "$CAIRN_PROJECT_URL")$(label source "$CAIRN_PROJECT_URL")

created=$(date -u -d "@$time" +%FT%TZ)
# Data outlives a container that somebody replaces without having named volumes. The folder of secrets is no such volume: the
# server makes master keys only where they stay, and a volume without a name looks as if it did.
volumes=$(printf ',"/%s":{}' data{,1,2,3,4})

# Writes an archive with the layers so far: write_image TAG OUTPUT JSON-MEMBERS VARIABLE...
# STATE_DIRECTORY: as under systemd. RUSTFS_VOLUMES is asked last, so it is the default that every other setting replaces.
write_image() {
  local tag=$1 config manifest
  cat >"$work/config" <<END
{
  "created": "$created",
  "architecture": "$architecture",
  "os": "linux",
  "config": {
    $3,
    "Env": [
      $(printf '"%s", ' "${@:4}")
      "SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt",
      "STATE_DIRECTORY=/var/lib/cairn",
      "RUSTFS_VOLUMES=/data",
      "container=oci"
    ],
    "Volumes": {${volumes#,}},
    "StopSignal": "SIGTERM",
    "Labels": {
      "org.opencontainers.image.title": "Cairn",
      "org.opencontainers.image.version": "$version",
      "org.opencontainers.image.licenses": "Apache-2.0"$owner
    }
  },
  "rootfs": {"type": "layers", "diff_ids": [$differences]},
  "history": [$history]
}
END
  config=$(store config.v1+json "$work/config")
  printf '{"schemaVersion":2,"mediaType":"%s","config":%s,"layers":[%s]}\n' \
    application/vnd.oci.image.manifest.v1+json "$config" "$layers" >"$work/manifest"
  manifest=$(store manifest.v1+json "$work/manifest" \
    ",\"annotations\":{\"io.containerd.image.name\":\"docker.io/library/cairn:$tag\",\"org.opencontainers.image.ref.name\":\"$tag\"}")

  echo '{"imageLayoutVersion":"1.0.0"}' >"$work/image/oci-layout"
  printf '{"schemaVersion":2,"mediaType":"%s","manifests":[%s]}\n' \
    application/vnd.oci.image.index.v1+json "$manifest" >"$work/image/index.json"
  # For container engines that know only their own format.
  printf '[{"Config":"%s","RepoTags":["cairn:%s"],"Layers":[%s]}]\n' \
    "$(blob "$config")" "$tag" "$layer_files" >"$work/image/manifest.json"
  archive "$work/image" --owner=0 --group=0 -cf "$2" blobs index.json manifest.json oci-layout
  rm "$work/image/$(blob "$config")" "$work/image/$(blob "$manifest")"
}

# The command "start" means "tables" where their settings name a store elsewhere, and otherwise "server".
add_layer
write_image "$version" "$output" '"User": "10001:10001",
    "ExposedPorts": {"8080/tcp": {}, "8081/tcp": {}, "9000/tcp": {}, "9001/tcp": {}, "9002/tcp": {}, "9090/tcp": {}},
    "Entrypoint": ["/usr/bin/cairn"],
    "Cmd": ["start"],
    "WorkingDir": "/var/lib/cairn"' PATH=/usr/bin HOME=/var/lib/cairn
[ $# -gt 4 ] || exit 0

root=$work/layers/minio
fill_minio_layer
check_copies
(cd "$root" && LC_ALL=C ls) | archive "$root" --owner=0 --group=0 -cf "$work/layer.tar" -T -
add_layer
# MinIO's image exposes only this port. Proxies such as Traefik and the services of CI jobs rely on that.
# Tables are off, because services use their ports for other things.
write_image "$version-minio" "$(readlink -m "$5")" '"ExposedPorts": {"9000/tcp": {}},
    "Entrypoint": ["/usr/bin/docker-entrypoint.sh"],
    "Cmd": ["minio"],
    "WorkingDir": "/"' PATH=/usr/local/bin:/usr/bin CAIRN_RUN_AS=10001:10001 CAIRN_FOLDER_BUCKETS=on \
  CAIRN_MINIO_MODE=on CAIRN_SPARE_KEY=on CAIRN_TABLES=off 'MINIO_API_CORS_ALLOW_ORIGIN=*'

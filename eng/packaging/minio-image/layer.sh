# shellcheck shell=bash disable=SC2154 # The variables are those of image.sh.
# Sourced by image.sh: fills $root with the layer that turns the strict image into the one for MinIO's Compose files.

# Every Debian system has these. MinIO's images have the GNU tools too, and scripts use options that BusyBox lacks.
add_installed_tools() {
  local name path names=(bash grep egrep sed getent cat chmod chown cp cut date env head ln ls mkdir mv rm sleep tail
    timeout touch tr true install nohup printenv)
  for name in "${names[@]}"; do
    path=$(PATH=/usr/bin:/bin type -P "$name")
    cp --dereference "$path" "$root/usr/bin/"
    add_package_of "$path"
  done
  ln -s bash "$root/usr/bin/sh"
}

# Unpacks a package from the package sources of this machine, and adds one program: add_download PACKAGE PROGRAM NAME
add_download() {
  local files=$work/$1
  mkdir "$files"
  # The machine's own package lists may be outdated, so they are the second choice.
  if ! (cd "$files" && apt-get -c "$work/apt/apt.conf" -qq download "$1") 2>/dev/null; then
    if ! (cd "$files" && apt-get -qq download "$1"); then
      echo "The image $version-minio needs the package $1, but apt-get could not download it." >&2
      exit 3
    fi
  fi
  dpkg-deb --extract "$files"/*.deb "$files/root"
  cp "$(find "$files/root" -type f -path "*/bin/$2")" "$root/usr/bin/$3"
  dpkg-deb --field "$files"/*.deb | sed '1a Status: install ok installed' >"$root/var/lib/dpkg/status.d/$1"
  install -D --mode 644 {"$files/root","$root"}"/usr/share/doc/$1/copyright"
}

# Usage: add_links TARGET PATH...
add_links() {
  local path
  for path in "${@:2}"; do
    mkdir -p "$root${path%/*}"
    ln -s "$1" "$root$path"
  done
}

add_scripts() {
  local scripts=$repository/eng/packaging/minio-image bitnami=/opt/bitnami/scripts
  install "$scripts"/{minio,mc,docker-entrypoint.sh} "$root/usr/bin/"
  install -D "$scripts/run.sh" "$root$bitnami/minio/run.sh"
  add_links /usr/bin/minio {/opt,/usr/local,/opt/bitnami/minio}/bin/minio /usr/bin/silo
  add_links /usr/bin/mc {/opt,/usr/local,/opt/bitnami/minio-client}/bin/mc $bitnami/minio-client/run.sh
  add_links /usr/bin/docker-entrypoint.sh $bitnami/minio{,-client}/entrypoint.sh
  # Bitnami's setup creates the default buckets, which the server does here.
  add_links /usr/bin/true $bitnami/minio/setup.sh
}

fill_minio_layer() {
  local name open=("$root"/{data{,1,2,3,4},bitnami/minio/data})
  mkdir -p "$root"/{etc,root,home,mnt,usr/bin,var/tmp,var/lib/{cairn,dpkg/status.d}} "${open[@]}"
  ln -s usr/bin "$root/bin"
  add_installed_tools
  add_download busybox busybox busybox
  # Debian's BusyBox has no "nc -z".
  add_download netcat-traditional nc.traditional nc
  list_libraries "$root"/usr/bin/* | add_system_files
  for name in $("$root/usr/bin/busybox" --list); do
    [ -e "$root/usr/bin/$name" ] || ln -s busybox "$root/usr/bin/$name"
  done
  add_scripts

  # Entry points that were written for Bitnami's image give folders to the user minio.
  printf '%s\n' 'root:x:0:0::/root:/bin/bash' {cairn,minio}:x:10001:10001::/var/lib/cairn:/sbin/nologin >"$root/etc/passwd"
  printf '%s\n' root:x:0: {cairn,minio}:x:10001: >"$root/etc/group"
  add_notices
  chmod -R u=rwX,go=rX "$root"
  # New volumes inherit these modes, so that any --user can write to them, and so can root without capabilities.
  chmod 777 "${open[@]}"
  chmod 1777 "$root"/var/{lib/cairn,tmp}
}

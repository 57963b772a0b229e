#!/bin/bash
# Copies OpenSSL 3, and the libraries that it is linked with, into a folder. Usage: openssl.sh FOLDER [DEBIAN-ARCHITECTURE]
# Without an architecture, it takes the libraries of this machine. With one, it downloads them from the package sources of this
# machine, which needs no root.
set -euo pipefail
folder=$(readlink -m "$1")
architecture=${2:-}
. "$(dirname "$(readlink -f "$0")")/../prerequisites.sh"
. "$repository/eng/packaging/apt.sh"

fail() {
  echo "$1" >&2
  exit 3
}

list_installed() {
  local ssl crypto
  # .NET itself loads OpenSSL, so a machine that can restore packages has it.
  ssl=$(find_library 'libssl[.]so[.]3')
  crypto=$(find_library 'libcrypto[.]so[.]3')
  if [ -z "$ssl" ] || [ -z "$crypto" ]; then
    fail 'OpenSSL 3 is missing, and the folder must include it. On Debian and Ubuntu, install the package libssl3.'
  fi
  printf '%s\n' "$ssl" "$crypto"
  ldd "$ssl" "$crypto" | awk '$2 == "=>" { print $3 }'
}

list_downloaded() {
  local remedy="Build on Debian, whose mirrors serve every architecture, or on an $architecture machine." package
  command -v apt-get >/dev/null || fail "OpenSSL for $architecture is downloaded with apt-get, which is not installed. $remedy"
  prepare_apt "$work" "$architecture"
  if ! apt-get -c "$work/apt.conf" -qq --download-only --no-install-recommends install libssl3 >>"$work/log" 2>&1; then
    cat "$work/log" >&2
    fail "The package sources of this machine did not deliver libssl3 for $architecture. $remedy"
  fi
  for package in "$work"/archives/*.deb; do
    if [[ $(basename "$package") != libc6_* ]]; then
      dpkg-deb --extract "$package" "$work/root"
    fi
  done
  find "$work/root" -regex '.*-linux-gnu/lib[^/.]*[.]so[.][0-9]+'
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ -z "$architecture" ]; then
  list_installed >"$work/libraries"
else
  list_downloaded >"$work/libraries"
fi

# Every machine that can run .NET has the C library and the compiler's runtime.
base='/(ld-linux[^/]*|libc|libm|libdl|librt|libpthread|libgcc_s|libstdc\+\+)\.so'
mkdir -p "$folder"
grep -vE "$base" "$work/libraries" | while read -r library; do
  # Other libraries ask for the name of the link, not for that of the file behind it.
  cp --dereference "$library" "$folder/"
done

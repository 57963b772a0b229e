#!/bin/bash
# Makes a Debian package of a built folder. Usage: debian.sh FOLDER VERSION ARCHITECTURE OUTPUT
set -euo pipefail
folder=$(readlink -f "$1")
version=$2
architecture=$3
output=$(readlink -m "$4")
cd "$(dirname "$(readlink -f "$0")")/../.."
. eng/owner.env

tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
chmod 755 "$tree"
umask 022
mkdir -p "$tree"/{DEBIAN,etc/cairn,usr/bin,usr/lib/systemd/{system,system-generators},usr/share/{doc/cairn,man/man1}}
cp -r "$folder" "$tree/usr/lib/cairn"
# Debian keeps OpenSSL safe itself.
rm -r "$tree"/usr/lib/cairn/{native,cairn.1,cairn.service,cairn-mounts,LICENSE}
mv "$tree"/usr/lib/cairn/{README.md,CHANGELOG.md,SECURITY.md,docs,deploy} "$tree/usr/share/doc/cairn/"
ln -s ../lib/cairn/cairn "$tree/usr/bin/cairn"
sed 's|/opt/cairn/cairn |/usr/bin/cairn |; s|^Documentation=.*|Documentation=man:cairn(1)|' \
  "$folder/cairn.service" >"$tree/usr/lib/systemd/system/cairn.service"
cp "$folder/cairn-mounts" "$tree/usr/lib/systemd/system-generators/"
gzip -9n <"$folder/cairn.1" >"$tree/usr/share/man/man1/cairn.1.gz"
cp "$folder/LICENSE" "$tree/usr/share/doc/cairn/copyright"
# The notices are written again, because this package does not contain OpenSSL.
eng/packaging/notices.sh "$tree/usr/lib/cairn" "linux-${architecture/amd64/x64}"
mv "$tree"/usr/lib/cairn/{THIRD-PARTY-NOTICES.txt,sbom.cdx.json} "$tree/usr/share/doc/cairn/"
cp deploy/debian/cairn.env "$tree/etc/cairn/"
chmod 640 "$tree/etc/cairn/cairn.env"

cp deploy/debian/{conffiles,postinst,prerm,postrm} "$tree/DEBIAN/"
size=$(du -sk --exclude=DEBIAN "$tree" | cut -f1)
{
  sed "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@SIZE@/$size/" deploy/debian/control
  echo "Maintainer: ${CAIRN_MAINTAINER:-The Cairn authors}"
  [ -z "$CAIRN_PROJECT_URL" ] || echo "Homepage: $CAIRN_PROJECT_URL"
} >"$tree/DEBIAN/control"
(cd "$tree" && find usr -type f -print0 | sort -z | xargs -0 md5sum) >"$tree/DEBIAN/md5sums"
chmod 644 "$tree"/DEBIAN/{control,conffiles,md5sums}
find "$tree" -exec touch --no-dereference --date "@${SOURCE_DATE_EPOCH:-0}" {} +
# gzip: every dpkg reads it, and it is done in seconds.
dpkg-deb --root-owner-group -Zgzip --build "$tree" "$output" >&2

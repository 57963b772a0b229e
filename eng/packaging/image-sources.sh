#!/bin/bash
# Downloads the source packages of the system files in an image. The GPL requires a distributor to offer them.
# Usage: image-sources.sh IMAGE-ARCHIVE OUTPUT.tar    Run it on the machine that built the image. It needs no root.
set -euo pipefail
if [ $# -ne 2 ]; then
  echo 'Usage: image-sources.sh IMAGE-ARCHIVE OUTPUT.tar' >&2
  exit 2
fi
# shellcheck source=eng/packaging/apt.sh
. "$(dirname "$(readlink -f "$0")")/apt.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work"/{sources,parts}

layer=$(tar -xOf "$1" manifest.json | grep -o 'blobs/sha256/[0-9a-f]*' | tail -1)
tar -xOf "$1" "$layer" | tar -xzO usr/share/doc/cairn/source-packages.txt >"$work/sources/source-packages.txt"
for file in /etc/apt/sources.list /etc/apt/sources.list.d/*; do
  [ ! -f "$file" ] || sed 's/^deb /deb-src /; s/^Types:.*/Types: deb-src/' "$file" >"$work/parts/${file##*/}"
done
prepare_apt "$work/apt" "$(dpkg --print-architecture)" "Dir::Etc { SourceList \"/dev/null\"; SourceParts \"$work/parts\"; };"
if ! (cd "$work/sources" && xargs apt-get -c "$work/apt/apt.conf" -qq --download-only --only-source source <source-packages.txt); then
  cat "$work/apt/log" >&2
  echo 'A source package is unavailable. Mirrors keep only current versions: upgrade this machine and build again.' >&2
  exit 3
fi
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 -cf "$2" sources

#!/bin/bash
# Adds the Debian packages of an image to the notices and the SBOM of a built folder, and writes the results into OUTPUT.
# Usage: system-notices.sh FOLDER OUTPUT [STATUS-FILE...]    Each status file describes one package, in dpkg's format.
set -euo pipefail
export LC_ALL=C
folder=$1
output=$2
shift 2
mkdir -p "$output"
cp "$folder"/{THIRD-PARTY-NOTICES.txt,sbom.cdx.json} "$output/"
[ $# -gt 0 ] || exit 0
distribution=$(sed -n 's/^ID=//p' /etc/os-release)

# Each line has a package's name, version and architecture, and the name and version of its source package.
packages=$(for file; do
  awk '/^[A-Z]/ { gsub(/[()]/, ""); first[$1] = $2; second[$1] = $3 }
    END {
      print first["Package:"], first["Version:"], first["Architecture:"],
        (first["Source:"] == "" ? first["Package:"] : first["Source:"]),
        (second["Source:"] == "" ? first["Version:"] : second["Source:"])
    }' "$file"
done | sort -u)
awk '{ print $4 "=" $5 }' <<<"$packages" | sort -u >"$output/source-packages.txt"

cat >>"$output/THIRD-PARTY-NOTICES.txt" <<END

======================================== System packages ========================================

This image also contains unmodified files of the following packages of the distribution "$distribution". Their
copyrights and licenses are in /usr/share/doc/PACKAGE/copyright, which refers to /usr/share/common-licenses.

Some are licensed under the GNU GPL or LGPL. Each release of Cairn offers the complete source code of all of them in the
archive cairn-VERSION-image-sources-PROCESSOR.tar, beside the images. You can also download a source package with
"apt-get source NAME=VERSION". If you distribute this image, you must offer that source code too.

$(awk '{ printf "%s %s\n  Source:    %s=%s\n", $1, $2, $4, $5 }' <<<"$packages")
END

# eng/notices/write.awk puts each component on one line, and lists the dependencies of the product first.
awk -v distribution="$distribution" '
  NR == FNR {
    version = $2
    gsub(/\+/, "%2B", version)
    name = $1
    gsub(/\+/, "%2B", name)
    purl = "\"pkg:deb/" distribution "/" name "@" version "?arch=" $3 "\""
    references = references purl ", "
    components = components "\n    {\"type\": \"library\", \"bom-ref\": " purl ", \"name\": \"" $1 "\", \"version\": \"" \
      $2 "\", \"purl\": " purl ", \"licenses\": [{\"license\": {\"name\": \"See /usr/share/doc/" $1 "/copyright\"}}]},"
    next
  }
  /^  "components": \[$/ { $0 = $0 components; listed = 1 }
  !linked { linked = sub(/"dependsOn": \[/, "&" references) }
  { print }
  END { exit !(listed && linked) }' - "$folder/sbom.cdx.json" <<<"$packages" >"$output/sbom.cdx.json"

#!/bin/bash
# Writes THIRD-PARTY-NOTICES.txt and sbom.cdx.json (CycloneDX) into FOLDER, for the third-party code that a package contains.
#   notices.sh FOLDER RID                        describes FOLDER itself, a complete build for a runtime such as linux-x64
#   notices.sh FOLDER nuget ID VERSION <FILES    describes a NuGet package; standard input lists its files, one in each line
# The sources are a project's lock file with the restored NuGet packages, and the files in eng/notices. The script refuses a
# library that belongs to no component, and a component without a license text. SOURCE_DATE_EPOCH is the time of the SBOM.
set -euo pipefail
export LC_ALL=C
if ! { [ $# -eq 2 ] && [ "$2" != nuget ]; } && ! { [ $# -eq 4 ] && [ "$2" = nuget ]; }; then
  echo 'Usage: notices.sh FOLDER RID | notices.sh FOLDER nuget ID VERSION <FILES' >&2
  exit 2
fi
folder=$(cd "$1" && pwd)
platform=$2
cd "$(dirname "$(readlink -f "$0")")/../.."
. eng/owner.env
name=${3:-cairn}
version=${4:-$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)}
cache=${NUGET_PACKAGES:-$(dotnet nuget locals global-packages --list | sed -n 's/^[^:]*: //p')}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  echo "notices.sh: $1" >&2
  exit 1
}

# Prints a restored NuGet package in the format of eng/notices/components.txt: describe_package ID VERSION
describe_package() {
  local package
  package=$cache/$(tr '[:upper:]' '[:lower:]' <<<"$1/$2")
  [ -d "$package" ] || fail "$1 $2 is not in $cache; restore the server's packages, or set NUGET_PACKAGES to their folder"
  printf '%s\n' "Name: $1" "Version: $2" "Purl: pkg:nuget/$1@$2"
  sed -nE 's|&lt;|<|g; s|&gt;|>|g; s|&amp;|\&|g
    s|.*<license type="expression">([^<]+)<.*|License: \1|p
    s|.*<copyright>(.+)</copyright>.*|Copyright: \1|p
    s|.*<authors>(.+)</authors>.*|Authors: \1|p
    s|.*<repository .*url="([^"]+)".* commit="([^"]+)".*|Source: \1 (commit \2)|p' "$package"/*.nuspec
  find "$package" -type f | sort | awk -v skip="${#package}" '
    { path = tolower(substr($0, skip + 2)) }
    path ~ /^licen[cs]e[^\/]*$/ { print "Text: " $0 }
    path ~ /^(notices\/|[^\/]*notice[^\/]*$)/ { print "Notice: " $0 }
    path ~ /^(lib|runtimes)\/.*\.(dll|so|dylib)$/ { sub(/.*\//, ""); print "File: " $0 }'
}

describe_locked_packages() {
  awk -F '"' '/^      "/ { id = $2 } $2 == "resolved" { print id, $4 }' "src/$1/packages.lock.json" | sort -f |
    while read -r id resolved; do
      describe_package "$id" "$resolved"
    done
}

# A self-contained build names the versions of its runtime in this file.
describe_runtime() {
  local settings=$folder/cairn.runtimeconfig.json
  grep -qs includedFrameworks "$settings" || fail "$folder is not a self-contained build: $settings names no included runtime"
  tr -d ' \r\n' <"$settings" | grep -oE '"name":"Microsoft[^"]*","version":"[^"]*"' | awk -F '"' '{ print $4, $8 }' |
    while read -r framework resolved; do
      describe_package "$framework.Runtime.$platform" "$resolved"
    done
}

# The library may be for another processor, so its version is read from the file.
describe_openssl() {
  local library=$folder/native/libcrypto.so.3 text
  if [ -e "$library" ]; then
    text=$(grep -aoE 'OpenSSL 3\.[0-9]+\.[0-9]+ +[0-9]+ [A-Z]' "$library") || fail "$library does not name its version"
    awk 'NR == 1 { print "For: OpenSSL"; print "Version: " $2 }' <<<"$text"
  fi
}

if [ "$platform" = nuget ]; then
  cat >"$work/files"
else
  find "$folder" -type f >"$work/files"
  describe_runtime >"$work/components"
fi
# The other libraries contain no NuGet package.
case $name in
  cairn) describe_locked_packages Cairn.Server ;;
  Cairn.Testing.Core) describe_locked_packages "$name" ;;
esac >>"$work/components"
cat eng/notices/console.txt eng/notices/components.txt >>"$work/components"
describe_openssl >>"$work/components"

time=''
if [ -n "${SOURCE_DATE_EPOCH:-}" ]; then
  time=$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
fi
awk -v product="$name" -v version="$version" -v platform="$platform" -v time="$time" -v url="$CAIRN_PROJECT_URL" \
  -v notices="$work/THIRD-PARTY-NOTICES.txt" -v sbom="$work/sbom.cdx.json" -f eng/notices/write.awk "$work/components" <"$work/files"
chmod 644 "$work/THIRD-PARTY-NOTICES.txt" "$work/sbom.cdx.json"
mv "$work/THIRD-PARTY-NOTICES.txt" "$work/sbom.cdx.json" "$folder/"

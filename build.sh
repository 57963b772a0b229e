#!/bin/bash
# Makes what other machines install, for the kind of processor that this one has:
#   artifacts/cairn/                                the program with the runtime, OpenSSL and its manual page
#   artifacts/packages/cairn-VERSION-linux-x64.tar.gz   the same folder
#   artifacts/packages/cairn_VERSION_amd64.deb          where dpkg-deb is installed
#   artifacts/packages/cairn-VERSION-linux-x64.oci.tar  a container image, with the argument "--image"
#   artifacts/packages/Cairn.*.VERSION.nupkg            the libraries for .NET, which suit every processor
# With the argument "folder" only the first. Needs the .NET SDK, neither root nor other packages. What fails leaves the
# results of an earlier build as they were.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"
case ${1:-} in
  '' | folder | --image) ;;
  *)
    echo "build.sh: $1 is not an argument; there are folder and --image" >&2
    exit 2
    ;;
esac
. eng/prerequisites.sh
ensure_dotnet

version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
case $(uname -m) in
  x86_64) platform=x64 debian=amd64 ;;
  aarch64) platform=arm64 debian=arm64 ;;
  *)
    echo "Cairn runs on x86_64 and aarch64, not on $(uname -m)" >&2
    exit 3
    ;;
esac

# .NET itself loads OpenSSL, so a machine that can restore packages has it.
ssl=$(find_library 'libssl[.]so[.]3')
crypto=$(find_library 'libcrypto[.]so[.]3')
if [ -z "$ssl" ] || [ -z "$crypto" ]; then
  echo "OpenSSL 3 is missing, which the folder is to bring along; on Debian and Ubuntu it is the package libssl3" >&2
  exit 3
fi

# The same commit gives the same files: all have its time.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH
mkdir -p artifacts/packages
unfinished=$(mktemp -d artifacts/build.XXXXXX)
trap 'rm -rf "$unfinished"' EXIT
folder=$unfinished/cairn

# Intermediate files of their own: the runtime-specific restore must not disturb the development build's.
# Analyzers take half the time of a build, and ./test.sh runs them.
dotnet publish src/Cairn.Server/Cairn.Server.csproj -c Release --nologo -v quiet -r "linux-$platform" --self-contained \
  -p:RunAnalyzers=false -p:PublishReadyToRun=true -p:DebugType=none -p:GenerateDocumentationFile=true \
  -p:ArtifactsPath="$PWD/artifacts/publish" -o "$folder"
rm -f "$folder"/*.xml "$folder"/*.pdb

# What every machine has that can run .NET: the C library and the compiler's runtime.
base='^(linux-vdso|ld-linux.*|libc|libm|libdl|librt|libpthread|libgcc_s|libstdc\+\+)\.so'
mkdir "$folder/native"
for library in "$ssl" "$crypto" $(ldd "$ssl" "$crypto" | awk '$2 == "=>" { print $3 }'); do
  if ! basename "$library" | grep -qE "$base"; then
    # Under the name that others ask for, which is the link's and not that of the file behind it.
    cp --dereference "$library" "$folder/native/$(basename "$library")"
  fi
done
cp LICENSE README.md deploy/systemd/cairn.service deploy/systemd/cairn-mounts "$folder/"
eng/packaging/manual.sh "$version" "$(date -u -d "@$SOURCE_DATE_EPOCH" +%F)" >"$folder/cairn.1"
chmod -R u=rwX,go=rX "$folder"
find "$folder" -exec touch --no-dereference --date "@$SOURCE_DATE_EPOCH" {} +

if [ "${1:-}" != folder ]; then
  for library in Cairn.Testing Cairn.Aspire.Hosting; do
    dotnet pack "src/$library" --nologo -v quiet -p:RunAnalyzers=false -p:ArtifactsPath="$PWD/artifacts/pack" -o "$unfinished"
  done
  tarball=cairn-$version-linux-$platform.tar.gz
  tar -C "$unfinished" --sort=name --owner=0 --group=0 --numeric-owner -c cairn | gzip -n >"$unfinished/$tarball"
  mv "$unfinished/$tarball" artifacts/packages/
  echo "artifacts/packages/$tarball"
  if command -v dpkg-deb >/dev/null; then
    package=cairn_${version}_$debian.deb
    eng/packaging/debian.sh "$folder" "$version" "$debian" "$unfinished/$package"
    mv "$unfinished/$package" artifacts/packages/
    echo "artifacts/packages/$package"
  else
    echo "No Debian package: dpkg-deb is not installed" >&2
  fi
  for package in "$unfinished"/*.nupkg; do
    mv "$package" artifacts/packages/
    echo "artifacts/packages/$(basename "$package")"
  done
fi
if [ "${1:-}" = --image ]; then
  image=cairn-$version-linux-$platform.oci.tar
  eng/packaging/image.sh "$folder" "$version" "$debian" "$unfinished/$image"
  mv "$unfinished/$image" artifacts/packages/
  echo "artifacts/packages/$image"
fi
rm -rf artifacts/cairn
mv "$folder" artifacts/cairn
echo "artifacts/cairn ($(du -sh artifacts/cairn | cut -f1)): $(artifacts/cairn/cairn --version)"

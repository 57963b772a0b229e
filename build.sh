#!/bin/bash
# Builds what other machines install. It needs the .NET SDK, but neither root nor other packages.
# A step that fails leaves the results of an earlier build as they were.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"

usage='Usage: ./build.sh [--arch x64|arm64] [folder | --image]
       ./build.sh clients
Without arguments, it builds for the processor of this machine:
  artifacts/cairn/                                   Cairn with the .NET runtime, OpenSSL, the manual and deploy/
  artifacts/packages/cairn-VERSION-linux-x64.tar.gz  the same folder as an archive
  artifacts/packages/cairn_VERSION_amd64.deb         a Debian package, if dpkg-deb is installed
  artifacts/packages/Cairn.*.VERSION.nupkg           the libraries for .NET, which suit every processor
folder   Builds only the folder.
--image  Also builds two container images: cairn-VERSION-linux-x64.oci.tar, and cairn-VERSION-minio-linux-x64.oci.tar
         for Compose files that were written for MinIO. BusyBox and netcat for the second are downloaded with apt-get.
--arch   Builds for that processor, into artifacts/cairn-linux-ARCH, and omits the libraries for .NET.
         OpenSSL for another processor is downloaded with apt-get.
clients  Builds archives with the client commands for Windows and macOS.'

refuse() {
  echo "build.sh: $1" >&2
  exit 2
}

case $(uname -m) in
  x86_64) host=x64 ;;
  aarch64) host=arm64 ;;
  *)
    echo "Cairn runs on x86_64 and aarch64, not on $(uname -m)" >&2
    exit 3
    ;;
esac

goal=packages
requested=''
while [ $# -gt 0 ]; do
  case $1 in
    folder | --image | clients)
      [ "$goal" = packages ] || refuse "$goal and $1 cannot be combined"
      goal=$1
      ;;
    --arch)
      [[ ${2:-} =~ ^(x64|arm64)$ ]] || refuse '--arch needs x64 or arm64'
      requested=$2
      shift
      ;;
    -h | --help)
      echo "$usage"
      exit
      ;;
    *) refuse "$1 is not an argument."$'\n'"$usage" ;;
  esac
  shift
done
platform=${requested:-$host}
debian=${platform/x64/amd64}
if [ "$goal" = clients ] && [ -n "$requested" ]; then
  refuse 'clients builds for all of its processors, so omit --arch'
fi
if [ "$goal" = --image ] && [ "$platform" != "$host" ]; then
  refuse "the image takes its system libraries from the machine that builds it, so build it on an $platform machine, or omit --image"
fi

. eng/prerequisites.sh
ensure_dotnet
version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)

# The same commit gives the same files: all have its time.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH
mkdir -p artifacts/packages
unfinished=$(mktemp -d "$PWD/artifacts/build.XXXXXX")
trap 'rm -rf "$unfinished"' EXIT
folder=$unfinished/cairn

# Publishes Cairn and the runtime into the folder: publish RID [MSBUILD-OPTION...]
publish() {
  # All runtimes share the libraries of the development build, so they are compiled only once.
  build_project src/Cairn.Server/Cairn.Server.csproj
  short_lived dotnet publish src/Cairn.Server/Cairn.Server.csproj -c Release --nologo -v quiet -r "$1" --self-contained \
    -p:RunAnalyzers=false -p:BuildProjectReferences=false -o "$folder" "${@:2}"
  rm -f "$folder"/*.xml "$folder"/*.pdb
  dotnet run --file eng/packaging/shrink.cs -- "$folder"
  cp -r LICENSE README.md CHANGELOG.md SECURITY.md docs "$folder/"
}

# Adds the notices, which describe the other files, and gives all files their modes and their time: finish RID
finish() {
  eng/packaging/notices.sh "$folder" "$1"
  chmod -R u=rwX,go=rX "$folder"
  find "$folder" -exec touch --no-dereference --date "@$SOURCE_DATE_EPOCH" {} +
}

deliver() {
  mv "$unfinished/$1" artifacts/packages/
  echo "artifacts/packages/$1"
}

deliver_tarball() {
  tar -C "$unfinished" --sort=name --owner=0 --group=0 --numeric-owner -c cairn | gzip -n >"$unfinished/cairn-$version-$1.tar.gz"
  deliver "cairn-$version-$1.tar.gz"
}

if [ "$goal" = clients ]; then
  for runtime in win-x64 osx-arm64 osx-x64; do
    publish "$runtime"
    finish "$runtime"
    if [ "$runtime" = win-x64 ]; then
      TZ=UTC dotnet run --file eng/packaging/zip.cs -- "$folder" "$unfinished/cairn-$version-$runtime.zip"
      deliver "cairn-$version-$runtime.zip"
    else
      deliver_tarball "$runtime"
    fi
    rm -r "$folder"
  done
  exit
fi

# OpenSSL comes first, so that a machine that cannot provide it fails before the compilation.
if [ "$platform" = "$host" ]; then
  eng/packaging/openssl.sh "$folder/native"
else
  eng/packaging/openssl.sh "$folder/native" "$debian"
fi
publish "linux-$platform" -p:PublishReadyToRun=true
cp -r deploy deploy/systemd/cairn.service deploy/systemd/cairn-mounts "$folder/"
eng/packaging/manual.sh "$version" "$(date -u -d "@$SOURCE_DATE_EPOCH" +%F)" >"$folder/cairn.1"
finish "linux-$platform"

if [ "$goal" != folder ]; then
  deliver_tarball "linux-$platform"
  if command -v dpkg-deb >/dev/null; then
    # Debian sorts 0.3.0~dev before 0.3.0, but 0.3.0-dev after it.
    debian_version=${version/-/'~'}
    eng/packaging/debian.sh "$folder" "$debian_version" "$debian" "$unfinished/cairn_${debian_version}_$debian.deb"
    deliver "cairn_${debian_version}_$debian.deb"
  else
    echo "No Debian package: dpkg-deb is not installed" >&2
  fi
fi
if [ "$goal" != folder ] && [ -z "$requested" ]; then
  for library in Cairn.Testing.Core Cairn.Testing Cairn.Aspire.Hosting; do
    build_project "src/$library/$library.csproj"
    dotnet pack "src/$library" -c Release --no-build --nologo -v quiet -o "$unfinished"
    deliver "$library.$version.nupkg"
  done
fi
if [ "$goal" = --image ]; then
  eng/packaging/image.sh "$folder" "$version" "$debian" "$unfinished/cairn-$version"{,-minio}"-linux-$platform.oci.tar"
  deliver "cairn-$version-linux-$platform.oci.tar"
  deliver "cairn-$version-minio-linux-$platform.oci.tar"
fi

result=artifacts/cairn${requested:+-linux-$requested}
rm -rf "$result"
mv "$folder" "$result"
if [ "$platform" = "$host" ]; then
  version=$("$result/cairn" --version)
fi
echo "$result ($(du -sm --apparent-size "$result" | cut -f1) MiB): $version"

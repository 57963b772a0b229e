#!/bin/bash
# Installs and starts each server package in a folder, and stores and reads an object: eng/try-packages.sh FOLDER x64|arm64
# It needs Docker, the .NET SDK, and a machine with that processor on which Cairn's default ports are free.
# The Debian package is installed in a container. The images stay in the Docker engine.
set -euo pipefail
if [ $# -ne 2 ] || [ ! -d "$1" ] || ! [[ $2 =~ ^(x64|arm64)$ ]]; then
  echo 'Usage: eng/try-packages.sh FOLDER x64|arm64' >&2
  exit 2
fi
packages=$(readlink -f "$1")
platform=$2
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
ensure_dotnet
version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)

work=$(mktemp -d)
server=''
trap '[ -z "$server" ] || kill "$server" 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
head -c 3M /dev/urandom >object
export CAIRN_ROOT_USER=tester CAIRN_ROOT_PASSWORD=tester-$SRANDOM$SRANDOM-password
endpoint=http://127.0.0.1:9000

fail() {
  cat "$work/server.log" >&2
  echo "try-packages.sh: $1" >&2
  exit 1
}

client() { "$work/cairn/cairn" "$@" --endpoint "$endpoint" --access-key "$CAIRN_ROOT_USER" --secret-key "$CAIRN_ROOT_PASSWORD"; }

is_ready() { curl --fail --silent --noproxy '*' --max-time 5 --output /dev/null "$endpoint/health/ready"; }

# Runs a server in a new folder, and uses it with the tarball's client: try TITLE COMMAND...
try() {
  local title=$1 end=$((SECONDS + 300))
  : >server.log
  ! is_ready || fail "another server is listening at $endpoint."
  env --chdir="$(mktemp -d -p "$work")" "${@:2}" >server.log 2>&1 </dev/null &
  server=$!
  until is_ready; do
    kill -0 "$server" 2>/dev/null || fail "$title ended before it was ready."
    [ "$SECONDS" -lt "$end" ] || fail "$title did not become ready."
    sleep 1
  done
  client mb s3://trial || fail "$title did not create a bucket."
  client cp object s3://trial/object || fail "$title did not store the object."
  client cat s3://trial/object | cmp - object || fail "$title did not return the object."
  kill "$server"
  wait "$server" || fail "$title did not stop cleanly."
  server=''
  echo "$title stored and returned an object."
}

tar -xzf "$packages/cairn-$version-linux-$platform.tar.gz"
cairn/cairn --version | grep -F "$version"
try 'The tarball' "$work/cairn/cairn" server 'data{1...4}'

dotnet tool install --tool-path tool --source "$packages" --version "$version" cairn
try 'The .NET tool' "$work/tool/cairn" server 'data{1...4}'

# The Docker client passes the signal to stop on to the container, and ends with the container's exit code.
container=(docker run --rm --publish 127.0.0.1:9000:9000 --env CAIRN_ROOT_USER --env CAIRN_ROOT_PASSWORD)
for tag in "$version" "$version-minio"; do
  docker load --input "$packages/cairn-$tag-linux-$platform.oci.tar"
  try "The image cairn:$tag" "${container[@]}" --pull never "cairn:$tag" server '/data{1...4}'
done

# shellcheck disable=SC2016 # The shell in the container expands the variable.
try 'The Debian package' "${container[@]}" --volume "$packages/cairn_${version/-/'~'}_${platform/x64/amd64}.deb:/cairn.deb:ro" \
  debian:bookworm sh -ec 'apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq /cairn.deb
    cd /var/lib/cairn
    HOME=$PWD exec setpriv --reuid=cairn --regid=cairn --clear-groups cairn server "data{1...4}"'

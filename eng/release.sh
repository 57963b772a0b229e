#!/bin/bash
# Builds a released commit for tests that update its nodes: eng/release.sh [COMMIT] -> artifacts/releases/COMMIT/cairn
# Idempotent. Needs the history of this clone, and the RocksDB of the system, which that release used.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
commit=${1:-acf2481}
output=$PWD/artifacts/releases/$commit
[ -e "$output/cairn" ] && exit 0
. eng/prerequisites.sh
ensure_dotnet
if ! /sbin/ldconfig -p | grep -q 'librocksdb\.so'; then
  ensure_packages librocksdb-dev
fi
source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT
git archive "$commit" | tar -x -C "$source"
# ContinuousIntegrationBuild stays off: it looks for a git repository.
env -u CI dotnet build "$source/src/Cairn.Server/Cairn.Server.csproj" -c Release --nologo -v quiet -p:RunAnalyzers=false >&2
mkdir -p "$(dirname "$output")"
rm -rf "$output.new"
cp -r "$source/artifacts/bin/Cairn.Server/release" "$output.new"
mv "$output.new" "$output"

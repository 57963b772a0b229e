#!/bin/bash
# Builds old commits into artifacts/releases/COMMIT, unless they are there: eng/release.sh [COMMIT... | previous]
# Without an argument it builds those that the suite "release" updates from: the releases in RELEASES.txt.
# "previous" is the newest release. The script needs the history of this clone.
# CAIRN_RELEASE_<COMMIT> names the executable of a commit that is already built somewhere else.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
ensure_dotnet
mapfile -t releases < <(awk '/^[0-9]/ { print $2 }' RELEASES.txt)
if [ $# -eq 0 ]; then
  set -- "${releases[@]}"
elif [ "$*" = previous ]; then
  set -- "${releases[-1]}"
fi

source=$(mktemp -d)
trap 'rm -rf "$source"' EXIT
mkdir -p artifacts/releases
for commit; do
  output=$PWD/artifacts/releases/$commit
  if [ -e "$output/cairn" ] || printenv "CAIRN_RELEASE_$commit" >/dev/null; then
    continue
  fi
  mkdir -p "$source/$commit"
  git archive "$commit" | tar -x -C "$source/$commit"
  # Today's SDK builds the release, which brings the runtime that it was written for. Newer warnings must not stop that build.
  # ContinuousIntegrationBuild stays off: it looks for a git repository.
  cp global.json "$source/$commit/"
  short_lived env -u CI dotnet build "$source/$commit/src/Cairn.Server/Cairn.Server.csproj" -c Release --nologo -v quiet \
    --use-current-runtime --self-contained -p:TreatWarningsAsErrors=false -p:MSBuildTreatWarningsAsErrors=false -clp:ErrorsOnly \
    -p:RunAnalyzers=false -p:EnforceCodeStyleInBuild=false -p:GenerateDocumentationFile=false -p:DebugType=none >&2
  rm -rf "$output.new"
  cp -r "$source/$commit/artifacts/bin/Cairn.Server/"release* "$output.new"
  mv "$output.new" "$output"
done

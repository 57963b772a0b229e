#!/bin/bash
# Looks for published vulnerabilities in the locked NuGet packages of the solution and the npm packages of the console.
# Exit code: 0 if there are none, 1 if there are some, and otherwise 3 if a registry did not serve advisories.
# It does not cover the .NET runtime, OpenSSL, or what native libraries contain: docs/internals/releasing.md.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
ensure_dotnet
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
status=0

vulnerable() {
  echo "$1: VULNERABLE"
  status=1
}

not_audited() {
  echo "$1: NOT AUDITED. $2"
  [ "$status" -eq 1 ] || status=3
}

# "dotnet package list --vulnerable" reports no vulnerabilities when a source has no advisories at all. A restore counts the
# projects for which it had them.
audit_nuget() {
  local log=$work/nuget.log
  cat >"$work/count.targets" <<'END'
<Project>
  <Target Name="CountAudited" AfterTargets="Restore">
    <WriteLinesToFile File="$(MSBuildThisFileDirectory)counts" Lines="$(RestoreProjectsAuditedCount) $(RestoreProjectCount)" />
  </Target>
</Project>
END
  local audited=0 projects=0
  if DOTNET_CLI_UI_LANGUAGE=en dotnet restore Cairn.slnx --nologo -v quiet --locked-mode --no-http-cache --disable-build-servers \
    -p:NuGetAudit=true -p:NuGetAuditMode=all -p:NuGetAuditLevel=low -p:TreatWarningsAsErrors=false \
    -p:MSBuildTreatWarningsAsErrors=false -p:ArtifactsPath="$work/artifacts" \
    -p:DirectorySolutionTargetsPath="$work/count.targets" >"$log" 2>&1; then
    read -r audited projects <"$work/counts"
  fi
  if grep -qE 'NU190[1-4]' "$log"; then
    sed -nE 's/.*NU190[1-4]: //p' "$log" | sed 's/ \[[^]]*\]$//' | sort -u
    vulnerable NuGet
  elif [ "$projects" -eq 0 ] || grep -qE 'NU190[05]' "$log"; then
    tail -n 5 "$log"
    not_audited NuGet 'The restore failed, or could not read the advisories of a source.'
  elif [ "$audited" -ne "$projects" ]; then
    not_audited NuGet 'No source serves advisories; add one that does to auditSources in NuGet.Config.'
  else
    echo "NuGet: no known vulnerabilities in $projects projects"
  fi
}

# npm exits with 1 both for vulnerabilities and for errors, but only a real report has a total.
audit_npm() {
  local command=(npm audit --prefix src/Cairn.Console/app --package-lock-only --include=dev --no-offline) total
  if ! command -v npm >/dev/null; then
    not_audited npm 'Install Node.js and npm.'
    return
  fi
  "${command[@]}" --json >"$work/npm.json" 2>"$work/npm.log" || true
  total=$(node -p 'require(process.argv[1]).metadata.vulnerabilities.total.toString()' "$work/npm.json" 2>/dev/null || true)
  if [ -z "$total" ]; then
    head -n 2 "$work/npm.log"
    not_audited npm 'The registry did not serve advisories; set npm_config_registry to one that does.'
  elif [ "$total" -gt 0 ]; then
    "${command[@]}" || true
    vulnerable npm
  else
    echo 'npm: no known vulnerabilities'
  fi
}

audit_nuget
audit_npm
exit "$status"

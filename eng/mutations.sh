#!/bin/bash
# Breaks the committed source in each way that tests/mutations.txt names, and expects a check to fail: eng/mutations.sh [NAME...]
# Takes about a minute for each. Ends with 1 if one was not caught.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
ensure_dotnet
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git archive HEAD | tar -x -C "$copy"
cd "$copy"

build() { env -u CI dotnet build "tests/$1" -c Release --nologo -v quiet -p:RunAnalyzers=false >build.log || { cat build.log; exit 2; }; }

# Prints the first finding; nothing if there is none.
check() {
  if [ "$1" != swarm ]; then
    "artifacts/bin/$1/release/$1" -noColor -stopOnFail -class "$2" >check.log || grep -m1 '\[FAIL\]$' check.log || true
    return
  fi
  for ((start = 0; start < 200; start += 10)); do
    if ! artifacts/bin/Cairn.Swarm/release/Cairn.Swarm swarm --seeds 10 --start "$start" --workload "$2" >check.log; then
      grep -m1 '^seed ' check.log || true
      return
    fi
  done
}

status=0
while read -r title && read -r file && read -r good && read -r bad && read -r kind what; do
  name=${title%%:*}
  [ $# -eq 0 ] || [[ " $* " == *" $name "* ]] || continue
  source=$(<"$file")
  printf '%s\n' "${source/"$good"/"$bad"}" >"$file"
  build "${kind/#swarm/Cairn.Swarm}" </dev/null
  finding=$(check "$kind" "$what" </dev/null)
  printf '%-16s %.120s\n' "$name" "${finding:-NOT CAUGHT}"
  [ -n "$finding" ] || status=1
  printf '%s\n' "$source" >"$file"
done < <(grep -vE '^(#|$)' tests/mutations.txt)
exit "$status"

#!/bin/bash
# Breaks a copy of the source in each way that tests/mutations.txt names, and expects a check to fail: eng/mutations.sh [NAME...]
# Takes about a minute for each. Ends with 1 if one was not caught. A run of all mutations is kept for eng/record.sh.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
. eng/testing/journal.sh
ensure_dotnet
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
checkout=$PWD
log=/dev/null
if [ $# -eq 0 ]; then
  find_page_readers
  open_journal eng/mutations
  log=$checkout/$journal
fi
copy_checkout "$copy"
cd "$copy"

build() { env -u CI dotnet build "tests/$1" -c Release --nologo -v quiet -p:RunAnalyzers=false >build.log || { cat build.log; exit 2; }; }

# Prints the first failure that matches the pattern, or nothing: check KIND WHAT PATTERN
check() {
  if [ "$1" != swarm ]; then
    "artifacts/bin/$1/release/$1" -noColor -class "$2" >check.log || true
    grep -m1 -oE "($3).*\[FAIL\]$" check.log || true
    return
  fi
  # The seeds are fixed, so that the result depends only on the code.
  for ((start = 0; start < 200; start += 10)); do
    artifacts/bin/Cairn.Swarm/release/Cairn.Swarm swarm --seeds 10 --start "$start" --workload "$2" >check.log || true
    if grep -m1 -E "^seed [0-9]+: .*($3)" check.log; then
      return
    fi
  done
}

status=0
while read -r title && read -r file && read -r good && read -r bad && read -r kind what pattern; do
  name=${title%%:*}
  [ $# -eq 0 ] || [[ " $* " == *" $name "* ]] || continue
  [ -n "$pattern" ] || { echo "$name does not name the failure that must catch it." >&2; exit 2; }
  started=$SECONDS
  source=$(<"$file")
  printf '%s\n' "${source/"$good"/"$bad"}" >"$file"
  build "${kind/#swarm/Cairn.Swarm}" </dev/null
  finding=$(check "$kind" "$what" "$pattern" </dev/null)
  printf '%-16s %.120s\n' "$name" "${finding:-NOT CAUGHT}"
  outcome=passed
  if [ -z "$finding" ]; then
    outcome=failed
    status=1
  fi
  echo "$outcome $name 1 $((SECONDS - started))" >>"$log"
  printf '%s\n' "$source" >"$file"
done < <(grep -vE '^(#|$)' tests/mutations.txt)

cd "$checkout"
if [ $# -eq 0 ]; then
  [ "$status" -ne 0 ] || echo "complete $SECONDS" >>"$journal"
  close_journal
fi
exit "$status"

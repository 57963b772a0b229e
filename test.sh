#!/bin/bash
# Runs everything CI runs, and ends with "N passed, N failed". Kinds can be named: ./test.sh Cairn.UnitTests, ./test.sh console
# With --long as the first argument it also runs the tests that keep a cluster under load for minutes, and ClickHouse.
# Needs the .NET SDK. Tests that need root, or clients that only root can install, are skipped for anybody else, and counted.
set -uo pipefail
cd "$(dirname "$(readlink -f "$0")")"
. eng/prerequisites.sh
ensure_dotnet

# Project and the least number of tests it must run: an empty run is a failure, not a success.
kinds='
Cairn.UnitTests       500
Cairn.FunctionalTests 100
Cairn.SystemTests      20
Cairn.SimulationTests   4
'

# Each of these loads the whole machine. With them, a run on two slow cores takes more than an hour.
left_out=()
long=()
if [ "${1:-}" = --long ]; then
  long=(--long)
  shift
else
  for class in Chaos.ChaosTests Clusters.SilenceTests Clusters.WideClusterTests Balancers.BalancerTests Operation.RollingRestartTests \
    Faults.HangingDriveTests Operation.LifecycleTests Tables.ClickHouseTests Tables.FreshRowTests Tables.KilledNodeTests \
    Sites.SiteChaosTests; do
    left_out+=(-class- "Cairn.SystemTests.$class")
  done
  left_out+=(-class- Cairn.SystemTests.Events.AmqpTests)
  left_out+=(-method- '*RollingUpdateTests.Users_of_a_release*')
fi

results=artifacts/test-results
rm -rf "$results"
mkdir -p "$results"
passed=0
failed=0

finish() {
  # Once more, where whoever sees only the end of the output finds them.
  grep --no-filename --no-messages --after-context 5 '\[FAIL\]$' "$results"/*.log | cut -c1-300
  echo
  # Why tests were skipped stands below each of them.
  grep --no-filename --no-messages --after-context 1 '\[SKIP\]$' "$results"/*.log |
    grep -vE '\[SKIP\]$|^--$' | sed 's/^ */skipped: /' | sort | uniq -c
  printf '%s' "$table"
  echo "$passed passed, $failed failed"
  [ "$failed" -eq 0 ]
  exit
}

table=''
if ! CI=true dotnet build Cairn.slnx -c Release --nologo -v quiet; then
  table=$'the build failed\n'
  failed=1
  finish
fi

# Hundreds of nodes are started, and live for seconds. So they run the program as it is installed, compiled ahead of time, and do
# not profile themselves, which pays only after minutes.
use_installed_program() {
  if [ -z "${CAIRN_EXECUTABLE:-}" ] && ! ./build.sh folder </dev/null; then
    table+=$'./build.sh failed\n'
    failed=$((failed + 1))
    finish
  fi
  export CAIRN_EXECUTABLE=${CAIRN_EXECUTABLE:-$PWD/artifacts/cairn/cairn} DOTNET_TieredPGO=0
}

asked=" $* "
is_asked() { [ "$asked" = '  ' ] || [[ $asked == *" $1 "* ]]; }

# Two things go on beside the other tests. The simulation runs on its own clock, so it can take the processor time that they
# leave. Installing the clients is mostly waiting.
trap 'kill $(jobs -p) 2>/dev/null' EXIT
arguments=(-noLogo -noColor "${left_out[@]}")
if is_asked Cairn.SimulationTests; then
  nice -n 19 artifacts/bin/Cairn.SimulationTests/release/Cairn.SimulationTests "${arguments[@]}" \
    -junit "$results/Cairn.SimulationTests.xml" >"$results/Cairn.SimulationTests.log" 2>&1 </dev/null &
  simulation=$!
fi
if is_asked Cairn.SystemTests; then
  eng/clients/install.sh "${long[@]}" >"$results/clients.txt" 2>&1 </dev/null &
  clients=$!
fi

while read -r project minimum; do
  if [ -z "$project" ] || ! is_asked "$project"; then
    continue
  fi
  if [ "$project" = Cairn.SystemTests ] && ! wait "$clients"; then
    tail "$results/clients.txt" >&2
    echo "The foreign clients could not be installed" >&2
  fi
  if [ "$project" = Cairn.SystemTests ] && ! { eng/release.sh acf2481 && eng/release.sh 48af523; }; then
    echo "The released build could not be made" >&2
  fi
  if [ "$project" = Cairn.SystemTests ]; then
    use_installed_program
  fi
  echo "== $project"
  started=$SECONDS
  log=$results/$project.log
  if [ "$project" = Cairn.SimulationTests ]; then
    wait "$simulation"
    code=$?
    cat "$log"
  else
    "artifacts/bin/$project/release/$project" "${arguments[@]}" -junit "$results/$project.xml" 2>&1 | tee "$log"
    code=${PIPESTATUS[0]}
  fi
  summary=$(grep -E '^ +Cairn\.[A-Za-z]+Tests +Total: ' "$log" | tail -1)
  number() { sed -n "s/.*\b$1: *\([0-9]*\).*/\1/p" <<<"$summary"; }
  total=$(number Total)
  skipped=$(number Skipped)
  bad=$(($(number Failed) + $(number Errors)))
  good=$((${total:-0} - $(number Failed) - ${skipped:-0}))
  counted=$good
  if [ "$(id -u)" -ne 0 ]; then
    counted=$((good + ${skipped:-0}))
  fi
  if [ "$counted" -lt "$minimum" ]; then
    echo "$project passed $good tests; at least $minimum are expected" >&2
    bad=$((bad + 1))
  elif [ "$code" -ne 0 ] && [ "$bad" -eq 0 ]; then
    echo "$project ended with exit code $code" >&2
    bad=1
  fi
  passed=$((passed + good))
  failed=$((failed + bad))
  table+=$(printf '%-24s %5d passed %5d failed %5d skipped %5d s' "$project" "$good" "$bad" "${skipped:-0}" $((SECONDS - started)))$'\n'
done <<<"$kinds"

if is_asked console; then
  if command -v npm >/dev/null; then
    use_installed_program
    echo "== console"
    started=$SECONDS
    log=$results/console.log
    NO_COLOR=1 eng/console.sh journeys 2>&1 | tee "$log"
    code=${PIPESTATUS[0]}
    # Vitest sums up each of its two runs: "Tests  1 failed | 7 passed (8)".
    count() { sed -n "s/^ *Tests .*\b\([0-9]\+\) $1.*/\1/p" "$log" | awk '{ sum += $1 } END { print sum + 0 }'; }
    good=$(count passed)
    bad=$(count failed)
    if [ "$code" -ne 0 ] && [ "$bad" -eq 0 ]; then
      bad=1
    fi
    passed=$((passed + good))
    failed=$((failed + bad))
    table+=$(printf '%-24s %5d passed %5d failed %5d skipped %5d s' console "$good" "$bad" 0 $((SECONDS - started)))$'\n'
  else
    table+=$'console: skipped, since npm is not installed; only people who change the page need it\n'
  fi
fi
finish

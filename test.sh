#!/bin/bash
# Builds once, runs the named suites, and ends with "N passed, N failed". docs/internals/testing.md says what each suite holds and needs.
set -uo pipefail
cd "$(dirname "$(readlink -f "$0")")" || exit
. eng/prerequisites.sh

usage='Usage: ./test.sh [--no-build] [NAME...]
       ./test.sh [--no-build] CLASS...
A NAME is a suite: gate (the default), slow, sim, system, interop, release, soak, all.
It can also be a part, such as Cairn.UnitTests or console: that runs its tests of every suite but soak.
--long adds soak; alone it is the same as all.
A CLASS is the name of a test class, such as LocalDriveSetTests, or a pattern, such as "*Backup*Tests".
Only the projects that it needs are built, without analyzers.'

# Suite, part, and the least number of tests that it must run: a filter that matches too little is a failure.
steps='
gate    Cairn.UnitTests       3300
gate    Cairn.FunctionalTests 1500
gate    Cairn.SimulationTests  100
gate    Cairn.SystemTests        5
gate    console                100
slow    Cairn.UnitTests        400
slow    Cairn.FunctionalTests  120
sim     Cairn.SimulationTests  125
sim     Cairn.FunctionalTests    4
sim     memory-drives         1100
system  Cairn.SystemTests      100
interop Cairn.SystemTests      145
interop console                 20
release Cairn.SystemTests       35
soak    Cairn.UnitTests          2
soak    Cairn.SystemTests       38
'

results=artifacts/test-results
passed=0
failed=0
skipped=0
reports=()

# Prints the files of the test classes that match: find_classes PATTERN...
find_classes() {
  local pattern
  for pattern; do
    find tests/*Tests -name node_modules -prune -o -name "$pattern.cs" -name '*Tests.cs' -print
  done
}

names=()
classes=()
is_long=false
must_build=true
for argument; do
  if [ "$argument" = --long ]; then
    is_long=true
  elif [ "$argument" = --no-build ]; then
    must_build=false
  elif [ "$argument" = --help ]; then
    echo "$usage"
    exit 0
  elif awk 'NF { print $1; print $2 } END { print "all" }' <<<"$steps" | grep -xF -- "$argument" >/dev/null; then
    names+=("$argument")
  elif [ -n "$(find_classes "$argument")" ]; then
    classes+=("$argument")
  else
    printf 'test.sh: there is no suite or test class "%s".\n%s\n' "$argument" "$usage" >&2
    exit 2
  fi
done
if [ ${#classes[@]} -gt 0 ] && [ ${#names[@]} -gt 0 ]; then
  echo "test.sh: name either suites or test classes, not both." >&2
  exit 2
elif [ ${#classes[@]} -gt 0 ]; then
  names=("${classes[@]}")
elif [ ${#names[@]} -eq 0 ] && $is_long; then
  names=(all)
elif [ ${#names[@]} -eq 0 ]; then
  names=(gate)
fi

is_named() { [[ " ${names[*]} " == *" $1 "* ]]; }

is_selected() {
  local suite=$1 part=$2
  if is_named all || is_named "$suite"; then
    return 0
  fi
  if [ "$suite" = soak ]; then
    $is_long && is_named "$part"
  else
    is_named "$part"
  fi
}

finish() {
  if [ ${#reports[@]} -gt 0 ]; then
    printf '\nSlowest tests:\n'
    awk -f eng/junit.awk "${reports[@]}" | sort -t $'\t' -k2,2 -rn | awk -F '\t' 'NR <= 10 { printf "%7.1f s  %.150s\n", $2, $3 }'
    awk -f eng/junit.awk "${reports[@]}" | awk -F '\t' '$1 == "failed" { printf "%sFailed: %.200s\n", count++ ? "" : "\n", $3 }'
  fi
  printf '\n%s took %d s. The logs are in %s.\n' "${names[*]}" "$SECONDS" "$results"
  if [ "$skipped" -gt 0 ]; then
    echo "$passed passed, $failed failed, $skipped skipped"
  else
    echo "$passed passed, $failed failed"
  fi
  [ "$failed" -eq 0 ]
  exit
}

# Runs a command that is not a test, and shows its output only if it fails: prepare TITLE COMMAND...
prepare() {
  local title=$1 log=$results/${1// /-}.log started=$SECONDS
  shift
  printf '%-32s' "$title"
  if "$@" >"$log" 2>&1 </dev/null; then
    printf '%45d s\n' $((SECONDS - started))
    return 0
  fi
  echo FAILED
  tail -n 40 "$log"
  failed=$((failed + 1))
  return 1
}

prepare_suite() {
  case $1 in
    interop | soak) prepare "$1 programs" eng/programs.sh "$1" ;;
    release) prepare 'release programs' eng/programs.sh release && prepare 'release old builds' eng/release.sh ;;
  esac
}

# Runs the tests of one part of a suite, and writes a JUnit report: run_tests SUITE PART REPORT
run_tests() {
  local suite=$1 part=$2 report=$3 command other folder
  if [ "$part" = console ] && [ "$suite" = gate ]; then
    command=(eng/console.sh check "$PWD/$report")
  elif [ "$part" = console ]; then
    command=(eng/console.sh journeys "$PWD/$report")
  elif [ "$part" = memory-drives ]; then
    # The functional tests of S3, IAM and STS, on the node of Cairn.Testing.
    command=(env CAIRN_TEST_DRIVES=memory artifacts/bin/Cairn.FunctionalTests/release/Cairn.FunctionalTests)
    command+=(-noLogo -noColor -longRunning 120 -junit "$report" -trait- drives=files)
    for folder in Authentication Buckets Copies Encryption Http Identities Lifecycle Listings Locks Multipart Objects Replication \
      Security Sessions Sharing Versions Websites; do
      command+=(-namespace "Cairn.FunctionalTests.$folder")
    done
  else
    command=("artifacts/bin/$part/release/$part" -noLogo -noColor -longRunning 120 -junit "$report")
    if [ "$suite" = class ]; then
      while read -r other; do
        command+=(-class "*.$(basename "$other" .cs)")
      done < <(find_classes "${classes[@]}")
    elif [ "$suite" = gate ]; then
      # The gate also takes the classes that name no suite.
      while read -r other; do
        command+=(-trait- "suite=$other")
      done < <(awk 'NF && $1 != "gate" { print $1 }' <<<"$steps" | sort -u)
    else
      command+=(-trait "suite=$suite")
    fi
  fi

  # The limit only guards against a hang. In the foreground, Ctrl+C reaches the tests and the nodes that they start.
  local limit=3h
  if [ "$suite" = gate ] || [ "$suite" = slow ] || [ "$suite" = system ]; then
    limit=40m
  fi
  NO_COLOR=1 timeout --foreground --kill-after 30 "$limit" "${command[@]}"
}

# Succeeds if tests/allowed-skips.txt lets this user skip the test.
may_skip() {
  local condition pattern
  while read -r condition pattern; do
    if [ "$condition" = always ] || { [ "$condition" = not-root ] && [ "$(id -u)" -ne 0 ]; }; then
      # shellcheck disable=SC2053 # The pattern is a glob.
      [[ ${1// /_} == $pattern ]] && return 0
    fi
  done <tests/allowed-skips.txt
  return 1
}

run_step() {
  local suite=$1 part=$2 minimum=$3 started=$SECONDS
  local log=$results/$suite-$part.log report=$results/$suite-$part.xml
  local good=0 bad=0 left_out=0 problems='' code=0 outcome name
  printf '%-32s' "$suite $part"
  rm -f "$report"
  run_tests "$suite" "$part" "$report" >"$log" 2>&1 </dev/null || code=$?
  touch "$report"
  reports+=("$report")
  while IFS=$'\t' read -r outcome _ name; do
    if [ "$outcome" = passed ]; then
      good=$((good + 1))
    elif [ "$outcome" = failed ]; then
      bad=$((bad + 1))
    elif may_skip "$name"; then
      left_out=$((left_out + 1))
    else
      bad=$((bad + 1))
      problems+="$name was skipped, which tests/allowed-skips.txt does not allow."$'\n'
    fi
  done < <(awk -f eng/junit.awk "$report")

  if [ "$bad" -eq 0 ] && [ "$code" -ne 0 ]; then
    bad=1
    problems+=$(tail -n 30 "$log")$'\n'"$part ended with exit code $code."$'\n'
  elif [ "$bad" -eq 0 ] && [ $((good + left_out)) -lt "$minimum" ]; then
    bad=1
    problems+="$part ran $((good + left_out)) tests; at least $minimum are expected."$'\n'
  fi
  printf '%5d passed %5d failed %5d skipped %5d s\n' "$good" "$bad" "$left_out" $((SECONDS - started))
  if [ "$bad" -gt 0 ]; then
    grep -E --after-context 12 '\[FAIL\]$|^ FAIL ' "$log" | cut -c1-300 | head -n 200
    printf '%s' "$problems"
  fi
  passed=$((passed + good))
  failed=$((failed + bad))
  skipped=$((skipped + left_out))
}

ensure_dotnet
# The tests of time zones read the system's zone files, which a minimal image lacks.
if [ ! -e /usr/share/zoneinfo/Europe/Berlin ]; then
  ensure_packages tzdata
fi
mkdir -p "$results"

# The compiler, the tests and their nodes are short-lived, so the runtime optimizes only their hottest methods, and without profiles.
# They also share few processors, so an idle thread sleeps instead of spinning.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

if [ ${#classes[@]} -gt 0 ]; then
  for part in $(find_classes "${classes[@]}" | cut -d/ -f2 | sort -u); do
    if $must_build && [ "$part" = Cairn.SystemTests ]; then
      # These tests start the server's executable, which they do not reference.
      prepare 'build Cairn.Server' build_program || finish
    fi
    if $must_build; then
      prepare "build $part" build_project "tests/$part/$part.csproj" || finish
    fi
    run_step class "$part" 1
  done
  finish
fi

if $must_build; then
  rm -rf "${results:?}"/* artifacts/system-tests
  prepare build dotnet build Cairn.slnx -c Release --nologo -v quiet -p:RestoreLockedMode=true || finish
fi

prepared=''
while read -r suite part minimum; do
  if [ -z "$suite" ] || ! is_selected "$suite" "$part"; then
    continue
  fi
  if [ "$suite" != "$prepared" ]; then
    prepare_suite "$suite" || continue
    prepared=$suite
  fi
  run_step "$suite" "$part" "$minimum"
done <<<"$steps"
finish

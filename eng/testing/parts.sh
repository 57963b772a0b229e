# shellcheck shell=bash
# Sourced by test.sh: runs one part of tests/suites.txt, and judges its report.

results=artifacts/test-results
passed=0
failed=0
skipped=0
reports=()

# Succeeds if the tests of the suite start the folder that ./build.sh ships, and not the development build.
uses_shipped_build() { [[ $1 =~ ^(system|interop|release|soak)$ ]]; }

# Prints the runner's arguments that select the classes of a part, one in each line: print_filter PART PROJECT
print_filter() {
  local part=$1 project=$2 suite=${1%/*}
  if [ "$project" = memory-drives ]; then
    # The functional tests of S3, IAM and STS, on the node of Cairn.Testing.
    printf '%s\n' -trait- drives=files
    printf -- '-namespace\nCairn.FunctionalTests.%s\n' Authentication Buckets Copies Encryption Http Identities Lifecycle \
      Listings Locks Multipart Objects Replication Security Sessions Sharing Versions Websites
  elif [ "$suite" = gate ]; then
    # The gate also takes the classes that name no suite.
    list_parts | awk -F / '$1 != "gate" && !seen[$1]++ { print "-trait-\nsuite=" $1 }'
  else
    printf '%s\n' -trait "suite=$suite"
  fi
  list_parts | awk -v part="$part" -v suite="$suite" -v project="$project" '
    index($1, suite "/") == 1 && $2 == project && !is_past {
      is_past = $1 == part
      for (field = 4; field <= NF; field++) print (is_past ? "-class" : "-class-") "\n" project "." $field
    }'
}

# Runs tests, and writes a JUnit report: run_tests SUITE PROJECT REPORT JOURNAL FILTER...
run_tests() {
  local suite=$1 project=$2 report=$3 variables=(NO_COLOR=1 "TEST_JOURNAL=$PWD/$4") launcher=(short_lived env) command
  if [[ $suite =~ ^(interop|release|soak)$ ]]; then
    # Nodes inherit the environment, and in the long suites they keep the settings that they ship with. This is one of those.
    launcher=(env DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0)
  fi
  if uses_shipped_build "$suite"; then
    variables+=("CAIRN_EXECUTABLE=${CAIRN_EXECUTABLE:-$PWD/artifacts/cairn/cairn}")
  fi
  if [ "$project" = memory-drives ]; then
    variables+=(CAIRN_TEST_DRIVES=memory)
    project=Cairn.FunctionalTests
  fi

  if [ "$project" = console ] && [ "$suite" = gate ]; then
    command=(eng/console.sh check "$PWD/$report")
  elif [ "$project" = console ]; then
    command=(eng/console.sh journeys "$PWD/$report")
  else
    command=("artifacts/bin/$project/release/$project" -noLogo -noColor -longRunning 120 "${@:5}")
    command+=(-noAutoReporters -reporter journal -result-junit "$report")
  fi

  # These tests spend much of their time waiting for timers, drives and other processes.
  case $suite/$project in
    system/*) command+=(-maxThreads 8) ;;
    gate/Cairn.UnitTests | gate/Cairn.FunctionalTests | slow/*) command+=(-maxThreads 2x) ;;
  esac

  # The limit only guards against a hang. In the foreground, Ctrl+C reaches the tests and the nodes that they start.
  local limit=3h
  if [[ $suite =~ ^(gate|slow|system)$ ]]; then
    limit=40m
  fi
  "${launcher[@]}" "${variables[@]}" timeout --foreground --kill-after 30 "$limit" "${command[@]}"
}

# Succeeds if tests/allowed-skips.txt lists the test under the condition: may_skip CONDITION TEST
may_skip() {
  local condition pattern
  while read -r condition pattern; do
    # shellcheck disable=SC2053 # The pattern is a glob.
    [[ $condition == "$1" && ${2// /_} == $pattern ]] && return 0
  done <tests/allowed-skips.txt
  return 1
}

# Runs the classes that the filter selects and the journal does not list: run_part PART PROJECT MINIMUM JOURNAL FILTER...
run_part() {
  local part=$1 project=$2 minimum=$3 journal=$4 filter=("${@:5}") started=$SECONDS
  local log=$results/${part/\//-}.log report=$results/${part/\//-}.xml
  local earlier=0 good=0 bad=0 left_out=0 needs_root=false problems='' code=0 outcome name count
  while read -r _ name count _; do
    filter+=(-class- "$name")
    earlier=$((earlier + count))
  done <"$journal"

  printf '%-32s' "$part"
  rm -f "$report"
  # The subshell keeps the message about an interruption out of the log.
  (run_tests "${part%/*}" "$project" "$report" "$journal" "${filter[@]}") >"$log" 2>&1 </dev/null || code=$?
  touch "$report"
  reports+=("$report")
  while IFS=$'\t' read -r outcome _ name; do
    if [ "$outcome" = passed ]; then
      good=$((good + 1))
    elif [ "$outcome" = failed ]; then
      bad=$((bad + 1))
    elif may_skip always "$name"; then
      left_out=$((left_out + 1))
    elif [ "$(id -u)" -ne 0 ] && may_skip not-root "$name"; then
      left_out=$((left_out + 1))
      needs_root=true
    else
      bad=$((bad + 1))
      problems+="$name was skipped, which tests/allowed-skips.txt does not allow."$'\n'
    fi
  done < <(awk -f eng/junit.awk "$report")

  if [ "$bad" -eq 0 ] && [ "$code" -ne 0 ]; then
    bad=1
    problems+=$(tail -n 30 "$log")$'\n'"$part ended with exit code $code."$'\n'
  elif [ "$bad" -eq 0 ] && [ $((earlier + good + left_out)) -lt "$minimum" ]; then
    bad=1
    problems+="$part ran $((earlier + good + left_out)) tests; at least $minimum are expected."$'\n'
  fi

  local seconds=$((SECONDS - started))
  printf '%5d passed %5d failed %5d skipped %5d s\n' "$good" "$bad" "$left_out" "$seconds"
  sed -nE 's/^(Figure|Excused): /  &/p' "$log"
  if [ "$bad" -gt 0 ]; then
    grep -E --after-context 12 '\[FAIL\]$|^ FAIL ' "$log" | cut -c1-300 | head -n 200
    printf '%s' "$problems"
    if uses_shipped_build "${part%/*}"; then
      echo "To repeat what failed on the shipped build, run: ./test.sh --continue $part"
    fi
    grep -q '^failed ' "$journal" || echo "failed $project $bad $seconds" >>"$journal"
  else
    # The console's tests have no classes, so they count as one.
    [ "$project" != console ] || echo "passed console $good $seconds" >>"$journal"
    if [ "$left_out" -gt 0 ] && ! grep -q '^skipped ' "$journal"; then
      echo "skipped $project $left_out 0" >>"$journal"
    fi
    if [ "$left_out" -gt 0 ] && ! $needs_root; then
      sed -i 's/^skipped /unsupported /' "$journal"
    fi
    echo "complete $seconds" >>"$journal"
  fi
  passed=$((passed + good))
  failed=$((failed + bad))
  skipped=$((skipped + left_out))
}

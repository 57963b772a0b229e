#!/bin/bash
# Builds once, runs the named suites, and ends with "N passed, N failed". docs/internals/testing.md says what each suite holds and needs.
set -uo pipefail
cd "$(dirname "$(readlink -f "$0")")" || exit
. eng/prerequisites.sh
. eng/testing/journal.sh
. eng/testing/parts.sh

usage='Usage: ./test.sh [--no-build] [--continue] [NAME...]
       ./test.sh [--no-build] [--stress ROUNDS] CLASS...
       ./test.sh --list | --status [NAME...]
A NAME is a suite: gate (the default), slow, system, sim, interop, release, soak, all.
It can also be a part of a suite, such as interop/sql, which takes at most 20 minutes.
A project, such as Cairn.UnitTests or console, stands for its tests of every suite but soak.
A CLASS is the name of a test class, such as LocalDriveSetTests, or a pattern, such as "*Backup*Tests".
Only the projects that it needs are built, without analyzers.
  --continue  Runs only the classes that have not yet passed with the present sources.
  --status    Shows what has passed with the present sources, and fails unless everything has, with nothing skipped.
              If you name a part, it lists the classes too.
  --list      Prints the names of the parts.
  --long      Adds soak to a project; alone it is the same as all.
  --no-build  Uses the last build.
  --stress    Runs the classes that many times while all processors are busy, and stops at the first failure.
              Use it on every new test that depends on timing.
Examples: ./test.sh interop/sql; ./test.sh --continue interop; ./test.sh --status; ./test.sh --stress 20 ElasticTests'

refuse() {
  echo "test.sh: $1" >&2
  exit 2
}

# Prints the files of the test classes that match: find_classes PATTERN...
find_classes() {
  local pattern
  for pattern; do
    find tests/*Tests -name node_modules -prune -o -name "$pattern.cs" -name '*Tests.cs' -print
  done
}

list_names() { list_parts | awk '{ print $1; print $2; sub("/.*", "", $1); print $1 } END { print "all" }'; }

names=()
classes=()
action=run
is_long=false
must_build=true
continues=false
stress_rounds=0
while [ $# -gt 0 ]; do
  argument=$1
  shift
  case $argument in
    --stress)
      [[ ${1:-} =~ ^[1-9][0-9]{0,5}$ ]] || refuse '--stress needs the number of rounds, as in --stress 20 ElasticTests.'
      stress_rounds=$1
      shift
      ;;
    --long) is_long=true ;;
    --no-build) must_build=false ;;
    --continue) continues=true ;;
    --list | --status) action=$argument ;;
    -h | --help)
      echo "$usage"
      exit 0
      ;;
    *)
      if list_names | grep -xF -- "$argument" >/dev/null; then
        names+=("$argument")
      elif [[ $argument != */* ]] && [ -n "$(find_classes "$argument")" ]; then
        classes+=("$argument")
      else
        refuse "there is no suite, part or test class \"$argument\"."$'\n'"$usage"
      fi
      ;;
  esac
done
if [ ${#classes[@]} -gt 0 ]; then
  [ ${#names[@]} -eq 0 ] || refuse 'name either suites or test classes, not both.'
  if $continues || [ "$action" != run ]; then
    refuse '--continue, --list and --status take suites and parts, not classes.'
  fi
  names=("${classes[@]}")
elif [ "$stress_rounds" -gt 0 ]; then
  refuse '--stress takes test classes, not suites or parts.'
elif [ ${#names[@]} -eq 0 ] && { $is_long || [ "$action" != run ]; }; then
  names=(all)
elif [ ${#names[@]} -eq 0 ]; then
  names=(gate)
fi

is_named() { [[ " ${names[*]} " == *" $1 "* ]]; }

list_selected_parts() {
  local part project minimum
  list_parts | while read -r part project minimum _; do
    if is_named all || is_named "$part" || is_named "${part%/*}"; then
      echo "$part $project $minimum"
    elif is_named "$project" && { $is_long || [[ $part != soak/* ]]; }; then
      echo "$part $project $minimum"
    fi
  done
}

if [ "$action" = --list ]; then
  list_selected_parts | cut -d' ' -f1
  exit
elif [ "$action" = --status ]; then
  find_page_readers
  echo "Results for $(git describe --always --dirty=' with uncommitted changes' 2>/dev/null || echo 'these sources'):"
  while read -r part _; do
    print_status "$part" "$(is_named "$part" && echo true)"
    has_passed "$part" || failed=1
  done < <(list_selected_parts)
  exit "$failed"
fi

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

ensure_shipped_build() {
  if [ -n "${CAIRN_EXECUTABLE:-}" ] || is_current folder artifacts/cairn; then
    return
  fi
  # With --no-build after an edit, the folder only has to be as new as the tests.
  if ! $must_build && ! is_current solution && is_untouched_since artifacts/folder.stamp artifacts/cairn; then
    return
  fi
  prepare 'build the shipped folder' ./build.sh folder && stamp folder
}

prepare_suite() {
  if uses_shipped_build "$1"; then
    prepare "$1 programs" eng/programs.sh "$1" && ensure_shipped_build || return
  fi
  case $1 in
    system) prepare 'build the previous release' eng/release.sh previous ;;
    release) prepare 'build the old releases' eng/release.sh ;;
    sim)
      export CAIRN_SIM_SEED=$sim_seed
      echo "To repeat these seeds, run: CAIRN_SIM_SEED=$CAIRN_SIM_SEED ./test.sh sim"
      prepare 'build the previous release' eng/release.sh previous
      ;;
  esac
}

run_classes() {
  local project
  reports=()
  for project in "${projects[@]}"; do
    : >"$results/class.journal"
    run_part "class/$project" "$project" 1 "$results/class.journal" "${filter[@]}"
  done
}

# Starts a busy loop for each processor. The loops end with this script, even if it is killed.
occupy_processors() {
  local _
  for _ in $(seq "$(nproc)"); do
    while kill -0 $$; do :; done >/dev/null 2>&1 &
  done
}

ensure_dotnet
# The tests of time zones read the system's zone files, which a minimal image lacks.
if [ ! -e /usr/share/zoneinfo/Europe/Berlin ]; then
  ensure_packages tzdata
fi
mkdir -p "$results"

# An interrupted runner reports only the tests that it began, so its part must not be judged.
trap 'printf "\nThe run was interrupted. To resume it, add --continue.\n"; close_journal; exit 130' INT TERM

if [ ${#classes[@]} -gt 0 ]; then
  mapfile -t filter < <(find_classes "${classes[@]}" | sed -E 's|.*/(.*)[.]cs$|-class\n*.\1|')
  mapfile -t projects < <(find_classes "${classes[@]}" | cut -d/ -f2 | sort -u)
  if $must_build; then
    for project in "${projects[@]}"; do
      if [ "$project" = Cairn.SystemTests ]; then
        # These tests start the server's executable, which they do not reference.
        prepare 'build Cairn.Server' build_program || finish
      fi
      prepare "build $project" build_project "tests/$project/$project.csproj" || finish
    done
  fi
  if [ "$stress_rounds" -eq 0 ]; then
    run_classes
    finish
  fi

  occupy_processors
  for ((round = 1; round <= stress_rounds && failed == 0; round++)); do
    echo "Round $round of $stress_rounds"
    run_classes
  done
  finish
fi

if $must_build && ! is_current solution; then
  rm -rf "${results:?}"/* artifacts/system-tests artifacts/*.stamp
  prepare build short_lived dotnet build Cairn.slnx -c Release --nologo -v quiet -p:RestoreLockedMode=true || finish
  stamp solution
fi
if [ -n "${CAIRN_EXECUTABLE:-}" ] || ! is_current solution; then
  ! $continues || refuse '--continue needs a build of the present sources. Omit --no-build, and unset CAIRN_EXECUTABLE.'
  echo 'The build may differ from the present sources, so --status will not show this run.'
  journals=$results/journals
fi
find_page_readers

declare -A is_prepared
while read -r part project minimum; do
  suite=${part%/*}
  if $continues && has_passed "$part"; then
    printf '%-32shas already passed\n' "$part"
    continue
  fi
  if [ -z "${is_prepared[$suite]:-}" ]; then
    is_prepared[$suite]=true
    prepare_suite "$suite" || is_prepared[$suite]=false
  fi
  ${is_prepared[$suite]} || continue

  open_journal "$part" "$continues"
  mapfile -t filter < <(print_filter "$part" "$project")
  run_part "$part" "$project" "$minimum" "$journal" "${filter[@]}"
  close_journal
done < <(list_selected_parts)
finish

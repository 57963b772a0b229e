# shellcheck shell=bash
# The record of what has passed, for test.sh, eng/record.sh and the checks that it reports.
#
# Each state of the sources, without the pages and the tests, has a folder. Each part has a journal in it, whose name includes
# a hash of the pages and tests that can affect the part and, for the suite sim, the seed. A line of a journal has an outcome, a class,
# its number of tests and its seconds. tests/Cairn.TestRunner/ClassJournal.cs adds a line when a class ends. The outcome is passed,
# failed, skipped, or unsupported if the class skipped tests that this machine cannot run even as root. A last line,
# "complete SECONDS", says that the part ran to its end without a failure. JOURNAL.runs has the seconds and the machine of each run.
. eng/testing/pages.sh

list_parts() { grep '^[a-z]' tests/suites.txt; }

# Prints the files that Git does not ignore, each followed by a NUL: list_files PATHSPEC...
list_files() { git ls-files -z --cached --others --exclude-standard -- "$@" 2>/dev/null; }

# Prints a hash of the files that the input names. An uncommitted change alters it, and committing that change does not.
hash_files() { LC_ALL=C sort -zu | { xargs -0 -r sha1sum 2>/dev/null || true; } | sha1sum | cut -c1-12; }

# Prints a hash of everything but the pages: hash_sources [EXCLUDING-PATHSPEC...]
hash_sources() (
  set -o pipefail
  list_files . "${page_paths[@]/glob/glob,exclude}" "$@" | hash_files
)

# No suite runs these files, and only unit tests read them.
check_paths=(eng/{bare-machine,mutations,record}.sh tests/mutations.txt)

# Without Git, no two runs can be known to have the same sources.
sources=$(hash_sources) || sources=unknown-$$-$RANDOM
shared_sources=$(hash_sources ':(glob,exclude)tests/*Tests/**' "${check_paths[@]/#/:!}") || shared_sources=$sources
journals=artifacts/test-journals/$shared_sources

# The same sources get the same seeds, so that repeating a run cannot make a failure disappear.
sim_seed=${CAIRN_SIM_SEED:-$((16#$(sha1sum <<<"$shared_sources" | cut -c1-7)))}

# Call this once before the functions that take a part. It takes a moment, which a run of single classes saves.
find_page_readers() { page_readers=$(list_page_readers 2>/dev/null || true); }

# Notes that a build has the present sources: stamp BUILD
stamp() { echo "$sources" >"artifacts/$1.stamp"; }

# Succeeds if no build has replaced an assembly since the stamp: is_untouched_since STAMP [FOLDER]
is_untouched_since() { [ -z "$(find artifacts/bin/*/release "${@:2}" -maxdepth 1 -name '*.dll' -cnewer "$1" 2>&1)" ]; }

# Succeeds if a build has the present sources: is_current BUILD [FOLDER]
is_current() { grep -qsxF "$sources" "artifacts/$1.stamp" && is_untouched_since "artifacts/$1.stamp" "${@:2}"; }

# Prints the files of the tests that can affect a part, each followed by a NUL: list_tests_of PART
list_tests_of() {
  local project linked checks=()
  project=$(list_parts | awk -v part="$1" '$1 == part { print $2 }')
  case $project in
    # Unit tests check all sources, and the scripts in eng run unit tests.
    Cairn.UnitTests | '') project='*Tests' checks=("${check_paths[@]}") ;;
    memory-drives) project=Cairn.FunctionalTests ;;
    # The console's journeys use the JavaScript clients.
    console) project=Cairn.SystemTests ;;
  esac
  mapfile -t linked < <(sed -n 's|.*Include="[.][.]/\([^/]*Tests/[^"]*\)".*|tests/\1|p' tests/*/*.csproj 2>/dev/null)
  list_files ":(glob)tests/$project/**" "${linked[@]}" "${checks[@]}"
}

journal_of() {
  local seed=''
  [[ $1 != sim/* ]] || seed=.$sim_seed
  echo "$journals/${1/\//-}.$({ list_pages_of "$1" && list_tests_of "$1"; } | hash_files)$seed"
}

# The description is published, so it has no host name. The suffix of a kernel's release can contain one.
describe_machine() {
  local processor memory system user=root
  processor=$(sed -n 's/^model name[^:]*: *//p' /proc/cpuinfo | sort -u | paste -sd ' ')
  memory=$(awk '$1 == "MemTotal:" { printf "%.0f", $2 / 1048576 }' /proc/meminfo)
  system=$(sed -n 's/^PRETTY_NAME=//p' /etc/os-release | tr -d '"')
  [ "$(id -u)" -eq 0 ] || user='an ordinary user'
  echo "$(nproc) cores of ${processor:-an unknown processor} ($(uname -m)), $memory GiB, $system," \
    "Linux $(uname -r | sed 's/[^0-9.].*//'), .NET SDK $(dotnet --version </dev/null), as $user"
}

# Starts a run of a part, and sets "journal". With "true", the classes that have passed are kept: open_journal PART [CONTINUES]
open_journal() {
  mkdir -p "$journals"
  journal=$(journal_of "$1")
  if ${2:-false} && [ -e "$journal" ]; then
    sed -i '/^passed /!d' "$journal"
  else
    : >"$journal"
    : >"$journal.runs"
  fi
  open_part=$1
  opened_at=$SECONDS
}

# Ends the run, if there is one. Tests and later builds read the checkout, so a result from during an edit belongs to neither state.
close_journal() {
  local present
  if present=$(hash_sources) && [ "$present" != "$sources" ]; then
    rm -f artifacts/*.stamp ${open_part:+"$journal" "$journal.runs"}
    echo 'The sources changed during the run, so this result is not recorded.'
  elif [ -z "${open_part:-}" ]; then
    return 0
  elif [ "$(journal_of "$open_part")" != "$journal" ]; then
    rm -f "$journal" "$journal.runs"
    echo "A page that $open_part can read changed during the run, so this result is not recorded."
  else
    echo "$((SECONDS - opened_at)) $(describe_machine)" >>"$journal.runs"
  fi
  open_part=''
}

# Succeeds if the part ran to its end, and every class has passed or has the other outcome: has_passed PART [OUTCOME]
has_passed() {
  local journal
  journal=$(journal_of "$1")
  grep -qs '^complete ' "$journal" && ! grep -qvE "^(complete|passed|${2:-passed}) " "$journal"
}

# Prints a line about the part, and one for each class that failed or skipped tests: print_status PART LIST_ALL_CLASSES
print_status() {
  local journal
  journal=$(journal_of "$1")
  if [ ! -e "$journal" ]; then
    printf '%-22snot run\n' "$1"
    return
  fi
  awk -v part="$1" -v list_all="$2" '
    $1 == "complete" { time = " in " $2 " s"; next }
    { classes[$1]++; tests[$1] += $3 }
    $1 != "passed" || list_all == "true" { lines = lines sprintf("  %-12s%5d s  %s\n", $1, $4, $2) }
    END {
      state = "passed"
      if (time == "" || classes["skipped"] || classes["unsupported"]) state = "incomplete"
      if (classes["failed"]) state = "FAILED"
      printf "%-22s%-11s%4d classes with %4d tests passed%s\n%s", part, state, classes["passed"], tests["passed"], time, lines
    }' "$journal"
}

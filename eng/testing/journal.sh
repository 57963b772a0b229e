# shellcheck shell=bash
# Sourced by test.sh: the record of what has passed, for --continue and --status.
#
# Each state of the sources has a folder, and each part has a journal in it. A line of a journal has an outcome (passed,
# failed or skipped), a class, its number of tests and its seconds. tests/Cairn.TestRunner/ClassJournal.cs adds
# a line when a class ends. A last line, "complete SECONDS", says that the part ran to its end without a failure.

# Prints a hash of all files that Git does not ignore. An uncommitted change alters it, and committing that change does not.
hash_sources() (
  set -o pipefail
  git ls-files -z --cached --others --exclude-standard 2>/dev/null | LC_ALL=C sort -z |
    { xargs -0 -r sha1sum 2>/dev/null || true; } | sha1sum | cut -c1-12
)

# Without Git, no two runs can be known to have the same sources.
sources=$(hash_sources) || sources=unknown-$$
journals=artifacts/test-journals/$sources

# Notes that a build has the present sources: stamp BUILD
stamp() { echo "$sources" >"artifacts/$1.stamp"; }

# Succeeds if no build has replaced an assembly since the stamp: is_untouched_since STAMP [FOLDER]
is_untouched_since() { [ -z "$(find artifacts/bin/*/release "${@:2}" -maxdepth 1 -name '*.dll' -cnewer "$1" 2>&1)" ]; }

# Succeeds if a build has the present sources: is_current BUILD [FOLDER]
is_current() { grep -qsxF "$sources" "artifacts/$1.stamp" && is_untouched_since "artifacts/$1.stamp" "${@:2}"; }

journal_of() { echo "$journals/${1/\//-}"; }

# Tests and later builds read the checkout, so a result from during an edit belongs to neither state: discard_if_edited JOURNAL
discard_if_edited() {
  local present
  if present=$(hash_sources) && [ "$present" != "$sources" ]; then
    rm -f "$1" artifacts/*.stamp
    echo 'The sources changed during the run, so this result is not recorded.'
  fi
}

# Succeeds if every test of the part that this machine can run has passed: has_passed PART
has_passed() {
  grep -qs '^complete ' "$(journal_of "$1")" && ! grep -q '^skipped ' "$(journal_of "$1")"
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
    $1 != "passed" || list_all == "true" { lines = lines sprintf("  %-8s%5d s  %s\n", $1, $4, $2) }
    END {
      state = "passed"
      if (time == "" || classes["skipped"]) state = "incomplete"
      if (classes["failed"]) state = "FAILED"
      printf "%-22s%-11s%4d classes with %4d tests passed%s\n%s", part, state, classes["passed"], tests["passed"], time, lines
    }' "$journal"
}

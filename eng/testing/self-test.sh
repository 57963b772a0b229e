#!/bin/bash
# Tests test.sh, eng/mutations.sh and eng/record.sh in a small repository with stand-ins for the SDK and the tests. It needs Git.
# It does not run eng/bare-machine.sh, which needs root and a network, but writes the journal that the script would leave.
set -euo pipefail
checkout=$(dirname "$(readlink -f "$0")")/../..
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset "${!CAIRN_@}" "${!GIT_@}"
export PATH=$work/bin:$PATH WORK=$work GIT_CONFIG_GLOBAL=/dev/null
mkdir "$work/repository"
cd "$work/repository"

write() {
  mkdir -p "$(dirname "$1")"
  printf '%s\n' "${@:2}" >"$1"
}

commit() { git add --all && git -c user.name=Test -c user.email=test@example.com commit --quiet --message Change; }

fail() {
  cat "$work/output" >&2
  echo "self-test.sh, line ${BASH_LINENO[-2]}: $1" >&2
  exit 1
}

# Runs a command, and checks its exit code and its output: expect CODE PATTERN COMMAND...
expect() {
  local code=0
  "${@:3}" >"$work/output" 2>&1 || code=$?
  [ "$code" -eq "$1" ] || fail "${*:3} ended with $code instead of $1."
  grep -qE -- "$2" "$work/output" || fail "${*:3} did not print \"$2\"."
}

# Checks which parts lose their results when a line is added to a file: expect_discarded FILE PARTS
expect_discarded() {
  echo edited >>"$1"
  ./test.sh --status >"$work/output" || true
  [ "$(awk '/not run$/ { print $1 }' "$work/output" | xargs)" = "$2" ] || fail "an edit of $1 must discard exactly: $2"
  git checkout --quiet .
  git clean --quiet --force
}

# The first stand-in builds by copying the second, which runs one class. OUTCOME, TEST and DURING steer it.
mkdir "$work/bin"
cat >"$work/bin/dotnet" <<'END'
#!/bin/bash
[ "$1" = build ] || exec echo 11.0.100
echo build >>"$WORK/builds"
for project in Cairn.{Unit,System,Simulation}Tests; do
  install -D "$WORK/bin/runner" "artifacts/bin/$project/release/$project"
done
END
cat >"$work/bin/runner" <<'END'
#!/bin/bash
if [[ $* != *-junit* ]]; then
  [ -n "${OUTCOME:-}" ] || ! grep -q broken src/code.txt || echo 'Guard [FAIL]'
  exit
fi
if [[ " $* " == *' -class- Class '* ]]; then
  exit
fi
eval "${DURING:-}"
outcome=${OUTCOME:-passed}
arguments=$*
report=${arguments#*-junit }
echo "$outcome Class 1 0" >>"$TEST_JOURNAL"
echo "<testcase name=\"${TEST:-Test}\" time=\"0\"><${outcome/failed/failure}/></testcase>" >"${report%% *}"
echo "${CAIRN_SIM_SEED:-}" >"$WORK/seed"
END
chmod +x "$work"/bin/*

git init --quiet
(cd "$checkout" && cp --parents test.sh global.json eng/{{prerequisites,record,mutations}.sh,junit.awk} eng/testing/*.sh "$OLDPWD")
for script in build.sh eng/{programs,release}.sh; do
  write "$script" '#!/bin/sh' 'mkdir -p artifacts/cairn'
  chmod +x "$script"
done
write .gitignore artifacts/
write Directory.Build.props '<Version>1.2.3</Version>'
write src/code.txt sound
write tests/mutations.txt 'fault: a fault' src/code.txt sound broken 'Cairn.UnitTests *.GuardTests Guard'
write tests/allowed-skips.txt 'always Hardware'
write tests/suites.txt 'gate/unit Cairn.UnitTests 1' 'sim/all Cairn.SimulationTests 1' 'interop/book Cairn.SystemTests 1 Book.*' \
  'interop/rest Cairn.SystemTests 1' 'release/all Cairn.SystemTests 1'
for page in README docs/{unread,direct,indirect,reflected}; do
  write "$page.md" Text
done
tests=tests/Cairn.SystemTests
write $tests/Book/DirectTests.cs '[Trait("suite", "interop")]' '// See docs/unread.md' 'Read("docs/direct.md");'
write $tests/Book/Steps.cs 'Read(Root, "docs", "indirect.md");'
write $tests/Other/IndirectTests.cs '[Trait("suite", "interop")]' 'Steps.Run();'
write $tests/Other/Plugin.cs 'Read("docs/reflected.md");'
write $tests/Linked.cs 'class Linked;'
write tests/Cairn.SimulationTests/Cairn.SimulationTests.csproj '<Compile Include="../Cairn.SystemTests/Linked.cs" />'
write tests/Cairn.UnitTests/GuardTests.cs '[Fact]'
write tests/Cairn.TestSupport/Helper.cs 'class Helper;'
commit

# Every part must pass.
expect 1 'not run' ./test.sh --status
expect 0 '^5 passed, 0 failed$' ./test.sh all
expect 0 passed ./test.sh --status

# A page discards the results of its readers, a test those of its project, and any other file all results.
expect_discarded docs/unread.md 'gate/unit release/all'
expect_discarded docs/new.md 'gate/unit release/all'
expect_discarded README.md 'gate/unit release/all'
expect_discarded docs/direct.md 'gate/unit interop/book release/all'
expect_discarded docs/indirect.md 'gate/unit interop/rest release/all'
expect_discarded docs/reflected.md 'gate/unit interop/book interop/rest release/all'
expect_discarded tests/Cairn.UnitTests/GuardTests.cs 'gate/unit'
expect_discarded tests/mutations.txt 'gate/unit'
expect_discarded eng/bare-machine.sh 'gate/unit'
expect_discarded tests/Cairn.SimulationTests/NewTests.cs 'gate/unit sim/all'
expect_discarded $tests/Book/Steps.cs 'gate/unit interop/book interop/rest release/all'
expect_discarded $tests/Linked.cs 'gate/unit sim/all interop/book interop/rest release/all'
expect_discarded tests/Cairn.TestSupport/Helper.cs 'gate/unit sim/all interop/book interop/rest release/all'
expect_discarded src/code.txt 'gate/unit sim/all interop/book interop/rest release/all'
expect_discarded src/README.md 'gate/unit sim/all interop/book interop/rest release/all'

# A page changes neither the build nor the seeds. A given seed wins, and has its own results.
seed=$(<"$work/seed")
echo edited >>docs/unread.md
commit
expect 0 '^2 passed, 0 failed$' ./test.sh --continue all
expect 0 '^1$' grep -c build "$work/builds"
expect 0 "CAIRN_SIM_SEED=$seed " ./test.sh sim
expect 0 '^1 passed' env CAIRN_SIM_SEED=7 ./test.sh --continue sim
expect 0 '^7$' cat "$work/seed"

# An edit during a run discards its result, even if the edit is undone afterward.
expect 0 'not recorded' env DURING='echo edited >>docs/direct.md' ./test.sh interop/book
git checkout --quiet .
expect 1 'not run' ./test.sh --status interop/book
expect 0 '^1 passed' env DURING='echo edited >>docs/unread.md' ./test.sh interop/book
git checkout --quiet .
expect 0 passed ./test.sh --status

# The record needs every mutation and the bare machine.
expect 0 '^fault +Guard' eng/mutations.sh fault
expect 1 'eng/mutations +not run' eng/record.sh
expect 1 'NOT CAUGHT' env OUTCOME=passed eng/mutations.sh
expect 1 'eng/mutations +FAILED' eng/record.sh
expect 0 '^fault +Guard' eng/mutations.sh
expect 1 'eng/bare-machine +not run' eng/record.sh
bash -ec '. eng/testing/journal.sh; find_page_readers; open_journal eng/bare-machine
  printf "passed README 1 0\ncomplete 0\n" >>"$journal"; close_journal'
expect 0 "^Commit: +$(git rev-parse HEAD)$" eng/record.sh
cp "$work/output" "$work/record"
for line in 'Cairn 1.2.3$' "SEED=$seed " '^interop/book +1 ' '^eng/mutations +1 ' 'SDK 11.0.100' '^No part skipped'; do
  expect 0 "$line" cat "$work/record"
done
expect 1 '^0$' grep -cE "$work|artifacts| /" "$work/record"

# The record refuses another tree, a failure and a skip.
write docs/new.md Text
expect 1 'the tree differs' eng/record.sh
rm docs/new.md
expect 1 '1 failed' env OUTCOME=failed ./test.sh
expect 1 'gate/unit +FAILED' eng/record.sh --accept-unsupported
expect 1 'does not allow' env OUTCOME=skipped ./test.sh
expect 1 'gate/unit +FAILED' eng/record.sh --accept-unsupported
expect 0 '1 skipped' env OUTCOME=skipped TEST=Hardware ./test.sh
expect 1 'unsupported .* Class' ./test.sh --status
expect 1 'gate/unit +incomplete' eng/record.sh
expect 0 '^  Class$' eng/record.sh --accept-unsupported
expect 0 '^1 passed' ./test.sh --continue
expect 0 '^gate/unit +1 +[0-9]+ +2 ' eng/record.sh

# A test that computes the name of a page counts as a reader of every page.
write $tests/Book/ComputedTests.cs '[Trait("suite", "interop")]' 'Read($"docs/{page}.md");'
commit
expect 0 '^4 passed' ./test.sh --continue all
expect_discarded docs/unread.md 'gate/unit interop/book release/all'
echo 'All checks passed.'

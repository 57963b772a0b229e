#!/bin/bash
# Prints the record that qualifies the checked-out commit as a release: eng/record.sh [--accept-unsupported]
# It prints nothing and ends with 1 if the tree differs from the commit, or if a result is missing, has failed or has skipped tests.
# With --accept-unsupported, it accepts skips that are due to the processor, the kernel or the file system, and lists their classes.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
case $* in
  '') accepted=passed ;;
  --accept-unsupported) accepted=unsupported ;;
  *)
    echo 'Usage: eng/record.sh [--accept-unsupported]' >&2
    exit 2
    ;;
esac

refuse() {
  echo "record.sh: $1" >&2
  exit 1
}

commit=$(git rev-parse --verify HEAD)
changes=$(git status --porcelain --untracked-files=all)
[ -z "$changes" ] || refuse "the tree differs from commit $commit:"$'\n'"$changes"

. eng/testing/journal.sh
find_page_readers
mapfile -t parts < <(list_parts | cut -d' ' -f1)
parts+=(eng/mutations eng/bare-machine)
problems=''
files=()
for part in "${parts[@]}"; do
  files+=("$(journal_of "$part")")
  if ! has_passed "$part" "$accepted"; then
    problems+=$'\n'$(print_status "$part" false)
  elif [ ! -s "${files[-1]}.runs" ]; then
    problems+=$'\n'"$part is still running, or was killed."
  fi
done
[ -z "$problems" ] || refuse "commit $commit is not qualified:$problems"

machines=$(cut -d' ' -f2- "${files[@]/%/.runs}" | awk '!seen[$0]++')
cat <<END
Qualification of Cairn $(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)

Commit:  $commit
Written: $(date -u +%F)
Seed:    CAIRN_SIM_SEED=$sim_seed ./test.sh sim

END
printf '%-22s %7s %8s %5s  %s\n' Part Passed Seconds Runs Machines
for index in "${!parts[@]}"; do
  MACHINES=$machines awk -v part="${parts[index]}" '
    BEGIN { for (count = split(ENVIRON["MACHINES"], names, "\n"); count > 0; count--) numbers[names[count]] = count }
    FILENAME !~ /[.]runs$/ { if ($1 == "passed") tests += $3; next }
    { seconds += $1; runs++; sub(/^[0-9]+ /, ""); if (!seen[$0]++) used = used " " numbers[$0] }
    END { printf "%-22s %7d %8d %5d %s\n", part, tests, seconds, runs, used }' "${files[index]}"{,.runs}
done
cat <<END

A part has several runs if it was continued after an interruption, a failure or a skip.
eng/mutations counts the mutations that were caught. eng/bare-machine counts one walk through the README, with the gate.

Machines:
$(awk '{ print "  " NR ". " $0 }' <<<"$machines")

END
unsupported=$(awk '$1 == "unsupported" { print "  " $2 }' "${files[@]}" | sort -u)
if [ -n "$unsupported" ]; then
  printf '%s\n' 'These classes skipped tests that the machine does not support, and are not counted above:' "$unsupported"
else
  echo 'No part skipped a test.'
fi

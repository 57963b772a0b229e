#!/bin/bash
# Grows the sample of a release to 4+4: grow.sh CAIRN_EXECUTABLE FOLDER KIND
# It reads everything back after the change, without two and then four of the sample's drives, and when they are back.
# It needs a python3 with boto3 on the path.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
. "$here/stores.sh"
cairn=$1
folder=$2
kind=$3

finish() {
  local code=$?
  if [ $code -ne 0 ]; then
    tail -n 15 "$work"/*.log >&2 || true
  fi
  stop -KILL 2>/dev/null || true
  rm -rf "$work"
  exit $code
}

# Waits up to 90 seconds for a command to succeed.
eventually() {
  local deadline=$((SECONDS + 90))
  until "$@"; do
    if [ $SECONDS -ge $deadline ]; then
      echo "This never succeeded: $*" >&2
      "$cairn" admin layout show --endpoint "$endpoint" >&2
      return 1
    fi
    sleep 0.5
  done
}

# Succeeds if a Python expression is true of the layout.
layout_has() {
  "$cairn" admin layout show --json --endpoint "$endpoint" |
    python3 -c "import json, sys; layout = json.load(sys.stdin); sys.exit(not ($1))"
}

is_whole() { curl -fs "$endpoint/health/whole" >/dev/null; }

list_shards() { find "$work/$kind" -path '*/shards/*' -type f -printf '%f\n' | sort; }

# Re-encoded data has new IDs, and each piece has one file on every drive.
has_only_new_shards() {
  [ -z "$(list_shards | comm -12 - "$work/old-shards")" ] && [ "$(list_shards | uniq -c | awk '{ print $1 }' | sort -u)" = 8 ]
}

# Kills two of the sample's nodes, which are the oldest processes, or restarts the single node without two of its drives.
lose() {
  if [ "$kind" = cluster ]; then
    kill -KILL "${pids[@]:0:2}"
    wait "${pids[@]:0:2}" 2>/dev/null || true
    pids=("${pids[@]:2}")
    return
  fi
  stop -KILL 2>/dev/null
  mkdir -p "$work/lost"
  mv "$work/$kind/d$1" "$work/$kind/d$2" "$work/lost"

  # A file takes the place of each drive, so that the node cannot rebuild it there.
  touch "$work/$kind/d$1" "$work/$kind/d$2"
  start "$kind" 8
}

bring_back() {
  if [ "$kind" = cluster ]; then
    launch_members 8 1 2 3 4
    wait_ready 127.0.0.1{1..8}:23420
    return
  fi
  stop
  rm "$work/$kind"/d{1..4}
  mv "$work"/lost/* "$work/$kind"
  start "$kind" 8
}

check() { python3 "$here/check.py" "$endpoint" "$folder/$kind.json" "$@"; }

rm -rf "$work"
mkdir -p "$work"
trap finish EXIT
tar -C "$work" -xf "$folder/$kind.tar.xz"
list_shards >"$work/old-shards"
[ -s "$work/old-shards" ]

# Release 0.1.0 kept its code when it grew to six drives. Since 0.3.0, a store that grows is re-encoded.
old_code=2+2
if [ "$kind" = grown ] && [ "$(basename "$folder")" != acf2481 ]; then
  old_code=3+3
fi

start "$kind" 8
waiting=1
if [ "$kind" = cluster ]; then
  launch_members 8 5 6 7 8
  waiting=4
fi
eventually layout_has "layout['code'] == '$old_code' and len(layout['candidates']) == $waiting"
"$cairn" admin layout apply --endpoint "$endpoint"
eventually layout_has "layout['code'] == '4+4' and layout['state'] == 'at rest'"
eventually is_whole
eventually has_only_new_shards
check --read-only

if [ "$kind" = cluster ]; then
  endpoint=http://127.0.0.18:23420
  wait_ready 127.0.0.1{5..8}:23420
fi

# The sample's one object of the class REDUCED_REDUNDANCY has 6+2, which survives only two losses.
lose 1 2
check --read-only
lose 3 4
check --read-only --standard-only
bring_back
eventually is_whole
check

#!/bin/bash
# Opens what a release wrote with this build, and reads everything back: check.sh CAIRN_EXECUTABLE NAME [KIND...]
# Needs a python3 with boto3 on the path.
set -uo pipefail
here=$(dirname "$(readlink -f "$0")")
. "$here/stores.sh"
cairn=$1
name=$2
shift 2
[ $# -gt 0 ] || set -- $(cd "$here/$name" && ls *.json | sed 's/\.json$//')
bad=0
for kind; do
  rm -rf "$work"
  mkdir -p "$work"
  tar -C "$work" -xf "$here/$name/$kind.tar.xz"
  start "$kind" && python3 "$here/check.py" "$endpoint" "$here/$name/$kind.json" | sed "s/^/$name $kind: /" || bad=1
  stop
done
rm -rf "$work"
exit $bad

#!/bin/bash
# Runs a command with its own network, mounts and processes, and then removes all of them: isolate.sh COMMAND [ARGUMENT...]
#
# The command reaches no other network and no socket in the machine's /run. The settings in /proc/sys/{kernel,vm,fs} are
# read-only for it. It is still root: an engine can load kernel modules and its AppArmor profile.
# ISOLATED_FOLDER names a folder that is removed afterward, as are control groups whose names begin with that folder's name.
# The file "pid" in the folder names a process through which nsenter can join the namespaces.
# This needs root. The exit code is the command's, or 125 if it cannot be isolated.
set -euo pipefail
fail() { echo "The command cannot be isolated: $*" >&2; exit 125; }

outside() {
  [ "$(id -u)" = 0 ] || fail "only root can create the namespaces."
  # The path of a socket must be short, so TMPDIR is not used.
  ISOLATED_FOLDER=$(mktemp -d /tmp/cairn-isolated.XXXXXX)
  export ISOLATED_FOLDER
  child=
  trap clean EXIT
  trap 'exit 130' INT TERM HUP
  (
    echo "$BASHPID" >"$ISOLATED_FOLDER/pid"
    exec unshare --net --mount --pid --mount-proc --fork --kill-child "$(readlink -f "$0")" --inside "$@"
  ) <&0 &
  child=$!
  local code=0
  wait "$child" || code=$?
  child=
  return "$code"
}

# The kernel ends all processes of the namespace with its first one. Empty control groups and the files remain.
clean() {
  if [ -n "$child" ]; then
    kill -KILL "$child" || true
    wait "$child" || true
  fi 2>/dev/null
  local groups=(/sys/fs/cgroup/ -depth -type d -path "*/${ISOLATED_FOLDER##*/}*")
  for _ in $(seq 50); do
    find "${groups[@]}" -exec rmdir {} + 2>/dev/null || true
    [ -n "$(find "${groups[@]}" 2>/dev/null)" ] || break
    sleep 0.2
  done
  rm -rf --one-file-system "$ISOLATED_FOLDER"
}

inside() {
  # This step changes mounts, so it runs only in the namespaces that were created for it.
  [[ $$ = 1 && -n ${ISOLATED_FOLDER:-} ]] || fail "--inside is internal."
  local path code=0
  for path in /proc/sys/{kernel,vm,fs}; do
    { mount --bind "$path" "$path" && mount -o remount,ro,bind "$path"; } || fail "$path cannot be made read-only."
  done
  # This hides the sockets of the machine's own container engine, if it has one.
  mount -t tmpfs run /run
  unset {http,https,all,no}_proxy {HTTP,HTTPS,ALL,NO}_PROXY
  export PATH=$PATH:/usr/sbin:/sbin
  ip link set lo up
  # This shell stays the first process, because somebody must collect orphans.
  "$@" || code=$?
  return "$code"
}

case ${1:-} in
  '') fail "name the command." ;;
  --inside) inside "${@:2}" ;;
  *) outside "$@" ;;
esac

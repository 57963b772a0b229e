#!/bin/bash
# Runs a command against private Docker engines, and then removes them with their containers, volumes and networks:
#   docker-engine.sh [--load ARCHIVE]... [--engines COUNT] COMMAND [ARGUMENT...]
#
# The engines and the command run under isolate.sh, so there is no registry: use --load or "docker import". The command finds
# "docker" and "docker compose" on its path, and the published ports of a single engine on 127.0.0.1.
#
# With 2 to 8 engines, engine N is a machine with the name machineN, the address 10.99.0.N and the socket $DOCKER_HOST_N.
# DOCKER_HOST is the first one, and the command has the address 10.99.0.254.
#
# This needs root and "eng/programs.sh docker". The exit code is the command's, or 125 if the engines cannot run.
set -euo pipefail
fail() { echo "The Docker engine cannot run: $*" >&2; exit 125; }
self=$(readlink -f "$0")
programs=$(readlink -m "${self%/*}/../../artifacts/programs")

# Runs in a mount namespace of its own: run_engine NUMBER
run_engine() {
  local home=$ISOLATED_FOLDER/$1
  mount -t tmpfs run /run
  hostname "machine$1"
  echo '{}' >"$home/daemon.json"
  # The engine writes to /etc/docker and /opt/containerd, whatever its options say.
  mkdir "$home/etc" "$home/etc-work"
  mount -t overlay etc -o "lowerdir=/etc,upperdir=$home/etc,workdir=$home/etc-work" /etc
  [ ! -d /opt ] || mount -t tmpfs opt /opt
  exec dockerd --config-file "$home/daemon.json" --data-root "$home/data" --exec-root /run/docker \
    --pidfile "$home/pid" --host "unix://$home/docker.sock" --storage-driver overlay2 \
    --cgroup-parent "${ISOLATED_FOLDER##*/}-$1" --exec-opt native.cgroupdriver=cgroupfs
}

add_machine() {
  ip netns add "machine$1"
  ip link add "machine$1" type veth peer name eth0 netns "machine$1"
  ip link set "machine$1" master machines up
  ip -n "machine$1" address add "10.99.0.$1/24" dev eth0
  ip -n "machine$1" link set lo up
  ip -n "machine$1" link set eth0 up
}

start_engines() {
  local number enter=()
  if [ "$engines" -gt 1 ]; then
    ip link add machines type bridge
    ip address add 10.99.0.254/24 dev machines
    ip link set machines up
  fi
  for number in $(seq "$engines"); do
    if [ "$engines" -gt 1 ]; then
      add_machine "$number"
      enter=(nsenter "--net=/run/netns/machine$number")
    fi
    mkdir "$ISOLATED_FOLDER/$number"
    export "DOCKER_HOST_$number=unix://$ISOLATED_FOLDER/$number/docker.sock"
    "${enter[@]}" unshare --mount --uts bash -euc "$(declare -f run_engine); run_engine $number" \
      >"$ISOLATED_FOLDER/$number/log" 2>&1 </dev/null &
  done
}

load_images() {
  local docker=(docker --host "unix://$ISOLATED_FOLDER/$1/docker.sock") end=$((SECONDS + 120)) archive
  until "${docker[@]}" version >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "it did not start: $(tail -n 5 "$ISOLATED_FOLDER/$1/log")"
    sleep 0.5
  done
  for archive in "${archives[@]}"; do
    "${docker[@]}" load --quiet --input "$archive" >/dev/null || fail "$archive cannot be loaded."
  done
}

if [ "${1:-}" != --inside ]; then
  [[ -x $programs/docker/usr/sbin/dockerd && -x $programs/compose/bin/docker-compose ]] ||
    fail "it is not installed. Run eng/programs.sh docker."
  exec "${self%/*}/isolate.sh" "$self" --inside "$@"
fi
# The rest changes networks, so it runs only in the namespaces that were created for it.
[[ $PPID = 1 && -n ${ISOLATED_FOLDER:-} ]] || fail "--inside is internal."
shift

archives=()
engines=1
while [ $# -gt 1 ]; do
  case $1 in
    --load) archives+=("$2") ;;
    --engines) engines=$2 ;;
    *) break ;;
  esac
  shift 2
done
[[ ${1:--} != -* && $engines == [1-8] ]] || fail "the arguments are [--load ARCHIVE]... [--engines 1-8] COMMAND..."

unset DOCKER_CONTEXT DOCKER_TLS_VERIFY DOCKER_CERT_PATH
export PATH=$programs/docker/usr/bin:$programs/docker/usr/sbin:$PATH
export DOCKER_CONFIG=$ISOLATED_FOLDER/client DOCKER_HOST=unix://$ISOLATED_FOLDER/1/docker.sock
mkdir -p "$DOCKER_CONFIG/cli-plugins"
ln -s "$programs/compose/bin/docker-compose" "$DOCKER_CONFIG/cli-plugins/"
start_engines
for number in $(seq "$engines"); do
  load_images "$number"
done
"$@"

#!/bin/bash
# Tries out what deploy/ has for containers, without a container engine: eng/kits.sh [ARCHIVE]
# The tools of compose, Swarm and Helm read their files. Then four nodes run with the command lines of these files, and with
# others that people bring along: each in the files of the image (by default the one that ./build.sh --image has made), as
# its user, in a network of its own, and an object and a row go through HAProxy. Needs root for that; leaves out what a
# missing program is for, and says so.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
archive=${1:-$(ls -t artifacts/packages/cairn-*.oci.tar 2>/dev/null | head -1 || true)}
left_out=0

has() {
  local program
  for program in "${@:2}"; do
    if ! command -v "$program" >/dev/null; then
      echo "left out: $1, for $program is not installed"
      left_out=$((left_out + 1))
      return 1
    fi
  done
}

export CAIRN_ROOT_USER=trial CAIRN_ROOT_PASSWORD=trial-password CAIRN_CLUSTER_SECRET=trial-secret-of-the-cluster
if has 'compose files' docker-compose; then
  docker-compose -f deploy/compose/single.yml config --quiet
  docker-compose -f deploy/compose/cluster.yml config --quiet
  echo 'passed: compose files'
fi
if has 'stack of Swarm' docker; then
  docker stack config -c deploy/swarm/stack.yml >/dev/null
  docker stack config -c deploy/swarm/stack.yml -c deploy/swarm/tables.yml >/dev/null
  echo 'passed: stack of Swarm'
fi
if has 'chart' helm; then
  helm lint --quiet --strict deploy/helm/cairn
  helm lint --quiet --strict deploy/helm/cairn --values deploy/helm/example-values.yaml
  helm lint --quiet --strict deploy/helm/cairn-operator
  if [ "${CAIRN_UPDATE_DOCS:-}" = 1 ]; then
    eng/packaging/manifests.sh >deploy/kubernetes/cairn.yaml
  fi
  eng/packaging/manifests.sh | diff deploy/kubernetes/cairn.yaml - ||
    { echo 'deploy/kubernetes/cairn.yaml is not what the chart makes: CAIRN_UPDATE_DOCS=1 eng/kits.sh' >&2 && exit 1; }
  echo 'passed: chart, and the manifests that are made of it'
fi

if [ "$(id -u)" -ne 0 ]; then
  echo 'left out: nodes in the image, for only root can make networks'
  exit
fi
has 'nodes in the image' ip haproxy jq curl || exit 0
[ -n "$archive" ] || { echo 'There is no image yet: ./build.sh --image' >&2 && exit 1; }

work=$(mktemp -d)
nodes=()
clean() {
  local node
  # Not a line for each process that is killed.
  exec 2>/dev/null
  # Each node is alone in its network.
  for node in 0 1 2 3 4; do
    ip netns pids "cairn-kit$node" 2>/dev/null | xargs --no-run-if-empty kill -9 || true
  done
  wait
  for node in 0 1 2 3 4; do
    ip netns del "cairn-kit$node" 2>/dev/null || true
    rm -rf "/etc/netns/cairn-kit$node"
  done
  ip link del cairn-kits 2>/dev/null || true
  rm -rf "$work"
}
trap clean EXIT

tar -C "$work" -xf "$archive"
blob() { jq -r "$1" "$2" | sed "s|^sha256:|$work/blobs/sha256/|"; }
manifest=$(blob '.manifests[0].digest' "$work/index.json")
image=$(blob .config.digest "$manifest")
mkdir "$work/root"
tar -C "$work/root" --preserve-permissions --numeric-owner -xzf "$(blob '.layers[0].digest' "$manifest")"
mkdir "$work"/root/{proc,dev}
mapfile -t environment < <(jq -r '.config.Env[]' "$image")
user=$(jq -r .config.User "$image")
chroot=$(type -P chroot)

# Nodes 1 to 4, and 0 for HAProxy and the client.
ip link add cairn-kits type bridge
ip link set cairn-kits up
for node in 0 1 2 3 4; do
  ip netns add "cairn-kit$node"
  ip link add "cairn-kit$node" type veth peer name eth0 netns "cairn-kit$node"
  ip link set "cairn-kit$node" master cairn-kits up
  ip -n "cairn-kit$node" addr add "10.79.0.1$node/24" dev eth0
  ip -n "cairn-kit$node" link set eth0 up
  ip -n "cairn-kit$node" link set lo up
  echo "10.79.0.1$node node$node node$node.example.com rustfs$node cairn-$((node - 1)).cairn-nodes" >>"$work/root/etc/hosts"
done
mkdir -p /etc/netns/cairn-kit0
cp "$work/root/etc/hosts" /etc/netns/cairn-kit0/

# In a mount namespace of its own: run_node NUMBER ARGUMENTS...
run_node() {
  local node=$1 root=$work/root folder
  hostname "node$node"
  mount --bind "$root" "$root"
  mount --bind /dev "$root/dev"
  mount -t proc proc "$root/proc"
  for folder in $(jq -r '.config.Volumes | keys[]' "$image") /var/lib/cairn /tmp; do
    mkdir -p "$work/volumes/$node$folder"
    chown "$user" "$work/volumes/$node$folder"
    mount --bind "$work/volumes/$node$folder" "$root$folder"
  done
  mount -o remount,bind,ro "$root"
  cd /
  exec env -i "${environment[@]}" "${settings[@]}" "$chroot" --userspec="$user" "$root" "$(jq -r '.config.Entrypoint[0]' "$image")" "${@:2}"
}

in_client() { ip netns exec cairn-kit0 "$@"; }
get() { in_client curl --silent --fail --noproxy '*' "$@"; }
s3() {
  get --show-error --aws-sigv4 aws:amz:us-east-1:s3 \
    --user "$CAIRN_ROOT_USER:$CAIRN_ROOT_PASSWORD" --header x-amz-content-sha256:UNSIGNED-PAYLOAD "$@"
}
table_key=trial-key-of-tables
tables() { get --show-error --header "X-API-Key: $table_key" "http://node0:8081/v1/$1" --data "$2"; }
wait_for() {
  local end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    if [ "$SECONDS" -ge "$end" ] || ! kill -0 "${nodes[@]}" 2>/dev/null; then
      echo "the nodes have ended, or this took more than two minutes: $*" >&2
      tail -n 20 "$work"/node*.log >&2
      exit 1
    fi
    sleep 0.2
  done
}

in_client env TABLE_NODES=node haproxy -db -f deploy/haproxy/haproxy.cfg >"$work/haproxy.log" 2>&1 &
try_cluster() {
  local node
  rm -rf "$work/volumes"
  for node in 1 2 3 4; do
    settings=("CAIRN_ROOT_USER=$CAIRN_ROOT_USER" "CAIRN_ROOT_PASSWORD=$CAIRN_ROOT_PASSWORD" "CAIRN_CLUSTER_SECRET=$CAIRN_CLUSTER_SECRET")
    settings+=(CAIRN_TABLES=on "CAIRN_TABLES_API_KEYS=$table_key")
    # As the chart says it; elsewhere a node knows itself by its name or address.
    [[ $* != *cairn-nodes* ]] || settings+=("CAIRN_NODE=cairn-$((node - 1)).cairn-nodes")
    export -f run_node
    (export work image user chroot && ip netns exec "cairn-kit$node" unshare --mount --uts bash -c "
      $(declare -p environment settings)
      run_node \"\$@\"" bash "$node" "$@") >"$work/node$node.log" 2>&1 &
    nodes+=($!)
  done
  wait_for get http://node0/health/ready
  wait_for s3 --request PUT http://node0/bucket
  s3 --upload-file LICENSE http://node0/bucket/key
  for node in 1 2 3 4; do
    wait_for get "http://node$node:9000/health/ready"
    s3 "http://node$node:9000/bucket/key" | cmp - LICENSE
    get "http://node$node:9001/" >"$work/console"
  done
  wait_for get http://node0:8081/api/v1/health
  wait_for get http://node0:8080/api/v1/health
  tables data '{"table": "trial", "payload": {"n": 42}}' >/dev/null
  tables tables/trial/fold '{}' >/dev/null
  [ "$(tables query '{"sql": "SELECT n FROM trial", "format": "jsonl"}')" = '{"n":42}' ]
  # What the health check of compose does, and people with "docker exec".
  env -i "${settings[@]}" "$(type -P nsenter)" --target "$(ip netns pids cairn-kit1 | head -1)" --mount --net --root \
    --setuid "${user%:*}" --setgid "${user#*:}" /usr/bin/cairn admin status >"$work/status"
  for node in 1 2 3 4; do
    ip netns pids "cairn-kit$node" | xargs kill
  done
  wait "${nodes[@]}"
  nodes=()
  echo "passed: cairn $*"
}
# Of the compose files and the stack, of the chart, and as others write them.
try_cluster server 'http://node{1...4}:9000/data{1...4}'
try_cluster server 'http://cairn-{0...3}.cairn-nodes:9000/data{1...4}'
try_cluster server 'http://node{1...4}.example.com:9000/data'
try_cluster server http://rustfs1/data http://rustfs2/data http://rustfs3/data http://rustfs4/data

#!/bin/bash
# Runs the container image under a memory limit, with many clients and with a query that wants 4 GiB:
#   ./build.sh --image && eng/memory.sh [NODES [CLIENTS [SECONDS [MEBIBYTES]]]]
# The defaults are 1 node, 1,000 clients, 600 seconds and 512 MiB. With 0 MiB there is no limit and no query, for comparison.
# It fails if an object reads back wrong, if a client sees an error other than SlowDown or makes no progress, if a health check
# fails, if the query does not fail for memory, or if the kernel kills a process. It needs root.
# The output of the load and the logs of the nodes are kept in a new folder below artifacts/memory.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
if [ "${DOCKER_HOST:-}" != "unix://${ISOLATED_FOLDER:-}/1/docker.sock" ]; then
  . eng/prerequisites.sh
  ensure_dotnet
  build_project tests/Cairn.MemoryLoad
  eng/programs.sh docker
  archive=${IMAGE:-$(find artifacts/packages -name 'cairn-*.oci.tar' ! -name '*-minio-*' -exec ls -t {} + | head -1)}
  exec eng/testing/docker-engine.sh --load "$archive" eng/memory.sh "$@"
fi
nodes=${1:-1} clients=${2:-1000} seconds=${3:-600} mebibytes=${4:-512}
image=$(docker images --quiet)
export CAIRN_ROOT_USER=trial CAIRN_ROOT_PASSWORD=trial-password
table_key=trial-key-of-tables
work=$ISOLATED_FOLDER
logs=artifacts/memory/$(date -u +%Y%m%dT%H%M%S)
mkdir -p "$logs"
failures=0

fail() { echo "FAILED: $*" && failures=$((failures + 1)); }
get() { curl --silent --noproxy '*' --max-time 120 "$@"; }

drives=('/data/d{1...4}')
if [ "$nodes" -gt 1 ]; then
  drives=("http://127.0.0.{1...$nodes}:9000/data/d")
fi
endpoints=()
for node in $(seq "$nodes"); do
  host=127.0.0.$node
  endpoints+=("http://$host:9000")
  arguments=(server --address "$host:9000" --console-address off "${drives[@]}")
  if [ "$nodes" -gt 1 ]; then
    arguments+=(--node "$host:9000" --cluster-address "$host:9002")
  fi
  docker run --name "node$node" --network host --memory "${mebibytes}m" --read-only \
    --volume "data$node:/data" --volume "state$node:/var/lib/cairn" --volume /tmp \
    --env CAIRN_ROOT_USER --env CAIRN_ROOT_PASSWORD --env CAIRN_CLUSTER_SECRET=trial-secret-of-the-cluster \
    --env CAIRN_TABLES=on --env "CAIRN_TABLES_API_KEYS=$table_key" \
    "$image" "${arguments[@]}" >"$logs/node$node.log" 2>&1 &
done
for endpoint in "${endpoints[@]}"; do
  get --fail --retry 90 --retry-delay 1 --retry-all-errors "$endpoint/health/ready" >/dev/null || { cat "$logs"/node*.log && exit 1; }
done

# Every ten seconds during the load: a health check of each node, and the query.
watch_nodes() {
  local query='{"sql": "SELECT len(list(range)) FROM range(536870912)"}' endpoint response
  while sleep 10; do
    for endpoint in "${endpoints[@]}"; do
      response=$(get --fail-with-body "$endpoint/health/ready") || echo "the health check of $endpoint got: $response" >>"$logs/problems"
    done
    if [ "$mebibytes" -gt 0 ]; then
      response=$(get --header "X-API-Key: $table_key" --data "$query" http://127.0.0.1:8081/v1/query || true)
      echo "$response" >>"$work/queries"
      [[ $response == *[Mm]emory* ]] || echo "the query got: $response" >>"$logs/problems"
    fi
  done
}
watch_nodes &
artifacts/bin/Cairn.MemoryLoad/release/Cairn.MemoryLoad "$clients" "$seconds" "${endpoints[@]}" 2>&1 | tee "$logs/load.log" ||
  fail 'the load'
kill $!

grep -h '^  Memory' "$logs/node1.log" || true
[ ! -e "$work/queries" ] || echo "$(wc -l <"$work/queries") queries; the last one got: $(tail -1 "$work/queries")"
[ ! -e "$logs/problems" ] || fail "$(sort "$logs/problems" | uniq -c)"
for node in $(seq "$nodes"); do
  pid=$(docker inspect --format '{{.State.Pid}}' "node$node")
  if [ "$pid" -eq 0 ]; then
    fail "node $node has ended"
    tail -20 "$logs/node$node.log"
    continue
  fi
  # The container sees its own cgroup there, in the layout of v1 or of v2.
  kills=$(cat "/proc/$pid/root/sys/fs/cgroup"/{memory/memory.oom_control,memory.events} 2>/dev/null | awk '$1 == "oom_kill" { print $2 }' || true)
  [ "$kills" = 0 ] || fail "the kernel killed $kills processes of node $node"
  echo "node $node: peak resident memory $(awk '$1 == "VmHWM:" { print int($2 / 1024) }' "/proc/$pid/status") MiB," \
    "$(grep -c OutOfMemory "$logs/node$node.log" || true) failed allocations," \
    "$(grep -c 'Stalled clients' "$logs/node$node.log" || true) rounds of disconnecting stalled clients"
done
grep --max-count 10 '^FAILED' "$logs/load.log" || true
echo "The logs are in $logs."
[ "$failures" -eq 0 ] && echo passed

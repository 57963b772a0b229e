#!/bin/bash
# Deploys or upgrades the stack with the variables of a file. Run it on a manager: deploy.sh SETTINGS [STACK]
# If CAIRN_IMAGE has changed, it first replaces the nodes one at a time, each when the cluster is healthy.
# CAIRN_PATIENCE is the timeout of each step in seconds (default: 3600). After a timeout, run it again to continue.
# The stack is named cairn by default. docs/deploy/containers.md describes the settings.
set -euo pipefail
fail() { echo "deploy.sh: $*" >&2; exit 1; }
[ -f "${1:-}" ] || fail "name the file with the settings, such as swarm.env. See docs/deploy/containers.md."
folder=$(dirname "$(readlink -f "$0")")
stack=${2:-cairn}

# The file is the only source of the image, so that a forgotten variable in some shell cannot undo an upgrade.
unset CAIRN_IMAGE
set -a
# shellcheck source=/dev/null
. "$(readlink -f "$1")"
set +a
HAPROXY_CONFIG=${stack}_haproxy_$(sha256sum <"$folder/../haproxy/haproxy.cfg" | cut -c 1-12)
HAPROXY_REPLICAS=${HAPROXY_REPLICAS:-$(docker node ls --format '{{.Status}} {{.Availability}}' | grep -c '^Ready Active')}
export HAPROXY_CONFIG HAPROXY_REPLICAS
[ -n "${CAIRN_IMAGE:-}" ] || fail "add CAIRN_IMAGE to $1. 'docker stack services $stack' shows the image in use."
patience=${CAIRN_PATIENCE:-3600}
files=(--compose-file "$folder/stack.yml")
for file in ${STACK_FILES:-}; do
  files+=(--compose-file "$file")
done

# The manager cannot reach the nodes, so a job in their network asks them. Swarm repeats it until it succeeds.
# It asks twice, because the first responses may be outdated by the time that the last node is ready.
wait_until_healthy() {
  local job=${stack}_health code=0
  echo "Waiting until all nodes are online and healed. 'docker service logs $job' shows their responses."
  docker service rm "$job" >/dev/null 2>&1 || true
  timeout --foreground "$patience" docker service create --quiet --name "$job" --mode replicated-job \
    --network "${stack}_nodes" --endpoint-mode dnsrr --restart-delay 2s --no-resolve-image --with-registry-auth \
    --entrypoint curl "$CAIRN_IMAGE" --silent --show-error --fail --fail-early --max-time 10 \
    --retry 60 --retry-delay 1 --retry-all-errors --write-out '%{url_effective}\n' \
    "${checks[@]}" "${checks[@]}" >/dev/null || code=$?
  # The client also reports success if it is interrupted, so the job's state decides.
  local tasks
  tasks=$(docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' "$job")
  docker service rm "$job" >/dev/null
  [[ $code = 0 && $tasks = *Complete* ]] ||
    fail "the health check did not pass, so the remaining nodes are unchanged. Its last state: ${tasks%%$'\n'*}"
}

checks=()
outdated=()
services=$(docker service ls --filter "label=com.docker.stack.namespace=$stack" --format '{{.Name}}' | sort)
for service in $services; do
  host=${service#"$stack"_}
  case $host in
    node[0-9]*) checks+=("http://$host:9000/health/"{ready,whole}) ;;
    miniodb-[0-9]*)
      [ -n "${STACK_FILES:-}" ] ||
        fail "HAProxy would stop serving $service. Add STACK_FILES=$folder/tables.yml to $1, or remove the service."
      checks+=("http://$host:8081/api/v1/health")
      ;;
    *) continue ;;
  esac
  image=$(docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' "$service")
  [[ $image = "$CAIRN_IMAGE" || $image = "$CAIRN_IMAGE"@* ]] || outdated+=("$service")
done

for service in "${outdated[@]}"; do
  wait_until_healthy
  echo "Replacing $service. If it does not come back, run: docker service rollback $service"
  # The label makes the deployment below keep the image's digest, so that it does not restart the node again.
  timeout --foreground "$patience" docker service update --quiet --with-registry-auth --image "$CAIRN_IMAGE" \
    --label-add "com.docker.stack.image=$CAIRN_IMAGE" "$service" >/dev/null ||
    fail "$service did not start, so the remaining nodes are unchanged. See 'docker service ps $service'."
done
[ ${#outdated[@]} = 0 ] || wait_until_healthy

if [[ -n $services && ${CAIRN_RESTART_ALL:-} != yes ]] && ! docker network inspect "${stack}_backend" &>/dev/null; then
  fail "all nodes run $CAIRN_IMAGE, but with the stack files of an earlier release. The new files restart all nodes" \
    "at once. Check that $1 has every variable that you deployed with, such as CAIRN_ZONE_1." \
    "When a short outage is acceptable, run this again with CAIRN_RESTART_ALL=yes."
fi
docker stack deploy --resolve-image changed --with-registry-auth "${files[@]}" "$stack"

#!/bin/bash
# Performs a rolling upgrade of a Cairn cluster to the StatefulSet's current template. A pod is replaced only when healing has finished
# and all other nodes are online. Pods that are already up to date are skipped.
# Usage: upgrade.sh [STATEFULSET] [options of kubectl, such as --namespace NAME]       (default: cairn)
# CAIRN_PATIENCE is the timeout of each step in seconds (default: 3600). After a timeout, run the script again to continue.
set -euo pipefail
name=cairn
if [ $# -gt 0 ] && [ "${1#-}" = "$1" ]; then
  name=$1
  shift
fi
options=("$@")
patience=${CAIRN_PATIENCE:-3600}

kube() { kubectl "$@" "${options[@]}"; }
field() { kube get "$1" --output "jsonpath={$2}"; }
# Repeats a command until it succeeds: until_true MESSAGE COMMAND...
until_true() {
  local end=$((SECONDS + patience)) said=''
  until "${@:2}"; do
    [ -n "$said" ] || echo "$1" >&2
    said=yes
    if [ "$SECONDS" -ge "$end" ]; then
      echo "upgrade.sh: timed out after $patience s; the remaining pods are unchanged" >&2
      exit 1
    fi
    sleep 2
  done
}
namespace=$(field "statefulset/$name" .metadata.namespace)
# Each pod has its own scheme, because an upgrade can turn TLS on or off.
answers() {
  local scheme
  scheme=$(field "pod/$1" '.spec.containers[?(@.name=="cairn")].readinessProbe.httpGet.scheme' 2>/dev/null | tr A-Z a-z) || return 1
  kube get --raw "/api/v1/namespaces/$namespace/pods/${scheme:-http}:$1:9000/proxy$2" >/dev/null 2>&1
}
# Prints True or False.
readiness() { field "pod/$1" '.status.conditions[?(@.type=="Ready")].status' 2>/dev/null; }
is_new() { [ "$(field "pod/$1" .metadata.labels.controller-revision-hash 2>/dev/null)" = "$revision" ]; }
is_new_and_ready() { is_new "$1" && [ "$(readiness "$1")" = True ]; }
# A pod that is not ready is always safe to stop. Otherwise, every node must report a healthy cluster, and the cluster must keep its
# quorum without this pod.
can_be_spared() {
  local other ready
  ready=$(readiness "$1") || return 1
  [ "$ready" = True ] || return 0
  for ((other = 0; other < count; other++)); do
    answers "$name-$other" /health/whole || return 1
  done
  answers "$1" '/minio/health/cluster?maintenance=true'
}

is_current() { [ "$(field "statefulset/$name" .status.observedGeneration)" = "$(field "statefulset/$name" .metadata.generation)" ]; }
until_true "Waiting for Kubernetes to notice the change" is_current
revision=$(field "statefulset/$name" .status.updateRevision)
count=$(field "statefulset/$name" .spec.replicas)
for ((number = count - 1; number >= 0; number--)); do
  pod=$name-$number
  if is_new "$pod"; then
    echo "$pod is already up to date"
  else
    until_true "Waiting to restart $pod: healing is in progress, or another node is offline" can_be_spared "$pod"
    kube delete pod "$pod"
  fi
  until_true "Waiting for $pod to be ready" is_new_and_ready "$pod"
done

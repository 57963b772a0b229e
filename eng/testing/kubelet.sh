#!/bin/bash
# Runs one private machine of a Kubernetes cluster: containerd, the kubelet, kube-proxy and a DNS server.
# Usage: kubelet.sh IMAGE-ARCHIVE...       (one of the images must be pause:test)
#
# The script prints the folder of isolate.sh, and then reads the path of a kubeconfig from its input. The API server
# must run in the machine's network, whose address is 10.99.0.1. DNS serves the hosts files in the subfolder "names".
# When the input closes, everything is removed. This needs root, and the programs of "eng/programs.sh release".
#
# A kubelet wants to change kernel settings of the whole computer, which are read-only here. It accepts that only in a
# user namespace, with the feature gate KubeletInUserNamespace.
set -euo pipefail
self=$(readlink -f "$0")
programs=$(dirname "$self")/../../artifacts/programs
address=10.99.0.1

# Only a process outside a user namespace can give it more than one ID.
enter_user_namespace() {
  (
    while [ "/proc/$$/ns/user" -ef /proc/self/ns/user ]; do sleep 0.05; done
    echo '0 0 65536' | tee "/proc/$$/gid_map" "/proc/$$/uid_map" >/dev/null
  ) &
  exec unshare --user sh -c 'until grep -q . /proc/self/uid_map; do sleep 0.05; done; exec "$@"' sh \
    "$(dirname "$self")/isolate.sh" "$self" --groups "$@"
}

# Moves into a new control group in each hierarchy. These groups are all that the machine sees.
enter_control_groups() {
  local controllers path root present group file
  while IFS=: read -r _ controllers path; do
    root=/sys/fs/cgroup/${controllers#name=}
    [ -e "$root/cgroup.procs" ] || root=/sys/fs/cgroup/unified
    # In version 2, a group with processes cannot pass controllers on. The new group is then beside the present one,
    # and gets a copy of its limits.
    present=$root$path
    [ -n "$controllers" ] || path=$(dirname "$path")
    group=$root$path/${ISOLATED_FOLDER##*/}
    mkdir "$group"
    for file in cpuset.{cpus,mems} {cpu,memory,pids}.max; do
      [[ ! -e $present/$file || ! -e $group/$file ]] || cat "$present/$file" >"$group/$file"
    done
    echo $$ >"$group/cgroup.procs"
    echo "$root $controllers" >>"$ISOLATED_FOLDER/hierarchies"
  done <<<"$(cat /proc/self/cgroup)"
  exec unshare --cgroup --uts --ipc "$self" --machine "$@"
}

prepare_mounts() {
  local root controllers path
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs groups /sys/fs/cgroup
  while read -r root controllers; do
    mkdir -p "$root"
    if [ -n "$controllers" ]; then
      mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "$root"
    else
      mount -t cgroup2 cgroup "$root"
      mkdir "$root/daemons"
      echo $$ >"$root/daemons/cgroup.procs"
    fi
  done <hierarchies
  # The machine has a small disk of its own, so evictions do not depend on how full the computer's disk is.
  for path in /var/{lib,log}; do mount -t tmpfs -o size=4g,mode=755 "${path##*/}" "$path"; done
  mount --make-rshared /
}

prepare_network() {
  hostname machine
  ip link add pods address 02:00:00:00:00:01 type bridge
  ip address add "$address/24" dev pods
  ip link set pods up
  ip route add 10.0.0.0/24 dev pods
  mkdir cni names
  cat >cni/pods.conf <<END
{
  "cniVersion": "0.4.0", "name": "pods", "type": "bridge", "bridge": "pods",
  "isDefaultGateway": true, "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.99.0.0/24"}
}
END
  dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --hostsdir="$PWD/names" &>dns.log &
}

start_containerd() {
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:test"
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "$programs/kubelet/usr/lib/cni", conf_dir = "$PWD/cni"}
END
  containerd --config containerd.toml &>containerd.log &
  local archive
  for archive; do
    ctr --connect-timeout 2m --namespace k8s.io images import "$archive" >&2 || { cat containerd.log >&2 && exit 1; }
  done
}

start_kubelet() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletInUserNamespace: true}
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
failSwapOn: false
makeIPTablesUtilChains: false
volumePluginDir: /var/lib/kubelet/volume-plugins
volumeStatsAggPeriod: 2s
END
  kubelet --config=kubelet.yaml --kubeconfig="$1" --node-ip="$address" &>kubelet.log &
  # The zeros keep kube-proxy from changing the kernel's connection tracking.
  kube-proxy --kubeconfig="$1" --proxy-mode=nftables --masquerade-all --feature-gates=KubeletInUserNamespace=true \
    --conntrack-max-per-core=0 --conntrack-tcp-timeout-{established,close-wait}=0 &>proxy.log &
}

run_machine() {
  local kubeconfig
  cd "$ISOLATED_FOLDER"
  PATH=$programs/kubelet/usr/bin:$programs/kubelet/usr/sbin:$programs/kubernetes/bin:$PATH
  prepare_mounts
  prepare_network
  start_containerd "$@"
  echo "$ISOLATED_FOLDER"
  read -r kubeconfig
  start_kubelet "$kubeconfig"
  cat >/dev/null
}

# The inner steps change mounts and networks, so they run only in the namespaces of isolate.sh.
if [[ ${1:-} = --* ]] && [[ $PPID != 1 || -z ${ISOLATED_FOLDER:-} ]]; then
  echo "Usage: kubelet.sh IMAGE-ARCHIVE..." >&2
  exit 2
fi
case ${1:-} in
  --groups) enter_control_groups "${@:2}" ;;
  --machine) run_machine "${@:2}" ;;
  *) enter_user_namespace "$@" ;;
esac

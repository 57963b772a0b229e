#!/bin/bash
# Builds and runs the benchmarks: ./bench.sh small-put, ./bench.sh (all rows), ./bench.sh kernels --quick, ./bench.sh policy,
# ./bench.sh tables, ./bench.sh tables queries clickhouse postgresql, ./bench.sh sites, ./bench.sh transfers,
# ./bench.sh minio --rows get-64m --nodes 1, ./bench.sh tpch --scale 1 --trino, ./bench.sh replication,
# ./bench.sh idle --nodes 4 --seconds 3600, ./bench.sh in-process, ./bench.sh aged --percent 10, ./bench.sh copy --pairs 7,
# ./bench.sh hard-disks --rows get1m,rebuild, ./bench.sh scale, ./bench.sh tables kafka,
# ./bench.sh minio --nodes 4x4, ./bench.sh minio --rows list --also seaweedfs,garage, ./bench.sh network --rows get-1m,link-puts,
# ./bench.sh growth-4k --max-keys 1000000.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"
. eng/prerequisites.sh
ensure_dotnet
area=http
launcher=()
if [ "${1:-}" = kernels ]; then
  area=kernels
  shift
  ensure_packages libisal2
elif [ "${1:-}" = tpch ] || [ "${1:-}" = minio ]; then
  area=$1
  shift
  eng/programs.sh "$area" >&2
  if [[ $* == *seaweedfs* ]]; then
    eng/programs.sh seaweedfs >&2
  fi
elif [ "${1:-}" = hard-disks ]; then
  area=hard-disks
  shift
  ensure_packages gcc libc6-dev libfuse3-dev xfsprogs
  eng/programs.sh minio >&2
elif [ "${1:-}" = network ]; then
  area=network
  shift
  ensure_packages iproute2 procps
  eng/programs.sh minio >&2
  # The benchmark changes routes, so it gets a network that is not connected to the machine's.
  launcher=(unshare --net)
elif [ "${1:-}" = scale ]; then
  area=scale
  shift
  ensure_packages iproute2
elif [ "${1:-}" = copy ]; then
  area=copy
  shift
  eng/programs.sh analysts >&2
elif [[ ${1:-} =~ ^(aged|idle|in-process|policy|tables|sites|transfers|replication)$ ]]; then
  area=$1
  shift
fi
if [ "$area" = http ] && [[ $# -eq 0 || "$*" =~ xfs|--against ]]; then
  # Without it the benchmark measures the other file systems.
  (ensure_packages xfsprogs) || true
fi
if [ "$area" = http ] && [[ $# -eq 0 || " $* " == *' counts '* ]]; then
  ensure_packages gcc libc6-dev linux-perf
fi
if [[ $area =~ ^(aged|copy|hard-disks|http|idle|minio|network|scale|tables|tpch|sites|transfers|replication)$ ]] &&
  [ -z "${CAIRN_EXECUTABLE:-}" ]; then
  # What is installed is measured: compiled ahead of time, where a development build spends its first minute compiling.
  ./build.sh folder >&2
  export CAIRN_EXECUTABLE=$PWD/artifacts/cairn/cairn
fi
if [ "$area" = copy ]; then
  exec artifacts/programs/analysts/bin/python -B tests/Cairn.SystemTests/Peers/Python/copy_speed.py "$@"
fi
dotnet build tests/Cairn.Benchmarks/Cairn.Benchmarks.csproj -c Release --nologo -v quiet >&2
exec "${launcher[@]}" artifacts/bin/Cairn.Benchmarks/release/Cairn.Benchmarks "$area" "$@"

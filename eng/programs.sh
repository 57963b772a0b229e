#!/bin/bash
# Installs the third-party programs that a test suite runs: eng/programs.sh system | interop | release | soak | tpch | minio | docker | lint
# They come from conda-forge, into artifacts/programs, and from npm; neither needs root. What conda-forge lacks comes from Debian:
# root installs it, and anybody else is told the command. A second run finds everything in place.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
clients=$PWD/tests/Cairn.SystemTests/Clients

# Creates a conda environment, unless it has exactly these packages: ensure_environment NAME PACKAGE=VERSION...
ensure_environment() {
  local folder=$PWD/artifacts/programs/$1
  shift
  # The folder is part of the stamp, because conda writes it into the programs.
  local stamp="$folder $*"
  if [ "$(cat "$folder/.installed" 2>/dev/null)" = "$stamp" ]; then
    return
  fi
  if ! command -v micromamba >/dev/null; then
    echo "micromamba is missing; see https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html" >&2
    exit 3
  fi
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "$@"
  echo "$stamp" >"$folder/.installed"
}

ensure_current_programs() {
  ensure_environment current awscli=2.36.47 boto3=1.43.107 libfaketime=0.9.8 minio-client=2025.08.13.08.35.41 nginx=1.31.1 \
    postgresql=18.6 prometheus=2.34.0 rclone=1.73.3 restic=0.18.1 s3cmd=2.4.0 valkey-server=9.1.0
}

ensure_peers() {
  ensure_environment peers python=3.13 boto3=1.43.107 garage=2.2.0 minio-client=2025.08.13.08.35.41 minio-server=2025.01.20.14.49.07 \
    nginx=1.31.1 opentofu=1.11.5 pyarrow=25.0.0 pyiceberg=0.11.1 terraform-provider-aws=6.46.0
}

ensure_analysts() {
  ensure_environment analysts python=3.13 asyncpg=0.31.0 boto3=1.43.107 pandas=2.3.3 polars=1.44.2 postgresql=16.14 psycopg=3.2.3 \
    psycopg2=2.9.9 pyarrow=25.0.0 pyiceberg=0.11.1 requests=2.34.2 sqlalchemy=2.1.4
}

# The test brings its own adapter, because dbt-postgres could not be installed from conda-forge.
ensure_dbt() {
  ensure_environment dbt python=3.10 dbt-adapters=1.22.9 dbt-core=1.11.7 psycopg2=2.9.9
}

ensure_trino() {
  ensure_environment trino trino-server=434
}

# Unpacks Debian packages: ensure_unpacked NAME PACKAGE...
# Installing a container engine would add a service, and conflict with an engine that the machine has.
ensure_unpacked() {
  local folder=$PWD/artifacts/programs/$1 package
  if [ -d "$folder" ]; then
    return
  fi
  rm -rf "$folder.new"
  mkdir "$folder.new"
  (cd "$folder.new" && apt-get download -qq "${@:2}") ||
    { echo "The packages for $1 cannot be downloaded; as root run: apt-get update" >&2 && exit 3; }
  for package in "$folder.new"/*.deb; do
    dpkg-deb --extract "$package" "$folder.new"
    rm "$package"
  done
  mv "$folder.new" "$folder"
}

ensure_docker() {
  ensure_packages curl haproxy iproute2 iptables libdevmapper1.02.1 libseccomp2 openssl
  ensure_environment compose docker-compose=5.5.1
  ensure_unpacked docker containerd docker.io runc tini
}

ensure_kubernetes() {
  ensure_environment kubernetes etcd=3.4.16 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 kubernetes-server=1.34.3
}

ensure_kubelet() {
  # The libraries are those of runc and dnsmasq.
  ensure_packages iproute2 jq libdbus-1-3 libnetfilter-conntrack3 libseccomp2 nftables
  ensure_kubernetes
  ensure_unpacked kubelet containerd containernetworking-plugins dnsmasq-base runc
}

case ${1:-} in
  system)
    ensure_packages curl haproxy kcat openssl
    ensure_environment postgres python=3.13 boto3=1.43.107 postgresql=16.14 psycopg=3.2.3
    ;;
  interop)
    # The conda-forge packages of OpenLDAP and Prometheus have neither slapd nor promtool.
    ensure_packages curl chromium default-jdk-headless haproxy iproute2 libpostgresql-jdbc-java nats-server openssl prometheus slapd
    ensure_packages ansible kcat python3-boto3
    # Installing rsyslog would start it as the machine's logger.
    ensure_unpacked rsyslog libestr0 libfastjson4 rsyslog rsyslog-kafka
    ensure_current_programs
    # The last versions that send Content-MD5 and sign the whole payload.
    ensure_environment older awscli=2.22.15 boto3=1.35.99
    ensure_peers
    ensure_trino
    ensure_environment moto python=3.13 moto=5.1.22
    ensure_environment vault vault=2.0.1
    ensure_environment hugo hugo=0.162.1
    ensure_environment psycopg python=3.13 psycopg=3.2.3 sqlalchemy=2.1.4
    ensure_analysts
    ensure_dbt
    # These drivers need older versions of Python than the other tools.
    ensure_environment adbc python=3.10 adbc-driver-postgresql=0.11.0 importlib_resources psqlodbc=17_00_0002 \
      pyarrow=24.0.0 pyodbc=5.3.0
    ensure_environment connectorx python=3.8 connectorx=0.3.3 pandas=2.0.3 pyarrow=17.0.0
    # Superset does not start with later versions of Flask-Limiter, marshmallow and setuptools.
    ensure_environment superset python=3.11 superset=4.1.2 psycopg2 'flask-limiter<3.13' 'marshmallow<4' 'setuptools<81'
    ensure_kubernetes
    ensure_npm_packages "$clients/JavaScript"
    ;;
  release)
    # The oldest release loads the system's RocksDB.
    ensure_packages adduser curl haproxy librocksdb-dev
    # The arm64 server runs under an emulator.
    ensure_packages libc6-arm64-cross libstdc++6-arm64-cross qemu-user-static
    # The Windows client runs under Wine.
    ensure_packages wine64
    ensure_docker
    ensure_kubelet
    ensure_current_programs
    ;;
  soak)
    ensure_packages curl e2fsprogs exfat-fuse exfatprogs haproxy iproute2 kcat mount nftables slapd
    ensure_current_programs
    ensure_environment rabbitmq rabbitmq-server=4.2.5
    ensure_npm_packages "$clients/JavaScript"
    # 'npm ci' refuses this lock file, because it lacks the optional packages of other platforms.
    ensure_npm_packages "$clients/ClickHouse" install
    ;;
  tpch)
    ensure_peers
    ensure_trino
    ;;
  minio)
    ensure_peers
    ;;
  seaweedfs)
    ensure_environment seaweedfs seaweedfs=4.18
    ;;
  analysts)
    ensure_analysts
    ;;
  dbt)
    ensure_dbt
    ;;
  docker)
    ensure_docker
    ;;
  lint)
    ensure_environment lint actionlint=1.7.12 ruff=0.16.9 shellcheck=0.11.0
    ;;
  *)
    echo "Usage: eng/programs.sh system | interop | release | soak | tpch | minio | seaweedfs | analysts | dbt | docker | lint" >&2
    exit 2
    ;;
esac

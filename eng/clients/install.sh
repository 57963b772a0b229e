#!/usr/bin/env bash
# Installs the foreign S3 clients that the system tests drive, in two generations each where the wire format changed.
# Idempotent: a second run finds everything in place and takes a second.
#
#   old generation  Debian's own packages:  awscli, python3-boto3, s3cmd, restic
#   new generation  Debian unstable, unpacked beside the system:  awscli, python3-botocore, rclone
#   load balancers  Debian's own packages:  haproxy, nginx; clock skew: faketime;
#                   faults of networks and drives: iproute2, curl, e2fsprogs, mount
#   our own package needs adduser; a page that uploads and reads needs chromium; alerts are checked by prometheus
#   MinIO's client  conda-forge, by micromamba:  minio-client
#   event targets   Debian's own packages:  redis-server, nats-server, postgresql;
#                   conda-forge, and only with --long, because it starts slowly:  rabbitmq-server
#   JavaScript      npm, by lock file:  @aws-sdk/client-s3 and its companions, minio; oidc-provider; icebird, iceberg-js
#   ClickHouse      npm, by lock file, and only with --long, because it takes more than 500 MB:  chdb
#
# AWSSDK.S3 for .NET comes with the restore of the test project.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)

install_debian_packages() {
  local missing=() package
  for package in awscli python3-boto3 s3cmd restic haproxy nginx faketime iproute2 curl e2fsprogs mount adduser chromium slapd \
    redis-server nats-server; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
  done
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
  [ ${#missing[@]} -eq 0 ] && [ -x /usr/bin/prometheus ] && return

  apt-get -o DPkg::Lock::Timeout=300 -q update
  # Nobody wants a balancer on port 80 of the machine, or a monitor, because a test needs its program.
  local policy=/usr/sbin/policy-rc.d
  if [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
    trap "rm -f $policy" EXIT
  fi
  export DEBIAN_FRONTEND=noninteractive
  if [ ${#missing[@]} -gt 0 ]; then
    apt-get -o DPkg::Lock::Timeout=300 -q -y install --no-install-recommends "${missing[@]}"
  fi
  apt-get -o DPkg::Lock::Timeout=300 -q -y install --no-install-recommends prometheus ||
    echo "Prometheus could not be installed: its tests are skipped" >&2
}

install_npm_packages() {
  local folder=$root/tests/Cairn.SystemTests/Clients/$1
  # npm writes this file at the end of an installation: newer than the lock file means complete and current.
  [ "$folder/node_modules/.package-lock.json" -nt "$folder/package-lock.json" ] && return
  if ! command -v npm >/dev/null; then
    echo "npm is not installed: the tests of $1 clients cannot run" >&2
    return
  fi
  npm "${2:-ci}" --prefix "$folder" --no-save --no-audit --no-fund --ignore-scripts
}

install_conda_packages() {
  local folder=$root/artifacts/clients/conda
  [ -x "$folder/bin/mc" ] && return
  if ! command -v micromamba >/dev/null; then
    echo "micromamba is not installed: the test of MinIO's client is skipped" >&2
    return
  fi
  micromamba create -y -q -p "$folder" -c conda-forge minio-client ||
    echo "MinIO's client could not be installed: its test is skipped" >&2
}

if [ "${1:-}" = --long ]; then
  # 'npm ci' refuses this lock file, because it lacks the optional packages of other platforms.
  install_npm_packages ClickHouse install
  [ -e "$root/artifacts/clients/rabbitmq/bin/rabbitmq-server" ] ||
    micromamba create -y -q -p "$root/artifacts/clients/rabbitmq" -c conda-forge rabbitmq-server ||
    echo "RabbitMQ could not be installed: its test is skipped" >&2
fi
if [ "$(id -u)" -ne 0 ]; then
  echo "Only root can install clients; tests of those that are missing are skipped" >&2
  install_npm_packages JavaScript
  install_conda_packages
  exit
fi
install_debian_packages
"$here/unpack-unstable.sh" "$root/artifacts/clients/unstable" awscli python3-boto3 rclone
install_npm_packages JavaScript
install_conda_packages

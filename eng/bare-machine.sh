#!/bin/bash
# Follows the README as an ordinary user, in a new Debian root that has only what the README names:
#   eng/bare-machine.sh [ARGUMENT-OF-TEST.SH...]
# It runs ./run.sh, the commands of the first session that need no other client, and ./test.sh. It needs root.
# The .NET SDK, Node.js, name resolution and trusted certificates come from this machine. Logs go to artifacts/bare-machine.
# DEBIAN_RELEASE and DEBIAN_MIRROR choose another Debian than the one of this machine.
# A run without arguments is kept for eng/record.sh.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh

# This function runs inside the new root, as the user.
# shellcheck disable=SC2329 # The shell in the new root calls it.
follow_readme() {
  set -euo pipefail
  cd ~/cairn
  mkdir ~/Pictures
  cp docs/console.png ~/Pictures/
  ./run.sh >~/node.log 2>&1 &
  local node=$!
  until grep -q '^Ready' ~/node.log; do
    if ! kill -0 "$node" 2>/dev/null || [ "$SECONDS" -gt 1800 ]; then
      cat ~/node.log
      echo './run.sh did not start a node.' >&2
      return 1
    fi
    sleep 1
  done
  echo "./run.sh started a node after $SECONDS s."
  sed -n '/^## First session/,/^## /p' README.md |
    awk -v RS='```' '/^sh\n/ && /\n[.]\/cairn / { print substr($0, 4) }' | grep . >~/session.sh
  bash -e ~/session.sh
  kill "$node"
  wait "$node"
  ./test.sh "$@"
}

if [ "$(id -u)" -ne 0 ]; then
  echo 'bare-machine.sh: creating a Debian root needs root.' >&2
  exit 3
fi
ensure_dotnet
if ldd "$(node -p process.execPath)" | grep libnode >/dev/null; then
  echo "bare-machine.sh: this Node.js cannot be copied. Put a build from https://nodejs.org/en/download on the path." >&2
  exit 3
fi
ensure_packages debootstrap git
. eng/testing/journal.sh
if [ $# -eq 0 ]; then
  find_page_readers
  open_journal eng/bare-machine
fi
umask 022
root=$(mktemp -d /var/tmp/cairn-bare.XXXXXX)
trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"

release=${DEBIAN_RELEASE:-$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)}
echo "Installing Debian $release"
debootstrap --variant=minbase "$release" "$root" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} | tail -n 1
cp --dereference /etc/hosts /etc/resolv.conf "$root/etc/"
# Microsoft's instructions for the SDK list these packages. The numbers in two of their names depend on the release.
DEBIAN_FRONTEND=noninteractive LC_ALL=C chroot "$root" sh -c "apt-get update -qq &&
  apt-get install -y -qq --no-install-recommends ca-certificates '^libicu[0-9]+$' '^libssl3(t64)?$' tzdata" >/dev/null
cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"

cp -a "$(dirname "$(readlink -f "$(command -v dotnet)")")" "$root/opt/dotnet"
cp -rL "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$root/opt/npm"
cp "$(node -p process.execPath)" "$root/usr/local/bin/node"
ln -s /opt/dotnet/dotnet "$root/usr/local/bin/dotnet"
ln -s /opt/npm/bin/npm-cli.js "$root/usr/local/bin/npm"

chroot "$root" useradd --create-home --uid 1000 user
copy_checkout "$root/home/user/cairn"
chown -R 1000:1000 "$root/home/user"

# The mounts and all processes end with the namespaces.
status=0
# shellcheck disable=SC2016 # The inner shell expands these.
unshare --mount --pid --kill-child sh -ec '
  mount --bind "$1" "$1"
  mount -t proc proc "$1/proc"
  mount --rbind /sys "$1/sys"
  mount --rbind /dev "$1/dev"
  exec chroot --userspec=1000:1000 "$@"' sh "$root" \
  env -i HOME=/home/user LANG=C.UTF-8 PATH=/usr/local/bin:/usr/bin:/bin \
  NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt NUGET_CERT_REVOCATION_MODE="${NUGET_CERT_REVOCATION_MODE:-online}" \
  bash -c "$(declare -f follow_readme); follow_readme \"\$@\"" bash "$@" || status=$?

logs=$root/home/user/cairn/artifacts/test-results
if [ -d "$logs" ]; then
  mkdir -p artifacts
  cp -rT "$logs" artifacts/bare-machine
fi
if [ $# -eq 0 ]; then
  if [ "$status" -eq 0 ]; then
    printf '%s\n' "passed README 1 $SECONDS" "complete $SECONDS" >>"$journal"
  else
    echo "failed README 1 $SECONDS" >>"$journal"
  fi
  close_journal
fi
exit "$status"

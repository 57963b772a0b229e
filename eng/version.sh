#!/bin/bash
# Sets Cairn's version in every file that names it: eng/version.sh VERSION
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
if [ $# -ne 1 ] || ! [[ $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9a-z.]+)?$ ]]; then
  echo 'Usage: eng/version.sh VERSION, such as 1.2.0 or 1.3.0-dev' >&2
  exit 2
fi
new=$1
old=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props | sed 's/\./[.]/g')

# Sets the version wherever it follows a prefix: replace PREFIX PATH...
replace() {
  git ls-files -z -- "${@:2}" | xargs -0 grep -lZE -- "$1$old" | xargs -0 sed -i -E "s#($1)$old(-minio|[^-0-9a-z]|\$)#\\1$new\\2#g"
}

replace '<Version>' Directory.Build.props
replace '<CairnVersion>' samples/Directory.Build.props
replace '[vV]ersion: ' 'deploy/helm/*/Chart.yaml'
replace 'cairn:' deploy docs README.md
replace 'cairn_haproxy_' deploy/swarm
replace '"Cairn[.A-Za-z0-9]*": "\[' '*packages.lock.json'
# The API reports the version without its suffix.
sed -i -E "0,/\"version\": \"[0-9.]+\"/s//\"version\": \"${new%%-*}\"/" docs/reference/tables-api.openapi.json
git diff --stat

#!/bin/bash
# Writes the Kubernetes objects of the chart to standard output, for people without Helm.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
echo '# A store of four nodes. Made from deploy/helm/cairn by eng/packaging/manifests.sh. See docs/deploy/kubernetes.md.'
# Without blank lines, and without the names of the chart's files.
# The admission policy is left out, so that permissions in one namespace are enough to apply the result.
helm template cairn deploy/helm/cairn --set shrinkPolicy=false | grep -vE '^(# Source:.*)?$'

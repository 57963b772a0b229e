#!/bin/bash
# Tests the console's page: eng/console.sh [check | journeys | install | notices] [JUNIT-REPORT]
#   check      generates the API types, checks all types, runs the unit tests, and compares a new build with wwwroot (the default)
#   journeys   runs the page in Chromium against real nodes; needs the built server
#   install    only downloads the packages
#   notices    writes the licenses of the page's packages to eng/notices/console.txt
# Needs npm and Node.js 26.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
. eng/prerequisites.sh
cd src/Cairn.Console/app

report=()
if [ -n "${2:-}" ]; then
  report=(--reporter=default --reporter=junit "--outputFile.junit=$2")
fi

ensure_npm_packages "$PWD"
case ${1:-check} in
  check) ;;
  install) exit ;;
  notices) exec node ../../../eng/notices/console.mjs ;;
  journeys) exec npm run --silent journeys -- "${report[@]}" ;;
  *)
    echo "console.sh: $1 is not an argument; there are check, journeys, install and notices" >&2
    exit 2
    ;;
esac

npm run --silent types
npm test --silent -- "${report[@]}"
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
npm run --silent build -- --outDir "$built" --logLevel error

# Compressed files are compared by what they hold: releases of Node.js may compress differently.
difference=$(diff -rq --exclude='*.br' "$built" ../wwwroot || true)
for file in "$built"/*.br "$built"/assets/*.br; do
  name=${file#"$built"/}
  node -e 'const z = require("zlib"), f = require("fs"), [a, b] = process.argv.slice(1).map(p => z.brotliDecompressSync(f.readFileSync(p)));
    process.exit(a.equals(b) ? 0 : 1)' "$file" "../wwwroot/$name" 2>/dev/null || difference+=$'\n'"$name differs"
done
if [ -n "$difference" ]; then
  printf '%s\n' "$difference" >&2
  echo 'The committed page is not what its sources give: run "npm run build" in src/Cairn.Console/app, and commit wwwroot' >&2
  exit 1
fi

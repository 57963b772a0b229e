name: scheduled

on:
  schedule:
    - cron: '17 2 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    strategy:
      fail-fast: false
      matrix:
        suite: [sim, interop, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # The scripts install Debian's packages. Tests mount drives and create networks, which needs privileges.
    container:
      image: node:24-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          # The suite "release" builds old commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: ./test.sh ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.suite }}
          path: |
            artifacts/test-results
            artifacts/system-tests

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: node:24-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: eng/audit.sh

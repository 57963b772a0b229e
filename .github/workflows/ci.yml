name: ci

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        job: [lint, gate, slow, system]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The scripts install Debian's packages. Tests mount drives and create networks, which needs privileges.
    # They also keep drives in /dev/shm, for which Docker's default of 64 MB is too small.
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size=8g
    steps:
      - uses: actions/checkout@v6
        with:
          # The suite "system" builds the previous release.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run ${{ matrix.job }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.job }}
          path: |
            artifacts/test-results
            artifacts/system-tests

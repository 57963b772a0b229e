name: ci

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The scripts install Debian's packages. Tests mount drives and create networks, which needs privileges.
    container:
      image: node:24-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            artifacts/test-results
            artifacts/system-tests

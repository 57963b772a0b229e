name: scheduled

on:
  schedule:
    # All long suites run on Mondays. On the other nights, only the simulator tries new seeds.
    - cron: '17 2 * * 1'
    - cron: '17 2 * * 0,2-6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash
        env:
          SUITES: ${{ github.event.schedule == '17 2 * * 0,2-6' && 'sim' || 'sim interop release soak' }}
        run: |
          parts=$(xargs ./test.sh --list <<<"$SUITES" | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  part:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    # The scripts install Debian's packages. Tests mount drives and create networks, which needs privileges.
    # They also keep drives in /dev/shm, for which Docker's default of 64 MB is too small.
    # Their Docker engines keep images in /tmp, which therefore must not be an overlay itself.
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size=8g --volume /tmp
    steps:
      - uses: actions/checkout@v6
        with:
          # The suite "release" builds old commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: ./test.sh ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            artifacts/test-results
            artifacts/system-tests

  bare-machine:
    if: github.event.schedule != '17 2 * * 0,2-6'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:26-bookworm
      options: --init --privileged --shm-size=8g
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: eng/bare-machine.sh

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: eng/audit.sh

name: scheduled

on:
  schedule:
    # All long suites run on Mondays. On the other nights, only the simulator tries new seeds.
    - cron: '17 2 * * 1'
    - cron: '17 2 * * 0,2-6'
  workflow_dispatch:
  workflow_call:
    inputs:
      candidate:
        description: Run every suite with the candidate's own seeds, and test the images in the artifact packages-x64.
        type: boolean
        required: true

permissions:
  contents: read

jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
      seed: ${{ steps.seed.outputs.seed }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        shell: bash
        env:
          SUITES: ${{ inputs.candidate && 'all' || github.event.schedule == '17 2 * * 0,2-6' && 'sim' || 'sim interop release soak' }}
        run: |
          parts=$(xargs ./test.sh --list <<<"$SUITES" | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"
      # Without a seed, test.sh derives one from the sources, which would be the same on every night without a commit.
      - id: seed
        if: ${{ !inputs.candidate }}
        shell: bash
        run: echo "seed=$((RANDOM << 15 | RANDOM))" >>"$GITHUB_OUTPUT"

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
      - if: inputs.candidate && startsWith(matrix.part, 'release/')
        uses: actions/download-artifact@v7
        with:
          name: packages-x64
          path: artifacts/candidate
      - run: ./test.sh ${{ matrix.part }}
        env:
          CAIRN_SIM_SEED: ${{ needs.plan.outputs.seed }}
          CAIRN_TEST_PACKAGES: ${{ inputs.candidate && 'artifacts/candidate' || '' }}
      - if: inputs.candidate
        uses: actions/upload-artifact@v6
        with:
          name: journal-${{ strategy.job-index }}
          path: artifacts/test-journals
          if-no-files-found: error
          overwrite: true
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
      - if: inputs.candidate
        uses: actions/upload-artifact@v6
        with:
          name: journal-bare-machine
          path: artifacts/test-journals
          if-no-files-found: error
          overwrite: true

  mutations:
    if: github.event.schedule != '17 2 * * 0,2-6'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: eng/mutations.sh
      - if: inputs.candidate
        uses: actions/upload-artifact@v6
        with:
          name: journal-mutations
          path: artifacts/test-journals
          if-no-files-found: error
          overwrite: true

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

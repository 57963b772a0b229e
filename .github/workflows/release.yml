name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      matrix:
        # An image takes its system libraries from the machine that builds it, so each processor has its own runner.
        include:
          - name: x64
            runner: ubuntu-24.04
            command: ./build.sh --image && dotnet pack src/Cairn.Server -p:RunAnalyzers=false
          - name: arm64
            runner: ubuntu-24.04-arm
            command: ./build.sh --arch arm64 --image
          - name: clients
            runner: ubuntu-24.04
            command: ./build.sh clients
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          if ! grep -qF "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props; then
            echo "The tag $GITHUB_REF_NAME is not the version in Directory.Build.props; see docs/internals/releasing.md" >&2
            exit 1
          fi
      - uses: ./.github/actions/setup
      # Mirrors keep the sources only of current packages.
      - run: apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y -qq
      - run: ${{ matrix.command }}
      - name: Collect the sources of the images' system packages
        if: matrix.name != 'clients'
        working-directory: artifacts/packages
        run: ../../eng/packaging/image-sources.sh ./*-minio-*.oci.tar "cairn-${GITHUB_REF_NAME#v}-image-sources-${{ matrix.name }}.tar"
      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ matrix.name }}
          path: artifacts/packages
          if-no-files-found: error

  ci:
    uses: ./.github/workflows/ci.yml

  suites:
    needs: build
    uses: ./.github/workflows/scheduled.yml
    with:
      candidate: true

  packages:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: x64
            runner: ubuntu-24.04
          - name: arm64
            runner: ubuntu-24.04-arm
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      # The tool package is built with those for x64, and serves both processors.
      - uses: actions/download-artifact@v7
        with:
          pattern: packages-*64
          path: artifacts/packages
          merge-multiple: true
      - run: eng/try-packages.sh artifacts/packages ${{ matrix.name }}

  clients:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - runner: windows-2025
            unpack: 7z x cairn-*-win-x64.zip
          - runner: macos-15
            unpack: tar -xzf cairn-*-osx-arm64.tar.gz
          - runner: macos-15-intel
            unpack: tar -xzf cairn-*-osx-x64.tar.gz
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages-clients
      - run: ${{ matrix.unpack }}
      - run: cairn/cairn --version | grep -F "${GITHUB_REF_NAME#v}"

  draft:
    needs: [ci, suites, packages, clients]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          pattern: packages-*
          path: artifacts/packages
          merge-multiple: true
      - uses: actions/download-artifact@v7
        with:
          pattern: journal-*
          path: artifacts/test-journals
          merge-multiple: true
      - name: Write the record
        env:
          OPTION: ${{ vars.ACCEPT_UNSUPPORTED == 'true' && '--accept-unsupported' || '' }}
        run: eng/record.sh ${OPTION:+"$OPTION"} >"artifacts/packages/cairn-${GITHUB_REF_NAME#v}-qualification.txt"
      - name: Create a draft release
        working-directory: artifacts/packages
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # GitHub renames a file that has a tilde, as the Debian package of a prerelease does.
          for file in *; do
            [[ $file != *~* ]] || mv "$file" "${file//\~/-}"
          done
          sums=$(sha256sum -- *)
          echo "$sums" >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag --title "Cairn ${GITHUB_REF_NAME#v}" --notes 'See CHANGELOG.md.'

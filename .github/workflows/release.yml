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
          name: ${{ matrix.name }}
          path: artifacts/packages
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          path: artifacts/packages
          merge-multiple: true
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
      - name: Push the images
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          . eng/owner.env
          if [ -z "$CAIRN_IMAGE_REPOSITORY" ]; then
            echo 'eng/owner.env names no image repository, so the images are only attached to the release.'
            exit
          fi
          registry=${CAIRN_IMAGE_REPOSITORY%%/*}
          if [ "$registry" = ghcr.io ]; then
            REGISTRY_USER=$GITHUB_ACTOR
            REGISTRY_PASSWORD=$GH_TOKEN
          fi
          docker login "$registry" --username "${REGISTRY_USER:?set this repository secret}" --password-stdin <<<"$REGISTRY_PASSWORD"
          for tag in "${GITHUB_REF_NAME#v}"{,-minio}; do
            image=$CAIRN_IMAGE_REPOSITORY:$tag
            for processor in x64 arm64; do
              skopeo copy "oci-archive:artifacts/packages/cairn-$tag-linux-$processor.oci.tar" "docker://$image-$processor"
            done
            docker buildx imagetools create --tag "$image" "$image-x64" "$image-arm64"
          done

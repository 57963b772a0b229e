name: images

on:
  release:
    types: [published]

permissions:
  contents: read
  packages: write

defaults:
  run:
    shell: bash

jobs:
  push:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Download the images that were tested
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          record=cairn-${GITHUB_REF_NAME#v}-qualification.txt
          gh release download "$GITHUB_REF_NAME" --dir artifacts/packages --pattern '*.oci.tar' --pattern SHA256SUMS --pattern "$record"
          cd artifacts/packages
          sha256sum -- *.oci.tar "$record" >downloaded
          if grep -vxFf SHA256SUMS downloaded || ! grep -qx "Commit: *$(git rev-parse HEAD)" "$record"; then
            echo 'The files of this release are not those that were qualified for its tag.' >&2
            exit 1
          fi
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

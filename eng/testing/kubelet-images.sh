#!/bin/bash
# Writes an archive with the images that the tests under a kubelet need, because they can reach no registry.
# Usage: kubelet-images.sh CAIRN-ARCHIVE OLDER-BUILD-FOLDER OUTPUT
#
#   cairn:current   the image in the archive
#   cairn:previous  the same image, with the older build, which has its own runtime
#   pause:test      the process that holds the namespaces of a pod
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
mkdir -p "$work"/{image,pause/usr/bin,previous/{opt,usr/bin}}
tar -C "$work/image" -xf "$1" blobs manifest.json
cp -r "$2" "$work/previous/opt/cairn"
ln -s /opt/cairn/cairn "$work/previous/usr/bin/cairn"
cp /usr/bin/sleep "$work/pause/usr/bin/"
output=$(readlink -m "$3")
cd "$work/image"

# Prints the manifest of an image with one more layer: derive FOLDER TAG CONFIGURATION
derive() {
  tar -C "../$1" --mode=go+rX -cf "$1.tar" .
  jq --arg layer "sha256:$(sha256sum "$1.tar" | cut -d' ' -f1)" --argjson changes "$3" \
    '.rootfs.diff_ids += [$layer] | .config += $changes | del(.history)' \
    "$(jq -r '.[0].Config' manifest.json)" >"$1.json"
  jq --arg name "$1" --arg tag "$2" \
    '{Config: "\($name).json", RepoTags: [$tag], Layers: (.[0].Layers + ["\($name).tar"])}' manifest.json
}
{
  jq '.[0] | .RepoTags = ["cairn:current"]' manifest.json
  derive previous cairn:previous '{}'
  derive pause pause:test '{"Entrypoint": ["/usr/bin/sleep"], "Cmd": ["infinity"]}'
} >../manifests
jq --slurp . ../manifests >manifest.json
tar -cf "$output" -- *

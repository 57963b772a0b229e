#!/bin/bash
# Packs the last Release build, and runs the sample and this folder's tests with it: run.sh EMPTY_FOLDER CAIRN_EXECUTABLE
set -euo pipefail
work=$1 cairn=$2
here=$(dirname "$(readlink -f "$0")")
cd "$here/../../../.."

# No cache has this version, and the packages are unpacked only into the given folder.
version=0.0.0-consumer
for project in Cairn.Testing.Core Cairn.Aspire.Hosting; do
  dotnet pack "src/$project" -c Release --no-build --nologo -v quiet -p:PackageVersion=$version -o "$work/artifacts/packages"
done
tar -c --exclude=bin --exclude=obj samples .editorconfig | tar -x -C "$work"
cp -r "$here" "$work/samples/"
mv "$work"/samples/AspireConsumer/AspireConsumer.csproj{.xml,}

# The tests get no container engine, and none of the user's secrets or AWS profiles.
dotnet_root=$(dirname "$(readlink -f "$(command -v dotnet)")")
mkdir -p "$work/home" "$work/bin"
ln -sf "$cairn" "$work/bin/cairn"
variables=(
  PATH="$dotnet_root:$work/bin" DOTNET_ROOT="$dotnet_root" HOME="$work/home"
  NUGET_PACKAGES="${NUGET_PACKAGES:-$HOME/.nuget/packages}"
  ASPIRE_VERSION_CHECK_DISABLED=true ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true AWS_EC2_METADATA_DISABLED=true
  DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true DOTNET_GENERATE_ASPNET_CERTIFICATE=false
  APPROVED_API="$PWD/src/Cairn.Aspire.Hosting/PublicApi.txt" CAIRN_UPDATE_DOCS="${CAIRN_UPDATE_DOCS:-}"
)
cd "$work/samples"
# The AppHosts build the service again without a network, so its packages must be in the cache.
dotnet build Photos.Web --nologo -v quiet
for project in AspireConsumer Photos.Tests; do
  # The build fetches the Aspire CLI with dnx, which is beside dotnet.
  PATH="$dotnet_root:$PATH" ASPIRE_HOME="$work/aspire" ASPIRE_CLI_TELEMETRY_OPTOUT=true \
    dotnet build $project --nologo -v quiet --packages "$work/packages" -p:CairnVersion=$version \
    -p:RestoreFallbackFolders="${NUGET_PACKAGES:-$HOME/.nuget/packages}"
  env -i "${variables[@]}" $project/bin/Debug/net11.0/$project -noColor -xml "$work/$project.xml"
done

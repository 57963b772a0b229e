using System.IO.Compression;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

/// <summary>Packs the test libraries of the last Release build, and builds users' projects with them.</summary>
public sealed class TestingFeed : IAsyncLifetime
{
    /// <summary>Tests that pack these projects share their intermediate files, so they run one at a time.</summary>
    public const string Collection = "library packages";

    /// <summary>No cache has this version, and the packages are unpacked only into the scratch folder.</summary>
    public const string Version = "0.0.0-consumer";

    private readonly ScratchFolder _scratch = new();

    public async ValueTask InitializeAsync() => await BuiltPackages.CallAsync(
        """
        for project in Cairn.Testing.Core Cairn.Testing; do
          dotnet pack "src/$project" -c Release --no-build --nologo -v quiet -p:PackageVersion="$2" -o "$1/feed"
        done
        """,
        _scratch.Location,
        Version);

    public ZipArchive Open(string package) => ZipFile.OpenRead(_scratch.Combine("feed", $"{package}.{Version}.nupkg"));

    /// <summary>Runs a script in a copy of a folder outside the repository, with the function "build".</summary>
    public Task RunAsync(string consumer, string script) => BuiltPackages.CallAsync(
        """
        work=$1 version=$2
        cd "$(mktemp -d -p "$work")"
        cp -r "$3" consumer
        cd consumer
        while read -r project; do mv "$project" "${project%.xml}"; done < <(find . -name '*.csproj.xml')
        export AWS_EC2_METADATA_DISABLED=true
        build() {
          dotnet build --nologo -v quiet -o out --packages "$work/packages" -p:CairnVersion="$version" \
            -p:RestoreAdditionalProjectSources="$work/feed" \
            -p:RestoreFallbackFolders="${NUGET_PACKAGES:-$HOME/.nuget/packages}" "$@"
        }

        """ + script,
        _scratch.Location,
        Version,
        RepositoryFolder.Source("Installation", consumer));

    public ValueTask DisposeAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }
}

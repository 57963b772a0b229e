using System.IO.Compression;
using System.Xml.Linq;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

[Trait("suite", "release")]
public sealed class TestingPackageTests
{
    [Fact]
    public async Task A_new_xUnit_project_passes_with_the_packed_package_in_other_cultures_and_writes_no_file()
    {
        // No cache has this version, and the package is unpacked only into the scratch folder.
        const string Version = "0.0.0-consumer";
        using ScratchFolder scratch = new();
        string folder = scratch.Combine("consumer");
        await BuiltPackages.CallAsync(
            """
            cp -r tests/Cairn.SystemTests/Installation/Consumer "$1"
            dotnet pack src/Cairn.Testing -c Release --no-build --nologo -v quiet -p:PackageVersion="$2" -o "$1/feed"
            cd "$1"
            mv Consumer.csproj.xml Consumer.csproj
            dotnet build --nologo -v quiet -o out --packages ../packages -p:CairnVersion="$2" -p:RestoreAdditionalProjectSources="$1/feed" \
              -p:RestoreFallbackFolders="${NUGET_PACKAGES:-$HOME/.nuget/packages}"
            mkdir home
            find . >../before
            export HOME=$1/home TMPDIR=$1/home
            LC_ALL=tr_TR TZ=America/St_Johns out/Consumer
            LC_ALL=th_TH TZ=Pacific/Kiritimati AWS_USE_DUALSTACK_ENDPOINT=true AWS_USE_FIPS_ENDPOINT=true out/Consumer
            find . | diff ../before -
            """,
            folder,
            Version);

        using ZipArchive package = ZipFile.OpenRead($"{folder}/feed/Cairn.Testing.{Version}.nupkg");
        using Stream manifest = package.GetEntry("Cairn.Testing.nuspec")!.Open();
        Assert.Equal(
            [
                "AWSSDK.Core", "AWSSDK.S3", "Konscious.Security.Cryptography.Argon2", "Microsoft.IdentityModel.JsonWebTokens",
                "Microsoft.IdentityModel.Protocols.OpenIdConnect", "System.IO.Hashing", "YamlDotNet",
            ],
            XDocument.Load(manifest).Descendants().Attributes("id").Select(id => id.Value).Order(StringComparer.Ordinal));
        Assert.Equal(
            ["Cairn.Testing.dll", "Cairn.Testing.xml"],
            package.Entries.Where(entry => entry.FullName.StartsWith("ref/", StringComparison.Ordinal)).Select(entry => entry.Name));
        Assert.Empty(Directory.GetFiles($"{folder}/out", "*.so", SearchOption.AllDirectories));
    }
}

using System.IO.Compression;
using System.Xml.Linq;

namespace Cairn.SystemTests.Installation;

[Collection(TestingFeed.Collection)]
[Trait("suite", "release")]
public sealed class TestingPackageTests(TestingFeed feed) : IClassFixture<TestingFeed>
{
    [Fact]
    public Task A_new_xUnit_project_passes_in_other_cultures_and_writes_no_file() => feed.RunAsync(
        "Consumer",
        """
        build
        test -z "$(find out -name '*.so')"
        mkdir home
        find . >../before
        export HOME=$PWD/home TMPDIR=$PWD/home
        LC_ALL=tr_TR TZ=America/St_Johns out/Consumer
        LC_ALL=th_TH TZ=Pacific/Kiritimati AWS_USE_DUALSTACK_ENDPOINT=true AWS_USE_FIPS_ENDPOINT=true out/Consumer
        find . | diff ../before -
        """);

    [Theory]
    [InlineData("AWSSDK.S3", "3.7.511.8")]
    [InlineData("AWSSDK.S3", "4.0.23.3")]
    [InlineData("Minio", "7.0.0")]
    public Task A_project_passes_with_its_own_client_and_libraries(string client, string version) => feed.RunAsync(
        "CoreConsumer",
        $"""
        build -p:Client={client} -p:ClientVersion={version}
        grep -qF '"{client}/{version}"' out/CoreConsumer.deps.json
        out/CoreConsumer -noColor -parallelMode none | tee log
        grep -q 'Total: 7,' log
        """);

    [Fact]
    public Task A_server_from_a_library_that_uses_the_core_package_creates_clients_of_a_newer_SDK() =>
        feed.RunAsync("MixedConsumer", "build Tests -warnaserror -p:SdkVersion=4.1.2; out/Tests");

    [Fact]
    public Task The_build_warns_if_the_package_replaces_version_3_of_the_SDK() => feed.RunAsync(
        "MixedConsumer", "build Tests -p:SdkVersion=3.7.511.8 | tee log; grep -q 'warning CAIRN001' log");

    [Fact]
    public void The_core_package_has_no_dependency_and_exposes_one_assembly()
    {
        Assert.Empty(ReadDependencies("Cairn.Testing.Core"));
        Assert.Equal(
            ["AWSSDK.S3 4.0.23.3", $"Cairn.Testing.Core [{TestingFeed.Version}]"], ReadDependencies("Cairn.Testing"));

        using ZipArchive package = feed.Open("Cairn.Testing.Core");
        ILookup<string, string> files = package.Entries.ToLookup(file => file.FullName[..4], file => file.Name);
        Assert.Equal(["Cairn.Testing.dll", "Cairn.Testing.xml"], files["ref/"]);
        Assert.All(files["lib/"], name => Assert.StartsWith("Cairn.", name, StringComparison.Ordinal));
        using StreamReader notices = new(package.GetEntry("THIRD-PARTY-NOTICES.txt")!.Open());
        Assert.Contains("YamlDotNet", notices.ReadToEnd(), StringComparison.Ordinal);
    }

    private string[] ReadDependencies(string id)
    {
        using ZipArchive package = feed.Open(id);
        using Stream manifest = package.GetEntry($"{id}.nuspec")!.Open();
        return
        [
            .. XDocument.Load(manifest).Descendants().Attributes("id")
                .Select(name => $"{name.Value} {name.Parent!.Attribute("version")!.Value}")
                .Order(StringComparer.Ordinal),
        ];
    }
}

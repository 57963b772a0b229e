using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

/// <summary>The shipped folders hold everything that their code refers to.</summary>
/// <remarks>Not checked: assemblies whose names are computed at run time, and whether the clients run on their systems.</remarks>
[Trait("suite", "release")]
[Collection(PackagesGroup.Name)]
public sealed class FolderContentTests(BuiltPackages built)
{
    [Fact]
    public void The_installed_folder_has_every_type_that_its_assemblies_use() => AssertComplete(built.Folder);

    /// <summary>The framework loads these by name, so no type reference leads to them.</summary>
    [Theory]
    [InlineData("System.Diagnostics.StackTrace.dll")]
    [InlineData("System.Runtime.Serialization.Formatters.dll")]
    public void The_installed_folder_has_what_reflection_loads(string file) =>
        Assert.True(File.Exists(Path.Combine(built.Folder, file)));

    [Fact]
    public async Task The_operator_loads_its_Kubernetes_client()
    {
        using ScratchFolder home = new();
        File.WriteAllText(home.Combine("kubeconfig"), "apiVersion: v1\nkind: Config\ncurrent-context: absent\ncontexts: []\n");
        ForeignProgram cairn = new(Path.Combine(built.Folder, "cairn"), home.Location, new Dictionary<string, string>());
        ProgramResult refused = await cairn.RunAsync(["operator", "--kubeconfig", "kubeconfig"]);

        // Only the Kubernetes client reads the file.
        Assert.Contains("absent", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_archives_are_complete_and_lack_the_native_libraries_of_the_server()
    {
        await BuiltPackages.CallAsync("\"$1/build.sh\" clients", built.Clone);
        foreach ((string ending, string executable, string runtime) in new[]
        {
            ("win-x64.zip", "cairn.exe", "coreclr.dll"),
            ("osx-arm64.tar.gz", "cairn", "libcoreclr.dylib"),
            ("osx-x64.tar.gz", "cairn", "libcoreclr.dylib"),
        })
        {
            using ScratchFolder scratch = new();
            string archive = built.FindPackage($"cairn-*-{ending}");
            if (ending.EndsWith(".zip", StringComparison.Ordinal))
            {
                System.IO.Compression.ZipFile.ExtractToDirectory(archive, scratch.Location);
            }
            else
            {
                await BuiltPackages.CallAsync("tar -xzf \"$1\" -C \"$2\"", archive, scratch.Location);
            }

            HashSet<string> files = [.. new DirectoryInfo(scratch.Combine("cairn")).GetFiles().Select(file => file.Name)];
            Assert.Superset(new HashSet<string>([executable, runtime, "LICENSE", .. BuiltPackages.Notices]), files);
            Assert.All(files, file => Assert.DoesNotMatch("rocksdb|duckdb|rdkafka|r2r", file));
            AssertComplete(scratch.Combine("cairn"));
        }
    }

    private static void AssertComplete(string folder)
    {
        AssemblyFolder assemblies = new(folder);
        Assert.True(assemblies.UseCount > 10_000, $"Only {assemblies.UseCount} uses of types were read.");
        Assert.Empty(assemblies.FindMissingTypes());
    }
}

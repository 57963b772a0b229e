using System.Collections;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

/// <summary>Everything that can be installed, built once from a copy of the sources, as in a fresh clone.</summary>
/// <remarks>
/// Purpose: neither what was built before nor what git ignores may be needed. The tool package alone is made of the build
/// under test, which saves compiling a second time.
/// </remarks>
public sealed class BuiltPackages : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    private readonly ScratchFolder _scratch = new();

    /// <summary>The files that describe the third-party code of a package.</summary>
    public static IReadOnlyList<string> Notices { get; } = ["THIRD-PARTY-NOTICES.txt", "sbom.cdx.json"];

    /// <summary>Where install.sh has put the program.</summary>
    public string Prefix => _scratch.Combine("prefix");

    public string Clone => _scratch.Combine("clone");

    public string Folder => Path.Combine(Clone, "artifacts", "cairn");

    public string Tarball => FindPackage("cairn-*-linux-*.tar.gz");

    public string DebianPackage => FindPackage("cairn_*.deb");

    /// <summary>The archive of the strict image.</summary>
    public string Image => Tarball.Replace(".tar.gz", ".oci.tar", StringComparison.Ordinal);

    /// <summary>The tool package.</summary>
    public string Tool => Single(_scratch.Combine("tools"), "cairn.*.nupkg");

    public string FindPackage(string pattern) => Single(Path.Combine(Clone, "artifacts", "packages"), pattern);

    public async ValueTask InitializeAsync()
    {
        _scratch.CreateFolder("clone");
        await CallAsync(
            "git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -T - -c | tar -x -C \"$1\"", Clone);
        await CallAsync("\"$1/install.sh\" --prefix \"$2\" && \"$1/build.sh\" --image", Clone, Prefix);
        await CallAsync("dotnet pack src/Cairn.Server -c Release --no-build --nologo -v quiet -o \"$1\"", _scratch.Combine("tools"));
    }

    public ValueTask DisposeAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string Single(string folder, string pattern) =>
        Assert.Single(Directory.Exists(folder) ? Directory.GetFiles(folder, pattern) : []);

    // Packages of NuGet that are there already are used again: the environment is that of whoever runs the tests.
    internal static async Task CallAsync(string script, params string[] arguments)
    {
        Dictionary<string, string> environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value ?? "");
        // Only root has the folders of system programs, as that of ldconfig, on the path.
        environment["PATH"] = string.Join(
            ':', environment["PATH"].Split(':').Where(folder => !folder.EndsWith("/sbin", StringComparison.Ordinal)));
        var shell = new ForeignProgram("/bin/bash", RepositoryFolder.Root, environment);
        (await shell.RunAsync(["-euo", "pipefail", "-c", script, "bash", .. arguments], Limit)).EnsureSuccess();
    }
}

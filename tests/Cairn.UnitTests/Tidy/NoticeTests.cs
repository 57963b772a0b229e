using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>Runs eng/packaging/notices.sh, and compares the notices and the SBOM with the lock files.</summary>
/// <remarks>
/// The server's build output stands in for a package. These tests cannot tell whether eng/notices/components.txt names everything
/// that a native library contains; the script only demands a new look at that file when the library's version changes.
/// </remarks>
public sealed class NoticeTests : IDisposable
{
    private const string Runtime = "Microsoft.NETCore.App.Runtime.linux-arm64";

    private static readonly string ServerFolder = Path.Combine(
        Repository.Root, "artifacts/bin/Cairn.Server", new DirectoryInfo(AppContext.BaseDirectory).Name);

    private readonly string _scratch = Directory.CreateTempSubdirectory("cairn-notices-").FullName;

    public NoticeTests() => Directory.CreateDirectory(Folder);

    private string Folder => Path.Combine(_scratch, "package folder");

    private string Notices => File.ReadAllText(Path.Combine(Folder, "THIRD-PARTY-NOTICES.txt"));

    private JsonNode Sbom => JsonNode.Parse(File.ReadAllText(Path.Combine(Folder, "sbom.cdx.json")))!;

    private IEnumerable<JsonNode> Components => Sbom["components"]!.AsArray().Select(component => component!);

    public void Dispose() => Directory.Delete(_scratch, recursive: true);

    [Fact]
    public async Task Every_locked_package_that_ships_has_a_notice_and_is_in_the_sbom()
    {
        string[] files = Directory.GetFiles(ServerFolder, "*", SearchOption.AllDirectories);
        Assert.Equal("", await RunAsync(["nuget", "cairn", "1.2.3"], files, FindPackageFolder()));

        string[] expected = [.. ShippedNuGetPackages(), .. ShippedNpmPackages()];
        string[] listed = [.. Components.Select(component => (string?)component["purl"]).OfType<string>()];
        const string remedy = "after a change to npm packages, run eng/console.sh notices";
        TidyAssert.None(expected.Except(listed).Select(package => $"{package} ships without a notice; {remedy}"));
        TidyAssert.None(listed.Except(expected).Select(package => $"{package} has a notice, but does not ship; {remedy}"));

        string notices = Notices;
        foreach (JsonNode component in Components)
        {
            string title = Regex.Escape($"{component["name"]} {component["version"]}".TrimEnd());
            Match entry = Regex.Match(notices, $@"(?m)^{title}(, in .*)?\n(  .*\n)*  Texts: +(\[\d+\])");
            Assert.True(entry.Success, $"The notices have no entry for {component["bom-ref"]}.");
            Assert.Matches($@"= Text {Regex.Escape(entry.Groups[3].Value)} =+\n\n\s*[^=\s]", notices);
        }

        Assert.Distinct(Components.Select(component => (string?)component["bom-ref"]));
        Assert.Contains("Copyright (c) 2011 The LevelDB Authors", notices, StringComparison.Ordinal);
        Assert.Contains("SIL OPEN FONT LICENSE Version 1.1", notices, StringComparison.Ordinal);
        Assert.Contains("Mozilla Public License Version 2.0", notices, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_lists_its_own_runtime_and_openssl_and_nothing_that_it_lacks()
    {
        Write($"{Folder}/cairn.runtimeconfig.json", """
            { "runtimeOptions": { "includedFrameworks": [ { "name": "Microsoft.NETCore.App", "version": "10.0.99" } ] } }
            """);
        Write($"{Folder}/libcoreclr.so", "");
        Write($"{Folder}/DuckDB.NET.Bindings.dll", "");
        Write($"{Folder}/native/libcrypto.so.3", "\0OpenSSL 3.0.0\0OpenSSL 3.9.87 1 Jan 2030\0");

        Assert.Equal("", await RunAsync(["linux-arm64"], [], CreatePackageFolderWithRuntime()));

        Assert.Equal([Runtime, "DuckDB.NET.Bindings.Full", "OpenSSL"], Components.Select(component => (string?)component["name"]));
        Assert.Equal("10.0.99", (string?)Components.First()["version"]);
        Assert.Equal("3.9.87", (string?)Components.Last()["version"]);
        Assert.Equal("2001-09-09T01:46:40Z", (string?)Sbom["metadata"]!["timestamp"]);
        Assert.Contains("What the runtime contains\n", Notices, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_library_of_unknown_origin_is_refused()
    {
        string errors = await RunAsync(["nuget", "Cairn.Testing", "1.2.3"], ["Cairn.S3.dll", "lib/Other.dll"], _scratch);

        Assert.StartsWith("notices.sh: Other.dll belongs to no known component", errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Folder));
    }

    /// <summary>The build leaves a locked package out of cairn.deps.json if it copies none of its files.</summary>
    private static IEnumerable<string> ShippedNuGetPackages()
    {
        JsonObject built = JsonNode.Parse(File.ReadAllText($"{ServerFolder}/cairn.deps.json"))!["libraries"]!.AsObject();
        JsonNode locked = JsonNode.Parse(Repository.Read("src/Cairn.Server/packages.lock.json"))!;
        return from framework in locked["dependencies"]!.AsObject()
               from package in framework.Value!.AsObject()
               let version = (string?)package.Value!["resolved"]
               where built.ContainsKey($"{package.Key}/{version}")
               select $"pkg:nuget/{package.Key}@{version}";
    }

    private static IEnumerable<string> ShippedNpmPackages() =>
        from package in JsonNode.Parse(Repository.Read("src/Cairn.Console/app/package-lock.json"))!["packages"]!.AsObject()
        where package.Key != "" && package.Value!["dev"] is null && package.Value["devOptional"] is null
        let name = package.Key.Split("node_modules/")[^1].Replace("@", "%40", StringComparison.Ordinal)
        select $"pkg:npm/{name}@{package.Value!["version"]}";

    private static string FindPackageFolder() =>
        JsonNode.Parse(Repository.Read("artifacts/obj/Cairn.Server/project.assets.json"))!["packageFolders"]!.AsObject().First().Key;

    private static void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    /// <summary>Only a self-contained build downloads a runtime, so the test adds a small one to the restored packages.</summary>
    private string CreatePackageFolderWithRuntime()
    {
        string packages = Path.Combine(_scratch, "packages");
        string runtime = $"{packages}/{Runtime.ToLowerInvariant()}/10.0.99";
        Write($"{runtime}/runtime.nuspec", "<license type=\"expression\">MIT</license>\n<authors>Microsoft</authors>\n");
        Write($"{runtime}/THIRD-PARTY-NOTICES.TXT", "What the runtime contains\r\n");
        Write($"{runtime}/runtimes/linux-arm64/native/libcoreclr.so", "");
        foreach (DirectoryInfo package in new DirectoryInfo(FindPackageFolder()).EnumerateDirectories())
        {
            string link = Path.Combine(packages, package.Name);
            if (!Directory.Exists(link))
            {
                Directory.CreateSymbolicLink(link, package.FullName);
            }
        }

        return packages;
    }

    /// <summary>Returns the script's errors, which are empty exactly if it succeeded.</summary>
    private async Task<string> RunAsync(string[] arguments, string[] files, string packageFolder)
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "eng/packaging/notices.sh"), [Folder, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
            Environment = { ["NUGET_PACKAGES"] = packageFolder, ["SOURCE_DATE_EPOCH"] = "1000000000" },
        };
        using Process process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(string.Join('\n', files).AsMemory(), cancellation);
        process.StandardInput.Close();
        string errors = await process.StandardError.ReadToEndAsync(cancellation);
        await process.WaitForExitAsync(cancellation);
        Assert.Equal(errors == "", process.ExitCode == 0);
        return errors;
    }
}

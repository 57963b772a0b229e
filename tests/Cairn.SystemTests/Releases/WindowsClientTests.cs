using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>The client commands of the Windows build work against a Linux node.</summary>
/// <remarks>
/// Wine is not Windows. These tests do not cover NTFS, junctions, network shares, a console window or durability.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "release")]
public sealed class WindowsClientTests(WindowsClient windows) : IClassFixture<WindowsClient>
{
    private const string Foreign = "gr\u00fc\u00df \u65e5\u672c";

    [Fact]
    public async Task Files_are_uploaded_synced_moved_and_removed()
    {
        string large = new('x', 40 << 20);
        string deep = $"{new string('d', 150)}/{new string('e', 150)}/file";
        Write($"up/{Foreign}.txt", "one");
        Write($"up/{deep}", "deep");
        Write("up/sub/large", large);
        Enumerable.Range(0, 20).ToList().ForEach(number => Write($"up/many/{number}", "small"));
        await windows.CallAsync("mb", "s3://files");
        await windows.CallAsync("cp", "--recursive", @"C:\up", "s3://files/");
        Assert.Contains(
            $"{Foreign}.txt", (await windows.CallAsync("ls", "s3://files")).Output, StringComparison.Ordinal);

        Write("down/sub/large", "old");
        Write("down/extra", "extra");
        await windows.CallAsync("sync", "s3://files", @"C:\down\", "--delete");
        await windows.Linux.CallAsync("diff", "down", "s3://files", "--download");
        await windows.CallAsync("diff", @".\up", "s3://files");
        Assert.Equal("deep", Read($"down/{deep}"));
        Assert.Empty((await windows.CallAsync("sync", "s3://files", "down")).Lines);

        await windows.CallAsync("mv", @"up\sub\large", "s3://files/moved/");
        Assert.False(File.Exists($"{windows.Drive}/up/sub/large"));
        await windows.CallAsync("mv", "s3://files/moved/large", @"C:down\many\0");
        Assert.True(large == Read("down/many/0"));

        ProgramResult closed = await windows.RunScriptAsync("cairn cat s3://files/sub/large | head -c 1");
        Assert.Equal((1, "x", ""), (closed.ExitCode, closed.Output, closed.Errors));
        await windows.CallAsync("rm", "--recursive", "s3://files");
        Assert.Empty((await windows.Linux.CallAsync("ls", "s3://files")).Lines);
    }

    [Fact]
    public async Task Keys_that_Windows_would_store_elsewhere_are_refused_by_name()
    {
        string[] refused = ["nul.txt", "dot.", "good:stream", @"..\escaped", "GOOD", "link/escaped"];
        foreach (string key in refused.Append("good"))
        {
            Write($"names/{key}", key);
        }

        await windows.Linux.CallAsync("mb", "s3://names");
        await windows.Linux.CallAsync("cp", "--recursive", "names", "s3://names");
        Write("guarded/target/good", "old");
        Write("guarded/outside/own", "own");

        // Wine shows a link to a folder as a reparse point, which a junction is too.
        Directory.CreateSymbolicLink($"{windows.Drive}/guarded/target/link", "../outside");

        ProgramResult result = await windows.RunAsync("cp", "--recursive", "s3://names", @"guarded\target");

        Assert.Equal(1, result.ExitCode);
        Assert.All(refused, key => Assert.Contains(
            $"s3://names/{key.Replace(@"\", @"\\", StringComparison.Ordinal)}: ",
            result.Errors,
            StringComparison.Ordinal));
        Assert.Equal(["outside", "target"], List("guarded"));
        Assert.Equal(["own"], List("guarded/outside"));
        Assert.Equal(["good", "link"], List("guarded/target"));
        Assert.Equal("good", Read("guarded/target/good"));
    }

    [Fact]
    public async Task A_bucket_is_provisioned_backed_up_restored_mirrored_and_migrated()
    {
        string[] endpoint = ["--endpoint", windows.Endpoint];
        Write("store.yaml", "buckets:\r\n  declared: {}\r\n");
        await windows.CallAsync(["apply", @"C:\store.yaml", .. endpoint]);
        Assert.Contains(
            "declared", (await windows.CallAsync(["export", .. endpoint])).Output, StringComparison.Ordinal);
        (await windows.RunScriptAsync("printf content | cairn cp - s3://declared/key")).EnsureSuccess();

        await windows.CallAsync(["backup", "run", @"C:\backup", "declared", .. endpoint]);
        await windows.Linux.CallAsync("backup", "verify", "backup");
        await windows.CallAsync(
            ["backup", "restore", @"C:\backup", "declared", "--to", "restored", "--apply", .. endpoint]);
        await windows.Linux.CallAsync("mb", "s3://mirrored");
        await windows.CallAsync(["mirror", "restored", $"{windows.Endpoint}mirrored", .. endpoint]);
        Assert.Equal("content", (await windows.CallAsync("cat", "s3://mirrored/key")).Output);

        await using ProcessNode target = await ProcessNode.StartNewAsync();
        (await windows.RunScriptAsync(
            "SOURCE_ACCESS_KEY_ID=$AWS_ACCESS_KEY_ID SOURCE_SECRET_ACCESS_KEY=$AWS_SECRET_ACCESS_KEY "
            + $"cairn migrate {windows.Endpoint} --bucket declared --endpoint {target.Endpoint}")).EnsureSuccess();
        ProgramResult migrated =
            await windows.Linux.CallAsync("cat", "s3://declared/key", "--endpoint", $"{target.Endpoint}");
        Assert.Equal("content", migrated.Output);
    }

    [Fact]
    public async Task Admin_sql_and_bench_reach_the_node()
    {
        await windows.CallAsync("admin", "status", "--endpoint", windows.Endpoint);
        await windows.CallAsync(
            "bench", "--op", "put", "--operations", "20", "--clients", "2", "--endpoint", windows.Endpoint);

        ProgramResult query = await windows.RunScriptAsync($"echo \"SELECT upper('a {Foreign}') AS text\" | cairn sql");

        Assert.Contains("\u65e5\u672c", query.EnsureSuccess().Output, StringComparison.Ordinal);
    }

    /// <summary>
    /// Wine translates the ACL of a file to its mode. It gives the user's permissions to the group too.
    /// </summary>
    [Fact]
    public async Task A_private_file_is_closed_to_other_users_and_stays_so_when_a_download_replaces_it()
    {
        await windows.CallAsync("admin", "support-bundle", "bundle.zip", "--endpoint", windows.Endpoint);
        Assert.False(IsPublic("bundle.zip"));

        Write("new", "new");
        await windows.Linux.CallAsync("mb", "s3://private");
        await windows.Linux.CallAsync("cp", "new", "s3://private/");
        await windows.CallAsync("cp", "s3://private/new", "bundle.zip");
        await windows.CallAsync("cp", "s3://private/new", "ordinary");

        Assert.Equal("new", Read("bundle.zip"));
        Assert.True(IsPublic("ordinary"));
        Assert.False(IsPublic("bundle.zip"));
    }

    [Theory]
    [InlineData(@"server C:\drive")]
    [InlineData("start")]
    [InlineData("dev")]
    [InlineData("tables")]
    [InlineData("operator")]
    [InlineData(@"inspect C:\drive")]
    [InlineData(@"drive check C:\drive")]
    public async Task The_server_says_that_it_needs_Linux(string line)
    {
        ProgramResult result = await windows.RunAsync(line.Split(' '));

        Assert.Equal(3, result.ExitCode);
        Assert.Contains(
            "runs only on Linux", Assert.Single(result.Errors.Trim().Split('\n')), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_help_lists_all_commands() =>
        Assert.Equal((await windows.Linux.CallAsync("--help")).Lines, (await windows.CallAsync("--help")).Lines);

    private void Write(string name, string text)
    {
        string path = $"{windows.Drive}/{name}";
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private bool IsPublic(string name) =>
        File.GetUnixFileMode($"{windows.Drive}/{name}").HasFlag(UnixFileMode.OtherRead);

    private string Read(string name) => File.ReadAllText($"{windows.Drive}/{name}");

    private string[] List(string folder) =>
        [.. new DirectoryInfo($"{windows.Drive}/{folder}").GetFileSystemInfos().Select(entry => entry.Name).Order()];
}

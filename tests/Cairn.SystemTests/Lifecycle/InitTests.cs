using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Lifecycle;

/// <summary>Real nodes start with --init. The functional tests cover every crash point and the takeover of the lease.</summary>
[Trait("suite", "system")]
public sealed class InitTests : IDisposable
{
    private const string Secret = "secret-of-the-app";

    private const string Yaml = """
        users:
          app: {policies: consoleAdmin}
        keys:
          app-key: {user: app, secret: {env: APP_SECRET}}
          old-key: {user: app, secret: {file: .\secret.txt}}
        buckets:
          photos: {versioning: enabled, quota: 1GiB, seed: files}

        """;

    private readonly ScratchFolder _folder = new();
    private readonly Dictionary<string, string> _variables = new() { ["APP_SECRET"] = Secret, ["MINIO_DEFAULT_BUCKETS"] = "logs" };

    public InitTests()
    {
        _variables["CAIRN_INIT"] = InitFile;
        File.WriteAllText(InitFile, Yaml.ReplaceLineEndings("\r\n"), Encoding.UTF8);
        File.WriteAllText(_folder.Combine("secret.txt"), Secret + "\r\n", Encoding.Unicode);
        _folder.CreateFolder("files", "deep");
        for (int index = 0; index < 100; index++)
        {
            File.WriteAllText(_folder.Combine("files", "deep", $"{index}.html"), "seed");
        }
    }

    private string InitFile => _folder.Combine("store.yaml");

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Nodes(3)]
    public async Task All_nodes_start_at_once_and_none_is_ready_before_everything_exists_once()
    {
        await using ProcessCluster cluster = ProcessCluster.Prepare(nodes: 3, drivesPerNode: 1, _ => _variables);
        await Task.WhenAll(cluster.Nodes.Select(async node =>
        {
            await node.StartAsync();
            using S3Client client = new(AsApp(node));
            Assert.Equal(100, await client.ListVersionsAsync("photos", "", 1000, default).CountAsync());
            Assert.True(await client.HasBucketAsync("logs", default));
        }));
        Assert.Equal(1, cluster.Nodes.Sum(node => node.CountInLog("Initialized key app-key")));

        Dictionary<string, string> credentials = new() { ["AWS_ACCESS_KEY_ID"] = "app-key", ["AWS_SECRET_ACCESS_KEY"] = Secret };
        ForeignProgram cairn = new(CairnExecutable.FilePath, _folder.Location, credentials);
        string endpoint = $"--endpoint={cluster.Nodes[1].Endpoint}";
        string export = (await cairn.CallAsync("export", endpoint)).Output;
        await File.WriteAllTextAsync(InitFile, export.Replace("1GiB", "2GiB", StringComparison.Ordinal));
        Assert.Equal(
            ["~ bucket photos", "- quota: 1GiB", "+ quota: 2GiB", "Dry run: 0 to create, 1 to change, 0 to remove."],
            (await cairn.CallAsync("apply", InitFile, "--dry-run", "--prune", endpoint)).Lines);
        Assert.Equal("Done: 0 created, 1 changed, 0 removed.", (await cairn.CallAsync("apply", InitFile, endpoint)).Lines[^1]);

        await File.WriteAllTextAsync(InitFile, "groups: {staff: {}}");
        await cairn.CallAsync("apply", InitFile, endpoint);
        await File.WriteAllTextAsync(InitFile, "groups: {}");
        ProgramResult refused = await cairn.RunAsync(["apply", InitFile, "--prune", endpoint]);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("--allow-empty-source", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(
            "Dry run: 0 to create, 0 to change, 1 to remove.",
            (await cairn.CallAsync("apply", InitFile, "--dry-run", "--prune", "--allow-empty-source", endpoint)).Lines[^1]);
    }

    [Fact]
    public async Task With_TLS_and_without_root_a_killed_start_is_completed_and_a_restart_brings_nothing_back()
    {
        _variables["CAIRN_ROOT_ACCESS"] = "off";
        await using ProcessNode node = ProcessNode.Prepare(
            new() { DriveCount = 1, Environment = _variables, Certificate = new(_folder.CreateFolder("certs")) });
        node.Launch();
        await Eventually.HoldsAsync(() => node.CountInLog("Initialized user app") > 0);
        await node.KillAsync();
        await node.StartAsync();

        using S3Client client = new(AsApp(node));
        using AdminClient admin = new(AsApp(node));
        using S3Client root = new(AsApp(node) with { AccessKey = node.AccessKey, SecretKey = node.SecretKey });
        await Assert.ThrowsAsync<S3Exception>(() => root.ListBucketsAsync(default));
        Assert.Equal(100, await client.ListVersionsAsync("photos", "", 1000, default).CountAsync());
        S3ObjectDescription? page = await client.DescribeObjectAsync("photos", "deep/0.html", default);
        Assert.StartsWith("text/html", page?.ContentType, StringComparison.Ordinal);
        await admin.RemoveKeyAsync("old-key", default);
        await client.DeleteBucketAsync("logs", default);
        await client.DeleteObjectAsync("photos", "deep/0.html", default);
        await node.KillAsync();

        // A secret that has been used is no longer needed, and a new item that fails does not keep the node from being ready.
        File.Delete(_folder.Combine("secret.txt"));
        await File.WriteAllTextAsync(InitFile, Yaml + "  later: {seed: missing}");
        await node.StartAsync();
        await Eventually.HoldsAsync(() => node.CountInLog("line 8: buckets.later.seed: The folder cannot be read") > 0);
        Directory.CreateSymbolicLink(_folder.Combine("missing"), _folder.Combine("files"));
        await Eventually.HoldsAsync(() => node.CountInLog("Initialized seed later/") > 0);

        Assert.Equal(["app-key"], (await admin.ListKeysAsync(default)).Select(key => key.AccessKey));
        Assert.False(await client.HasBucketAsync("logs", default));
        Assert.Null(await client.DescribeObjectAsync("photos", "deep/0.html", default));
        Assert.DoesNotContain(Secret, node.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_start_fails_if_a_secret_is_missing()
    {
        _variables.Remove("APP_SECRET");
        await using ProcessNode node = ProcessNode.Prepare(new() { DriveCount = 1, Environment = _variables });
        node.Launch();
        await Eventually.HoldsAsync(() => node.CountInLog("line 4: keys.app-key.secret: The variable APP_SECRET") > 0);
        Assert.Equal(3, await node.WaitForExitAsync());
    }

    private static S3ClientOptions AsApp(ProcessNode node) =>
        new() { Endpoint = node.Endpoint, AccessKey = "app-key", SecretKey = Secret, AcceptsAnyCertificate = true, MaxAttempts = 6 };
}

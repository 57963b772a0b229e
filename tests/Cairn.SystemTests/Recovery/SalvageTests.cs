using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>Salvages the crashed, outdated and encrypted drives of a node with the code 2+2.</summary>
/// <remarks>A slow drive gives new data more parity, so the tests that count shards use the samples.</remarks>
[Trait("suite", "interop")]
public sealed class SalvageTests : IAsyncDisposable
{
    private const string Bucket = "photos";
    private const int LargeBytes = 9 << 20;

    private static readonly string Secret = Convert.ToBase64String(Payload.Create(seed: 0, size: 32));

    private readonly Dictionary<string, string> _settings = new()
    {
        ["CAIRN_MASTER_KEY"] = $"first:{Secret}",
        ["CAIRN_PLAIN_CUSTOMER_KEYS"] = "on",
    };

    private readonly ProcessNode _node;
    private readonly AmazonS3Client _client;
    private int _seed;

    public SalvageTests()
    {
        _node = ProcessNode.Prepare(new ProcessNodeOptions { Environment = _settings });
        _client = S3Clients.Create(TestEndpoint.Of(_node));
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string[] Drives => [.. _node.DriveFolders];

    [Fact]
    public async Task Parity_shards_and_the_keys_give_the_plain_content()
    {
        await StartAsync();
        string large = await PutAsync("large", LargeBytes, put => put.ServerSideEncryptionMethod = "aws:kms");
        string own = await PutAsync("own", 100, put =>
        {
            put.ServerSideEncryptionCustomerMethod = ServerSideEncryptionCustomerMethod.AES256;
            put.ServerSideEncryptionCustomerProvidedKey = Secret;
        });
        Assert.Equal(3, (await SalvageAsync(Drives)).Program.ExitCode);
        await StopAsync(_node);
        await ShellAsync($"echo renamed:{Secret} > master; echo {Secret} > customer");
        string[] keys =
            ["--master-key-file", $"{_node.HomeFolder}/master", "--customer-key-file", $"{_node.HomeFolder}/customer"];

        SalvageResult keyless = await SalvageAsync(Drives);
        Assert.Equal(["current unreadable", "current unreadable"], [.. keyless.VersionsOf("large"),
        .. keyless.VersionsOf("own")]);
        Assert.Equal(4, keyless.Program.ExitCode);

        // The server stores both objects with SSE-S3, and the large one in two parts.
        await using ProcessNode target =
            await ProcessNode.StartNewAsync(new ProcessNodeOptions { Environment = _settings });
        (await CopyToAsync(target, [.. keys, .. Drives[..2]])).EnsureSuccess();
        await StopAsync(target);
        Assert.Equal(["current unreadable"], (await SalvageAsync([.. target.DriveFolders])).VersionsOf("own"));
        foreach (string[] pair in Drives.Concat(target.DriveFolders).Chunk(2))
        {
            SalvageResult result = await SalvageAsync([.. keys, .. pair]);
            Assert.Equal(
                [$"current {large}", $"current {own}"], [.. result.VersionsOf("large"), .. result.VersionsOf("own")]);
            result.Program.EnsureSuccess();
        }
    }

    [Fact]
    public async Task Shard_files_in_the_folders_of_other_drives_are_read_by_their_labels()
    {
        await StartAsync();
        string large = await PutAsync("large", LargeBytes);
        await StopAsync(_node);
        await ShellAsync("mv drive1/shards moved; mv drive2/shards drive1; mv drive3/shards drive2; mv moved drive3/shards");
        Assert.Equal([$"current {large}"], (await SalvageAsync(Drives)).VersionsOf("large"));
    }

    [Fact]
    public async Task Old_copies_of_drives_do_not_revive_deleted_or_overwritten_objects()
    {
        await StartAsync();
        string kept = await PutAsync("kept");
        string gone = await PutAsync("gone");
        string old = await PutAsync("changed");
        await StopAsync(_node);
        await ShellAsync("cp -a drive1 old1; cp -a drive2 old2");
        await _node.StartAsync();
        await _client.DeleteObjectAsync(Bucket, "gone", Token);
        string changed = await PutAsync("changed");
        await StopAsync(_node);

        SalvageResult result = await SalvageAsync("old1", "old2", "drive2", "drive3");

        Assert.Equal([$"current {kept}"], result.VersionsOf("kept"));
        Assert.Equal([$"deleted {old}", $"current {changed}"], result.VersionsOf("changed"));
        Assert.Matches($"^(deleted|undecided) {gone}$", Assert.Single(result.VersionsOf("gone")));
    }

    [Fact]
    public async Task Snapshots_and_drives_of_a_rehearsal_do_not_vote()
    {
        await StartAsync();
        await PutAsync("key");
        await StopAsync(_node);
        await ShellAsync("mkdir old; cp -a drive? old");
        await _node.StartAsync();
        string real = await PutAsync("key");
        await StopAsync(_node);
        await ShellAsync("mkdir real; mv drive? real; cp -a old/drive? .");
        await _node.StartAsync();
        string rehearsed = await PutAsync("key");
        await StopAsync(_node);

        SalvageResult mixed = await SalvageAsync("real/drive1", "real/drive2", "drive3", "drive4");
        SalvageResult outdated = await SalvageAsync("real/drive1", "old/drive2");

        Assert.Multiple(
            () => Assert.Equal([$"undecided {real}", $"undecided {rehearsed}"], mixed.VersionsOf("key")),
            () => Assert.Contains("different copies", mixed.Program.Output, StringComparison.Ordinal),
            () => Assert.Contains("Too few up-to-date drives", outdated.Program.Output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_moved_logs_of_a_killed_node_are_found_or_reported()
    {
        _settings["CAIRN_WAL_DIR"] = _node.AsideFolder;
        await StartAsync();
        string last = await PutAsync("last");
        await _node.KillAsync();
        await ShellAsync("mv aside moved");

        SalvageResult without = await SalvageAsync(Drives);
        SalvageResult with = await SalvageAsync(["--wal-dir", "moved", .. Drives]);

        Assert.Equal(4, without.Program.ExitCode);
        Assert.Contains("--wal-dir", without.Program.Output, StringComparison.Ordinal);
        Assert.Matches($"^(current|undecided) {last}$", Assert.Single(with.VersionsOf("last")));
    }

    [Fact]
    public async Task An_older_version_does_not_take_the_place_of_an_unreadable_one()
    {
        await StartAsync();
        await _client.PutBucketVersioningAsync(
            new PutBucketVersioningRequest { BucketName = Bucket, VersioningConfig = new() { Status = "Enabled" } },
            Token);
        await PutAsync("key");
        await PutAsync("key", 100, put => put.ServerSideEncryptionMethod = "AES256");
        await StopAsync(_node);
        await using ProcessNode target = await ProcessNode.StartNewAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(target));

        Assert.Equal(4, (await CopyToAsync(target, ["--bucket-prefix", "new-", .. Drives[..2]])).ExitCode);

        ListVersionsResponse listed = await client.ListVersionsAsync($"new-{Bucket}", Token);
        Assert.Equal(2, listed.Versions.Count);
        Assert.True(listed.Versions.Single(version => version.IsLatest == true).IsDeleteMarker);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _node.DisposeAsync();
    }

    internal static Task<ProgramResult> CopyToAsync(ProcessNode target, string[] arguments)
    {
        Dictionary<string, string> credentials = new()
        {
            ["TARGET_ACCESS_KEY_ID"] = target.AccessKey,
            ["TARGET_SECRET_ACCESS_KEY"] = target.SecretKey,
        };
        return new ForeignProgram(CairnExecutable.FilePath, target.HomeFolder, credentials)
            .RunAsync(["salvage", "--to", target.Endpoint.ToString(), .. arguments]);
    }

    // A write is acknowledged before the last drive has it.
    private static async Task StopAsync(ProcessNode node)
    {
        await Healing.WaitAsync(node);
        await node.StopAsync();
    }

    private async Task StartAsync()
    {
        await _node.StartAsync();
        await _client.PutBucketAsync(Bucket, Token);
    }

    /// <returns>The hash of the content.</returns>
    private async Task<string> PutAsync(string key, int sizeBytes = 5000, Action<PutObjectRequest>? change = null)
    {
        byte[] content = Payload.Create(++_seed, sizeBytes);
        PutObjectRequest put = new() { BucketName = Bucket, Key = key, InputStream = new MemoryStream(content) };
        change?.Invoke(put);
        await _client.PutObjectAsync(put, Token);
        return Payload.Hash(content);
    }

    private Task<ProgramResult> ShellAsync(string script) =>
        new ForeignProgram("/bin/bash", _node.HomeFolder, new Dictionary<string, string>()).CallAsync("-ec", script);

    private Task<SalvageResult> SalvageAsync(params string[] arguments) =>
        SalvageResult.RunAsync(_node.HomeFolder, arguments);
}

using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Follows "Restore the whole store" in docs/protect/backup.md step by step, with real processes.</summary>
[Trait("suite", "interop")]
public sealed partial class RestoreProcedureTests : IDisposable
{
    private const string Secret = "the secret of the application";
    private const string RunEnd = "BackupRun succeeded";

    private readonly ScratchFolder _scratch = new();
    private readonly byte[] _content = Payload.Create(1, 300_000);
    private readonly Dictionary<string, string> _variables;

    public RestoreProcedureTests()
    {
        _variables = new() { ["CAIRN_BACKUP_KEY_FILE"] = _scratch.Combine("backup.key") };
        File.WriteAllText(_scratch.Combine("backup.key"), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)) + "\n");
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_node_with_new_drives_at_the_old_paths_is_restored_and_continues_its_backup()
    {
        string backup = _scratch.Combine("backup");
        List<string> flags = ["--backup-to", backup, "--backup-every", "2s"];
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Arguments = flags, Environment = _variables });
        await FillAndDestroyAsync(node);
        Assert.Contains("complete", await ListAsync(backup, []), StringComparison.Ordinal);

        flags.AddRange("--restore-from", backup);
        node.Launch();
        await Eventually.HoldsAsync(() => ForgetAdvice().IsMatch(node.Log));
        await node.StopAsync();
        flags.AddRange(ForgetAdvice().Match(node.Log).Value.Split(' '));
        int runs = node.CountInLog(RunEnd);
        await node.StartAsync();

        await AssertRestoredAsync(node);
        await Eventually.HoldsAsync(() => node.CountInLog(RunEnd) > runs);

        // Both flags may stay in the settings.
        await node.StopAsync();
        await node.StartAsync();
        await AssertRestoredAsync(node);
    }

    [Fact]
    public async Task A_backup_on_an_S3_server_is_restored_onto_a_cluster_and_again_after_all_its_drives_are_replaced()
    {
        await using ProcessNode far = await ProcessNode.StartNewAsync(new() { DriveCount = 1 });
        using S3Client farClient = new(TestEndpoint.Of(far).ToOptions());
        await farClient.CreateBucketAsync("backups", Token);
        string backup = $"{far.Endpoint}backups/main";
        _variables["CAIRN_BACKUP_ACCESS_KEY"] = far.AccessKey;
        _variables["CAIRN_BACKUP_SECRET_KEY"] = far.SecretKey;
        await using (ProcessNode old = await ProcessNode.StartNewAsync(
            new() { Arguments = ["--backup-to", backup, "--backup-every", "2s"], Environment = _variables }))
        {
            await FillAndDestroyAsync(old);
        }

        Dictionary<string, string> target =
            new() { ["TARGET_ACCESS_KEY_ID"] = far.AccessKey, ["TARGET_SECRET_ACCESS_KEY"] = far.SecretKey };
        Assert.Contains("complete", await ListAsync(backup, target), StringComparison.Ordinal);

        _variables["CAIRN_RESTORE_FROM"] = backup;
        await using ProcessCluster cluster = ProcessCluster.Prepare(4, 1, _ => _variables);
        await cluster.StartAsync();
        await Task.WhenAll(cluster.Nodes.Select(AssertRestoredAsync));

        await Task.WhenAll(cluster.Nodes.Select(ReplaceDrivesAsync));
        await cluster.StartAsync();
        await Task.WhenAll(cluster.Nodes.Select(AssertRestoredAsync));
    }

    private static async Task ReplaceDrivesAsync(ProcessNode node)
    {
        await node.KillAsync();
        foreach (string drive in node.DriveFolders)
        {
            Directory.Delete(drive, recursive: true);
            Directory.CreateDirectory(drive);
        }
    }

    [GeneratedRegex("--forget-store [0-9a-f]{32}")]
    private static partial Regex ForgetAdvice();

    private async Task<string> ListAsync(string backup, Dictionary<string, string> environment) =>
        (await new ForeignProgram(CairnExecutable.FilePath, _scratch.Location, environment)
            .CallAsync("backup", "list", backup, "--key-file", "backup.key")).Output;

    private async Task FillAndDestroyAsync(ProcessNode node)
    {
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        await admin.AddUserAsync(new() { Name = "app", AccessKey = "application", SecretKey = Secret, Policies = ["readwrite"] }, Token);
        using S3Client client = new(TestEndpoint.Of(node).ToOptions());
        await client.CreateBucketAsync("photos", Token);
        await client.PutObjectAsync("photos", "cat", _content, Token);

        // The first run to end may have begun before the writes.
        int runs = node.CountInLog(RunEnd);
        await Eventually.HoldsAsync(() => node.CountInLog(RunEnd) >= runs + 2);
        await ReplaceDrivesAsync(node);
    }

    private async Task AssertRestoredAsync(ProcessNode node)
    {
        using S3Client client = new(new TestEndpoint(node.Endpoint, "application", Secret).ToOptions());
        using S3Object read = await client.GetObjectAsync("photos", "cat", range: null, Token);
        Assert.Equal(SHA256.HashData(_content), await SHA256.HashDataAsync(read.Content, Token));
    }
}

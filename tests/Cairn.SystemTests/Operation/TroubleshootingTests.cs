using System.IO.Compression;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Method: an operator asks one node what another one does, how it is set up, and why it is gone.</summary>
[Nodes(2)]
[Trait("suite", "system")]
public sealed class TroubleshootingTests
{
    /// <summary>A part of every secret that the test chooses.</summary>
    private const string Hidden = "hidden";

    [Fact]
    public async Task One_node_shows_requests_records_settings_and_log_of_another_without_secrets()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(3));
        await using ProcessCluster cluster = ProcessCluster.Prepare(nodes: 2, drivesPerNode: 2, SettingsOf);
        await cluster.StartAsync();
        (ProcessNode asked, ProcessNode other) = (cluster.Nodes[0], cluster.Nodes[1]);
        string name = other.Endpoint.Authority;
        using AdminClient client = ClientOf(asked), otherClient = ClientOf(other);

        await using var trace = client.TraceAsync([("operation", "AddUser")], limit.Token).GetAsyncEnumerator(limit.Token);
        await ReadUntilAsync(trace, report => report.Missing.Count == 0);
        await otherClient.AddUserAsync(new UserRequest { Name = "alice", AccessKey = "alice", SecretKey = $"{Hidden}-key" }, limit.Token);
        await ReadUntilAsync(trace, report => report.Requests.Any(request => request.Node == name));

        // The webhook is offline, and the log names its address.
        await client.FollowLogAsync([("node", name), ("text", "audit records cannot be delivered")], limit.Token)
            .FirstAsync(report => report.Lines.Count > 0, limit.Token);
        while ((await client.GetAuditAsync([("text", "alice")], limit.Token)).Requests.Count == 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), limit.Token);
        }

        string audit = (await RunAsync(asked, "audit --changes --since 1h")).EnsureSuccess().Output;
        Assert.Matches($"{name} 201 .* root .*AddUser .*alice", audit);
        string settings = (await RunAsync(asked, "settings")).EnsureSuccess().Output;
        Assert.Matches($"CAIRN_DOMAIN +MINIO_DOMAIN +{name} +s1.test", settings);
        (await RunAsync(asked, "support-bundle bundle.zip")).EnsureSuccess();
        string folder = asked.AsideFolder;
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(asked.HomeFolder, "bundle.zip"), folder, limit.Token);
        string bundle = string.Concat(Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(File.ReadAllText));
        Assert.All(
            ["Audit records cannot be delivered", "CAIRN_MASTER_KEY", "settingDiffers", "settingIgnored", "mountShared"],
            (string part) => Assert.Contains(part, bundle, StringComparison.Ordinal));
        Assert.All(
            [Hidden, asked.SecretKey[..6], "a secret of system tests"],
            (string secret) => Assert.DoesNotContain(secret, bundle + audit + settings, StringComparison.Ordinal));

        await ChangeLevelAndFindDriveAsync(asked, client, name, limit.Token);

        await other.KillAsync();
        await ReadUntilAsync(trace, report => report.Missing.Contains(name));
        ProgramResult doctor = await RunAsync(asked, "doctor");
        Assert.Equal(4, doctor.ExitCode);
        Assert.Matches($@"bad +nodes\s+{name}\s+The node is not responding", doctor.Output);
        Assert.Contains($"{name} is not in service.", (await RunAsync(asked, "restart --check")).Output, StringComparison.Ordinal);
        AdminException early = await Assert.ThrowsAsync<AdminException>(
            () => client.RestartInTurnAsync(asked.Endpoint.Authority, limit.Token));
        Assert.Equal("RestartMustWait", early.Code);
    }

    private static async Task ChangeLevelAndFindDriveAsync(ProcessNode asked, AdminClient client, string name, CancellationToken limit)
    {
        string changed = (await RunAsync(asked, $"set CAIRN_LOG_LEVEL debug --node {name}")).EnsureSuccess().Output;
        Assert.Matches($"CAIRN_LOG_LEVEL +changed +{name} +debug", changed);
        Assert.Equal([name], NodesWithChanges(await client.GetSettingsAsync(limit)));
        Assert.Empty(NodesWithChanges(await client.ChangeSettingAsync("CAIRN_LOG_LEVEL", value: null, node: null, limit)));

        string id = (await client.GetClusterAsync(limit)).Nodes.Single(node => node.Name == name).Drives[0].Id;
        Assert.Matches($@"(?s)^/.* on {name} is online.*1024 of 1024.*{name} +\d", (await RunAsync(asked, $"drive {id}")).Output);

        static IEnumerable<string> NodesWithChanges(SettingsReport report) =>
            report.Nodes.Where(node => node.Settings.Any(setting => setting.Origin == "changed")).Select(node => node.Node);
    }

    private static Dictionary<string, string> SettingsOf(int node) => new()
    {
        ["MINIO_DOMAIN"] = $"s{node}.test",
        ["CAIRN_AUDIT_FILE"] = "audit.log",
        ["CAIRN_AUDIT_QUEUE_DIR"] = "queue",
        ["CAIRN_AUDIT_WEBHOOK"] = $"http://127.0.0.1:{FreePorts.Pick()}/{Hidden}?token={Hidden}",
        ["CAIRN_AUDIT_WEBHOOK_TOKEN"] = Hidden,
        ["CAIRN_MASTER_KEY"] = $"first:{Hidden}8dJ2kQm4Zr7Tn1Vx5Bc9Lp3Ws6Yh0Gf2Ue4RA=",
        ["CAIRN_NO_SUCH_PASSWORD"] = Hidden,
    };

    private static AdminClient ClientOf(ProcessNode node) =>
        new(new S3ClientOptions { Endpoint = node.Endpoint, AccessKey = node.AccessKey, SecretKey = node.SecretKey });

    private static async Task ReadUntilAsync(IAsyncEnumerator<TraceReport> trace, Predicate<TraceReport> isWanted)
    {
        do
        {
            Assert.True(await trace.MoveNextAsync());
        }
        while (!isWanted(trace.Current));
    }

    private static Task<ProgramResult> RunAsync(ProcessNode node, string command) =>
        new ForeignProgram(CairnExecutable.FilePath, node.HomeFolder, new Dictionary<string, string>()).RunAsync(
            $"admin {command} --endpoint {node.Endpoint} --access-key {node.AccessKey} --secret-key {node.SecretKey}".Split(' '));
}

using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>Four real nodes run a release before 0.3.0, which can be upgraded only by stopping all of them.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "release")]
public sealed class UnsupportedReleaseTests : IAsyncDisposable
{
    private const string Remedy = "Upgrade through 0.3.0 or 0.4.0, or stop all nodes";

    private readonly Dictionary<ProcessNode, List<string>> _commands = [];

    public static TheoryData<string> OlderReleases =>
        [.. RollingUpdateTests.Releases.Where(release => !release.IsSupported).Select(release => release.Commit)];

    [Theory]
    [MemberData(nameof(OlderReleases))]
    public async Task New_node_refuses_without_changing_its_drives_until_all_nodes_have_stopped(string release)
    {
        string old = RepositoryFolder.FindRelease(release);
        ProcessNode[] nodes = await StartClusterAsync(old);
        StoredObjects objects = new(nodes[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("released", 1);

        await nodes[0].StopAsync();
        string[] before = DescribeFiles(nodes[0]);
        Launch(nodes[0], CairnExecutable.FilePath);
        await AssertRefusalAsync(nodes[0], "has not changed its drives");
        Assert.Equal(before, DescribeFiles(nodes[0]));
        await StartAsync(old, nodes[0]);
        await objects.VerifyAsync();

        await StopAsync(nodes);
        await StartAsync(CairnExecutable.FilePath, nodes);
        await objects.VerifyAsync();
        await objects.WriteAsync("upgraded", 1);

        // The upgrade must not start to track usage, which would prevent a rollback to the first two releases.
        using AdminClient admin = new(TestEndpoint.Of(nodes[0]).ToOptions());
        Assert.Equal(release is "acf2481" or "d2ce8137" ? 0 : 1, (await admin.ListFollowersAsync(default)).Length);

        await StopAsync(nodes);
        await StartAsync(old, nodes);
        await objects.VerifyAsync();
    }

    [Fact]
    public async Task Older_node_that_appears_later_stops_a_waiting_node_but_not_a_majority()
    {
        string old = RepositoryFolder.FindRelease("3b1aacda");
        ProcessNode[] nodes = await StartClusterAsync(old);
        StoredObjects objects = new(nodes[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("released", 1);
        await StopAsync(nodes);

        int waits = nodes[0].CountInLog("Waiting for");
        Launch(nodes[0], CairnExecutable.FilePath);
        await Eventually.HoldsAsync(() => nodes[0].CountInLog("Waiting for") > waits);
        await StartAsync(old, nodes[1..]);
        await AssertRefusalAsync(nodes[0], "has not joined the cluster");
        await StartAsync(old, nodes[0]);
        await objects.VerifyAsync();

        await StopAsync(nodes);
        await StartAsync(CairnExecutable.FilePath, nodes[..3]);
        Launch(nodes[3], old);
        using AdminClient admin = new(TestEndpoint.Of(nodes[0]).ToOptions());
        await Eventually.HoldsAsync(async () => (await admin.GetVerdictAsync(default)).Advice.Any(
            advice => advice.Code == "nodeOlder" && advice.Subject == $"127.0.0.1:{nodes[3].Port}"));
        await Eventually.HoldsAsync(() => nodes[3].CountInLog(Remedy) > 0);
        await nodes[0].StopAsync();
        await nodes[0].StartAsync();
        await objects.VerifyAsync();
    }

    [Fact]
    public async Task Object_ACLs_wait_for_every_node_and_keep_the_release_out()
    {
        string old = RepositoryFolder.FindRelease("acf2481");
        ProcessNode[] nodes = await StartClusterAsync(old);
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(nodes[0]));
        await client.PutBucketAsync("lists");
        await StopAsync(nodes);
        await StartAsync(CairnExecutable.FilePath, nodes[..3]);
        PutObjectRequest put = new() { BucketName = "lists", Key = "open", ContentBody = "text", CannedACL = S3CannedACL.PublicRead };
        AmazonS3Exception refused = await Assert.ThrowsAsync<AmazonS3Exception>(() => client.PutObjectAsync(put));
        Assert.Contains("may be running an older version", refused.Message, StringComparison.Ordinal);
        await client.PutObjectAsync(new PutObjectRequest { BucketName = "lists", Key = "closed", ContentBody = "text" });

        await StartAsync(CairnExecutable.FilePath, nodes[3]);
        await client.PutObjectAsync(put);
        using HttpClient browser = new();
        Assert.Equal("text", await browser.GetStringAsync(new Uri(nodes[3].Endpoint, "lists/open")));

        await StopAsync(nodes);
        Array.ForEach(nodes, node => Launch(node, old));
        Assert.NotEqual(0, await nodes[0].WaitForExitAsync());
        Assert.Contains(
            "The layout on this drive has format 3; this program knows up to 2. Update it.", nodes[0].Log, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ProcessNode node in _commands.Keys)
        {
            await node.DisposeAsync();
        }
    }

    private static Task<int[]> StopAsync(ProcessNode[] nodes) => Task.WhenAll(nodes.Select(node => node.StopAsync()));

    private static async Task AssertRefusalAsync(ProcessNode node, string state)
    {
        Assert.NotEqual(0, await node.WaitForExitAsync());
        Assert.Matches($@"cairn server: Node 127\.0\.0\.1:\d+ runs .*{Remedy}.*{state}", node.Log);
    }

    private static string[] DescribeFiles(ProcessNode node) =>
    [
        .. from path in Directory.GetFileSystemEntries(node.DriveFolders[0], "*", SearchOption.AllDirectories).Order()
           let content = File.Exists(path) ? File.ReadAllBytes(path) : []
           select $"{path} {File.GetLastWriteTimeUtc(path):O} {Convert.ToHexString(SHA256.HashData(content))}",
    ];

    private async Task<ProcessNode[]> StartClusterAsync(string program)
    {
        Dictionary<string, string> environment = new()
        {
            ["CAIRN_CLUSTER_SECRET"] = "a secret of system tests",
            ["CAIRN_OBJECT_OWNERSHIP"] = "ObjectWriter",
            ["DOTNET_gcServer"] = "0",
        };
        for (int i = 0; i < 4; i++)
        {
            List<string> command = [program, "server"];
            _commands.Add(ProcessNode.Prepare(new() { DriveCount = 1, Command = command, Environment = environment }), command);
        }

        ProcessNode[] nodes = [.. _commands.Keys];
        Array.ForEach(nodes, node => _commands[node].AddRange(nodes.SelectMany(ProcessCluster.EndpointsOf)));
        await StartAsync(program, nodes);
        return nodes;
    }

    private Task StartAsync(string program, params ProcessNode[] nodes)
    {
        Array.ForEach(nodes, node => _commands[node][0] = program);
        return Task.WhenAll(nodes.Select(node => node.StartAsync()));
    }

    private void Launch(ProcessNode node, string program)
    {
        _commands[node][0] = program;
        node.Launch();
    }
}

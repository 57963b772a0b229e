using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>A node with a bucket "photos", and the ways to make it replicate.</summary>
internal sealed class ReplicatingNode(ProcessNode node, bool ownsNode = true) : IAsyncDisposable
{
    public const string Bucket = "photos";

    public ProcessNode Node => node;

    public S3Client Client { get; } = new(TestEndpoint.Of(node).ToOptions());

    public AdminClient Admin { get; } = new(TestEndpoint.Of(node).ToOptions());

    public AmazonS3Client Sdk { get; } = S3Clients.Create(TestEndpoint.Of(node));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<ReplicatingNode> StartAsync(bool isVersioned)
    {
        ReplicatingNode started = new(await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            DriveCount = 1,
            Environment = new Dictionary<string, string> { ["CAIRN_METRICS_ACCESS"] = "public" },
        }));
        await started.CreateBucketAsync(isVersioned);
        return started;
    }

    public async Task CreateBucketAsync(bool isVersioned)
    {
        await Client.CreateBucketAsync(Bucket, Token);
        if (isVersioned)
        {
            await Client.PutBucketSettingAsync(
                Bucket, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(), Token);
        }
    }

    /// <summary>The text of a rule, with the switches that are to be on.</summary>
    public static string Rule(string arn, string more, params string[] switches) =>
        $"<Rule><Status>Enabled</Status><Destination><Bucket>{arn}</Bucket></Destination>{more}"
        + $"{string.Concat(switches.Select(name => $"<{name}Replication><Status>Enabled</Status></{name}Replication>"))}</Rule>";

    /// <summary>All nodes of tests have the same key.</summary>
    public async Task<string> AddTargetAsync(object server, long bytesPerSecond = 0) => (await Admin.SetRemoteTargetAsync(
        Bucket,
        new() { Address = server + Bucket, AccessKey = node.AccessKey, SecretKey = node.SecretKey, BytesPerSecond = bytesPerSecond },
        Token)).Arn;

    public Task SetRulesAsync(string rules) => Client.PutBucketSettingAsync(
        Bucket, "replication", Encoding.UTF8.GetBytes($"<ReplicationConfiguration>{rules}</ReplicationConfiguration>"), Token);

    public Task PutAsync(string key, string text, params (string Name, string Value)[] headers) => Client.PutObjectAsync(
        Bucket, key, Encoding.UTF8.GetBytes(text), headers.Select(header => KeyValuePair.Create(header.Name, header.Value)), Token);

    public async Task<bool> HasAsync(string key) => await Client.DescribeObjectAsync(Bucket, key, Token) is not null;

    public async Task<string?> ReadStatusAsync(string key) =>
        (await Sdk.GetObjectMetadataAsync(Bucket, key, Token)).ReplicationStatus?.Value;

    /// <summary>As key:size, the newest version of a key first; a delete marker has no size.</summary>
    public async Task<string> ListAsync() => string.Join(
        ' ',
        ((await Sdk.ListVersionsAsync(new ListVersionsRequest { BucketName = Bucket }, Token)).Versions ?? [])
            .Select(version => $"{version.Key}:{(version.IsDeleteMarker == true ? null : version.Size)}"));

    public async Task<RemoteTargetReport> WaitAsync(Func<RemoteTargetReport, bool> condition)
    {
        RemoteTargetReport? found = null;
        await Eventually.HoldsAsync(async () => condition(found = Assert.Single(await Admin.ListRemoteTargetsAsync(Token))));
        return found!;
    }

    public ValueTask DisposeAsync()
    {
        Client.Dispose();
        Admin.Dispose();
        Sdk.Dispose();
        return ownsNode ? node.DisposeAsync() : ValueTask.CompletedTask;
    }
}

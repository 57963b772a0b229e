using System.Text;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>A node with targets of one kind, and a bucket whose events go to all of them.</summary>
internal sealed class NotifyingNode(ProcessNode node) : IAsyncDisposable
{
    public const string Password = "pa55-of-the-broker";

    /// <summary>A key that is harmless only as long as it stays text.</summary>
    public const string OddKey = "it's \"ü\"); DROP TABLE objects;--";

    private readonly S3Client _client = new(TestEndpoint.Of(node).ToOptions());
    private readonly AdminClient _admin = new(TestEndpoint.Of(node).ToOptions());

    public ProcessNode Node => node;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="kind">As in variables.</param>
    /// <param name="targets">By their names, their settings as NAME=value.</param>
    public static async Task<NotifyingNode> StartAsync(string kind, params (string Name, string[] Settings)[] targets)
    {
        Dictionary<string, string> variables = (
            from target in targets
            from setting in target.Settings
            let pair = setting.Split('=', 2)
            select KeyValuePair.Create($"MINIO_NOTIFY_{kind}_{pair[0]}_{target.Name}", pair[1])).ToDictionary();
        NotifyingNode started = new(await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1, Environment = variables }));
        string rules = string.Concat((await started._admin.ListEventTargetsAsync(Token)).Select(target =>
            $"<QueueConfiguration><Queue>{target.Arn}</Queue><Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event>"
            + "</QueueConfiguration>"));
        await started._client.CreateBucketAsync("photos", Token);
        await started._client.PutBucketSettingAsync(
            "photos", "notification", Encoding.UTF8.GetBytes($"<NotificationConfiguration>{rules}</NotificationConfiguration>"), Token);
        return started;
    }

    public static string? KeyOf(byte[] message) => (string?)JsonNode.Parse(message)!["Key"];

    public Task PutAsync(string key) => _client.PutObjectAsync("photos", key, "123"u8.ToArray(), Token);

    public Task DeleteAsync(string key) => _client.DeleteObjectAsync("photos", key, Token);

    public async Task<EventTargetReport> WaitAsync(string arnEnd, Func<EventTargetReport, bool> condition)
    {
        EventTargetReport? found = null;
        await Eventually.HoldsAsync(async () => condition(found = (await _admin.ListEventTargetsAsync(Token))
            .Single(target => target.Arn.EndsWith(":" + arnEnd, StringComparison.Ordinal))));
        Assert.DoesNotContain(Password, node.Log + found!.Error, StringComparison.Ordinal);
        return found;
    }

    /// <summary>The target fails, and has never confirmed anything.</summary>
    public async Task AssertRefusedAsync(string arnEnd) =>
        Assert.Equal(0, (await WaitAsync(arnEnd, target => target.State == "failing")).Sent);

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        _admin.Dispose();
        return node.DisposeAsync();
    }
}

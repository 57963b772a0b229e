using Cairn.Client.S3;
using Cairn.Delivery.Replication;
using Cairn.FunctionalTests.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.Replication;

public sealed class ReplicaSenderTests(S3Server server) : IClassFixture<S3Server>
{
    // Under this bandwidth limit, an object of this size takes the memory of a large transfer.
    private const int BytesPerSecond = 1 << 20;
    private const int LargeBytes = 256 << 10;

    private const string Rules = "<ReplicationConfiguration><Rule><Status>Enabled</Status>"
        + "<Destination><Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("_cairn/inventories/1-a/root", false)]
    [InlineData("_cairn/names/orders", true)]
    public void No_rule_covers_the_files_of_an_inventory(string key, bool isCovered) =>
        Assert.Equal(isCovered, ReplicationDocument.Read(Rules).Single().Covers(key));

    [Fact]
    public async Task A_quarantined_key_is_retried_while_large_transfers_hold_all_memory()
    {
        using SemaphoreSlim stalled = new(0);
        Uri address = await server.ListenAsync(async context =>
        {
            if (context.Request.Path != "/copy/quarantined")
            {
                stalled.Release();
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
            }

            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            context.Response.StatusCode = context.Request.Method == "PUT" ? 200 : 404;
            context.Response.Headers.ETag = $"\"{S3Client.ComputeETag(new byte[LargeBytes])}\"";
        });
        string bucket = await server.NewBucketAsync();
        S3ClientOptions options = new() { Endpoint = server.Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };
        using S3Client source = new(options), client = new(options with { Endpoint = address });
        RemoteTarget target = new("id", bucket, 1, $"{address}", "copy", options.Region, "", "", BytesPerSecond, 0);
        ReplicaSender sender = new(server.Store, target, client, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        List<Task> transfers = [];
        for (int number = 0; number < ReplicaSender.MaxLargeKeys; number++)
        {
            transfers.Add(SendAsync($"large{number}", error: null));
            Assert.True(await stalled.WaitAsync(TimeSpan.FromMinutes(1), Token));
        }

        Assert.NotEqual(0, (await SendAsync("quarantined", "rejected")).SentVersions);
        Assert.DoesNotContain(transfers, transfer => transfer.IsCompleted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(transfers));

        async Task<ReplicaOutcome> SendAsync(string key, string? error)
        {
            await source.PutObjectAsync(bucket, key, new byte[LargeBytes], Token);
            ReplicaOutcome outcome = new();
            KeyChange change = new(key, ["null"], HasRemoval: false) { Error = error };
            await sender.SendAsync(ReplicationDocument.Read(Rules), change, SourceHistory.None, outcome, stop.Token);
            return outcome;
        }
    }
}

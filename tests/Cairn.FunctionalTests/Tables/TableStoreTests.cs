using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Objects;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Both ways to the bucket of tables keep the promises of the seam.</summary>
public sealed class TableStoreTests(S3Server server)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Conditions_ranges_and_listings_hold(bool isOverS3)
    {
        await using TestTables node = await TestTables.StartAsync(server, isOverS3 ? TestTables.OverS3(server.Address) : null);
        ITableStore store = node.Host.Store;
        Assert.Null(await store.ReadAsync("a/1", default));
        Assert.Null(await store.PutAsync("a/1", "x"u8.ToArray(), PutCondition.Unchanged("0123"), default));
        string?[] tags = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(n => store.PutAsync("a/1", new[] { (byte)n }, PutCondition.Absent, default)));
        string first = Assert.Single(tags.OfType<string>());
        Assert.Equal(first, (await store.ReadAsync("a/1", default))!.ETag);
        Assert.NotNull(await store.PutAsync("a/1", "second"u8.ToArray(), PutCondition.Unchanged(first), default));
        Assert.Null(await store.PutAsync("a/1", "third"u8.ToArray(), PutCondition.Unchanged(first), default));
        Assert.Equal("second"u8.ToArray(), (await store.ReadAsync("a/1", default))!.Content);

        byte[] large = new byte[3 << 20];
        new Random(1).NextBytes(large);
        using MemoryStream content = new(large), part = new();
        await store.UploadAsync("a/2", content, default);
        Assert.True(content.CanRead);
        Assert.True(await store.CopyToAsync("a/2", 1_000_000, 1_500_000, part, default));
        Assert.Equal(large[1_000_000..2_500_000], part.ToArray());
        Assert.False(await store.CopyToAsync("a/3", 0, 1, part, default));
        using MemoryStream sparse = new();
        Assert.True(await store.CopyRangesAsync("a/2", [new(10, 5), new(2_000_000, 700_000)], sparse, default));
        Assert.Equal([.. new byte[10], .. large[10..15], .. new byte[2_000_000 - 15], .. large[2_000_000..2_700_000]], sparse.ToArray());
        Assert.False(await store.CopyRangesAsync("a/3", [new(0, 1)], sparse, default));
        Assert.Equal([("a/2", 3L << 20)], (await store.ListAsync("a/", "a/1", default)).Objects.Select(o => (o.Key, o.SizeBytes)));
        await store.DeleteAsync("a/1", default);
        await store.DeleteAsync("a/1", default);
        Assert.Single((await store.ListAsync("a/", "", default)).Objects);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    public async Task A_copy_is_told_from_the_original_that_a_separate_process_shares(bool isOverS3, bool hasMark)
    {
        (string, string)[] overS3 = [.. TestTables.OverS3(server.Address), .. TestTables.Keys];
        await using TestTables first = await TestTables.StartAsync(server);
        await first.CallAsync("POST /v1/data", "{'table': 't', 'payload': {}}");
        string bucket = await server.NewBucketAsync();
        foreach (ListedObject item in await first.Host.Store.ListAllAsync("", default))
        {
            if (hasMark || item.Key != StoreKeys.Home)
            {
                await server.Client.CopyObjectAsync(new()
                {
                    SourceBucket = first.Bucket, SourceKey = item.Key, DestinationBucket = bucket, DestinationKey = item.Key,
                    MetadataDirective = S3MetadataDirective.REPLACE, Metadata = { ["tool"] = "mirror" },
                });
            }
        }

        await using TestTables separate = await TestTables.StartAsync(server, overS3, first.Bucket);
        await using TestTables target = await TestTables.StartAsync(server, isOverS3 ? overS3 : null, bucket);
        Assert.False(await separate.Host.Service.IsCopyAsync(default));
        Assert.True(await target.Host.Service.IsCopyAsync(default));
        await target.CallAsync("POST /v1/data", "{'table': 't', 'payload': {}}");
        await using TestTables restarted = await TestTables.StartAsync(server, isOverS3 ? null : overS3, bucket);
        Assert.False(await restarted.Host.Service.IsCopyAsync(default));
    }

    [Fact]
    public async Task A_store_without_tables_gets_no_bucket()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        foreach (string path in (string[])["health", "tables", "status", "metadata/status", "metadata/backups"])
        {
            await node.CallAsync($"GET /v1/{path}");
        }

        await node.Host.Store.DeleteAsync("a", default);
        Assert.Equal(ObjectError.NoSuchBucket, (await server.Store.GetBucketAsync(node.Bucket, default)).Error);
    }

    [Fact]
    public async Task A_bucket_of_another_account_is_neither_read_nor_written()
    {
        using TestTenant tenant = await TestTenant.AddAsync(server);
        await using TestTables node = await TestTables.StartAsync(server, bucket: await tenant.AddBucketAsync());
        Assert.Contains("another account", (string)(await node.ExpectAsync(503, "POST /v1/data", "{'payload': {}}"))["error"]!);
        await Assert.ThrowsAsync<TableException>(() => node.Host.Store.ReadAsync("a", default));
    }

    [Fact]
    public async Task The_default_encryption_of_the_bucket_holds_for_tables()
    {
        string bucket = await server.NewBucketAsync();
        ServerSideEncryptionRule rule = new() { ServerSideEncryptionByDefault = new() { ServerSideEncryptionAlgorithm = "AES256" } };
        await server.Client.PutBucketEncryptionAsync(
            new() { BucketName = bucket, ServerSideEncryptionConfiguration = new() { ServerSideEncryptionRules = [rule] } });
        await using TestTables node = await TestTables.StartAsync(server, bucket: bucket);
        await node.Host.Store.PutAsync("a", "secret"u8.ToArray(), PutCondition.Absent, default);
        Assert.NotNull((await server.Store.DescribeAsync(bucket, "a", null, default)).Value!.Encryption);
        Assert.Equal("secret"u8.ToArray(), (await node.Host.Store.ReadAsync("a", default))!.Content);
    }

    [Fact]
    public async Task A_node_is_unhealthy_until_its_store_answers()
    {
        TaskCompletionSource asked = new();
        bool isUp = false;
        Uri address = await server.StartAsync(new(), port: endpoint => context =>
        {
            context.Response.StatusCode = Volatile.Read(ref isUp) ? 200 : 503;
            asked.TrySetResult();
            return context.Response.StatusCode == 200 ? endpoint.HandleAsync(context) : Task.CompletedTask;
        });
        await using TestTables node = await TestTables.StartAsync(
            server, [.. TestTables.OverS3(address), .. TestTables.Keys], waits: false);
        await asked.Task;
        Assert.Equal("starting", (string?)(await node.ExpectAsync(503, "GET /api/v1/health"))["details"]!["node"]);
        await node.ExpectAsync(503, "POST /v1/data", "{'payload': {}}");
        Volatile.Write(ref isUp, true);
        Assert.True(await node.Host.Started);
        await node.CallAsync("POST /v1/data", "{'payload': {}}");
    }

    [Fact]
    public async Task A_store_that_ignores_conditions_is_not_used()
    {
        Uri address = await server.ListenAsync(context =>
        {
            context.Response.Headers.ETag = "\"1\"";
            return Task.CompletedTask;
        });
        await using TestTables node = await TestTables.StartAsync(
            server, [.. TestTables.OverS3(address), .. TestTables.Keys], waits: false);
        Assert.False(await node.Host.Started);
        await node.ExpectAsync(503, "POST /v1/data", "{'payload': {}}");
    }
}

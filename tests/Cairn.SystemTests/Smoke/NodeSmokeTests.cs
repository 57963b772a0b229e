using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Tables;

namespace Cairn.SystemTests.Smoke;

/// <summary>One real node keeps objects and rows over a stop and over kill -9.</summary>
[Trait("suite", "gate")]
public sealed class NodeSmokeTests
{
    [Fact]
    public async Task Objects_of_every_size_survive_a_kill_and_a_stop()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        StoredObjects objects = new(node);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("killed", 1);

        await node.KillAsync();
        await node.StartAsync();
        await objects.VerifyAsync();
        await objects.WriteAsync("stopped", 1);

        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        await objects.VerifyAsync();
    }

    [Fact]
    public async Task A_node_with_the_least_memory_says_so_and_keeps_objects_of_every_size()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Arguments = ["--memory", "256MiB", "--tables", "off"] });
        StoredObjects objects = new(node);
        await objects.CreateBucketAsync(isEncrypted: true);
        await objects.WriteAsync("small", 1);
        await objects.VerifyAsync();
        Assert.Contains("256 MiB (set by --memory)", node.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rows_of_a_table_survive_a_kill_and_a_flush()
    {
        const string Query = "SELECT count(*), sum(amount)::int FROM sales";
        using TableClient client = new(FreePorts.Pick());
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Environment = client.NodeEnvironment });
        await Eventually.HoldsAsync(client.IsHealthyAsync);
        await client.PostAsync(
            "data/batch", new { table = "sales", records = Enumerable.Range(1, 100).Select(amount => new { payload = new { amount } }) });

        await node.KillAsync();
        await node.StartAsync();
        await Eventually.HoldsAsync(client.IsHealthyAsync);
        Assert.Equal(["100,5050"], await client.QueryAsync(Query));

        await client.PostAsync("tables/sales/fold");
        Assert.Equal(["100,5050"], await client.QueryAsync(Query));
    }
}

using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>A flush that keeps failing is reported with its cause, leaves no files behind, and is forgotten once it succeeds.</summary>
[Trait("suite", "gate")]
public sealed class StuckTableTests
{
    private readonly World _world = new(1);
    private readonly MemoryBucket _bucket;

    public StuckTableTests() => _bucket = new MemoryBucket(_world.Root.Time);

    private string[] DataFiles => [.. _bucket.Keys(StoreKeys.Tables).Where(key => key.EndsWith(".parquet", StringComparison.Ordinal))];

    [Theory]
    [InlineData(5)]
    [InlineData(3_600)]
    public void A_flush_that_lacks_a_file_is_reported_until_the_file_is_back(int intervalSeconds) => _world.Run(async () =>
    {
        TableOptions options = new() { NodeId = "", FlushInterval = TimeSpan.FromSeconds(intervalSeconds) };
        SimTableNode Start(string id) => new(_world, _bucket, options with { NodeId = id }) { Failures = [] };
        SimTableNode[] nodes = [Start("first"), Start("second")];
        TableSettings settings = new() { HasUniqueIds = true };
        await nodes[0].RunAsync(tables => tables.Definitions.CreateAsync("t", settings, [], true, default));
        await WriteAsync(nodes[0]);
        await nodes[0].RunAsync(tables => tables.FlushAsync("t", default));
        string key = Assert.Single(DataFiles);
        byte[] content = (await _bucket.ReadAsync(key, default))!.Content;
        await _bucket.DeleteAsync(key, default);

        await WriteAsync(nodes[0]);
        await _world.DelayAsync(TimeSpan.FromSeconds(intervalSeconds + 120));
        Assert.Equal(["flush damage", "flush damage"], await ListStuckAsync(nodes));
        Assert.InRange(DataFiles.Length, 0, nodes.Length);

        // The log is never empty, so only the flush of its oldest object can tell the other node of the recovery.
        await _bucket.PutAsync(key, content, PutCondition.None, default);
        for (int step = 0; step < 200; step++)
        {
            await WriteAsync(nodes[0]);
            await _world.DelayAsync(TimeSpan.FromMilliseconds(150));
        }

        Assert.Empty(await ListStuckAsync(nodes));
    });

    private static async Task<string[]> ListStuckAsync(SimTableNode[] nodes) =>
    [
        .. (await Task.WhenAll(nodes.Select(node => node.RunAsync(tables => Task.FromResult(tables.Stuck)))))
            .SelectMany(stuck => stuck).Select(table => $"{table.Step} {table.Cause}"),
    ];

    private static Task<WriteReceipt> WriteAsync(SimTableNode node) =>
        node.RunAsync(tables => tables.Writes.WriteAsync("t", [new("key", null, "{\"value\":1}"u8.ToArray())], null, default));
}

using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Formation;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Measures the traffic of empty clusters. The simulation does not model CPU time.</summary>
[Trait("suite", "sim")]
public sealed class LargeClusterTests(ITestOutputHelper output)
{
    private const int IdleSeconds = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly World _world = new(1);

    /// <summary>This runs only the formation, the consensus and the watches. With links and drives, it would take many minutes.</summary>
    [Fact]
    public void A_hundred_nodes_form_a_store_and_all_learn_of_the_next_epoch() => _world.Run(async () =>
    {
        const int Count = 100;
        SimFormation formation = new(_world, Count, drivesPerNode: 2);
        formation.Heal();
        for (int node = 0; node < Count; node++)
        {
            // Each node compares its arguments with those of every other node, which is slow for long lists.
            formation.Describe(node, formation.Descriptions[node] with { Arguments = new([], []) });
        }

        await Task.WhenAll(Enumerable.Range(0, Count).Select(node => formation.StartAsync(node, default)));
        StoreLayout first = (await formation.Registers[0].ReadAsync(default))!;
        long roundBytes = (long)Count * Count * LayoutCodec.Encode(first).Length;
        output.WriteLine($"start: {_world.Now}, {formation.RepliedBytes} bytes, a layout of {LayoutCodec.Encode(first).Length} bytes");
        Assert.InRange(formation.RepliedBytes, 1, 10 * roundBytes);

        (TimeSpan began, long bytes) = (_world.Now, formation.RepliedBytes);
        Assert.True(await formation.Registers[0].TryChangeAsync(first, LayoutSteps.RaiseFloor(first, first.Epoch), default));
        List<long> learned = [];
        await Task.WhenAll(formation.Watches.Values.Select(watch => watch.LookAsync(LearnAsync, default).AsTask()));
        Assert.Equal(Enumerable.Repeat(first.Epoch + 1, Count), learned);
        TimeSpan taken = _world.Now - began;
        await _world.DelayAsync(TimeSpan.FromSeconds(1));
        output.WriteLine($"one epoch: {taken}, {formation.RepliedBytes - bytes} bytes");

        ValueTask LearnAsync(StoreLayout layout)
        {
            learned.Add(layout.Epoch);
            return ValueTask.CompletedTask;
        }
    });

    [Theory]
    [InlineData(4)]
    [InlineData(16)]
    public void Idle_traffic_is_small_for_each_peer_and_a_layout_change_reaches_all_nodes(int count) => _world.Run(async () =>
    {
        SimCluster cluster = new(_world, count, drivesPerNode: 2, StoreMutation.None);
        await cluster.StartAllAsync(Timeout);
        Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Timeout), cluster.Condition());
        await _world.DelayAsync(TimeSpan.FromSeconds(IdleSeconds));
        StoreLayout first = cluster.Nodes[0].Layout!;
        output.WriteLine($"{count} nodes: {first.Voters.Count} voters, a layout of {LayoutCodec.Encode(first).Length} bytes");

        (long frames, long bytes) = (cluster.Network.Delivered, cluster.Network.DeliveredBytes);
        output.WriteLine($"start: {frames} frames, {bytes} bytes");
        await _world.DelayAsync(TimeSpan.FromSeconds(IdleSeconds));
        long rate = (cluster.Network.DeliveredBytes - bytes) / IdleSeconds / count;
        output.WriteLine($"idle, per node and second: {(cluster.Network.Delivered - frames) / IdleSeconds / count} frames, {rate} bytes");
        Assert.InRange(rate / (count - 1), 1, 300);

        (TimeSpan began, bytes) = (_world.Now, cluster.Network.DeliveredBytes);
        LayoutWish wish = new() { Weights = first.Drives.ToDictionary(drive => $"{drive.Id}", drive => drive == first.Drives[0] ? 2 : 1) };
        LayoutAnswer answer = await cluster.Nodes[^1].AdministerAsync(layout => layout.ApplyAsync(wish, null, default));
        Assert.Equal(LayoutOutcome.Done, answer.Outcome);
        Assert.True(await cluster.TryAwaitAsync(
            () => cluster.Nodes.All(node => node.Layout is { IsChanging: false } layout && layout.Epoch > first.Epoch), Timeout));
        StoreLayout last = cluster.Nodes[0].Layout!;
        Assert.All(cluster.Nodes, node => Assert.Equal(last.Epoch, node.Layout!.Epoch));
        Assert.True(last.Table.Span.Count((ushort)0) > first.Table.Span.Count((ushort)0));
        output.WriteLine(
            $"change: {last.Epoch - first.Epoch} epochs, {_world.Now - began}, {cluster.Network.DeliveredBytes - bytes} bytes");
    });
}

using Cairn.Drives.Index;
using Cairn.Objects;
using Cairn.Objects.Formation;
using Cairn.Objects.Listing;
using Cairn.Objects.Versions;
using Cairn.Primitives.Remedies;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Most nodes of a cluster go back in time, or a node of a copy reaches the original.</summary>
[Trait("suite", "gate")]
public sealed class RestoredClusterTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly World _world = new(1);
    private SimCluster _cluster = null!;

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(2, 0, 1)]
    public void Staggered_snapshots_lose_nothing_in_any_order_of_acceptance(int first, int second, int third) =>
        Run(async () =>
        {
            SimSnapshot oldest = TakeSnapshots()[0];
            await PutAsync("on three");
            SimSnapshot older = TakeSnapshots()[1];
            await PutAsync("on two");
            SimSnapshot newer = TakeSnapshots()[2];
            await RestartAsync();
            await AwaitWholeAsync();
            await RestartAsync(oldest, older, newer);
            foreach (SimNode node in new[] { first, second, third }.Select(number => _cluster.Nodes[number]))
            {
                await _world.DelayAsync(TimeSpan.FromSeconds(15));
                Assert.True(FindRemedy(node) is { Command: "drive accept", MayReviveData: true, NeedsStoppedNode: true });
                await AcceptAsync(node);
            }

            await AwaitWholeAsync();
            Assert.All(_cluster.Nodes, node => Assert.Equal(2, CountShardFiles(node)));
            _cluster.Nodes[2].Kill(losesPower: false);
            _cluster.Nodes[3].Kill(losesPower: false);
            Assert.Equal(["on three", "on two"], await ListAsync());
        });

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(4, true)]
    public void Clone_is_refused_and_the_original_keeps_serving(int rehearsals, bool doAllRestart) => Run(async () =>
    {
        SimSnapshot[] copy = TakeSnapshots();
        for (int run = 0; run < rehearsals; run++)
        {
            await RestartAsync();
            await AwaitWholeAsync();
            await PutAsync("rehearsal");
        }

        SimSnapshot clone = TakeSnapshots()[3];
        await RestartAsync(copy);
        await AwaitWholeAsync();
        await PutAsync("before");
        SimNode stray = _cluster.Nodes[3];
        SimSnapshot original = TakeSnapshots()[3];
        Swap(stray, clone);
        if (doAllRestart)
        {
            await RestartAsync();
        }

        IEnumerable<IndexRow> rows = stray.Disks[0].Tables.Table(IndexFamily.Heads);
        await _world.DelayAsync(TimeSpan.FromSeconds(15));
        await PutAsync("during");
        Assert.Contains("different copies", stray.Store!.Healing.GetOwnDrives()[0].Problem, StringComparison.Ordinal);
        Assert.Null(FindRemedy(stray));
        Assert.Equal(rows.ToArray(), stray.Disks[0].Tables.Table(IndexFamily.Heads).ToArray());
        Swap(stray, original);
        await AwaitWholeAsync();
        Assert.Equal(["before", "during"], await ListAsync());
    });

    [Theory]
    [InlineData("keeps running")]
    [InlineData("restarts")]
    [InlineData("gets an empty node")]
    public void Clone_does_not_bring_its_layout_to_the_original(string production) => Run(async () =>
    {
        SimNode stray = _cluster.Nodes[3];
        SimSnapshot clone = await RehearseLayoutChangeAsync();
        SimSnapshot original = TakeSnapshots()[3];
        Swap(stray, clone);
        if (production == "restarts")
        {
            KillAll();
            _cluster.Nodes.ToList().ForEach(node => node.Start());
        }

        await _world.DelayAsync(TimeSpan.FromSeconds(15));
        await PutAsync("during");
        if (production == "gets an empty node")
        {
            await EmptyAsync(_cluster.Nodes[2]);
        }

        Assert.False(_cluster.Nodes[0].Layout!.IsStopped);
        Assert.Contains("different copies", stray.Problem, StringComparison.Ordinal);
        Assert.Null(FindRemedy(stray));
        Swap(stray, original);
        await AwaitWholeAsync();
        Assert.All(_cluster.Nodes, node => Assert.False(node.Layout!.IsStopped));
    });

    // If the clone cannot reach the original node, only the node between them can notice the conflict.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Empty_node_does_not_carry_the_layout_of_a_clone(bool isCut) => Run(nodes: 3, async () =>
    {
        (SimNode kept, SimNode empty, SimNode stray) = (_cluster.Nodes[0], _cluster.Nodes[1], _cluster.Nodes[2]);
        SimSnapshot clone = await RehearseLayoutChangeAsync();
        SimSnapshot original = TakeSnapshots()[2];
        empty.Kill(losesPower: false);
        if (isCut)
        {
            _cluster.Network.Faults.Cut(kept.Address, stray.Address);
        }

        Swap(stray, clone);
        empty.Replace(0);
        empty.Start();
        await _world.DelayAsync(TimeSpan.FromSeconds(30));
        Assert.False(kept.Layout!.IsStopped);
        Assert.Contains("different copies", empty.Problem, StringComparison.Ordinal);

        _cluster.Network.Faults.MendAll();
        Swap(stray, original);
        await AwaitWholeAsync();
        Assert.All(_cluster.Nodes, node => Assert.False(node.Layout!.IsStopped));
    });

    // Production has never heard of the clone's drive, and the rehearsal has never seen the third node run.
    [Fact]
    public void Replacement_from_a_rehearsed_reform_retires_no_original_drive() => Run(async () =>
    {
        SimSnapshot[] copy = TakeSnapshots();
        SimDisk[] originals = [.. _cluster.Disks];
        KillAll();
        _cluster.Nodes[2].Disks[0] = _cluster.NewDisk();
        _cluster.Nodes[3].Disks[0] = _cluster.NewDisk();
        _cluster.Nodes.ToList().ForEach(node => node.Start());
        await _world.DelayAsync(TimeSpan.FromSeconds(15));
        await _cluster.Nodes[0].ReformAsync();
        await AwaitWholeAsync();
        KillAll();
        Array.ForEach(copy, snapshot => snapshot.Restore());
        _cluster.Nodes[2].Disks[0] = originals[2];
        _cluster.Nodes.Take(3).ToList().ForEach(node => node.Start());
        await _world.DelayAsync(TimeSpan.FromSeconds(15));

        _cluster.Nodes[3].Start();
        await _world.DelayAsync(TimeSpan.FromSeconds(15));

        Assert.All(_cluster.Nodes.Take(3), node => Assert.Empty(node.Layout!.Former));
        Assert.Contains("different copies", _cluster.Nodes[3].Problem, StringComparison.Ordinal);
        await PutAsync("during");
    });

    [Fact]
    public void Cluster_is_not_reformed_with_a_clone() => Run(async () =>
    {
        SimSnapshot clone = await RehearseLayoutChangeAsync();
        KillAll();
        Swap(_cluster.Nodes[3], clone);
        _cluster.Nodes[0].Start();
        await EmptyAsync(_cluster.Nodes[1]);
        ReformPlan plan = await _cluster.Nodes[1].ReformAsync();
        Assert.Contains("different copies", plan.Message, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(0, "no deleted object returns")]
    [InlineData(1, "node1:9000 went back in time")]
    [InlineData(2, "If the surviving drives were restored")]
    public void Reform_promises_only_what_the_survivors_prove(int restored, string expected) => Run(async () =>
    {
        SimSnapshot[] snapshots = TakeSnapshots();
        await PutAsync("later");
        await Task.WhenAll(_cluster.Nodes.Skip(2).Select(EmptyAsync));
        for (int number = 0; number < restored; number++)
        {
            Swap(_cluster.Nodes[number], snapshots[number]);
        }

        await _world.DelayAsync(TimeSpan.FromSeconds(15));
        ReformPlan plan = await _cluster.Nodes[2].ReformAsync();
        string text = string.Join(' ', [.. plan.Certain, .. plan.AtRisk]);
        Assert.Equal(ReformOutcome.Done, plan.Outcome);
        Assert.Contains(expected, text, StringComparison.Ordinal);
        Assert.Equal(restored > 0, plan.MayReviveData);
        Assert.Equal(restored == 0, text.Contains("no deleted object returns", StringComparison.Ordinal));
    });

    [Fact]
    public void Finding_is_lifted_when_the_original_replaces_its_only_witness() => Run(async () =>
    {
        await PutAsync("kept");
        SimSnapshot[] originals = TakeSnapshots();
        await PutAsync("rehearsal");
        await RestartAsync(originals[..3]);
        Assert.True(await _cluster.TryAwaitAsync(() => _cluster.Nodes.Take(3).All(n => FindRemedy(n) is not null), Timeout));
        await RestartAsync(originals[3]);
        await AwaitWholeAsync();
        Assert.Equal(["kept"], await ListAsync());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Late_witness_does_not_stop_a_majority_and_can_be_accepted(bool hasNewerLayout) => Run(async () =>
    {
        SimSnapshot[] snapshots = TakeSnapshots();
        if (hasNewerLayout)
        {
            await PauseMovesAsync();
        }

        await RestartAsync();
        await AwaitWholeAsync();
        SimNode late = _cluster.Nodes[3];
        KillAll();
        for (int number = 0; number < 3; number++)
        {
            snapshots[number].Restore();
            _cluster.Nodes[number].Start();
        }

        Assert.True(await _cluster.TryAwaitAsync(() => _cluster.Nodes.Count(node => node.IsUp) == 3, Timeout));
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        late.Start();
        Assert.True(await _cluster.TryAwaitAsync(() => FindRemedy(late) is { Command: "drive accept" }, Timeout));
        await PutAsync("key");
        await AcceptAsync(late);
        await AwaitWholeAsync();
    });

    private static Remedy? FindRemedy(SimNode node) =>
        node.Store is { } store ? store.Healing.GetOwnDrives()[0].Remedy : node.WaitingRemedy;

    private static int CountShardFiles(SimNode node) =>
        node.Disks[0].Names.Files().Count(file => file.Path.StartsWith("shards/", StringComparison.Ordinal));

    private static void Swap(SimNode node, SimSnapshot contents)
    {
        node.Kill(losesPower: false);
        contents.Restore();
        node.Start();
    }

    private void Run(Func<Task> steps) => Run(nodes: 4, steps);

    private void Run(int nodes, Func<Task> steps) => _world.Run(async () =>
    {
        _cluster = new SimCluster(_world, nodes, 1, StoreMutation.None);
        await _cluster.StartAllAsync(Timeout);
        await AwaitWholeAsync();
        Assert.True((await _cluster.Nodes[0].CallAsync(store => store.CreateBucketAsync("bucket", default).AsTask())).IsOk);
        await _world.DelayAsync(TimeSpan.FromSeconds(4));
        await steps();
    });

    private SimSnapshot[] TakeSnapshots() => [.. _cluster.Nodes.Select(node => node.Disks[0].TakeSnapshot())];

    private async Task AwaitWholeAsync() =>
        Assert.True(await _cluster.TryAwaitAsync(() => _cluster.IsWhole, Timeout), _cluster.Condition());

    private async Task AcceptAsync(SimNode node)
    {
        if (node.IsUp)
        {
            await node.StopAsync();
        }
        else
        {
            node.Kill(losesPower: false);
        }

        await SimDriveSet.AcceptAsync(node.Disks, _world.Root);
        node.Start();
    }

    /// <returns>The last node of the rehearsal. The original cluster runs again.</returns>
    private async Task<SimSnapshot> RehearseLayoutChangeAsync()
    {
        SimSnapshot[] copy = TakeSnapshots();
        await RestartAsync();
        await PauseMovesAsync();
        SimSnapshot clone = TakeSnapshots()[^1];
        await RestartAsync(copy);
        await AwaitWholeAsync();
        await PutAsync("before");
        return clone;
    }

    private async Task PauseMovesAsync()
    {
        await _cluster.Nodes[0].AdministerAsync(layout => layout.StopAsync(isStopped: true, default));
        await _world.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.All(_cluster.Nodes, node => Assert.True(node.Layout!.IsStopped));
    }

    private async Task EmptyAsync(SimNode node)
    {
        node.Kill(losesPower: false);
        node.Replace(0);
        node.Start();
        await _world.DelayAsync(TimeSpan.FromSeconds(15));
    }

    private void KillAll()
    {
        foreach (SimNode node in _cluster.Nodes)
        {
            node.Kill(losesPower: false);
        }
    }

    private async Task RestartAsync(params SimSnapshot[] restored)
    {
        KillAll();
        Array.ForEach(restored, snapshot => snapshot.Restore());
        await _cluster.StartAllAsync(Timeout);
    }

    private async Task<string[]> ListAsync()
    {
        ObjectResult<ObjectPage> page = await _cluster.Nodes[0].CallAsync(
            store => store.ListAsync(new ObjectQuery { Bucket = "bucket" }, default).AsTask());
        Assert.Equal(ObjectError.None, page.Error);
        return [.. page.Value!.Objects.Select(listed => listed.Key)];
    }

    // The delay lets the marks cover the write.
    private async Task PutAsync(string key)
    {
        using SimBody body = new(_world, _world.Random, new Contents().Create(20_000), breaks: false);
        PutRequest request = new() { Bucket = "bucket", Key = key };
        Assert.True((await _cluster.Nodes[0].CallAsync(store => store.PutAsync(request, body, default).AsTask())).IsOk);
        await _world.DelayAsync(TimeSpan.FromSeconds(4));
    }
}

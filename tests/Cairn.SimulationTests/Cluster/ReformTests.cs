using Cairn.Objects;
using Cairn.Objects.Formation;
using Cairn.Objects.Healing;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Half of the nodes lose their drives, and an operator re-forms the cluster.</summary>
[Trait("suite", "sim")]
public sealed class ReformTests
{
    private const string Bucket = "bucket";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    private readonly Contents _contents = new();
    private readonly Dictionary<string, Content> _acknowledged = [];
    private World _world = null!;
    private SimCluster _cluster = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 8)];

    private SimNode[] Survivors => [.. _cluster.Nodes.Where((_, number) => number % 2 == 1)];

    private SimNode[] Lost => [.. _cluster.Nodes.Except(Survivors)];

    [Theory]
    [InlineData(4, 1, true)]
    [InlineData(4, 2, false)]
    [InlineData(2, 2, true)]
    public void Replacements_are_rebuilt_after_the_command_that_waiting_nodes_name(int nodes, int drives, bool restarts) =>
        Run(1, nodes, drives, async () =>
        {
            Array.ForEach(Lost, Replace);
            Array.ForEach(restarts ? Survivors : [], Restart);
            await _world.DelayAsync(Settling);
            Assert.All(restarts ? _cluster.Nodes : Lost, node =>
            {
                Assert.Equal($"cairn cluster reform --node {node.Name}", node.WaitingRemedy?.CommandLine);
                Assert.EndsWith(node.WaitingRemedy!.CommandLine, node.Problem, StringComparison.Ordinal);
            });

            ReformPlan plan = await Survivors[0].ReformAsync(_ => Task.FromResult(false));
            Assert.Equal(Lost.SelectMany(node => Enumerable.Repeat(node.Name, drives)), plan.Retired.Values);
            await _world.DelayAsync(Settling);
            Assert.DoesNotContain(Lost, node => node.IsUp);

            Assert.Equal(ReformOutcome.Done, (await Survivors[0].ReformAsync()).Outcome);
            Assert.Equal(ReformOutcome.NotNeeded, (await Survivors[^1].ReformAsync()).Outcome);
            await VerifyRecoveryAsync();
        });

    [Fact]
    public void Neither_half_of_a_partitioned_cluster_can_retire_the_other() => Run(1, 4, 1, async () =>
    {
        _cluster.Network.Faults.Split(Lost.Select(node => node.Name), [.. Survivors.Select(node => node.Name)]);
        foreach (SimNode node in _cluster.Nodes)
        {
            Assert.Equal(ReformOutcome.NeedsNodes, (await node.ReformAsync()).Outcome);
        }

        _cluster.Network.Faults.MendAll();
        await VerifyRecoveryAsync();
        Assert.Empty(Lost[0].Layout!.Former);
    });

    [Fact]
    public void Slow_node_keeps_its_drive_while_a_lost_one_is_replaced() => Run(1, 4, 1, async () =>
    {
        Lost[1].Process.Pause();
        Replace(Lost[0]);
        await _world.DelayAsync(Settling);
        Assert.Equal([Lost[0].Name], (await Lost[0].ReformAsync()).Retired.Values);
        await AwaitAsync(() => Lost[0].IsUp);
        Lost[1].Process.Resume();
        await VerifyRecoveryAsync();
        Assert.Single(Lost[1].Layout!.Former);
    });

    [Fact]
    public void Only_the_drives_of_the_confirmed_plan_are_retired() => Run(1, 4, 1, async () =>
    {
        Lost[1].Kill(losesPower: true);
        Replace(Lost[0]);
        await _world.DelayAsync(Settling);
        ReformPlan result = await Survivors[0].ReformAsync(async _ =>
        {
            Replace(Lost[1]);
            await _world.DelayAsync(Settling);
            return true;
        });
        Assert.Equal(ReformOutcome.Failed, result.Outcome);
        Assert.Equal(2, (await Survivors[0].ReformAsync()).Retired.Count);
    });

    [Fact]
    public void Drives_that_cannot_be_rebuilt_are_not_retired() => Run(1, 3, 1, async () =>
    {
        SimDisk[] originals = [.. Lost.Select(node => node.Disks[0])];
        Array.ForEach(Lost, Replace);
        await _world.DelayAsync(Settling);
        Assert.Equal(ReformOutcome.TooFewDrives, (await Survivors[0].ReformAsync()).Outcome);
        Mount(originals);
        await VerifyRecoveryAsync();
    });

    [Fact]
    public void Plan_names_a_surviving_drive_that_has_missed_writes() => Run(1, 4, 1, async () =>
    {
        Survivors[1].Kill(losesPower: false);
        Assert.True(await TryPutAsync(Survivors[0], "missed"));
        await _world.DelayAsync(Settling);
        Array.ForEach(Lost, Replace);
        Survivors[1].Start();
        await _world.DelayAsync(Settling);
        ReformPlan plan = await Survivors[1].ReformAsync();
        Assert.Single(plan.AtRisk, risk => risk.Contains($"{Survivors[1].Name} has not", StringComparison.Ordinal));
    });

    [Fact]
    public void Retired_drives_neither_start_nor_vote_and_keep_their_data() => Run(1, 4, 1, async () =>
    {
        SimDisk[] originals = [.. Lost.Select(node => node.Disks[0])];
        Array.ForEach(Lost, Replace);
        await _world.DelayAsync(Settling);
        await Survivors[0].ReformAsync();
        await AwaitAsync(() => _cluster.IsWhole);
        SimDisk[] replacements = [.. Lost.Select(node => node.Disks[0])];
        int[] files = [.. originals.Select(disk => disk.Names.Files().Count())];

        // With their old votes, the two nodes would give the survivors a majority during each attempt to start.
        Mount(originals);
        Array.ForEach(Survivors, Restart);
        await AwaitAsync(() => Lost.All(node => node.Problem.Contains("was retired", StringComparison.Ordinal)));
        Assert.False(await _cluster.TryAwaitAsync(() => _cluster.Nodes.Any(node => node.IsUp), 4 * Settling));
        Assert.Equal(ReformOutcome.NeedsNodes, (await Survivors[0].ReformAsync()).Outcome);
        Assert.Equal(files, originals.Select(disk => disk.Names.Files().Count()));

        Mount(replacements);
        await VerifyRecoveryAsync();
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Concurrent_and_interrupted_commands_lead_to_one_layout(int seed) => Run(seed, 4, 1, async () =>
    {
        Array.ForEach(Lost, Replace);
        for (int round = 0; round < 3; round++)
        {
            await _world.DelayAsync(Settling);
            Task[] commands = [.. _cluster.Nodes.Where(_ => _world.Random.Chance(0.6)).Select(TryReformAsync)];
            await _world.DelayAsync(_world.Random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(40)));
            Array.ForEach([.. _cluster.Nodes.Where(_ => _world.Random.Chance(0.6))], Restart);
            await Task.WhenAll(commands);
        }

        await _world.DelayAsync(Settling);
        await TryReformAsync(_cluster.Nodes[_world.Random.Next(4)]);
        await VerifyRecoveryAsync();
        Assert.All(Lost, node => Assert.Equal([true, true], node.Layout!.Former.Select(drive => drive.IsRetired)));
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Writes_in_flight_at_the_loss_do_not_block_the_recovery(int seed) => Run(seed, 4, 1, async () =>
    {
        bool isLost = false;
        Task[] writers = [.. Enumerable.Range(0, 6).Select(WriteAsync)];
        await _world.DelayAsync(_world.Random.Between(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(200)));
        isLost = true;
        Array.ForEach(Lost, Replace);
        await Task.WhenAll(writers);
        await _world.DelayAsync(Settling);
        Array.ForEach(Survivors, Restart);
        await _world.DelayAsync(Settling);
        Assert.Equal(ReformOutcome.Done, (await Survivors[0].ReformAsync()).Outcome);
        await VerifyRecoveryAsync();

        // A surviving coordinator reaches both surviving drives, so each of these writes keeps two shards.
        async Task WriteAsync(int writer)
        {
            for (int number = 0; !isLost; number++)
            {
                await TryPutAsync(Survivors[writer % 2], $"writer{writer}/{number}");
            }
        }
    });

    // A writer adds parity only if it knows that the other survivor is down.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Writes_that_reached_one_survivor_are_readable_or_listed(bool isKnown) => Run(1, 4, 1, async () =>
    {
        _world.NeedsOperator = true;
        Survivors[1].Kill(losesPower: !isKnown);
        await _world.DelayAsync(isKnown ? Settling : TimeSpan.Zero);
        string[] keys = ["old/0", "one", "two"];
        foreach (string key in keys)
        {
            Assert.True(await TryPutAsync(Lost[0], key));
        }

        Array.ForEach(Lost, Replace);
        Restart(Survivors[0]);
        Survivors[1].Start();
        await _world.DelayAsync(Settling);
        Assert.Equal(ReformOutcome.Done, (await Survivors[0].ReformAsync()).Outcome);
        await _world.DelayAsync(Timeout / 2);
        Assert.True(await TryPutAsync(Survivors[1], "after"), _cluster.Condition());

        LostPage page = await Survivors[0].CallAsync(store => store.Lost.ListAsync(after: null, limit: 10, default));
        Assert.Equal(isKnown, page.Versions.Count == 0);
        Assert.All(page.Versions, version => Assert.Contains(version.Key, keys));
        foreach (LostVersion version in page.Versions)
        {
            Assert.Null(await Survivors[0].CallAsync(store => store.Lost.GiveUpAsync(version.Id, isForced: false, default)));
            _acknowledged.Remove(version.Key!);
        }

        await VerifyRecoveryAsync();
    });

    private static void Restart(SimNode node)
    {
        node.Kill(losesPower: true);
        node.Start();
    }

    private static async Task TryReformAsync(SimNode node)
    {
        try
        {
            await node.ReformAsync();
        }
        catch (ProcessKilledException)
        {
            // The operator runs the command again later.
        }
    }

    private void Run(int seed, int nodes, int drives, Func<Task> scenario)
    {
        _world = new World((ulong)seed);
        _world.Run(async () =>
        {
            _cluster = new SimCluster(_world, nodes, drives, StoreMutation.None);
            await _cluster.StartAllAsync(Timeout);
            await AwaitAsync(() => _cluster.IsWhole);
            Assert.True((await Lost[0].CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask())).IsOk);
            for (int number = 0; number < 6; number++)
            {
                Assert.True(await TryPutAsync(Lost[0], $"old/{number}"));
            }

            await _world.DelayAsync(Settling);
            await scenario();
        });
    }

    private void Replace(SimNode node)
    {
        node.Kill(losesPower: true);
        for (int place = 0; place < node.Disks.Count; place++)
        {
            node.Disks[place] = _cluster.NewDisk();
        }

        node.Start();
    }

    private void Mount(SimDisk[] disks)
    {
        foreach ((SimNode node, SimDisk disk) in Lost.Zip(disks))
        {
            node.Kill(losesPower: true);
            node.Disks[0] = disk;
            node.Start();
        }
    }

    private async Task AwaitAsync(Func<bool> holds) =>
        Assert.True(await _cluster.TryAwaitAsync(holds, Timeout), _cluster.Condition());

    private async Task<bool> TryPutAsync(SimNode node, string key)
    {
        Content content = _contents.Create(_world.Random.Chance(0.5) ? 100 : 20_000);
        using SimBody body = new(_world, _world.Random, content, breaks: false);
        PutRequest request = new() { Bucket = Bucket, Key = key };
        var result = await node.CallAsync(store => store.PutAsync(request, body, default).AsTask());
        if (result.IsOk)
        {
            _acknowledged[key] = content;
        }

        return result.IsOk;
    }

    // The survivors stop before the reads, so that the data must come from the other drives.
    private async Task VerifyRecoveryAsync()
    {
        await _world.DelayAsync(Settling);
        await AwaitAsync(() => _cluster.IsWhole);
        foreach (SimNode node in _cluster.Nodes)
        {
            Assert.True(await TryPutAsync(node, $"new/{node.Name}"));
            Assert.Equal(Lost[0].Layout!.Drives, node.Layout!.Drives);
        }

        await _world.DelayAsync(Settling);
        await AwaitAsync(() => _cluster.IsWhole);
        Array.ForEach(Survivors, node => node.Kill(losesPower: false));
        ObjectComparison comparison = new(_world, _world.Random, _contents);
        foreach ((string key, Content content) in _acknowledged)
        {
            Assert.Equal(
                (ObjectError.None, content), await Lost[0].CallAsync(store => comparison.ReadAsync(store, Bucket, key)));
        }
    }
}

using Cairn.Objects;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Listing;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Three nodes let go what the rules say, no matter which of them die; clocks that are wrong delete nothing.</summary>
[Trait("suite", "gate")]
public sealed class LifecyclePassTests
{
    private const string Bucket = "bucket";
    private const int Keys = 40;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // Longer than the pass with all that happens to it: the next one deletes more.
    private static readonly LifecycleDay LongDay = new(TimeSpan.FromMinutes(4));
    private static readonly LifecycleDay ShortDay = new(TimeSpan.FromMinutes(1));

    [Fact]
    public void Exactly_what_the_rules_say_goes_though_two_nodes_die_on_the_way() => Run(LongDay, days: 0, async cluster =>
    {
        HashSet<string> expected = await FillAsync(cluster);
        await AwaitMidnightAsync(cluster, LongDay);
        foreach (SimNode victim in cluster.Nodes.Skip(1).ToArray())
        {
            cluster.HoldDown(victim);
            victim.Kill(losesPower: true);
            await cluster.World.DelayAsync(TimeSpan.FromSeconds(10));
            await cluster.StartAllAsync(Patience);
            StartLifecycle(victim, LongDay, days: 0);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
        }

        Assert.True(await TryAwaitEndAsync(cluster));
        Assert.Equal(expected.Order(), (await ListAsync(cluster)).Order());
    });

    [Fact]
    public void Clocks_that_jump_forward_delete_nothing_for_a_day() => Run(ShortDay, days: 3, async cluster =>
    {
        await FillAsync(cluster);
        await AwaitMidnightAsync(cluster, ShortDay);
        string[] before = await ListAsync(cluster);
        foreach (SimNode node in cluster.Nodes)
        {
            node.Skew = 20 * ShortDay.Length;
        }

        await cluster.World.DelayAsync(ShortDay.Length * 0.9);
        Assert.Equal(before, await ListAsync(cluster));

        // Nobody has set them right: the time is what they say.
        await cluster.World.DelayAsync(ShortDay.Length);
        Assert.True((await ListAsync(cluster)).Length < before.Length);
    });

    // One seed: each minute of a cluster takes seconds.
    private static void Run(LifecycleDay day, int days, Func<SimCluster, Task> steps)
    {
        World world = new(seed: 1);
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes: 3, drivesPerNode: 2, StoreMutation.None);
            await cluster.StartAllAsync(Patience);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, Patience), cluster.Condition());
            await AwaitMidnightAsync(cluster, ShortDay);
            foreach (SimNode node in cluster.Nodes)
            {
                StartLifecycle(node, day, days);
            }

            await steps(cluster);
        });
    }

    private static void StartLifecycle(SimNode node, LifecycleDay day, int days)
    {
        LifecycleRules rules = new([
            new() { Id = "old", Prefix = "old/", Days = days },
            new() { Id = "replaced", NoncurrentDays = days, KeptNoncurrent = 1 },
        ]);
        _ = node.CallAsync(store =>
        {
            store.Jobs.StartLifecycle(new LifecycleParts(settings => settings.Find("rules") is null ? null : rules) { Day = day });
            return Task.FromResult(true);
        });
    }

    private static async Task AwaitMidnightAsync(SimCluster cluster, LifecycleDay day)
    {
        DateTimeOffset now = cluster.Nodes[0].Process.Time.GetUtcNow();
        await cluster.World.DelayAsync(day.BeginOf(now) + day.Length - now + TimeSpan.FromSeconds(1));
    }

    private static async Task<bool> TryAwaitEndAsync(SimCluster cluster)
    {
        for (DateTimeOffset end = cluster.Nodes[0].Process.Time.GetUtcNow() + Patience; ;)
        {
            ObjectResult<PassStatus> status = await cluster.Nodes[0].CallAsync(
                store => store.GetPass("lifecycle").ReadStatusAsync(default).AsTask());
            if (status is { IsOk: true, Value.Ended: not null } || cluster.Nodes[0].Process.Time.GetUtcNow() > end)
            {
                return status is { IsOk: true, Value.Ended: not null };
            }

            await cluster.World.DelayAsync(TimeSpan.FromSeconds(1));
        }
    }

    /// <returns>What is to be there when the rules were followed.</returns>
    private static async Task<HashSet<string>> FillAsync(SimCluster cluster)
    {
        SimNode client = cluster.Nodes[0];
        SimRandom random = SimRandom.Named(cluster.World.Seed, "bodies");
        Contents contents = new();
        Assert.True((await client.CallAsync(store => store.CreateBucketAsync(Bucket, default).AsTask())).IsOk);
        Assert.True((await client.CallAsync(store => store.UpdateBucketAsync(
            Bucket, found => found with { Versioning = BucketVersioning.Enabled }, default).AsTask())).IsOk);
        Assert.Equal(ObjectError.None, (await client.CallAsync(store => store.UpdateBucketSettingsAsync(
            Bucket, settings => settings.With("rules", "on"), default).AsTask())).Error);
        HashSet<string> expected = [];
        for (int number = 0; number < Keys; number++)
        {
            string key = $"{(number % 2 == 0 ? "old" : "new")}/{number}";
            List<VersionId> versions = [];
            for (int version = 0; version < 4; version++)
            {
                using SimBody body = new(cluster.World, random, contents.Create(10), breaks: false);
                PutRequest request = new() { Bucket = Bucket, Key = key };
                ObjectResult<PutReceipt> put = await client.CallAsync(store => store.PutAsync(request, body, default).AsTask());
                Assert.True(put.IsOk);
                versions.Add(put.Value.Version);
            }

            expected.UnionWith(versions[^2..].Select(version => $"{key} {version}"));
            _ = number % 2 == 0 && expected.Add($"{key} marker");
        }

        return expected;
    }

    private static async Task<string[]> ListAsync(SimCluster cluster)
    {
        ObjectResult<VersionPage> page = await cluster.Nodes[0].CallAsync(store => store.ListVersionsAsync(
            new VersionQuery { Bucket = Bucket, Limit = 1000 }, default).AsTask());
        Assert.True(page.IsOk);
        return [.. page.Value.Versions.Select(version => $"{version.Key} {(version.IsDeleteMarker ? "marker" : version.Version)}")];
    }
}

using Cairn.Federation;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Sites;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>The last change of an item reaches both sites, whatever an exchange is doing at that moment.</summary>
public sealed class ItemRaceTests
{
    private const string User = "2-users/ana";
    private const string Key = "4-keys/app";

    /// <summary>In this time, every ledger reads its items again.</summary>
    private static readonly TimeSpan Refresh = TimeSpan.FromSeconds(31);

    [Theory]
    [InlineData(Key)]
    [InlineData("3-groups/staff")]
    public void A_change_during_the_fetch_of_a_replaced_user_stays(string name) => Run(1, async (all, north, south) =>
    {
        // The north records the south's change under its own stamp, as when a second node sees it half applied.
        north.AfterPut = Task.FromException(new IOException("The outcome is unknown."));
        string first = await south.PutAsync(name, ContentOf(name, 1));
        while (await north.FindAsync(name) != first)
        {
            await all.World.DelayAsync(TimeSpan.FromMilliseconds(5));
        }

        south.Site.Kill(losesPower: false);
        await north.PutAsync(User, ContentOf(User, 2));
        TaskCompletionSource answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        (north.BeforeRead, north.AfterPut) = (answer.Task, Task.CompletedTask);
        await all.World.DelayAsync(Refresh);
        await south.Site.StartAsync();
        await all.World.DelayAsync(TimeSpan.FromSeconds(5));

        string last = await south.PutAsync(name, ContentOf(name, 2));
        answer.SetResult();
        await all.SettleAsync();
        Assert.Equal((last, last), (await north.FindAsync(name), await south.FindAsync(name)));
    });

    [Fact]
    public void An_interrupted_restriction_does_not_undo_a_later_change() => Run(1, async (all, north, south) =>
    {
        south.Site.Kill(losesPower: false);
        await north.PutAsync(User, ContentOf(User, 2));
        string first = await north.PutAsync(Key, ContentOf(Key, 1));
        south.AfterPut = new TaskCompletionSource().Task;
        await south.Site.StartAsync();
        await all.AwaitAsync(async () => await south.FindAsync(Key) == first, () => "The key never arrives.");
        south.Site.Kill(losesPower: false);
        south.AfterPut = Task.CompletedTask;

        string last = await north.PutAsync(Key, ContentOf(Key, 2));
        await all.World.DelayAsync(TimeSpan.FromSeconds(1));
        await all.StartAsync();
        Assert.Equal((last, last), (await north.FindAsync(Key), await south.FindAsync(Key)));
    });

    [Fact]
    public void A_change_arrives_although_the_answering_node_learns_of_it_late() => Run(
        SimFederation.Cluster,
        async (all, north, south) =>
        {
            // The south fetches from the first node, but hears all of them. Each round shifts their heartbeats.
            SimClusterSite cluster = (SimClusterSite)north.Site;
            for (int round = 1; round <= 9; round++)
            {
                cluster.Faults.CutBoth(cluster.Nodes[0].Address, cluster.Nodes[1].Address);
                cluster.Faults.CutBoth(cluster.Nodes[0].Address, cluster.Nodes[2].Address);
                await all.World.DelayAsync(TimeSpan.FromSeconds(7));
                string content = ContentOf(Key, round);
                string last = await cluster.Nodes[1].CallAsync(store => north.PutAsync(store, Key, content));
                cluster.Faults.MendAll();
                await all.AwaitAsync(async () => await south.FindAsync(Key) == last, () => $"Round {round} stalls.");
            }
        });

    [Fact]
    public void A_node_reads_items_that_it_has_not_been_told_of() => Run(SimFederation.Cluster, async (_, north, _) =>
    {
        IReadOnlyList<SimNode> nodes = ((SimClusterSite)north.Site).Nodes;
        ObjectStore reader = nodes[0].Store!;
        Membership members = new(new SiteContext(north.PartsOf(reader), new SiteIdentity(1, [])));
        BucketDescription bucket =
            (await north.Site.CallAsync(store => store.CreateBucketAsync("b-1", default))).Demand();
        List<string> outdated = [];
        await CheckAsync(
            north.PartsOf(reader).Items[0], "identities", number => north.PutAsync(Key, ContentOf(Key, number)));
        await CheckAsync(reader.Replicas.Buckets, bucket.SettingsDocument, number => north.Site.CallAsync(store =>
            store.UpdateBucketSettingsAsync(bucket.Name, settings => settings.With("cors", $"{number}"), default)));
        await CheckAsync(members, Membership.RosterDocument, number => nodes[0].CallAsync(_ =>
            members.ChangeAsync(roster => roster.With(Roster.RemovalOf((ulong)number), "{}"), default).AsTask()));
        Assert.Empty(outdated);

        async Task CheckAsync(ISharedItems source, string name, Func<int, Task> changeAsync)
        {
            await changeAsync(1);
            string first = await ReadAsync(source);
            DocumentResult saved = await north.Site.CallAsync(store => store.Documents.ReadAsync(name, default));
            await changeAsync(2);
            await north.Site.World.DelayAsync(TimeSpan.FromSeconds(3));
            Assert.NotEqual(first, await ReadAsync(source));
            await nodes[0].CallAsync(store => store.Documents.ReadAsync(name, default).AsTask());
            await nodes[1].CallAsync(store =>
                store.Documents.UpdateQuietlyAsync(name, _ => saved.Document!.Content.ToArray(), default).AsTask());
            if (await ReadAsync(source) != first)
            {
                outdated.Add(name);
            }
        }

        Task<string> ReadAsync(ISharedItems source) =>
            nodes[0].CallAsync(async _ => string.Join(' ', await source.ReadAsync(default)));
    });

    [Fact]
    public void The_digest_is_that_of_earlier_releases() =>
        Assert.Equal("mdvqptpTicYC9oOi", ItemDigest.Compute([new("b", default), new("a", new ItemStamp(10, 20))]));

    private static string ContentOf(string name, int number) => name == Key
        ? $$"""{"owner":"","secret":"{{Convert.ToBase64String([(byte)('a' + number)])}}"}"""
        : $$"""{"members":[],"policies":[],"created":"{{DateTimeOffset.UnixEpoch.AddDays(number):O}}"}""";

    private static void Run(int northDrives, Func<SimFederation, HookedIdentities, HookedIdentities, Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [northDrives, 1]);
            HookedIdentities north = new(all.Sites[0]), south = new(all.Sites[1]);
            await all.StartAsync();
            await north.PutAsync(User, ContentOf(User, 1));
            await north.PutAsync("3-groups/team", """{"members":["ana"],"policies":[]}""");
            await north.PutAsync(Key, ContentOf(Key, 0));
            await all.SettleAsync();
            await scenario(all, north, south);
        });
    }
}

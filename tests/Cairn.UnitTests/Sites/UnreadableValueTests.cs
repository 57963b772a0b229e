using Cairn.Drives;
using Cairn.Federation.Streams;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>Replication between sites continues past a value that its source cannot read.</summary>
public sealed class UnreadableValueTests
{
    private const string Bucket = "bucket";

    private readonly List<FaultyDrive> _drives = [];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lost_version_is_skipped_and_named_until_it_returns_or_goes(bool returns) => Run(async (all, a, b) =>
    {
        long before = await ReadCheckpointAsync(a);
        _drives[0].Refuse = call => call is "OpenShard" or "HoldShards" ? DriveFault.NotFound : DriveFault.None;
        await PutAsync(all, a, Bucket, 300_000);
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));

        Assert.True(await ReadCheckpointAsync(a) > before);
        Assert.True(await IsNamedAsync());
        Exception? refusal = await a.AskAsync(
            (_, site) => Record.ExceptionAsync(
                () => site.LeaveAsync(TimeSpan.FromSeconds(30), CancellationToken.None).AsTask()));
        Assert.IsType<IOException>(refusal);

        b.Kill(losesPower: true);
        if (returns)
        {
            _drives[0].Refuse = null;
        }
        else
        {
            (await a.CallAsync(store => store.DeleteAsync(Bucket, "key", null, null, default))).Demand();
        }

        await b.StartAsync();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(returns, await SimFederation.ReadAsync(b, Bucket, "key") is not null);
        Assert.False(await IsNamedAsync());

        async Task<bool> IsNamedAsync() => (await SimFederation.StatusOfAsync(b)).Problems
            .Any(problem => problem.Contains("bucket/key", StringComparison.Ordinal));
    });

    [Fact]
    public void Lost_data_is_fetched_from_a_site_that_has_it_and_is_not_given_up_meanwhile() => Run(async (all, a, b) =>
    {
        await PutAsync(all, a, Bucket, 300_000);
        await all.SettleAsync();
        b.Kill(losesPower: true);
        string id = await LoseAsync(all, a);
        Assert.Contains("site1 may have a copy", await GiveUpAsync(a, id), StringComparison.Ordinal);

        await all.StartAsync();
        await all.AwaitAsync(
            async () => (await a.CallAsync(async store => await store.Lost.ReadNamesAsync(1, default))).Count == 0, () => "It stays lost.");
        Assert.Equal(await SimFederation.ReadAsync(b, Bucket, "key"), await SimFederation.ReadAsync(a, Bucket, "key"));
    });

    [Fact]
    public void Giving_up_an_unsent_version_does_not_revive_what_it_overwrote() => Run(async (all, a, b) =>
    {
        await PutAsync(all, a, Bucket, 10);
        await all.SettleAsync();
        all.CutAll();
        await PutAsync(all, a, Bucket, 300_000);
        string id = await LoseAsync(all, a);
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Null(await GiveUpAsync(a, id));

        await a.AskAsync((_, site) => site.RepairAsync(default));
        await all.SettleAsync();
        Assert.All(await Task.WhenAll(all.Sites.Select(site => SimFederation.ReadAsync(site, Bucket, "key"))), Assert.Null);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Giving_up_the_winner_of_a_conflict_keeps_the_loser(bool isForced) => Run(async (all, a, b) =>
    {
        all.CutAll();
        await PutAsync(all, b, Bucket, 10);
        byte[]? loser = await SimFederation.ReadAsync(b, Bucket, "key");
        await all.World.DelayAsync(TimeSpan.FromSeconds(1));
        await PutAsync(all, a, Bucket, 300_000);
        string id = await LoseAsync(all, a);
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        if (isForced)
        {
            all.CutAll();
        }

        Assert.Null(await a.CallAsync(async store => await store.Lost.GiveUpAsync(id, isForced, default)));
        all.Network.Faults.Clear();
        await all.SettleAsync();
        Assert.All(
            await Task.WhenAll(all.Sites.Select(site => SimFederation.ReadAsync(site, Bucket, "key"))), read => Assert.Equal(loser, read));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Winner_of_a_conflict_names_the_lost_version_that_it_waits_for(bool isDamaged) => Run(async (all, a, b) =>
    {
        all.CutAll();
        await PutAsync(all, a, Bucket, 300_000);
        _drives[0].Refuse = call => !isDamaged && call is "OpenShard" or "HoldShards" ? DriveFault.NotFound : DriveFault.None;
        string? id = isDamaged ? await LoseAsync(all, a) : null;
        await all.World.DelayAsync(TimeSpan.FromSeconds(1));
        await PutAsync(all, b, Bucket, 10);
        byte[]? winner = await SimFederation.ReadAsync(b, Bucket, "key");
        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        string problems = string.Join(' ', (await SimFederation.StatusOfAsync(a)).Problems);
        Assert.Contains("cairn admin lost list", problems, StringComparison.Ordinal);

        _drives[0].Refuse = null;
        Assert.Null(id is null ? null : await GiveUpAsync(a, id));
        await all.SettleAsync();
        Assert.All(
            await Task.WhenAll(all.Sites.Select(site => SimFederation.ReadAsync(site, Bucket, "key"))), read => Assert.Equal(winner, read));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Version_given_up_by_force_returns_from_another_site_but_not_its_predecessor(bool isSent) => Run(async (all, a, b) =>
    {
        await PutAsync(all, a, Bucket, 10);
        await all.SettleAsync();
        if (!isSent)
        {
            all.CutAll();
        }

        await PutAsync(all, a, Bucket, 300_000);
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        byte[]? content = await SimFederation.ReadAsync(a, Bucket, "key");
        all.CutAll();
        string id = await LoseAsync(all, a);
        Assert.Null(await a.CallAsync(async store => await store.Lost.GiveUpAsync(id, isForced: true, default)));

        all.Network.Faults.Clear();
        await all.World.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.All(
            await Task.WhenAll(all.Sites.Select(site => SimFederation.ReadAsync(site, Bucket, "key"))),
            read => Assert.Equal(isSent ? content : null, read));
    });

    [Fact]
    public void Unparsable_bucket_stays_at_the_other_site_and_holds_up_no_other_bucket() => Run(async (all, a, b) =>
    {
        all.World.ExpectsFailure = static failure => failure is RecordFormatException;
        await a.CallAsync(async store =>
        {
            await RecordDamage.SetFormatAsync(_drives, RegisterNames.OfBucket(Bucket));
            return (await store.CreateBucketAsync("other", default)).Demand();
        });
        await PutAsync(all, a, "other", 10);
        await all.World.DelayAsync(TimeSpan.FromSeconds(40));
        DateTimeOffset? compared = (await SimFederation.StatusOfAsync(b)).Others[0].Compared;
        await b.AskAsync((_, site) => site.RepairAsync(default));

        await all.AwaitAsync(
            async () => (await SimFederation.StatusOfAsync(b)).Others[0].Compared > compared,
            () => "The resync never ends.");
        Assert.NotNull(await SimFederation.ReadAsync(b, "other", "key"));
        Assert.True((await b.CallAsync(store => store.GetBucketAsync(Bucket, default))).IsOk);
    });

    private static Task<string?> GiveUpAsync(SimSite site, string id) =>
        site.CallAsync(async store => await store.Lost.GiveUpAsync(id, isForced: false, default));

    /// <summary>Damages the site's only shard file, and returns the ID of the lost version.</summary>
    private static async Task<string> LoseAsync(SimFederation all, SimSite site)
    {
        await all.World.DelayAsync(TimeSpan.FromSeconds(1));
        await site.StopAsync();
        IReadOnlyList<SimDisk> disks = site.BackUp();
        Assert.NotNull(disks[0].LoseSector(all.World.Random, "shards/"));
        site.Restore(disks);
        await site.StartAsync();
        await Record.ExceptionAsync(() => SimFederation.ReadAsync(site, Bucket, "key"));
        await all.World.DelayAsync(TimeSpan.FromSeconds(10));
        return Assert.Single((await site.CallAsync(async store => await store.Lost.ListAsync(null, 10, default))).Versions).Id;
    }

    private static async Task<long> ReadCheckpointAsync(SimSite source) =>
        (await source.CallAsync(store => store.Changes.ListFollowersAsync(default))).Demand()
        .Single(follower => SlotOffer.SiteOf(follower) is not null).Position;

    private static async Task PutAsync(SimFederation all, SimSite site, string bucket, int size) =>
        (await all.PutAsync(site, new PutRequest { Bucket = bucket, Key = "key" }, all.Contents.Create(size))).Demand();

    private void Run(Func<SimFederation, SimSite, SimSite, Task> test)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [1, 1]);
            all.Sites[0].Wrap = (drive, _) =>
            {
                _drives.Add(new FaultyDrive(drive));
                return _drives[^1];
            };
            await all.StartAsync();
            (await all.Sites[0].CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            await all.SettleAsync();
            await test(all, all.Sites[0], all.Sites[1]);
        });
    }
}

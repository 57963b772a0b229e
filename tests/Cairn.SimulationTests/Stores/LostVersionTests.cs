using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Healing;
using Cairn.Objects.Listing;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>A version that is lost or undecided costs only itself. All stores here have the code 2+1.</summary>
[Trait("suite", "gate")]
public sealed class LostVersionTests
{
    private const int InlineSize = 1500;
    private const int FileSize = 20_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>While this is set, only these drives accept values, and no drive commits one.</summary>
    private DriveId[]? _reached;

    [Theory]
    [InlineData(InlineSize, false)]
    [InlineData(FileSize, false)]
    [InlineData(FileSize, true)]
    public void Undecided_write_survives_every_rebuild_and_can_be_reverted(int size, bool isVersioned) => Run(async s =>
    {
        await (isVersioned ? EnableVersioningAsync(s) : Task.CompletedTask);
        Content old = s.Contents.Create(size);
        Assert.Equal(ObjectError.None, await s.PutAsync("key", old));
        Content interrupted = await InterruptAsync(s, size, 0, 1);
        for (int drive = 0; drive < 3; drive++)
        {
            s.Store.Replace(drive);
            await s.Store.StartAsync();
            Assert.Equal(interrupted, await s.ListedAsync("key"));
            VersionQuery query = new() { Bucket = StoreScenario.Bucket };
            VersionPage page = (await s.Store.CallAsync(store => store.ListVersionsAsync(query, default))).Demand();
            Assert.Equal(isVersioned ? 2 : 1, page.Versions.Count);
            Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());

            // The write may have been acknowledged, so no rebuilt drive may vote it away.
            Assert.Equal(interrupted, await s.ListedAsync("key"));
            s.Store.Kill(losesPower: true);
        }

        await s.Store.StartAsync();
        LostVersion lost = Assert.Single(await ListAsync(s));
        Assert.True(lost is { Key: "key", Remedy: { Command: "admin lost revert", MayReviveData: true } });
        Assert.Null(await s.Store.CallAsync(store => store.Lost.RevertAsync(lost.Id, isForced: false, default)));
        await s.World.DelayAsync(Patience);
        Assert.Equal((ObjectError.None, old), await s.GetAsync("key"));
        Assert.Empty(await ListAsync(s));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Giving_up_or_deleting_frees_all_shards(bool deletes) => Run(async s =>
    {
        Assert.Equal(ObjectError.None, await s.PutAsync("key", s.Contents.Create(FileSize)));
        await InterruptAsync(s, FileSize, 0, 1);
        s.Store.Replace(0);
        await s.Store.StartAsync();
        Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());
        LostVersion lost = Assert.Single(await ListAsync(s));
        Assert.Equal(LossKind.Undecided, lost.Kind);

        Assert.True(deletes ? await s.DeleteAsync("key") == ObjectError.None : await GiveUpAsync(s, lost) is null);

        await s.World.DelayAsync(Patience);
        Assert.Null(await s.ListedAsync("key"));
        Assert.Empty(await s.Store.CallAsync(store => store.Lost.ReadNamesAsync(1, default)));
        Assert.Empty(s.Store.Disks.SelectMany(ShardsOf));
    });

    [Fact]
    public void Version_is_not_given_up_while_a_drive_is_absent_and_heals_when_it_returns() => Run(async s =>
    {
        Assert.Equal(ObjectError.None, await s.PutAsync("key", s.Contents.Create(FileSize)));
        Content interrupted = await InterruptAsync(s, FileSize, 0, 1);
        s.Store.Disks[0].Remove();
        await s.Store.StartAsync();
        await s.World.DelayAsync(TimeSpan.FromMinutes(17));

        LostVersion lost = Assert.Single(await ListAsync(s));
        Assert.Null(lost.Remedy);
        Assert.Contains(Assert.Single(lost.AbsentDrives), await GiveUpAsync(s, lost), StringComparison.Ordinal);

        s.Store.Disks[0].Return();
        await s.World.DelayAsync(Patience);
        Assert.Empty(await s.Store.CallAsync(store => store.Lost.ReadNamesAsync(1, default)));
        s.Store.Disks[1].Remove();
        Assert.Equal((ObjectError.None, interrupted), await s.GetAsync("key"));
    });

    [Fact]
    public void Locked_version_is_not_given_up() => Run(async s =>
    {
        await EnableVersioningAsync(s);
        (await s.Store.CallAsync(store => store.SetLockAsync(StoreScenario.Bucket, new BucketLock(null), default)))
            .Demand();
        Assert.Equal(ObjectError.None, await s.PutAsync("key", s.Contents.Create(FileSize)));
        await HoldAsync(true);
        await s.World.DelayAsync(TimeSpan.FromSeconds(5));
        s.Store.Kill(losesPower: false);
        s.Store.Disks[1].Names.Change(new(ShardsOf(s.Store.Disks[1]).Single(), null, null));
        s.Store.Replace(0);
        await s.Store.StartAsync();
        Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());

        LostVersion lost = Assert.Single(await ListAsync(s));
        Assert.True(lost is { Kind: LossKind.Lost, IsLocked: true, Remedy: null });
        Assert.StartsWith("Object lock", await GiveUpAsync(s, lost, isForced: true), StringComparison.Ordinal);
        await HoldAsync(false);
        Assert.Null(await GiveUpAsync(s, lost));

        async Task HoldAsync(bool isHeld) => (await s.Store.CallAsync(
            store => store.SetLegalHoldAsync(StoreScenario.Bucket, "key", null, isHeld, default))).Demand();
    });

    [Fact]
    public void Write_that_replaces_a_lost_version_does_not_count_as_lost() => Run(async s =>
    {
        Assert.Equal(ObjectError.None, await s.PutAsync("key", s.Contents.Create(FileSize)));
        await InterruptAsync(s, FileSize, 0, 1);
        s.Store.Replace(0);
        await s.Store.StartAsync();
        Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());
        Assert.True(await IsListedAsync());

        Assert.Equal(ObjectError.None, await s.PutAsync("key", s.Contents.Create(FileSize)));

        Assert.NotEmpty(await s.Store.CallAsync(store => store.Lost.ReadNamesAsync(1, default)));
        Assert.False(await IsListedAsync());

        Task<bool> IsListedAsync() => s.Store.CallAsync(async Task<bool> (store) =>
        {
            BucketDescription bucket = (await store.GetBucketAsync(StoreScenario.Bucket, default)).Demand();
            ObjectPage page = (await store.ListAsync(new ObjectQuery { Bucket = StoreScenario.Bucket }, default)).Demand();
            return await store.Lost.IsListedAsync(bucket, Assert.Single(page.Objects), default);
        });
    });

    [Fact]
    public void Rebuild_that_waits_shows_its_present_state() => Run(async s =>
    {
        await InterruptAsync(s, InlineSize, 0, 1);
        s.Store.Replace(0);
        await s.Store.StartAsync();
        await s.World.DelayAsync(TimeSpan.FromSeconds(9));
        Assert.True(await ReadStatusAsync() is { Failed: 1, Progress: < 1, Remaining: null, Unhealed: "bucket/key" });

        Assert.True(await s.Store.TryAwaitWholeAsync(Patience), s.Store.Condition());
        Assert.True(await ReadStatusAsync() is { Failed: 0, Unhealed: null });

        Task<DriveHealStatus> ReadStatusAsync() => s.Store.CallAsync(
            store => Task.FromResult(
                store.Healing.GetStatus().Drives.Single(drive => drive.Drive == s.Store.Bays[0].Id)));
    });

    private static IEnumerable<string> ShardsOf(SimDisk disk) =>
        disk.Names.Files().Select(file => file.Path)
            .Where(path => path.StartsWith("shards/", StringComparison.Ordinal));

    private static async Task<IReadOnlyList<LostVersion>> ListAsync(StoreScenario s) =>
        (await s.Store.CallAsync(store => store.Lost.ListAsync(null, 10, default))).Versions;

    private static Task<string?> GiveUpAsync(StoreScenario s, LostVersion lost, bool isForced = false) =>
        s.Store.CallAsync(store => store.Lost.GiveUpAsync(lost.Id, isForced, default));

    private static async Task EnableVersioningAsync(StoreScenario s) => (await s.Store.CallAsync(
        store => store.UpdateBucketAsync(
            StoreScenario.Bucket, bucket => bucket with { Versioning = BucketVersioning.Enabled }, default))).Demand();

    private void Run(Func<StoreScenario, Task> steps) =>
        StoreScenario.Run(3, steps, seeds: 3, wrap: drive => new InterruptedDrive(drive, () => _reached));

    /// <summary>Writes a value to some drives, and kills the store before any of them has committed it.</summary>
    private async Task<Content> InterruptAsync(StoreScenario s, int size, params int[] drives)
    {
        await s.World.DelayAsync(TimeSpan.FromSeconds(5));
        Content content = s.Contents.Create(size);
        _reached = [.. drives.Select(drive => s.Store.Bays[drive].Id)];
        _ = await s.PutAsync("key", content);
        s.Store.Kill(losesPower: false);
        _reached = null;
        return content;
    }

    /// <summary>It also refuses promises, so that the writer cannot give its value more parity.</summary>
    private sealed class InterruptedDrive(IDrive inner, Func<DriveId[]?> reached) : PassingDrive(inner)
    {
        public override ValueTask<DriveResult<AcceptReply>> AcceptAsync(
            AcceptRequest request, CancellationToken cancellationToken) =>
            reached()?.Contains(Id) == false ? new(DriveFault.Offline) : Inner.AcceptAsync(request, cancellationToken);

        public override ValueTask<DriveResult<PrepareReply>> PrepareAsync(
            RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
            reached() is null ? Inner.PrepareAsync(key, ballot, slot, cancellationToken) : new(DriveFault.Offline);

        public override ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken) =>
            reached() is null ? Inner.CommitAsync(request, cancellationToken) : new(DriveFault.Offline);
    }
}

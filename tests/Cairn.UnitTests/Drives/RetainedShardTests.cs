using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Drives.Retention;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>What an outdated drive drops, and how long it keeps the shards that other drives may still need.</summary>
public sealed class RetainedShardTests
{
    private static readonly RegisterKey Key = DriveFixture.Key("key");
    private static readonly byte[] Content = DriveFixture.Bytes(5000);

    [Fact]
    public void Pruning_drops_exactly_the_entry_that_was_judged() => Run(async drive =>
    {
        RegisterEntry[] entries = [await PutAsync(drive, "a"), await PutAsync(drive, "b"), await PutAsync(drive, "c")];
        await Expect.Ok(Local(drive).PruneAsync(Key, entries[2] with { Ballot = drive.NextBallot() }, keepsShards: false));
        await Expect.Ok(Local(drive).PruneAsync(Key, entries[2] with { Slot = VersionId.Null }, keepsShards: false));
        Assert.Equal("a b c", await ListAsync(drive));

        foreach ((int index, string left) in new[] { (0, "b c"), (2, "b"), (1, "") })
        {
            await Expect.Ok(Local(drive).PruneAsync(Key, entries[index], keepsShards: false));
            Assert.Equal(left, await ListAsync(drive));
            await drive.ExpectNoShardAsync(entries[index].Data[0]);
        }
    });

    [Fact]
    public void A_retained_shard_is_freed_only_after_a_search_that_could_have_found_its_referrers() => Run(async drive =>
    {
        DataId used = (await PutAsync(drive, "used")).Data[0];
        DataId first = await RetainAsync(drive);
        int before = Local(drive).Retentions;
        DataId second = await RetainAsync(drive);

        Assert.False(await FreeAsync(before));
        Assert.Equal((false, true, true), await FindRetainedAsync());
        Assert.False(await FreeAsync(Local(drive).Retentions, second));
        Assert.Equal((false, false, true), await FindRetainedAsync());
        Assert.True(await FreeAsync(Local(drive).Retentions));
        Assert.Equal((false, false, false), await FindRetainedAsync());
        Assert.Equal(Content, await drive.ReadShardAsync(used));

        async Task<bool> FreeAsync(int retentions, params DataId[] needed) =>
            await Expect.Ok(Local(drive).FreeRetainedAsync(needed.ToHashSet(), retentions, default));

        async Task<(bool, bool, bool)> FindRetainedAsync() =>
            (await IsRetainedAsync(drive, used), await IsRetainedAsync(drive, first), await IsRetainedAsync(drive, second));
    });

    [Theory]
    [InlineData(0, null)]
    [InlineData(1, null)]
    [InlineData(0, 10)]
    [InlineData(0, ShardLayout.HeaderSize + 4000)]
    public void A_retained_file_without_a_row_is_adopted_only_if_it_is_intact(int missingBytes, int? damagedByte) => Run(async drive =>
    {
        await RetainAsync(drive);
        DataId data = await drive.SealShardAsync(Content);
        Assert.False(await IsRetainedAsync(drive, data));
        await drive.CrashAsync();
        Assert.False(await Expect.Ok(Local(drive).FreeRetainedAsync(new HashSet<DataId> { data }, Local(drive).Retentions, default)));
        Assert.True(await IsRetainedAsync(drive, data));

        if (damagedByte is { } offset)
        {
            drive.Disk.Names.Find(ShardFiles.PathOf(data))!.Flip(offset, 1);
        }

        DriveResult<IShardWriter> created = await drive.Drive.CreateShardAsync(data, Content.Length + missingBytes, default);
        await (created.IsOk ? created.Value.DisposeAsync() : ValueTask.CompletedTask);

        bool isIntact = (missingBytes, damagedByte) is (0, null);
        Assert.Equal(isIntact ? 1 : 0, drive.Disk.Tables.Table(IndexFamily.Shards).Count);
        if (isIntact)
        {
            await drive.PutAsync(Key, DriveFixture.VersionEntry(drive.NextBallot(), "healed", data));
            Assert.Equal(Content, await drive.ReadShardAsync(data));
        }
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_whose_row_is_unreadable_is_no_orphan(bool isAnyRowEnough) => Run(async drive =>
    {
        DataId data = (await PutAsync(drive, "a")).Data[0];
        await drive.DisposeAsync();
        IndexRow row = Assert.Single(drive.Disk.Tables.Table(IndexFamily.Shards));
        drive.Disk.Tables.Replace(IndexFamily.Shards, row, row with { IsRotten = true });
        await using SimIndex index = await SimIndex.OpenAsync(drive.Disk.Mount(), drive.World.Root);

        Assert.True(await (isAnyRowEnough ? OrphanSweep.HasRowAsync(index, data) : OrphanSweep.HasFileRowAsync(index, data)));
    });

    private static LocalDrive Local(SimDriveFixture drive) => (LocalDrive)drive.Drive;

    private static async Task<bool> IsRetainedAsync(SimDriveFixture drive, DataId data) =>
        await Expect.Ok(Local(drive).IsRetainedAsync(data, default));

    private static async Task<RegisterEntry> PutAsync(SimDriveFixture drive, string body) =>
        await drive.PutAsync(Key, DriveFixture.VersionEntry(drive.NextBallot(), body, await drive.SealShardAsync(Content)));

    private static async Task<DataId> RetainAsync(SimDriveFixture drive)
    {
        RegisterEntry entry = await PutAsync(drive, "outdated");
        await Expect.Ok(Local(drive).PruneAsync(Key, entry, keepsShards: true));
        return entry.Data[0];
    }

    private static async Task<string> ListAsync(SimDriveFixture drive)
    {
        SortedSet<string> bodies = new(StringComparer.Ordinal);
        for (EntryPage? page = null; page is not { IsLast: true };)
        {
            page = await Expect.Ok(Local(drive).ReadEntriesAsync(page, default));
            Assert.All(page.Entries, found => Assert.Equal(Key, found.Key));
            bodies.UnionWith(page.Entries.Select(found => DriveFixture.BodyOf(found.Entry)));
        }

        return string.Join(' ', bodies);
    }

    private static void Run(Func<SimDriveFixture, Task> test)
    {
        World world = new(1);
        world.Run(async () => await test(await SimDriveFixture.StartAsync(world)));
    }
}

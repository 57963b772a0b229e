using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Local;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class OrphanSweepTests
{
    private const int Directories = 3;

    [Theory]
    [InlineData(1, 0.0, false, 0)]
    [InlineData(2, 0.005, false, 40)]
    [InlineData(3, 0.3, false, 1000)]
    [InlineData(4, 0.05, true, 1000)]
    public void A_sweep_removes_exactly_the_files_without_rows_in_one_pass(
        int seed, double faults, bool hasUnreadableRow, int maxLookups)
    {
        World world = new((ulong)seed);
        world.Run(async () =>
        {
            SimDisk disk = new(world, "disk");
            SimMount mount = disk.Mount();
            SimFiles files = new(mount);
            await using CountingIndex index = new(await SimIndex.OpenAsync(mount, world.Root));
            List<string> kept = await FillAsync(files, index, new Random(seed), faults);
            if (hasUnreadableRow)
            {
                IndexRow row = disk.Tables.Table(IndexFamily.Shards).ElementAt(2500);
                disk.Tables.Replace(IndexFamily.Shards, row, row with { IsRotten = true });
            }

            await OrphanSweep.RunAsync(index, files, new ShardFiles(files, world.Root.Work), kept: null, default);

            IEnumerable<string> left = disk.Names.Files().Select(file => file.Path);
            Assert.Equal(kept.Order(StringComparer.Ordinal), left.Order(StringComparer.Ordinal));
            Assert.InRange(index.Lookups, 0, maxLookups);
            Assert.InRange(index.Scans, 1, 2);
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_running_sweep_follows_the_background_share(bool isAfterCrash)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimDriveFixture formatted = await SimDriveFixture.StartAsync(world);
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            await formatted.DisposeAsync();
            SimMount mount = formatted.Disk.Mount();
            SimFiles files = new(mount);
            await files.EnsureDirectoryAsync(ShardFiles.DirectoryOf(0), default);
            for (ulong clock = 1; clock <= 2; clock++)
            {
                await using IDriveFile orphan = await files.CreateAsync(ShardFiles.PathOf(new(clock, 0)), 0, default);
            }

            List<int> shares = [];
            CountingIndex index = new(await SimIndex.OpenAsync(mount, world.Root))
            {
                OnLookup = rows => shares.AddRange(rows == IndexFamily.Shards ? [BackgroundScope.CurrentShare] : []),
            };
            if (isAfterCrash)
            {
                IndexBatch batch = new();
                batch.Delete(IndexFamily.System, SystemRow.CleanKey);
                await index.WriteAsync(batch);
            }

            await using LocalDrive drive = await LocalDrive.OpenAsync(new LocalDriveParts
            {
                Id = formatted.Id,
                Files = files,
                Index = index,
                Time = world.Root.Time,
                Scheduler = world.Root.Work,
                Options = new() { GetBackgroundShare = () => shares.Count == 0 ? 5 : 70 },
            });
            await world.DelayAsync(TimeSpan.FromSeconds(1));

            Assert.Equal(isAfterCrash ? 0 : 2, await Expect.Ok(drive.SweepOrphansAsync(default)));
            Assert.Equal([5, 70], shares);
        });
    }

    // Dropping an inline row removes no file, so nothing but the sweep would ever free this one.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_whose_shard_has_an_inline_row_is_removed_unless_that_row_is_unreadable(bool isUnreadable)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            byte[] shard = DriveFixture.Bytes(500);
            DataId data = await drive.SealShardAsync(shard);
            await drive.PutAsync(DriveFixture.Key("key"), DriveFixture.NullEntry(drive.NextBallot(), "body", data), shard);
            if (isUnreadable)
            {
                IndexRow row = drive.Disk.Tables.Table(IndexFamily.Shards).Single();
                drive.Disk.Tables.Replace(IndexFamily.Shards, row, row with { IsRotten = true });
            }

            await drive.CrashAsync();
            await world.DelayAsync(TimeSpan.FromSeconds(1));

            Assert.Equal(isUnreadable, drive.Disk.Names.Find(ShardFiles.PathOf(data)) is not null);
            if (!isUnreadable)
            {
                Assert.Equal(shard, await drive.ReadShardAsync(data));
            }

            await drive.DisposeAsync();
        });
    }

    /// <summary>Writes two pages of rows, mostly inline. Some files lack rows, and some rows lack files.</summary>
    /// <returns>The files that have a row.</returns>
    private static async Task<List<string>> FillAsync(SimFiles files, CountingIndex index, Random random, double faults)
    {
        for (int directory = 0; directory < Directories; directory++)
        {
            await files.EnsureDirectoryAsync(ShardFiles.DirectoryOf(directory), default);
        }

        List<string> kept = [];
        IndexBatch batch = new();
        for (ulong clock = 0; clock < 5000; clock++)
        {
            DataId data = new(clock, ((ulong)random.NextInt64() << 8) | (uint)random.Next(Directories));
            bool isInline = clock % 5 != 0;
            bool hasRow = random.NextDouble() >= faults;
            if (hasRow)
            {
                byte[] key = ShardRow.Key(data);
                batch.Put(IndexFamily.Shards, key, new ShardRow { Referrers = [], IsInline = isInline }.Encode(key));
            }

            if (!isInline && random.NextDouble() >= faults)
            {
                await using IDriveFile file = await files.CreateAsync(ShardFiles.PathOf(data), 0, default);
                kept.AddRange(hasRow ? [ShardFiles.PathOf(data)] : []);
            }
        }

        await index.WriteAsync(batch);
        return kept;
    }
}

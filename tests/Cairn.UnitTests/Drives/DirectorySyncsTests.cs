using Cairn.Drives.Os;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class DirectorySyncsTests
{
    [Fact]
    public void Files_share_a_sync_only_if_it_starts_after_their_creation() => Run(async (shards, disk) =>
    {
        ShardClaim first = await CreateAsync(shards, 1);
        ShardClaim second = await CreateAsync(shards, 2);
        long before = disk.WriteCount;
        disk.Faults.Slowness = 100_000;
        Task<bool> leading = shards.TrySealAsync(first, 0).AsTask();
        disk.Faults.Clear();
        Task<bool> following = shards.TrySealAsync(second, 0).AsTask();
        ShardClaim late = await CreateAsync(shards, 3);
        Assert.False(following.IsCompleted);
        Assert.True(await leading && await following);
        Assert.Equal(before + 1, disk.WriteCount);

        Assert.True(await shards.TrySealAsync(late, 0));
        Assert.Equal(before + 2, disk.WriteCount);
    });

    [Fact]
    public void Failed_sync_fails_every_file_that_it_covers() => Run(async (shards, disk) =>
    {
        ShardClaim[] claims = [await CreateAsync(shards, 1), await CreateAsync(shards, 2)];
        disk.Faults.SyncErrorChance = 1;
        foreach (ShardClaim claim in claims)
        {
            await Assert.ThrowsAsync<DriveIoException>(() => shards.TrySealAsync(claim, 0).AsTask());
            disk.Faults.Clear();
        }
    });

    [Theory]
    [InlineData(1, 1, 2)]
    [InlineData(60_000, 240, 256)]
    [InlineData(3_600_000, 240, 256)]
    [InlineData(86_400_000, 240, 256)]
    public void Uploads_share_a_directory_for_seconds_and_spread_over_time(int intervalMs, int least, int most)
    {
        IEnumerable<string?> directories = Enumerable.Range(0, 4000)
            .Select(index => new DataId((1_800_000_000_000 + ((ulong)index * (ulong)intervalMs)) << 16, (ulong)index))
            .Select(data => Path.GetDirectoryName(ShardFiles.PathOf(data.GroupByTime())));
        Assert.InRange(directories.Distinct().Count(), least, most);
    }

    private static async Task<ShardClaim> CreateAsync(ShardFiles shards, ulong clock)
    {
        (IDriveFile file, ShardClaim claim) = await shards.CreateAsync(new DataId(clock, 7), 0, default);
        await file.DisposeAsync();
        return claim;
    }

    private static void Run(Func<ShardFiles, SimDisk, Task> steps)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimDisk disk = new(world, "disk");
            await steps(new ShardFiles(new SimFiles(disk.Mount()), world.Root.Work), disk);
        });
    }
}

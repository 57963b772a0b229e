using Cairn.Drives.Os;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class ShardFilesTests
{
    private static readonly DataId Data = new(1, 2);

    // The row is gone from the index before the committer, which has dropped it, comes to the file.
    [Fact]
    public void Shard_that_a_reader_holds_is_not_swept_although_its_row_is_gone() => Run(async (shards, files) =>
    {
        await WriteAsync(shards);
        shards.MarkNamed(Data);
        shards.Holds.Register(Data);
        shards.Holds.Keep(Data, []);
        Assert.False(await shards.TryRemoveOrphanAsync(Data, () => ValueTask.FromResult(false)));
        shards.StartRemoval(Data);
        Assert.True(await files.ExistsAsync(ShardFiles.PathOf(Data), default));
        shards.Release(Data);
        await shards.CloseAsync();
        Assert.False(await files.ExistsAsync(ShardFiles.PathOf(Data), default));
    });

    [Fact]
    public void Closing_waits_for_removals_and_lets_none_begin() => Run(async (shards, files) =>
    {
        await WriteAsync(shards);
        shards.MarkNamed(Data);
        shards.StartRemoval(Data);
        await shards.CloseAsync();
        Assert.False(await files.ExistsAsync(ShardFiles.PathOf(Data), default));

        await (await files.CreateAsync(ShardFiles.PathOf(Data), 0, default)).DisposeAsync();
        shards.StartRemoval(Data);
        Assert.Null(shards.TryBeginRemoval(Data));
        Assert.True(await files.ExistsAsync(ShardFiles.PathOf(Data), default));
        Assert.False(await shards.TryTidyAsync());
    });

    // Regression: it was left behind by a restoration that was killed, and the drive ended as if nothing were.
    [Fact]
    public void Orphan_that_is_in_the_way_of_a_new_shard_while_it_is_swept_is_not_forgotten() => Run(async (shards, files) =>
    {
        // Of the same directory, which is there from then on.
        (IDriveFile other, ShardClaim unused) = await shards.CreateAsync(new DataId(3, Data.Random), 0, default);
        await other.DisposeAsync();
        await (await files.CreateAsync(ShardFiles.PathOf(Data), 0, default)).DisposeAsync();
        ValueTask<(IDriveFile File, ShardClaim Claim)> creating = shards.CreateAsync(Data, 0, default);
        Assert.False(await shards.TryRemoveOrphanAsync(Data, () => ValueTask.FromResult(false)));
        await Assert.ThrowsAsync<DriveIoException>(creating.AsTask);
        await shards.CloseAsync();
        Assert.True(!await shards.TryTidyAsync() || !await files.ExistsAsync(ShardFiles.PathOf(Data), default));
    });

    // Its data would be named by a row, and the file gone.
    [Fact]
    public void Sealed_shard_that_was_given_up_is_not_offered_to_accepts() => Run(async (shards, unused) =>
    {
        await WriteAsync(shards);
        Assert.Equal(5, shards.FindSealed(Data)?.Length);
        using ShardRemoval? removal = shards.TryBeginRemoval(Data);
        shards.Revoke(Data);
        Assert.Null(shards.FindSealed(Data));
        await Assert.ThrowsAsync<DriveIoException>(
            () => shards.CreateAsync(Data, 0, TestContext.Current.CancellationToken).AsTask());
    });

    private static void Run(Func<ShardFiles, IDriveFiles, Task> steps)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFiles files = new(new SimDisk(world, "disk").Mount());
            await steps(new ShardFiles(files, world.Root.Work), files);
        });
    }

    private static async Task WriteAsync(ShardFiles shards)
    {
        (IDriveFile file, ShardClaim claim) = await shards.CreateAsync(Data, 0, default);
        await file.DisposeAsync();
        Assert.True(await shards.TrySealAsync(claim, 5));
    }
}

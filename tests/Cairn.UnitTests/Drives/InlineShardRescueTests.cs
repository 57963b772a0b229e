using Cairn.Drives;
using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Local;
using Cairn.Drives.Mounting;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class InlineShardRescueTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // Shards of 100 bytes are in the tables, and those of 5,000 bytes are in packs.
    [Theory]
    [InlineData(100, false)]
    [InlineData(5000, false)]
    [InlineData(5000, true)]
    public async Task Inline_shards_outlive_their_index_until_they_are_freed(int size, bool areTablesLost)
    {
        using ScratchDrives scratch = new(1);
        byte[] shard = [.. Enumerable.Range(0, size).Select(number => (byte)number)];
        DataId needed = new(1, 1);
        DataId deleted = new(2, 2);
        DataId moved = new(3, 3);
        DriveFormat format;
        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            format = drives.Plan.Formats[0];
            foreach (DataId data in new[] { needed, deleted, moved })
            {
                Ballot ballot = new(data.Clock, 1);
                RegisterEntry entry = new() { Slot = new VersionId(ballot), Birth = ballot, Ballot = ballot, Data = [data] };
                await Expect.Ok(drives.Bays[0].AcceptAsync(new AcceptRequest(KeyOf(data), entry, shard, true), Token));
            }
        }

        await using (LocalDriveSet drives = await scratch.OpenAsync())
        {
            Assert.Equal(DriveFault.None, await drives.Bays[0].EvictAsync(KeyOf(moved), Token));
        }

        if (areTablesLost)
        {
            File.Delete(Path.Combine(scratch.Paths[0], "index", "CURRENT"));
        }

        // A crash makes the renewal run again.
        using RocksDbEnvironment environment = new();
        await OsDriveMount.RenewIndexAsync(scratch.Paths[0], format, environment, scratch.Options);
        await OsDriveMount.RenewIndexAsync(scratch.Paths[0], format, environment, scratch.Options);

        await using LocalDriveSet renewed = await scratch.OpenAsync();
        LocalDrive drive = renewed.Bays[0].Drive!;
        Assert.True(areTablesLost || !await Expect.Ok(drive.IsRetainedAsync(moved, Token)));
        Assert.True(await Expect.Ok(drive.IsRetainedAsync(deleted, Token)));
        Assert.False(await Expect.Ok(drive.FreeRetainedAsync(new HashSet<DataId> { needed }, drive.Retentions, Token)));
        Assert.Equal(DriveFault.NotFound, (await drive.OpenShardAsync(deleted, Token)).Fault);
        await using IShardReader reader = await Expect.Ok(drive.OpenShardAsync(needed, Token));
        byte[] read = new byte[size];
        await Expect.Ok(reader.ReadAsync(0, read, Token));
        Assert.Equal(shard, read);
    }

    private static RegisterKey KeyOf(DataId data) => RegisterKey.Of(RegisterSpace.Objects, new BucketId(data.Clock), "key"u8);
}

using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Xunit;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.UnitTests.Drives;

/// <summary>A drive learns from its entries which shard it has, also while those entries change.</summary>
public sealed class ShardOriginTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_held_inline_shard_keeps_its_proof_after_an_overwrite(bool isOfNeighbor) => Run(async drive =>
    {
        DataId data = await PutInlineAsync(drive);
        ChangeRow(drive, data, row => row with { Inline = isOfNeighbor ? Bytes(100, seed: 2) : row.Inline });
        await using IShardHold hold = await Expect.Ok(drive.Drive.HoldShardsAsync([data], default));
        await drive.PutAsync(Key("k"), NullEntry(drive.NextBallot(), "next"));
        await using IShardHold later = await Expect.Ok(drive.Drive.HoldShardsAsync([data], default));

        DriveResult<IShardReader> opened = await drive.Drive.OpenShardAsync(data, default);
        Assert.Equal(isOfNeighbor ? DriveFault.Corrupt : DriveFault.None, opened.Fault);
        Assert.True(isOfNeighbor || opened.Value is { IsProven: true, Label.Position: 0 });
    });

    [Fact]
    public void An_inline_shard_whose_entry_is_gone_has_no_position() => Run(async drive =>
    {
        DataId data = await PutInlineAsync(drive);
        ChangeRow(drive, data, row => row with { Referrers = [new(Key("gone"), VersionId.Null)] });
        Assert.Equal(ShardLabel.Unknown, await ReadLabelAsync(drive, data));
    });

    [Fact]
    public void A_wrong_retained_shard_is_replaced_and_stays_retained() => Run(async drive =>
    {
        DataId data = await PutInlineAsync(drive);
        ChangeRow(drive, data, row => row with { Referrers = [] });
        await Expect.Ok(drive.Drive.RestoreInlineAsync(Key("gone"), data, Bytes(100, seed: 2), default));
        Assert.Equal(Bytes(100, seed: 2), await drive.ReadShardAsync(data));
        Assert.Equal(ShardLabel.Unknown, await ReadLabelAsync(drive, data));
    });

    // Decoding the entry allocates all its IDs. The simulator runs everything on this thread.
    [Fact]
    public void The_entry_of_an_old_object_is_not_decoded_again_for_each_part() => Run(async drive =>
    {
        const int Parts = 1_500;
        const long Limit = (long)Parts * Parts * DataId.Size / 2;
        RegisterEntry old = await PutOldPartsAsync(drive, Parts);
        await drive.PutAsync(Key("k"), VersionEntry(drive.NextBallot(), "current"));

        long before = GC.GetAllocatedBytesForCurrentThread();
        foreach (DataId data in old.Data)
        {
            Assert.Equal(new ShardLabel(0, 0), await ReadLabelAsync(drive, data));
        }

        long opened = GC.GetAllocatedBytesForCurrentThread();
        Assert.True((await drive.AcceptAsync(Key("k"), old with { Ballot = drive.NextBallot(), Body = Bytes(1) })).IsAccepted);
        Assert.InRange(opened - before, 1, Limit);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - opened, 1, Limit);
    });

    [Fact]
    public void A_remembered_entry_is_read_again_after_its_register_has_changed() => Run(async drive =>
    {
        RegisterEntry old = await PutOldPartsAsync(drive, 20);
        Assert.NotNull(await ReadLabelAsync(drive, old.Data[0]));
        await using IShardHold hold = await Expect.Ok(drive.Drive.HoldShardsAsync(old.Data, default));
        await drive.PutAsync(Key("k"), Tombstone(old, drive.NextBallot()));
        Assert.Null(await ReadLabelAsync(drive, old.Data[0]));
    });

    private static async Task<DataId> PutInlineAsync(SimDriveFixture drive) =>
        (await drive.PutAsync(Key("k"), NullEntry(drive.NextBallot(), "v", drive.NextData()), Bytes(100))).Data[0];

    private static async Task<RegisterEntry> PutOldPartsAsync(SimDriveFixture drive, int count)
    {
        DataId[] parts = new DataId[count];
        for (int part = 0; part < count; part++)
        {
            parts[part] = await drive.SealShardAsync(Bytes(1));
        }

        RegisterEntry entry = await drive.PutAsync(Key("k"), VersionEntry(drive.NextBallot(), "v", parts));
        Array.ForEach(parts, data => ChangeRow(drive, data, row => row with { Proof = null }));
        return entry;
    }

    private static async Task<ShardLabel?> ReadLabelAsync(SimDriveFixture drive, DataId data)
    {
        await using IShardReader shard = await Expect.Ok(drive.Drive.OpenShardAsync(data, default));
        return shard.Label;
    }

    private static void ChangeRow(SimDriveFixture drive, DataId data, Func<ShardRow, ShardRow> change)
    {
        byte[] key = ShardRow.Key(data);
        ShardRow row = ShardRow.Decode(key, drive.Disk.Tables.Find(IndexFamily.Shards, key)!.Value);
        drive.Disk.Tables.Apply([new IndexChange(IndexFamily.Shards, key, change(row).Encode(key), false)]);
    }

    private static void Run(Func<SimDriveFixture, Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            await scenario(drive);
        });
    }
}

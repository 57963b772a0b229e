using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.TestSupport.Drives;

/// <summary>Shards that are written anew in the place of a damaged one.</summary>
internal static class DriveReplacementContract
{
    private const int Size = 200_000;

    public static async Task Replacement_is_in_its_place_once_it_is_sealed(DriveFixture drive)
    {
        (DataId data, RegisterEntry entry) = await PutAsync(drive);
        await using IShardReader old = await Expect.Ok(drive.Drive.OpenShardAsync(data, default));
        IShardHold hold = await Expect.Ok(drive.Drive.HoldShardsAsync([data], default));
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Ok(writer.WriteAsync(Bytes(Size, 9), default));
            Expect.Bytes(Bytes(Size), await drive.ReadShardAsync(data));
            await Expect.Ok(writer.SealAsync(null, default));
        }

        Expect.Bytes(Bytes(Size, 9), await drive.ReadShardAsync(data));
        byte[] read = new byte[Size];
        Expect.Equal(Size, await Expect.Ok(old.ReadAsync(0, read, default)));
        Expect.Bytes(Bytes(Size), read);
        await hold.DisposeAsync();
        await drive.AcceptAsync(Key("k"), entry);
        await drive.ReopenAsync();
        Expect.Bytes(Bytes(Size, 9), await drive.ReadShardAsync(data));
        await drive.PutAsync(Key("k"), Tombstone(entry, drive.NextBallot()));
        await drive.ExpectNoShardAsync(data);
    }

    public static async Task Shard_that_is_admitted_as_lost_can_be_referred_to(DriveFixture drive)
    {
        DataId data = drive.NextData();
        await Expect.Ok(drive.Drive.AdmitLostShardAsync(data, Size, default));
        await drive.PutAsync(Key("k"), NullEntry(drive.NextBallot(), "v", data));
        await Expect.Fault(DriveFault.NotFound, drive.Drive.OpenShardAsync(data, default));
    }

    public static async Task Replacement_that_is_not_sealed_changes_nothing(DriveFixture drive)
    {
        (DataId data, _) = await PutAsync(drive);
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Ok(writer.WriteAsync(Bytes(Size, 9), default));
        }

        await using (IShardWriter shorter = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Ok(shorter.WriteAsync(Bytes(Size - 1, 9), default));
            Expect.Equal(DriveFault.NotFound, await shorter.SealAsync(null, default));
        }

        Expect.Bytes(Bytes(Size), await drive.ReadShardAsync(data));
    }

    public static async Task Shard_is_replaced_by_one_at_a_time(DriveFixture drive)
    {
        (DataId data, _) = await PutAsync(drive);
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Fault(DriveFault.Busy, drive.Drive.ReplaceShardAsync(data, Size, default));
            await Expect.Fault(DriveFault.Busy, drive.Drive.CreateShardAsync(data, Size, default));
            Expect.Equal(DriveFault.Busy, await drive.Drive.DropShardAsync(data, default));
            await Expect.Ok(writer.WriteAsync(Bytes(Size, 9), default));
            await Expect.Ok(writer.SealAsync(null, default));
        }

        await using (IShardWriter next = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Ok(next.WriteAsync(Bytes(Size, 3), default));
            await Expect.Ok(next.SealAsync(null, default));
        }

        Expect.Bytes(Bytes(Size, 3), await drive.ReadShardAsync(data));
    }

    public static async Task Only_a_shard_that_is_named_can_be_replaced(DriveFixture drive)
    {
        await Expect.Fault(DriveFault.NotFound, drive.Drive.ReplaceShardAsync(drive.NextData(), Size, default));
        DataId inline = drive.NextData();
        await drive.PutAsync(Key("l"), NullEntry(drive.NextBallot(), "v", inline), Bytes(77));
        await Expect.Fault(DriveFault.NotFound, drive.Drive.ReplaceShardAsync(inline, 77, default));
        (DataId data, RegisterEntry entry) = await PutAsync(drive);
        await Expect.Fault(DriveFault.NotFound, drive.Drive.ReplaceShardAsync(data, Size + 1, default));
        await using (IShardWriter writer = await Expect.Ok(drive.Drive.ReplaceShardAsync(data, Size, default)))
        {
            await Expect.Ok(writer.WriteAsync(Bytes(Size), default));
            await drive.PutAsync(Key("k"), Tombstone(entry, drive.NextBallot()));
            Expect.That(await writer.SealAsync(null, default) is DriveFault.NotFound or DriveFault.Busy);
        }

        await drive.ExpectNoShardAsync(data);
    }

    private static async Task<(DataId Data, RegisterEntry Entry)> PutAsync(DriveFixture drive)
    {
        DataId data = await drive.SealShardAsync(Bytes(Size));
        return (data, await drive.PutAsync(Key("k"), NullEntry(drive.NextBallot(), "v", data)));
    }
}

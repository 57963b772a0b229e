using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Removes a shard only if it is useless.</summary>
/// <remarks>
/// Purpose: the request may be late, and another node may have repaired the shard since. So the drive checks the shard
/// itself.
/// Steps: (1) block writers of a shard with that name; (2) keep the shard if it is intact and an entry refers to it;
/// (3) delete its row, and prevent accepts from referring to it; (4) remove the file.
/// Failure: a crash between (3) and (4) leaves an orphan, which the next sweep removes.
/// </remarks>
internal sealed class ShardDrop(
    IDriveIndex index, ShardFiles files, Func<DropShardOperation, ValueTask<DriveFault>> submit)
{
    /// <returns>Busy if the shard is being written. None if it is gone or intact.</returns>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<DriveFault> RunAsync(DataId data)
    {
        // (1)
        using ShardRemoval? removal = files.TryBeginRemoval(data);
        if (removal is null)
        {
            return DriveFault.Busy;
        }

        // (2)
        (bool isNamed, DriveFault fault) = await LookAtAsync(data);
        if (isNamed && fault is not (DriveFault.NotFound or DriveFault.Corrupt))
        {
            return fault;
        }

        // (3)
        DropShardOperation drop = new(data, isFileBad: isNamed);
        fault = await submit(drop);

        // (4)
        if (fault == DriveFault.None && drop.IsDropped)
        {
            await files.DeleteAsync(data);
        }

        return fault;
    }

    /// <summary>Checks whether the shard has a row and, if so, whether it has a fault.</summary>
    private async ValueTask<(bool IsNamed, DriveFault Fault)> LookAtAsync(DataId data)
    {
        byte[] key = ShardRow.Key(data);
        try
        {
            if (await index.GetAsync(IndexFamily.Shards, key) is not { } row)
            {
                return (false, DriveFault.None);
            }

            ShardRow shard = ShardRow.Decode(key, row);
            return shard.IsInline
                ? (true, DriveFault.None)
                : (true, (await ShardCheck.ReadWholeAsync(files, data, shard.FileLength, CancellationToken.None)).Fault);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return (true, DriveFault.Corrupt);
        }
    }
}

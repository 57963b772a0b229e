using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>Puts a new file in the place of a shard's damaged one, which stays until then.</summary>
/// <remarks>
/// Purpose: most of a damaged shard is good, and may be needed when another drive fails during the repair.
/// Steps: (1) make a file beside the old one; the writer fills and syncs it; (2) let nobody remove the shard or make one of
/// its name, and look whether a row still names it; (3) rename the new file over the old one and sync the directory; (4) if
/// the row has gone meanwhile, the file goes too.
/// Failure: a crash before (3) leaves the old file, and beside it one without a row, which the sweep removes; after (3) one
/// of the two is in its place. The row never changes. Whoever reads the old file goes on reading it.
/// Concurrency: one replacement of a shard at a time; others are answered Busy, and so is who wants to drop the shard.
/// </remarks>
internal sealed class ShardReplacement(IDriveIndex index, ShardFiles files, SpaceGuard space, DataId data, long size)
    : IDisposable
{
    private readonly byte[] _key = ShardRow.Key(data);
    private bool _isLent;

    /// <summary>What fails now is a sync.</summary>
    public bool IsSyncing { get; private set; }

    /// <exception cref="DriveIoException">NotFound when no row names such a file; Busy; Full; or the device failed.</exception>
    public async ValueTask<(IDriveFile File, ShardClaim Claim)> BeginAsync(CancellationToken cancellationToken)
    {
        // (1)
        if (!await IsNamedAsync())
        {
            throw new DriveIoException(DriveFault.NotFound, $"Shard {data} is not in a file of {size} bytes on this drive.");
        }

        _isLent = await space.TryLendAsync(ShardLayout.FileSize(size));
        return _isLent
            ? await files.CreateReplacementAsync(data, size, cancellationToken)
            : throw new DriveIoException(DriveFault.Full, "There is not enough free space to write a replacement for the damaged shard.");
    }

    /// <summary>Puts the file in its place once its bytes are durable.</summary>
    /// <returns>NotFound when nothing names the shard any more; Busy when it is being removed.</returns>
    /// <exception cref="DriveIoException">The device failed: the old file or the new one is in its place.</exception>
    public async ValueTask<DriveFault> TakePlaceAsync(ShardClaim claim, long length)
    {
        // (2)
        using ShardRemoval? removal = files.TryBeginReplacing(claim);
        if (removal is null)
        {
            return DriveFault.Busy;
        }

        if (length != size || !await IsNamedAsync())
        {
            return DriveFault.NotFound;
        }

        // (3)
        await files.PutInPlaceAsync(claim);
        IsSyncing = true;
        await files.SyncDirectoryOfAsync(data);
        IsSyncing = false;

        // (4)
        return await files.TryRemoveOrphanAsync(data, () => OrphanSweep.HasRowAsync(index, data))
            ? DriveFault.NotFound
            : DriveFault.None;
    }

    public void Dispose()
    {
        if (_isLent)
        {
            _isLent = false;
            space.GiveBack(ShardLayout.FileSize(size));
        }
    }

    // A row that cannot be read is made anew by the next accept, which then needs a shard of its own.
    private async ValueTask<bool> IsNamedAsync()
    {
        try
        {
            return await index.GetAsync(IndexFamily.Shards, _key) is { } row
                && ShardRow.Decode(_key, row) is { IsInline: false } shard
                && shard.FileLength == size;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return false;
        }
    }
}

using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Shards;

/// <summary>Replaces the damaged file of a shard. The damaged file stays until the new one is complete.</summary>
/// <remarks>
/// Purpose: most of a damaged shard is intact, and may be needed if another drive fails during the repair.
/// Steps: (1) create a file beside the old one, which the writer fills and syncs; (2) block removing the shard and
/// creating a file with its name, and check that it still has a row; (3) rename the new file over the old one and sync
/// the directory; (4) if the row was deleted in the meantime, remove the file too.
/// Failure: a crash before (3) leaves the old file and a new one without a row, which the sweep removes. After (3), one
/// of the two files is in place. A reader that has the old file open continues to read it.
/// If the new file is not the shard that the row describes, the row has no tags during (3), so that it fits both files.
/// Concurrency: a shard has one replacement at a time. Other replacements and drops of the shard get Busy.
/// </remarks>
internal sealed class ShardReplacement(
    IDriveIndex index,
    ShardFiles files,
    SpaceGuard space,
    DataId data,
    long size,
    Func<FileProof?, ValueTask<DriveFault>> record) : IDisposable
{
    private readonly byte[] _key = ShardRow.Key(data);
    private bool _isLent;

    /// <summary>True during the directory sync, so that the writer can tell that a fault is a failed sync.</summary>
    public bool IsSyncing { get; private set; }

    /// <exception cref="DriveIoException">NotFound if no row describes such a file; Busy; Full; or the device
    /// failed.</exception>
    public async ValueTask<(IDriveFile File, ShardClaim Claim)> BeginAsync(CancellationToken cancellationToken)
    {
        // (1)
        if (await FindRowAsync() is null)
        {
            throw new DriveIoException(DriveFault.NotFound, $"Shard {data} is not in a file of {size} bytes on this drive.");
        }

        _isLent = await space.TryLendAsync(ShardLayout.FileSize(size));
        return _isLent
            ? await files.CreateReplacementAsync(data, size, cancellationToken)
            : throw new DriveIoException(DriveFault.Full, "There is not enough free space to write a replacement for the damaged shard.");
    }

    /// <summary>Renames the new file into place. Its bytes must already be durable.</summary>
    /// <returns>NotFound if the shard no longer has a row or the length is wrong. Busy if the shard is being
    /// removed.</returns>
    /// <exception cref="DriveIoException">The device failed. Either the old file or the new one is in
    /// place.</exception>
    public async ValueTask<DriveFault> TakePlaceAsync(ShardClaim claim, long length)
    {
        // (2)
        using ShardRemoval? removal = files.TryBeginReplacing(claim);
        if (removal is null)
        {
            return DriveFault.Busy;
        }

        if (length != size || await FindRowAsync() is not { } row)
        {
            return DriveFault.NotFound;
        }

        // (3)
        FileProof? proof = claim.Label is { } label ? FileProof.Of(label, claim.Tags) : null;
        bool isDescribed = row.Proof is { IsComplete: true } known
            && known.Tags.Span.SequenceEqual(proof is null ? claim.Tags : proof.Tags.Span)
            && (proof is null || proof.Label.Position == known.Label.Position);
        if (!isDescribed && row.Proof is { Tags.IsEmpty: false } former)
        {
            await RecordAsync(former with { Tags = default });
        }

        await files.PutInPlaceAsync(claim);
        IsSyncing = true;
        await files.SyncDirectoryOfAsync(data);
        IsSyncing = false;
        if (!isDescribed)
        {
            await RecordAsync(proof);
        }

        // (4)
        return await files.TryRemoveOrphanAsync(data, () => OrphanSweep.HasFileRowAsync(index, data))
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

    private async ValueTask RecordAsync(FileProof? proof)
    {
        DriveFault fault = await record(proof);

        // The committer responds on its own loop, which the caller must not hold up.
        await Task.Yield();
        if (fault != DriveFault.None)
        {
            throw new DriveIoException(fault, $"The row of shard {data} could not be changed.");
        }
    }

    // An unreadable row counts as absent. The next accept recreates the row, and then needs a newly written shard.
    private async ValueTask<ShardRow?> FindRowAsync()
    {
        try
        {
            return await index.GetAsync(IndexFamily.Shards, _key) is { } row
                && ShardRow.Decode(_key, row) is { IsInline: false } shard
                && shard.FileLength == size
                ? shard
                : null;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return null;
        }
    }
}

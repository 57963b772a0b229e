using System.Runtime.CompilerServices;
using Cairn.Drives.Os;

namespace Cairn.Drives.Shards;

/// <summary>Keeps bytes and inodes for deletes: says when a drive is too full to take data.</summary>
/// <remarks>
/// Purpose: on a drive without a free byte or inode not even a delete can be written, so data is refused earlier.
/// Invariants: full from the first refusal until the device was asked and had clearly more room than is kept, so that a
/// drive at the edge does not come and go; a large write that was refused has to fit too, unless it is larger than the room
/// that is kept: one absurd request does not make a drive full for good. Where somebody else took the kept room too, a quarter
/// of it is enough to begin deleting.
/// Concurrency: any caller. The free space is asked for at most once in <see cref="Freshness"/>; in between, what was
/// admitted since is counted against it.
/// </remarks>
internal sealed class SpaceGuard(IDriveFiles files, TimeProvider time, LocalDriveOptions options)
{
    // A shard needs an inode for its file, and may need one for its directory.
    private const int InodesPerShard = 2;

    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(1);

    private long _roomBytes;
    private long _roomInodes;
    private long _askedAt;
    private bool _wasAsked;
    private long _lentBytes;
    private long _refusedBytes;
    private volatile bool _isFull;
    private volatile StrongBox<DriveUsage>? _lastUsage;

    /// <summary>The latest result of <see cref="StatAsync"/>; null before the first.</summary>
    public DriveUsage? LastUsage => _lastUsage?.Value;

    /// <summary>Something was refused, or could not be written, for want of room.</summary>
    public bool IsFull => _isFull;

    /// <summary>The device had no room for something that was admitted.</summary>
    public void NoteFull() => _isFull = true;

    /// <summary>The room on the device, and whether the drive takes data.</summary>
    /// <exception cref="DriveIoException">The device cannot be asked.</exception>
    public async ValueTask<DriveUsage> StatAsync(CancellationToken cancellationToken)
    {
        DriveUsage usage = await files.StatAsync(cancellationToken);
        usage = usage with { IsFull = _isFull || options.IsNearlyFull(usage) };
        _lastUsage = new StrongBox<DriveUsage>(usage);
        return usage;
    }

    /// <summary>Whether that many bytes are too many; if not, they are counted as used.</summary>
    /// <param name="sizeBytes">The size of the data.</param>
    /// <param name="isFile">Whether it gets a file. Other data needs spare inodes too, for the index's files.</param>
    /// <exception cref="DriveIoException">The device cannot be asked.</exception>
    public async ValueTask<bool> IsFullAsync(long sizeBytes, bool isFile = false)
    {
        // The count of inodes is pessimistic, so the device is asked before the first refusal.
        bool isInDoubt = !_isFull && Volatile.Read(ref _roomInodes) < InodesPerShard;
        if (!_wasAsked || isInDoubt || time.GetElapsedTime(Volatile.Read(ref _askedAt)) > Freshness)
        {
            // Marked first: callers that arrive while the answer is awaited go by the old figure instead of queueing.
            Volatile.Write(ref _askedAt, time.GetTimestamp());
            DriveUsage usage = await files.StatAsync(CancellationToken.None);
            Interlocked.Exchange(ref _roomBytes, usage.FreeBytes - options.ReserveOf(usage.TotalBytes));
            long inodes = usage.TotalInodes == 0 ? long.MaxValue : usage.FreeInodes - usage.ReservedInodes;
            Interlocked.Exchange(ref _roomInodes, inodes);
            _wasAsked = true;
        }

        if (Volatile.Read(ref _roomInodes) < InodesPerShard)
        {
            _isFull = true;
            return true;
        }

        if (Volatile.Read(ref _roomBytes) < sizeBytes)
        {
            Volatile.Write(ref _refusedBytes, Math.Max(sizeBytes, Volatile.Read(ref _refusedBytes)));
            _isFull = true;
            return true;
        }

        Interlocked.Add(ref _roomBytes, -sizeBytes);
        if (isFile)
        {
            Interlocked.Add(ref _roomInodes, -InodesPerShard);
        }

        return false;
    }

    /// <summary>Whether something fits that gives back as much when it is done: it may use half of the room that is kept.</summary>
    /// <remarks>To be followed by <see cref="GiveBack"/>.</remarks>
    /// <exception cref="DriveIoException">The device cannot be asked.</exception>
    public async ValueTask<bool> TryLendAsync(long sizeBytes)
    {
        DriveUsage usage = await files.StatAsync(CancellationToken.None);
        long leftBytes = usage.FreeBytes - Interlocked.Add(ref _lentBytes, sizeBytes);
        if (leftBytes >= options.ReserveOf(usage.TotalBytes) / 2 && usage.HasInodes(usage.ReservedInodes / 2))
        {
            return true;
        }

        GiveBack(sizeBytes);
        return false;
    }

    public void GiveBack(long sizeBytes) => Interlocked.Add(ref _lentBytes, -sizeBytes);

    /// <summary>Asks the device whether a full drive has room again, and if so it is full no more.</summary>
    /// <param name="forDeletes">Room for these is enough: not even they can be written now.</param>
    /// <exception cref="DriveIoException">The device cannot be asked.</exception>
    public async ValueTask<bool> TryFindRoomAsync(bool forDeletes)
    {
        DriveUsage usage = await files.StatAsync(CancellationToken.None);
        long reserve = options.ReserveOf(usage.TotalBytes);

        // Deletes need no free inodes, because an index can be opened with its log only.
        bool hasRoom = forDeletes
            ? usage.FreeBytes >= reserve / 4
            : !options.IsNearlyFull(usage) && usage.FreeBytes - reserve >= Math.Min(Volatile.Read(ref _refusedBytes), reserve);
        if (hasRoom)
        {
            Volatile.Write(ref _refusedBytes, 0);
            _isFull = false;
        }

        return hasRoom;
    }
}

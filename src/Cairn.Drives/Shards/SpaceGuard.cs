using System.Runtime.CompilerServices;
using Cairn.Drives.Os;

namespace Cairn.Drives.Shards;

/// <summary>Reserves bytes and inodes for deletes, and reports when a drive is too full to accept data.</summary>
/// <remarks>
/// Purpose: a drive without a free byte or inode cannot even record a delete, so data is refused before that point.
/// Invariants: the drive is full from the first refusal until the device reports clearly more free space than the
/// reserve, so that a drive near the limit does not flap. A large write that was refused must fit too, but it counts
/// only up to the size of the reserve, so that one absurd request cannot make a drive full forever. If another program
/// has used up the reserve, a quarter of it is enough to resume deletes.
/// Concurrency: any caller. The free space is normally queried once per <see cref="Freshness"/>. In between, admitted
/// writes are subtracted from the last result.
/// </remarks>
internal sealed class SpaceGuard(IDriveFiles files, TimeProvider time, LocalDriveOptions options)
{
    // A shard needs an inode for its file, and may need one for its directory.
    private const int InodesPerShard = 2;

    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(1);

    private long _roomBytes;
    private long _roomInodes;
    private long _askedAt;
    private volatile bool _wasAsked;
    private long _lentBytes;
    private long _refusedBytes;
    private volatile bool _isFull;
    private volatile StrongBox<DriveUsage>? _lastUsage;

    /// <summary>The latest result of <see cref="StatAsync"/>; null before the first.</summary>
    public DriveUsage? LastUsage => _lastUsage?.Value;

    /// <summary>True if a write was refused, or failed, for lack of space.</summary>
    public bool IsFull => _isFull;

    /// <summary>Called when the device had no space for a write that was admitted.</summary>
    public void NoteFull() => _isFull = true;

    /// <summary>Returns the device's size and free space, and whether the drive accepts data.</summary>
    /// <exception cref="DriveIoException">The device could not be queried.</exception>
    public async ValueTask<DriveUsage> StatAsync(CancellationToken cancellationToken)
    {
        DriveUsage usage = await files.StatAsync(cancellationToken);
        usage = usage with { IsFull = _isFull || options.IsNearlyFull(usage) };
        _lastUsage = new StrongBox<DriveUsage>(usage);
        return usage;
    }

    /// <summary>Returns true if data of this size does not fit. Otherwise, counts its bytes as used.</summary>
    /// <param name="sizeBytes">The size of the data.</param>
    /// <param name="isFile">Whether the data gets its own file. Other data needs spare inodes too, for the index's
    /// files.</param>
    /// <exception cref="DriveIoException">The device could not be queried.</exception>
    public async ValueTask<bool> IsFullAsync(long sizeBytes, bool isFile = false)
    {
        // The count of inodes is pessimistic, so query the device before the first refusal.
        bool isInDoubt = !_isFull && Volatile.Read(ref _roomInodes) < InodesPerShard;
        if (!_wasAsked || isInDoubt || time.GetElapsedTime(Volatile.Read(ref _askedAt)) > Freshness)
        {
            // Set the time first, so that callers that arrive during the query use the old figure instead of queueing.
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

    /// <summary>
    /// Lends space to an operation that frees as much when it ends. Such an operation may use half of the reserve.
    /// </summary>
    /// <remarks>After a success, the caller must call <see cref="GiveBack"/>.</remarks>
    /// <exception cref="DriveIoException">The device could not be queried.</exception>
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

    /// <summary>Checks whether a full drive has free space again and, if so, clears the full state.</summary>
    /// <param name="forDeletes">True if even deletes cannot be written at present, so that space for them is
    /// enough.</param>
    /// <exception cref="DriveIoException">The device could not be queried.</exception>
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
            // The figure that made the drive full must not refuse the next write too.
            _wasAsked = false;
            Volatile.Write(ref _refusedBytes, 0);
            _isFull = false;
        }

        return hasRoom;
    }
}

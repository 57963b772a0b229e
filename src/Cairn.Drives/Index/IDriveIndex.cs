namespace Cairn.Drives.Index;

/// <summary>An ordered key-value store with atomic, durable batches.</summary>
/// <remarks>
/// Production uses RocksDB. The simulator uses a model that loses batches that were not durable at a crash.
/// The keys of System that begin with "log" are reserved for the implementation.
/// Concurrency: any number of readers; one writer at a time (the drive's committer).
/// Failure: throws DriveIoException; after a failed write the index refuses all further writes (Poisoned).
/// </remarks>
public interface IDriveIndex : IAsyncDisposable
{
    /// <summary>The keys of the heads that were pending at the opening, or null if they are not tracked.</summary>
    /// <remarks>Heads from before the tracking began may be missing; see <see cref="RecoveryKeys.Recalled"/>.</remarks>
    IReadOnlyList<byte[]>? PendingAtOpening => null;

    /// <summary>False if the opening may have left stale rows under the <see cref="RecoveryKeys"/>.</summary>
    bool AreRecoveryRowsValid => PendingAtOpening is not null;

    /// <summary>The value, or null. The array belongs to the caller.</summary>
    /// <exception cref="Os.DriveIoException">The device failed, or the stored value fails its checksum.</exception>
    ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key);

    /// <summary>
    /// The values of several keys of one family, in the order of the keys, with null for absent keys.
    /// </summary>
    /// <exception cref="Os.DriveIoException">As for GetAsync, if any of the reads fails.</exception>
    async ValueTask<byte[]?[]> GetManyAsync(IndexFamily family, IReadOnlyList<ReadOnlyMemory<byte>> keys)
    {
        ArgumentNullException.ThrowIfNull(keys);
        byte[]?[] values = new byte[]?[keys.Count];
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = await GetAsync(family, keys[i]);
        }

        return values;
    }

    /// <summary>Applies all of the batch or nothing. Durable when the task completes. The batch may then be reused.</summary>
    /// <exception cref="Os.DriveIoException">Nothing is known to be durable; the index is poisoned.</exception>
    ValueTask WriteAsync(IndexBatch batch);

    /// <summary>Opens a snapshot of one family, over the keys from lower (inclusive) to upper (exclusive).</summary>
    IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper);

    /// <summary>Opens two cursors over the same snapshot.</summary>
    /// <remarks>The default suits an index that cannot change between two calls of one thread.</remarks>
    (IIndexCursor First, IIndexCursor Second) OpenCursors(IndexRange first, IndexRange second) =>
        (OpenCursor(first.Family, first.Lower.Span, first.Upper.Span),
            OpenCursor(second.Family, second.Lower.Span, second.Upper.Span));

    /// <summary>
    /// Runs work that uses cursors on a thread that may wait for the device, so that the caller's thread is not
    /// blocked.
    /// </summary>
    /// <exception cref="Os.DriveIoException">The work threw it, or the drive is unavailable.</exception>
    ValueTask ScanAsync(Action work)
    {
        ArgumentNullException.ThrowIfNull(work);
        work();
        return ValueTask.CompletedTask;
    }
}

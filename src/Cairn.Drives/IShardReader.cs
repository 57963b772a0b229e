namespace Cairn.Drives;

/// <summary>Reads one shard at any offset. Stays readable after the shard is dropped, until disposed.</summary>
public interface IShardReader : IAsyncDisposable
{
    /// <summary>How much a slow device reads at once. A hard disk transfers this in the time of five seeks.</summary>
    const int WindowBytes = 8 << 20;

    /// <summary>The length of the shard in bytes, excluding checksums.</summary>
    long Length { get; }

    /// <summary>Which shard the drive has recorded this one to be, or null if it does not know or is too old to say.</summary>
    /// <remarks>The drive does not know its position in the layout, so the caller must compare the two.</remarks>
    ShardLabel? Label => null;

    /// <summary>
    /// Whether every read is checked against the label. If not, another drive's shard of the same piece would pass.
    /// </summary>
    bool IsProven => false;

    /// <summary>Announces the offset at which the caller will stop, so that the drive reads no further ahead.</summary>
    /// <remarks>By default, the drive expects the rest of the shard to be read. Any read stays allowed.</remarks>
    void LimitReadAhead(long offset)
    {
    }

    /// <summary>
    /// Fills the buffer with verified bytes from the offset, up to the end of the shard, and returns their number.
    /// Returns Corrupt if a chunk in the range fails its checksum. The buffer's content is then undefined.
    /// </summary>
    ValueTask<DriveResult<int>> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken);

    /// <summary>Like <see cref="ReadAsync"/>, but the reader provides the memory, which saves a copy after a network.</summary>
    ValueTask<DriveResult<ShardBytes>> FetchAsync(long offset, int length, CancellationToken cancellationToken) =>
        ShardBytes.ReadAsync(this, offset, length, cancellationToken);

    /// <summary>Reads and verifies one whole chunk, if that needs no wait for a device or a network.</summary>
    /// <returns>
    /// False if the range is not exactly one chunk, or is not cached, or is damaged. The buffer's content is then undefined, and
    /// <see cref="ReadAsync"/> either reads the range or reports the fault.
    /// </returns>
    bool TryReadCachedChunk(long offset, Span<byte> destination) => false;
}

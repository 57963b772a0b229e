namespace Cairn.Drives;

/// <summary>Writes one shard sequentially. Disposing the writer without sealing removes what was written.</summary>
public interface IShardWriter : IAsyncDisposable
{
    /// <summary>False while an <see cref="ILinkedDrive"/> has yet to confirm the creation. Until then, writes are only queued.</summary>
    bool IsCreated => true;

    /// <summary>
    /// Appends bytes, which are not durable until the seal. The caller may reuse the buffer when the call completes.
    /// </summary>
    ValueTask<DriveFault> WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Appends several buffers in order, with the same effect as one call for each.</summary>
    async ValueTask<DriveFault> WriteAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken)
    {
        foreach (ReadOnlyMemory<byte> run in runs)
        {
            DriveFault fault = await WriteAsync(run, cancellationToken);
            if (fault != DriveFault.None)
            {
                return fault;
            }
        }

        return DriveFault.None;
    }

    /// <summary>
    /// Makes the shard durable: first the file's data, then its directory entry. The shard stays invisible until an
    /// accept refers to its data ID. If none does, the next start removes it.
    /// </summary>
    /// <param name="checksum">The <see cref="ShardChecksum"/> of the bytes that the sender meant to write.</param>
    /// <param name="cancellationToken">After a cancellation, the shard may or may not be sealed.</param>
    /// <returns>Corrupt if the drive has received other bytes than the checksum describes. The shard is then not sealed.</returns>
    ValueTask<DriveFault> SealAsync(ulong? checksum, CancellationToken cancellationToken);
}

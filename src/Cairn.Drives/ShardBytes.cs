using Cairn.Primitives.Memory;

namespace Cairn.Drives;

/// <summary>Verified bytes of a shard, in the buffer in which they arrived.</summary>
/// <param name="Memory">The bytes. They are valid until the owner is disposed.</param>
/// <param name="Owner">Returns the buffer to its pool. The recipient must dispose it.</param>
public readonly record struct ShardBytes(Memory<byte> Memory, IDisposable Owner)
{
    /// <summary>Reads a range of a shard into a rented buffer.</summary>
    public static async ValueTask<DriveResult<ShardBytes>> ReadAsync(
        IShardReader reader, long offset, int length, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(reader);
        PooledBuffer<byte> buffer = BufferPool.Rent(length);
        DriveResult<int> read = DriveFault.Io;
        try
        {
            read = await reader.ReadAsync(offset, buffer.Memory[..length], cancellationToken);
            return read.IsOk ? new ShardBytes(buffer.Memory[..read.Value], buffer) : read.Fault;
        }
        finally
        {
            if (!read.IsOk)
            {
                buffer.Dispose();
            }
        }
    }
}

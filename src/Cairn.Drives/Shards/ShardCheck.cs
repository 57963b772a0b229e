using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;

namespace Cairn.Drives.Shards;

/// <summary>Reads a whole shard file to verify it.</summary>
internal static class ShardCheck
{
    /// <param name="files">The drive's shard files.</param>
    /// <param name="data">The shard.</param>
    /// <param name="length">The shard's length in bytes, according to its row.</param>
    /// <param name="cancellationToken">A canceled check has no result.</param>
    /// <returns>The number of bytes read. NotFound or Corrupt means that the shard is lost, and any other fault means
    /// that the check was inconclusive.</returns>
    public static async ValueTask<DriveResult<long>> ReadWholeAsync(
        ShardFiles files, DataId data, long length, CancellationToken cancellationToken)
    {
        try
        {
            IDriveFile file = await files.OpenAsync(data, cancellationToken);
            await using LocalShardReader reader = await LocalShardReader.OpenAsync(
                data, file, length, static _ => { }, cancellationToken);
            return await ReadWholeAsync(reader, data, tags: null, cancellationToken);
        }
        catch (DriveIoException e)
        {
            return e.Fault;
        }
    }

    /// <summary>Reads an open shard, and collects the tags of its chunks if that is wanted.</summary>
    public static async ValueTask<DriveResult<long>> ReadWholeAsync(
        IShardReader reader, DataId data, ChunkTags? tags, CancellationToken cancellationToken)
    {
        const int StepBytes = ShardBuffer.Chunks * ShardLayout.ChunkSize;
        using PooledBuffer<byte> buffer = BufferPool.Rent(StepBytes);
        for (long offset = 0; offset < reader.Length; offset += StepBytes)
        {
            DriveResult<int> read = await reader.ReadAsync(offset, buffer.Memory[..StepBytes], cancellationToken);
            if (!read.IsOk)
            {
                return read.Fault;
            }

            for (int start = 0; tags is not null && start < read.Value; start += ShardLayout.ChunkSize)
            {
                ReadOnlySpan<byte> chunk = buffer.Span[start..Math.Min(read.Value, start + ShardLayout.ChunkSize)];
                tags.Add(ShardChecksum.ComputeChunk(data, (offset + start) / ShardLayout.ChunkSize, chunk));
            }
        }

        return reader.Length;
    }
}

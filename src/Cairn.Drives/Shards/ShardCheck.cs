using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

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
            byte[] buffer = new byte[ShardBuffer.Chunks * ShardLayout.ChunkSize];
            for (long offset = 0; offset < length; offset += buffer.Length)
            {
                DriveResult<int> read = await reader.ReadAsync(offset, buffer, cancellationToken);
                if (!read.IsOk)
                {
                    return read.Fault;
                }
            }

            return length;
        }
        catch (DriveIoException e)
        {
            return e.Fault;
        }
    }
}

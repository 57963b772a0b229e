using System.Buffers.Binary;

namespace Cairn.Drives.Shards;

/// <summary>Collects the tags of a shard file: the low bytes of the checksum of each chunk.</summary>
/// <remarks>
/// Purpose: a chunk of another shard of the same piece has a valid checksum, but not the one that this drive wrote.
/// The tags are kept in the shard's row, so they do not travel with a file that is copied.
/// See: docs/design/integrity.md.
/// </remarks>
internal sealed class ChunkTags
{
    // Longer shards get short tags, so that a terabyte of them adds only 32 MiB to the index.
    private const int MaxChunksWithLongTags = 128;

    private readonly List<uint> _tags = [];

    /// <param name="tags">The tags of all chunks. If there are none, every chunk matches.</param>
    /// <param name="chunkCount">The number of chunks of the shard.</param>
    /// <param name="chunk">The number of the chunk.</param>
    /// <param name="checksum">The checksum that follows the chunk in the file.</param>
    public static bool Match(ReadOnlySpan<byte> tags, long chunkCount, long chunk, ReadOnlySpan<byte> checksum)
    {
        int size = (int)(tags.Length / chunkCount);
        return checksum.StartsWith(tags.Slice((int)chunk * size, size));
    }

    public void Add(ulong checksum) => _tags.Add(unchecked((uint)checksum));

    public byte[] ToArray()
    {
        int size = _tags.Count <= MaxChunksWithLongTags ? sizeof(uint) : sizeof(ushort);
        byte[] tags = new byte[_tags.Count * size];
        Span<byte> tag = stackalloc byte[sizeof(uint)];
        for (int chunk = 0; chunk < _tags.Count; chunk++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(tag, _tags[chunk]);
            tag[..size].CopyTo(tags.AsSpan(chunk * size));
        }

        return tags;
    }
}

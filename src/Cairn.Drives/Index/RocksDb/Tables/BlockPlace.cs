using Cairn.Drives.Os;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>The position of a block in a table file. Its size excludes the trailer.</summary>
internal readonly record struct BlockPlace(long Offset, int Size)
{
    // The block index and the filter of the largest table take a few megabytes.
    private const int MaxSize = 64 << 20;

    public long End => Offset + Size + TableBlock.TrailerSize;

    public static BlockPlace Read(ref ByteReader reader) => new((long)reader.Number64(uint.MaxValue), (int)reader.Number64(MaxSize));

    /// <returns>The block with its trailer, or null if it is damaged.</returns>
    /// <exception cref="DriveIoException">The file cannot be opened.</exception>
    public byte[]? TryRead(string path)
    {
        byte[] block = DamagedFile.Read(path, Offset, End - Offset);
        return block.Length == End - Offset && TableBlock.IsIntact(block) ? block : null;
    }
}

using System.Buffers.Binary;
using System.IO.Hashing;
using Cairn.Drives.Os;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Lists the blocks of rows in a table file, each with a key that none of its rows exceeds.</summary>
/// <remarks>
/// Purpose: the block indexes of a large drive take hundreds of megabytes, so only every 64th key stays in memory. If
/// the file's own index is damaged, the blocks are found by walking from one to the next.
/// Concurrency: any number of readers. Failure: the methods throw DriveIoException if the file cannot be opened.
/// </remarks>
internal sealed class BlockIndex
{
    private const int BlocksPerRun = 64;

    // A filter consists of cache lines and five bytes, which begin with a marker and the type of the filter.
    private const int FilterLineSize = 64;
    private const int FilterSuffixSize = 5;

    // A row adds at most one restart point and two bytes of the hash table to its block.
    private const int MaxTailBytesPerRow = 6;
    private const int MaxFixedTailBytes = 16;

    private readonly List<Run> _runs = [];

    /// <summary>Whether the list is known to end with the last block of rows.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The key after the rows of the listed blocks.</summary>
    public byte[] Upper => _runs.Count == 0 ? [] : KeyOrder.After(_runs[^1].Limit);

    /// <returns>Null if the file's block index is damaged.</returns>
    public static BlockIndex? TryRead(string path, TableProperties properties)
    {
        if (properties.Index.TryRead(path) is not { } block)
        {
            return null;
        }

        BlockIndex index = new() { IsComplete = true };
        int suffixSize = properties.HasPlainIndexKeys ? 0 : TableBlock.KeySuffixSize;
        long end = 0;
        for (int offset = 0; !TableBlock.IsEnd(block.AsSpan(offset));)
        {
            if (DecodeRun(block.AsSpan(offset), suffixSize, out int size) is not { } blocks || blocks[0].Place.Offset != end)
            {
                return null;
            }

            long position = properties.Index.Offset + offset;
            ulong hash = XxHash3.HashToUInt64(block.AsSpan(offset, size));
            index._runs.Add(new Run(blocks[^1].Limit, () => DamagedFile.Read(path, position, size) is var bytes
                && XxHash3.HashToUInt64(bytes) == hash ? DecodeRun(bytes, suffixSize, out _) : null));
            end = blocks[^1].Place.End;
            offset += size;
        }

        return index;
    }

    /// <summary>Finds the blocks from the start of the file to its filter, or to the first damaged one.</summary>
    public static BlockIndex Walk(string path)
    {
        byte[] file = DamagedFile.Read(path);
        List<(byte[] Limit, BlockPlace Place)> blocks = [];
        int offset = 0;
        while (TableBlock.DecodeRows(file.AsSpan(offset), out int rowBytes) is { } rows
            && FindSize(file.AsSpan(offset), rowBytes, rows.Count) is { } size)
        {
            blocks.Add((rows[^1].Key, new BlockPlace(offset, size)));
            offset += size + TableBlock.TrailerSize;
        }

        BlockIndex index = new() { IsComplete = StartsWithFilter(file.AsSpan(offset)) };
        if (blocks.Count > 0)
        {
            index._runs.Add(new Run(blocks[^1].Limit, () => blocks));
        }

        return index;
    }

    /// <summary>Lists the blocks from the one that would hold a key, each with its range of keys.</summary>
    /// <remarks>The place is null if the block index has become unreadable there.</remarks>
    public IEnumerable<(byte[] Lower, byte[] Upper, BlockPlace? Place)> ListFrom(byte[] key)
    {
        for (int run = KeyOrder.FindFirst(_runs, static found => found.Limit, key); run < _runs.Count; run++)
        {
            byte[] lower = run == 0 ? [] : KeyOrder.After(_runs[run - 1].Limit);
            if (_runs[run].Read() is not { } blocks)
            {
                yield return (lower, KeyOrder.After(_runs[run].Limit), null);
                continue;
            }

            for (int i = KeyOrder.FindFirst(blocks, static block => block.Limit, key); i < blocks.Count; i++)
            {
                yield return (i == 0 ? lower : KeyOrder.After(blocks[i - 1].Limit), KeyOrder.After(blocks[i].Limit), blocks[i].Place);
            }
        }
    }

    // Each entry is a restart point: a shared length of zero, the key with its length, and the place of the block.
    private static List<(byte[] Limit, BlockPlace Place)>? DecodeRun(ReadOnlySpan<byte> bytes, int suffixSize, out int size)
    {
        List<(byte[] Limit, BlockPlace Place)> blocks = [];
        ByteReader reader = new(bytes, createException: null);
        do
        {
            reader.Number64(max: 0);
            ReadOnlySpan<byte> key = reader.Bytes();
            blocks.Add((key[..Math.Max(0, key.Length - suffixSize)].ToArray(), BlockPlace.Read(ref reader)));
        }
        while (blocks.Count < BlocksPerRun && !reader.IsAtEnd && !TableBlock.IsEnd(bytes[reader.Offset..]));

        size = reader.Offset;
        return reader.HasFailed ? null : blocks;
    }

    // Only its checksum shows where a block ends. The lower half of its last field counts the restart points.
    private static int? FindSize(ReadOnlySpan<byte> rest, int rowBytes, int rowCount)
    {
        long limit = Math.Min(rest.Length - TableBlock.TrailerSize, rowBytes + MaxFixedTailBytes + ((long)rowCount * MaxTailBytesPerRow));
        for (int size = rowBytes + (2 * sizeof(uint)); size <= limit; size++)
        {
            int restarts = BinaryPrimitives.ReadUInt16LittleEndian(rest[(size - sizeof(uint))..]);
            if (restarts > 0 && restarts <= rowCount && TableBlock.IsIntact(rest[..(size + TableBlock.TrailerSize)]))
            {
                return size;
            }
        }

        return null;
    }

    private static bool StartsWithFilter(ReadOnlySpan<byte> rest)
    {
        const int TailSize = FilterSuffixSize + TableBlock.TrailerSize;
        for (int lines = FilterLineSize; lines <= rest.Length - TailSize; lines += FilterLineSize)
        {
            if (rest[lines..] is [0xff, 0, ..] && TableBlock.IsIntact(rest[..(lines + TailSize)]))
            {
                return true;
            }
        }

        return false;
    }

    private sealed record Run(byte[] Limit, Func<List<(byte[] Limit, BlockPlace Place)>?> Read);
}

using System.Buffers.Binary;

namespace Cairn.FunctionalTests.Damage;

/// <summary>The damage to one file, and the records that it reaches.</summary>
/// <remarks>
/// Purpose: the test reads the undamaged file with its own parsers, so that the product cannot widen what counts as damaged. The
/// damaged range consists of the blocks, batches or entries that have a changed byte, because each has one checksum.
/// </remarks>
/// <param name="File">The file before the damage.</param>
/// <param name="Kind">What happens to it.</param>
/// <param name="Content">What it holds afterward, or null if it is deleted.</param>
/// <param name="Description">Says where the damage is.</param>
internal sealed record FileDamage(StoredFile File, DamageKind Kind, byte[]? Content, string Description)
{
    private const int TableFooterBytes = 53;
    private const int BlockTrailerBytes = 5;
    private const int LogHeaderBytes = 32;

    public bool IsOfOneBlock => Kind is DamageKind.Flip or DamageKind.FlipFirst or DamageKind.FlipLast or DamageKind.Zero;

    /// <summary>Whether buckets, users and settings have a second record outside the damaged range.</summary>
    public bool SparesCopies => File.Kind.Role == FileRole.Table
        || (File.Kind.Role == FileRole.Log && IsOfOneBlock && !IsChanged(FindBatches(File.Content)[^1]));

    public void Apply(string root)
    {
        if (Content is null)
        {
            System.IO.File.Delete(Path.Combine(root, File.Path));
            return;
        }

        FolderImage.Write(root, File with { Content = Content });
    }

    /// <summary>Returns the records that have a row or a shard in the damaged range.</summary>
    public StoredRecord[] FindRecords(IEnumerable<StoredRecord> records)
    {
        byte[] range = File.Kind.Role switch
        {
            FileRole.Shard => Convert.FromHexString(File.Name),
            FileRole.Table => JoinChanged(FindBlocks(File.Content)),
            FileRole.Log => JoinChanged(FindBatches(File.Content)),
            FileRole.Pack => JoinChanged(PackEntries.Find(File.Content)),
            _ => [],
        };
        return [.. records.Where(record => record.IsIn(range))];
    }

    public override string ToString() => $"{File.Path} ({File.UsedBytes} bytes): {Description}";

    private byte[] JoinChanged(List<Range> units) => [.. units.Where(IsChanged).SelectMany(unit => File.Content[unit])];

    private bool IsChanged(Range unit) =>
        Content is null || Content.Length < unit.End.Value || !Content.AsSpan(unit).SequenceEqual(File.Content.AsSpan(unit));

    private static List<Range> FindBatches(byte[] log)
    {
        List<Range> batches = [];
        int start = 0;
        while (log.AsSpan(start).StartsWith("cairnlog"u8))
        {
            int end = Math.Min(log.Length, start + LogHeaderBytes + BinaryPrimitives.ReadInt32LittleEndian(log.AsSpan(start + 16)));
            batches.Add(start..end);
            start = end;
        }

        return batches;
    }

    /// <summary>Finds the data blocks of a table in RocksDB's format 5, whose index block has a restart point for each of them.</summary>
    private static List<Range> FindBlocks(byte[] table)
    {
        // The footer has the checksum type, and then the offset and the size of the metaindex and of the index.
        int position = table.Length - TableFooterBytes + 1;
        _ = ReadNumber(table, ref position);
        _ = ReadNumber(table, ref position);
        int index = ReadNumber(table, ref position);
        int indexEnd = index + ReadNumber(table, ref position);
        int count = BinaryPrimitives.ReadInt32LittleEndian(table.AsSpan(indexEnd - sizeof(int)));
        List<Range> blocks = [];
        position = index;
        while (blocks.Count < count)
        {
            _ = ReadNumber(table, ref position);
            int keyBytes = ReadNumber(table, ref position);
            position += keyBytes;
            int start = ReadNumber(table, ref position);
            blocks.Add(start..(start + ReadNumber(table, ref position) + BlockTrailerBytes));
        }

        return blocks;
    }

    private static int ReadNumber(byte[] bytes, ref int position)
    {
        int number = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = bytes[position++];
            number |= (next & 0x7f) << shift;
            if (next < 0x80)
            {
                return number;
            }
        }
    }
}

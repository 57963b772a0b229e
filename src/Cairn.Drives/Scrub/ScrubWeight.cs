using Cairn.Drives.Index;
using Cairn.Drives.Records;

namespace Cairn.Drives.Scrub;

/// <summary>Measures the work of a scrub from the index alone, so that its progress can be shown.</summary>
/// <remarks>
/// The used space of the file system would not do, because other drives or other data may share it.
/// The weight is in bytes. It is exact for shard files, and assumes a typical size for everything else.
/// </remarks>
internal static class ScrubWeight
{
    /// <summary>A page takes a few milliseconds.</summary>
    private const int MaxRows = 4096;

    private const long RegisterRowBytes = 256;
    private const long ShardRowBytes = 16 << 10;

    /// <summary>Returns the weight of one row. An empty row stands for one that is stored in a pack.</summary>
    public static long Compute(IndexFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> row)
    {
        if (family != IndexFamily.Shards)
        {
            return RegisterRowBytes;
        }

        bool hasFile = ShardRow.IsOfFile(row) && RowSeal.IsIntact(family, key, row);
        return ShardRowBytes + (hasFile ? ShardRow.Decode(key, row.ToArray()).FileLength : 0);
    }

    /// <summary>Takes a step like a scrub, but only weighs the rows.</summary>
    /// <exception cref="Os.DriveIoException">The device failed, or the index is damaged.</exception>
    public static async ValueTask<ScrubStep> ReadAsync(IDriveIndex index, ScrubCheckpoint from)
    {
        IndexFamily family = from.IsStart ? IndexFamily.Heads : from.Family;
        byte[] lower = from.After.IsEmpty ? [] : [.. from.After.Span, 0];
        ScrubCheckpoint next = new(family + 1, default);
        long rows = 0;
        long weight = 0;
        await index.ScanAsync(() =>
        {
            using IIndexCursor cursor = index.OpenCursor(family, lower, KeyOrder.End);
            while (rows < MaxRows && cursor.MoveNext())
            {
                weight += Compute(family, cursor.Key, cursor.IsPacked ? [] : cursor.Value);
                rows++;
            }

            next = rows == MaxRows ? new ScrubCheckpoint(family, cursor.Key.ToArray()) : next;
        });
        return new ScrubStep(next, next.Family > IndexFamily.Shards, rows, rows * RegisterRowBytes, [], weight);
    }
}

using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>All keys of a bucket, divided into ranges with their totals.</summary>
/// <param name="Generation">Rises with every write of the table.</param>
/// <param name="Epoch">The follower's Since, in ticks. A table of another epoch may have missed changes.</param>
/// <param name="Cursor">The key at which counting goes on, so that busy ranges do not starve the others.</param>
/// <param name="Ranges">In key order; at least one.</param>
internal sealed record RangeTable(long Generation, long Epoch, byte[] Cursor, IReadOnlyList<KeyRange> Ranges)
{
    /// <summary>The table is written whole for every count, so it stays well below the limit of a document.</summary>
    public const int MostBytes = 256 << 10;

    public static RangeTable Uncounted { get; } = new(0, 0, [], [KeyRange.Uncounted]);

    public IReadOnlyList<KeyRange> Ranges { get; } = Ranges;

    public UsageTotals Totals { get; } = Ranges.Aggregate(default(UsageTotals), (sum, range) => sum.Plus(range.Totals));

    public static string NameOf(BucketId bucket) => $"usage/ranges/{bucket}";

    /// <summary>The index of the range that holds a key.</summary>
    public static int IndexOf(IReadOnlyList<KeyRange> ranges, ReadOnlySpan<byte> key)
    {
        int low = 0;
        for (int high = ranges.Count - 1; low < high;)
        {
            int middle = (low + high + 1) / 2;
            (low, high) = key.SequenceCompareTo(ranges[middle].From) < 0 ? (low, middle - 1) : (middle, high);
        }

        return low;
    }

    /// <summary>The first key behind a range; null for the last one.</summary>
    public static byte[]? EndOf(IReadOnlyList<KeyRange> ranges, int index) => index + 1 < ranges.Count ? ranges[index + 1].From : null;

    /// <summary>Joins neighbors that have few entries together, and larger ones until the table fits its document.</summary>
    public RangeTable Compact(long rangeEntries)
    {
        for (long most = Math.Max(1, rangeEntries / 2); ; most *= 2)
        {
            List<KeyRange> joined = [Ranges[0]];
            foreach (KeyRange range in Ranges.Skip(1))
            {
                if (range.WasCounted && joined[^1].Totals.Entries + range.Totals.Entries <= most)
                {
                    joined[^1] = joined[^1].Join(range);
                }
                else
                {
                    joined.Add(range);
                }
            }

            RangeTable table = new(Generation, Epoch, Cursor, joined);
            if (UsageCodec.Encode(table).Length <= MostBytes)
            {
                return table;
            }
        }
    }
}

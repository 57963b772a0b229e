using Cairn.Drives.Index;

namespace Cairn.Drives.Salvage;

/// <summary>Collects the key ranges that a scan has lost.</summary>
/// <remarks>Invariants: the ranges of a family are sorted, and do not touch. Concurrency: any thread.</remarks>
internal sealed class LostRanges
{
    // The ranges end up in one row of the new index. Beyond this number, neighbors are joined.
    private const int MaxPerFamily = 1024;

    private readonly Lock _gate = new();
    private readonly List<IndexRange>[] _families = [.. Enum.GetValues<IndexFamily>().Select(_ => new List<IndexRange>())];

    public void Add(IndexFamily family, ReadOnlyMemory<byte> key) => Add(family, key, KeyOrder.After(key.Span));

    public void Add(IndexFamily family, ReadOnlyMemory<byte> lower, ReadOnlyMemory<byte> upper)
    {
        lock (_gate)
        {
            List<IndexRange> ranges = _families[(int)family];
            int first = KeyOrder.FindFirst(ranges, static range => range.Upper, lower.Span);
            int end = first;
            for (; end < ranges.Count && !KeyOrder.IsBelow(upper.Span, ranges[end].Lower.Span); end++)
            {
                lower = KeyOrder.IsBelow(lower.Span, ranges[end].Lower.Span) ? lower : ranges[end].Lower;
                upper = KeyOrder.IsBelow(upper.Span, ranges[end].Upper.Span) ? ranges[end].Upper : upper;
            }

            ranges.RemoveRange(first, end - first);
            ranges.Insert(first, new IndexRange(family, lower, upper));
            if (ranges.Count > MaxPerFamily)
            {
                _families[(int)family] = [.. ranges.Chunk(2).Select(pair => pair[0] with { Upper = pair[^1].Upper })];
            }
        }
    }

    public bool Contains(IndexFamily family, ReadOnlySpan<byte> key) => Overlaps(family, key, KeyOrder.After(key));

    public bool HasAny(IndexFamily family) => Overlaps(family, [], KeyOrder.End);

    public bool Overlaps(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        lock (_gate)
        {
            List<IndexRange> ranges = _families[(int)family];
            int first = KeyOrder.FindFirst(ranges, static range => range.Upper, KeyOrder.After(lower));
            return first < ranges.Count && KeyOrder.IsBelow(ranges[first].Lower.Span, upper);
        }
    }

    public IndexRange[] ToArray()
    {
        lock (_gate)
        {
            return [.. _families.SelectMany(ranges => ranges)];
        }
    }
}

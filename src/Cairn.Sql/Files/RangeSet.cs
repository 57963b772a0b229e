using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <summary>The bytes of a file that are there. It never changes, so readers need no lock.</summary>
/// <remarks>Invariant: the ranges are in order, and none touches the next.</remarks>
internal sealed class RangeSet
{
    private readonly List<ByteRange> _ranges;

    private RangeSet(List<ByteRange> ranges) => (_ranges, SizeBytes) = (ranges, ranges.Sum(range => range.Length));

    public static RangeSet Empty { get; } = new([]);

    public long SizeBytes { get; }

    /// <summary>Sorts ranges, and joins those that are at most a gap apart while the result is shorter than a piece.</summary>
    public static List<ByteRange> Join(IEnumerable<ByteRange> ranges, long gapBytes, long pieceBytes)
    {
        List<ByteRange> sorted = [.. ranges], joined = [];
        sorted.Sort((left, right) => left.Offset.CompareTo(right.Offset));
        foreach (ByteRange range in sorted)
        {
            if (joined is [.., var last] && range.Offset <= last.End + gapBytes && last.Length < pieceBytes)
            {
                joined[^1] = last with { Length = Math.Max(last.End, range.End) - last.Offset };
            }
            else
            {
                joined.Add(range);
            }
        }

        return joined;
    }

    public RangeSet With(IEnumerable<ByteRange> ranges) => new(Join(_ranges.Concat(ranges), 0, long.MaxValue));

    /// <summary>The range without those bytes at its start and its end that are there; null if all are there.</summary>
    public ByteRange? FindMissing(ByteRange range)
    {
        long start = FindAround(range.Offset)?.End ?? range.Offset;
        return start >= range.End ? null : new ByteRange(start, (FindAround(range.End - 1)?.Offset ?? range.End) - start);
    }

    /// <summary>The range that contains this byte; null if the byte is not there.</summary>
    public ByteRange? FindAround(long offset)
    {
        for (int low = 0, high = _ranges.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (offset < _ranges[middle].Offset)
            {
                high = middle;
            }
            else if (offset >= _ranges[middle].End)
            {
                low = middle + 1;
            }
            else
            {
                return _ranges[middle];
            }
        }

        return null;
    }
}

using System.Buffers.Binary;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Records;

namespace Cairn.Drives.Salvage;

/// <summary>Lets a scan read a space of Heads from its copies (<see cref="CopyRow"/>) if the originals are damaged.</summary>
/// <remarks>
/// Invariants: the copies replace a space only if no older release has opened the index since they were compared with the
/// heads, all of them are readable, and they agree with every head that is certain. Nothing in that space is lost then.
/// Concurrency: any number of readers, after <see cref="Choose"/>.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="read">Lists the rows and deletions of a range, as they are stored.</param>
internal sealed class CopiedHeads(Func<IndexFamily, byte[], byte[], IEnumerable<ScannedRow>> read)
{
    private IndexRange[]? _replaced;

    /// <summary>Decides which spaces are read from their copies.</summary>
    /// <param name="lost">Receives the losses that the reads of this method meet.</param>
    public void Choose(LostRanges lost) => _replaced = AreCurrent() ? [.. CopyRow.Spaces.Where(space => CanReplace(space, lost))] : [];

    /// <summary>Lists the rows and deletions of a range of Heads.</summary>
    public IEnumerable<ScannedRow> Read(byte[] lower, byte[] upper) => Split(new IndexRange(IndexFamily.Heads, lower, upper))
        .SelectMany(part => part.IsReplaced ? ReadCopies(part.Keys) : ReadHeads(part.Keys));

    /// <summary>Returns the parts of an unreadable range that the other of the two rows does not make up for.</summary>
    public IEnumerable<IndexRange> FindLost(IndexRange range)
    {
        if (range.Family == IndexFamily.Heads)
        {
            return Split(range).Where(part => !part.IsReplaced).Select(part => part.Keys);
        }

        bool isOfCopies = range.Family == IndexFamily.Journal
            && CopyRow.IsKey(range.Lower.Span)
            && !KeyOrder.IsBelow(CopyRow.All.Upper.Span, range.Upper.Span);
        return isOfCopies && _replaced is not null ? [] : [range];
    }

    private static ulong SealOf(byte[] row) => BinaryPrimitives.ReadUInt64LittleEndian(row.AsSpan(row.Length - RowSeal.Size));

    private IEnumerable<(IndexRange Keys, bool IsReplaced)> Split(IndexRange rest)
    {
        foreach (IndexRange space in _replaced ?? [])
        {
            if (!KeyOrder.IsBelow(space.Lower.Span, rest.Upper.Span) || !KeyOrder.IsBelow(rest.Lower.Span, space.Upper.Span))
            {
                continue;
            }

            if (KeyOrder.IsBelow(rest.Lower.Span, space.Lower.Span))
            {
                yield return (rest with { Upper = space.Lower }, false);
                rest = rest with { Lower = space.Lower };
            }

            if (!KeyOrder.IsBelow(space.Upper.Span, rest.Upper.Span))
            {
                yield return (rest, true);
                yield break;
            }

            yield return (rest with { Upper = space.Upper }, true);
            rest = rest with { Lower = space.Upper };
        }

        yield return (rest, false);
    }

    private bool AreCurrent() =>
        FindCertain(RecoveryKeys.Duplicated) is not null
        && FindCertain(LogCheckpoint.Key) is { } checkpoint
        && !LogCheckpoint.Decode(checkpoint).IsOfOlderRelease;

    private byte[]? FindCertain(byte[] key) =>
        read(IndexFamily.System, key, KeyOrder.After(key)).FirstOrDefault() is { Doubt: RowDoubt.None, Value: { } row }
        && RowSeal.IsIntact(IndexFamily.System, key, row)
            ? row
            : null;

    private bool CanReplace(IndexRange space, LostRanges lost)
    {
        Dictionary<IndexKey, ulong> seals = [];
        foreach (ScannedRow copy in ReadCopies(space))
        {
            // The row that stands for the segments of the change log is empty, so it ends the search here.
            if (copy.Value is null || !RowSeal.IsIntact(IndexFamily.Heads, copy.Key, copy.Value))
            {
                return false;
            }

            seals[new IndexKey(IndexFamily.Heads, copy.Key)] = SealOf(copy.Value);
        }

        if (lost.Overlaps(IndexFamily.Journal, CopyRow.Key(space.Lower.Span), CopyRow.Key(space.Upper.Span)))
        {
            return false;
        }

        foreach (ScannedRow head in ReadHeads(space).Where(head => head.Doubt == RowDoubt.None))
        {
            bool hasCopy = seals.Remove(new IndexKey(IndexFamily.Heads, head.Key), out ulong seal);
            if (head.Value is null ? hasCopy : !hasCopy || seal != SealOf(head.Value))
            {
                return false;
            }
        }

        return lost.Overlaps(IndexFamily.Heads, space.Lower.Span, space.Upper.Span)
            && seals.Keys.All(key => lost.Contains(IndexFamily.Heads, key.Bytes.Span));
    }

    private IEnumerable<ScannedRow> ReadHeads(IndexRange keys) => read(IndexFamily.Heads, keys.Lower.ToArray(), keys.Upper.ToArray());

    private IEnumerable<ScannedRow> ReadCopies(IndexRange keys) =>
        from row in read(IndexFamily.Journal, CopyRow.Key(keys.Lower.Span), CopyRow.Key(keys.Upper.Span))
        where row.Value is not null
        select new ScannedRow(CopyRow.OriginalOf(row.Key), CopyRow.TryDecode(row.Key, row.Value), row.Doubt);
}

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Orders the drives of a listing by their current rows.</summary>
/// <remarks>
/// Purpose: in a large store, only a few of the drives hold any one register. The others wait in a heap, so that a step
/// of the merge does not visit them. If all drives hold the same registers, the heap stays empty.
/// Invariants: a stream that is not in <see cref="Front"/> has ended, or its current row follows the lowest name.
/// Concurrency: one listing.
/// </remarks>
internal sealed class StreamOrder
{
    private static readonly Comparer<ReadOnlyMemory<byte>> ByName =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    private readonly PriorityQueue<DriveStream, ReadOnlyMemory<byte>> _waiting = new(ByName);

    /// <summary>The streams that may be at the lowest name. Only these may advance without a reset.</summary>
    public List<DriveStream> Front { get; } = [];

    /// <summary>Forgets the order. Call this when streams have joined, left or moved outside the front.</summary>
    public void Reset(List<DriveStream> streams)
    {
        _waiting.Clear();
        Front.Clear();
        Front.AddRange(streams);
    }

    /// <summary>Leaves exactly the streams with the lowest name in the front. No stream may be starved.</summary>
    /// <returns>False if all streams have ended.</returns>
    public bool TryFindLowest(out ReadOnlyMemory<byte> lowest)
    {
        bool isFound = _waiting.TryPeek(out _, out lowest);
        int kept = 0;
        for (int index = 0; index < Front.Count; index++)
        {
            DriveStream stream = Front[index];
            if (stream.Current is not { } row)
            {
                continue;
            }

            int order = isFound ? row.Name.Span.SequenceCompareTo(lowest.Span) : -1;
            if (order > 0)
            {
                _waiting.Enqueue(stream, row.Name);
                continue;
            }

            while (order < 0 && kept > 0)
            {
                _waiting.Enqueue(Front[--kept], lowest);
            }

            isFound = true;
            lowest = row.Name;
            Front[kept++] = stream;
        }

        Front.RemoveRange(kept, Front.Count - kept);
        while (_waiting.TryPeek(out _, out ReadOnlyMemory<byte> name) && name.Span.SequenceEqual(lowest.Span))
        {
            Front.Add(_waiting.Dequeue());
        }

        return isFound;
    }
}

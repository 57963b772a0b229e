using Cairn.Tables.Catalog;
using Cairn.Tables.Log;

namespace Cairn.Tables.Streaming;

/// <summary>The end of a partition's lane: its last object, which may be flushed, and the offset after it.</summary>
internal sealed record LanePosition(int Partition, LogEntry Last, PartitionOffset Offset)
{
    /// <summary>The highest number of this lane that the listing had.</summary>
    public long LastListed { get; init; }

    /// <summary>The listing had a later object of this lane, but not the one that follows Last.</summary>
    public bool HasGap => LastListed > Last.Number;

    public bool IsSameAs(LanePosition? other) => other?.Last.Number == Last.Number && other.Offset == Offset;

    /// <summary>Returns whether a state that was read after this position agrees with it.</summary>
    /// <remarks>
    /// A put also succeeds if a flush has removed a rival's object with the same number. Such a put is void, and the
    /// table then has the rival's offset.
    /// </remarks>
    public bool HoldsIn(TableOutline table)
    {
        long flushed = table.Folded.GetValueOrDefault(Last.Lane);
        return flushed == Last.Number ? table.Offsets.GetValueOrDefault(Last.Lane) == Offset : flushed < Last.Number;
    }
}

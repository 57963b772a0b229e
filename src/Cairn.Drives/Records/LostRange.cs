using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>Keys whose rows may be missing or outdated, because part of the index was unreadable when it was repaired.</summary>
/// <param name="Keys">
/// A range of Heads or Versions. A range of System means that the drive has lost its own status or records of its
/// log, which puts every register in doubt.
/// </param>
/// <param name="Ballot">A ballot above everything that the drive held at the repair, and below all later writes.</param>
public sealed record LostRange(IndexRange Keys, Ballot Ballot)
{
    /// <summary>The period of the writes that a range of System may have lost with the log. It is empty for any other range.</summary>
    public BallotWindow Log { get; init; }

    /// <summary>True if the journal may lack lines of any period, through this repair or another one.</summary>
    public bool IsJournalLost { get; init; }

    /// <summary>True if each lost register of the range that has a shard or a noncurrent version is flagged as damaged.</summary>
    public bool AreKeysNamed { get; init; }

    public bool IsOfStatus => Keys.Family == IndexFamily.System;

    public bool IsOfLog => !Log.IsEmpty;

    /// <summary>True if whole registers may be missing, and false if only noncurrent versions may be.</summary>
    public bool IsOfHeads => Keys.Family != IndexFamily.Versions;

    /// <summary>True if the repair found no ballot, so the index holds no register from before it.</summary>
    public bool IsOfEmptyIndex => Ballot == Ballot.Zero.Next;

    /// <summary>The lowest register key that the range can concern.</summary>
    public ReadOnlyMemory<byte> First => !IsOfHeads && Keys.Lower.Span.Length > RegisterKey.HeaderSize
        && Keys.Lower.Span[RegisterKey.HeaderSize..].IndexOf((byte)0) is >= 0 and int end
            ? Keys.Lower[..(RegisterKey.HeaderSize + end)]
            : Keys.Lower;

    /// <summary>True for the part of a range that is left between the buckets and the documents, which have copies.</summary>
    public bool IsOfChangeLog => Keys.Lower.Span is [(byte)RegisterSpace.Changes] && Keys.Upper.Span is [(byte)RegisterSpace.Documents];

    /// <summary>True for the part of a range that is left behind the documents, which begins before the objects of all buckets.</summary>
    public bool FollowsDocuments => Keys.Lower.Span is [(byte)RegisterSpace.Fallbacks];

    public bool Covers(RegisterKey key) =>
        key.Encoded.Span.SequenceCompareTo(First.Span) >= 0 && key.Encoded.Span.SequenceCompareTo(Keys.Upper.Span) < 0;

    /// <summary>Whether the range concerns a register key from lower (inclusive) to upper (exclusive).</summary>
    public bool Overlaps(ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        lower.SequenceCompareTo(upper) < 0
        && lower.SequenceCompareTo(Keys.Upper.Span) < 0
        && upper.SequenceCompareTo(First.Span) > 0;

    /// <summary>Whether the range concerns a register whose key begins with that of the prefix.</summary>
    public bool Overlaps(RegisterKey prefix) => Overlaps(prefix.Encoded.Span, KeyRange.Successor(prefix.Encoded.Span));
}

using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>The rules for the shards that new data must have, beyond the k that restore it, before it is chosen.</summary>
/// <remarks>
/// Purpose: a write quorum of 12+4 holds exactly k shards, so the loss of one drive would destroy the value.
/// See: docs/design/commit-proof.md, "Spare shards".
/// </remarks>
internal static class SpareShards
{
    /// <summary>How long a proposal that has a write quorum waits for the drives of its spare shards.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>The distance between a ballot and its grace ballot. All nodes must use the same value.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>Returns the lowest ballot that may rule out a proposal because it lacks spare shards.</summary>
    public static Ballot GetGraceBallot(Ballot proposed) => Ballot.At(proposed.Time + Grace);

    /// <summary>Returns the spare shards that pieces need, or 0 if every write quorum has enough of them.</summary>
    public static int CountFor(Partition partition, IReadOnlyList<DataPiece> pieces)
    {
        int dataShards = pieces.Max(piece => piece.Code.DataShards);
        int parityShards = pieces.Min(piece => piece.Code.Total) - dataShards;
        return partition.Quorums.NeedsSpareShards(dataShards)
            ? Math.Clamp(Math.Min(partition.Quorums.Tolerance, parityShards), 0, RegisterEntry.MaxSpareShards)
            : 0;
    }
}

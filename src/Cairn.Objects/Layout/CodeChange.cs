using System.Collections.Immutable;

namespace Cairn.Objects.Layout;

/// <summary>A change of the erasure code that is in progress. The layout itself has the new width and codes.</summary>
/// <param name="OldStandard">The previous code of the class STANDARD. Its positions are the first of a partition.</param>
/// <param name="OldReduced">The previous code of the class REDUCED_REDUNDANCY.</param>
/// <param name="Stage">How far the change has come.</param>
/// <param name="Since">The epoch in which the stage began.</param>
public sealed record CodeChange(ErasureCode OldStandard, ErasureCode OldReduced, CodeChangeStage Stage, long Since)
{
    /// <summary>The partitions for which the work of this stage is complete.</summary>
    public ImmutableSortedSet<int> Done { get; init; } = [];

    public bool Equals(CodeChange? other) =>
        other is not null
        && (OldStandard, OldReduced, Stage, Since) == (other.OldStandard, other.OldReduced, other.Stage, other.Since)
        && Done.SequenceEqual(other.Done);

    public override int GetHashCode() => HashCode.Combine(Stage, Since, Done.Count);
}

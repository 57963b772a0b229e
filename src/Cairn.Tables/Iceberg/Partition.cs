using System.Collections;

namespace Cairn.Tables.Iceberg;

/// <summary>The partition of a file. Two partitions are equal if they have the same spec and the same values.</summary>
/// <param name="SpecId">The partition spec.</param>
/// <param name="Values">One value for each field of the spec.</param>
public sealed record Partition(long SpecId, IReadOnlyList<object?> Values)
{
    /// <summary>The spec does not partition the table, so an equality delete applies to the files of all specs.</summary>
    public bool IsGlobal { get; init; }

    private static IEqualityComparer Comparer => StructuralComparisons.StructuralEqualityComparer;

    public bool Equals(Partition? other) =>
        other?.SpecId == SpecId && Values.Zip(other.Values).All(pair => Comparer.Equals(pair.First, pair.Second));

    public override int GetHashCode() =>
        Values.Aggregate(SpecId.GetHashCode(), (hash, value) => unchecked((hash * 31) + Comparer.GetHashCode(value!)));
}

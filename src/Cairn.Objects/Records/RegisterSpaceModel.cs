using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;

namespace Cairn.Objects.Records;

/// <summary>What a walk over registers has to know about one space.</summary>
internal sealed record RegisterSpaceModel(RegisterSpace Space)
{
    /// <summary>Its registers belong to a bucket, and are found by the bucket's id. Those of other spaces have the id 0.</summary>
    public required bool IsOfBucket { get; init; }

    /// <summary>The pieces of data that a record refers to, without their ids, which the entry lists in the same order.</summary>
    public Func<ReadOnlyMemory<byte>, IReadOnlyList<DataPiece>> GetPieces { get; init; } = static _ => [];

    /// <summary>What people call a register, from the name of its bucket (empty without one) and its own.</summary>
    public required Func<string, ReadOnlyMemory<byte>, string> Describe { get; init; }
}

using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>A value that is certain: it was known to be chosen, or was settled, before it was returned.</summary>
internal sealed record RegisterValue
{
    public required VersionId Slot { get; init; }

    /// <summary>The time at which the version was created.</summary>
    public required Ballot Birth { get; init; }

    /// <summary>The ballot under which this value of the version was accepted.</summary>
    public required Ballot Ballot { get; init; }

    public ReadOnlyMemory<byte> Body { get; init; }

    public IReadOnlyList<DataId> Data { get; init; } = [];

    /// <summary>The inline shards that were read, by shard index. It is empty if they were not requested.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>?> InlineShards { get; init; } = [];

    /// <summary>The last round of a write whose data may lack its spare shards. Otherwise null.</summary>
    public AcceptRound? Shortfall { get; init; }

    /// <summary>Whether another value of the version has the same birth, record and data, under whichever ballot.</summary>
    public bool IsSame(RegisterValue? other) =>
        other?.Birth == Birth && other.Data.SequenceEqual(Data) && other.Body.Span.SequenceEqual(Body.Span);

    /// <summary>Returns the value of an entry that is known to be chosen.</summary>
    public static RegisterValue Of(RegisterEntry entry) => new()
    {
        Slot = entry.Slot,
        Birth = entry.Birth,
        Ballot = entry.Ballot,
        Body = entry.Body,
        Data = entry.Data,
    };
}

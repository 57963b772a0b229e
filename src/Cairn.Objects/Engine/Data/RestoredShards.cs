using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>The result of reconstructing shards from the others.</summary>
/// <param name="Positions">
/// The positions whose drives now have the data, or will receive it inline with the accept.
/// </param>
/// <param name="Inline">The inline shards by position, or null if the shards are sealed files on their drives.</param>
internal readonly record struct RestoredShards(PositionSet Positions, IReadOnlyList<ReadOnlyMemory<byte>>? Inline)
{
    /// <summary>A drive refused a shard file, perhaps because another node is writing the same one.</summary>
    public bool WasRefused { get; init; }

    /// <summary>One of the positions has the shard of another one. Only a repair replaces that, once its entry is there.</summary>
    public bool HasMisplaced { get; init; }

    /// <inheritdoc cref="PieceShards.HasContradiction"/>
    public bool HasContradiction { get; init; }
}

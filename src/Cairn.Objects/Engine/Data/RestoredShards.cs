using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>Shards that were computed from others.</summary>
/// <param name="Positions">Positions whose drives now have the data, or get it inline with the accept.</param>
/// <param name="Inline">By position; null when the shards are files, sealed on their drives.</param>
internal readonly record struct RestoredShards(PositionSet Positions, IReadOnlyList<ReadOnlyMemory<byte>>? Inline)
{
    /// <summary>Drives that answer have lost too many shards: waiting does not help.</summary>
    public bool IsLost { get; init; }
}

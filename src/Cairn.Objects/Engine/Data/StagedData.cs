using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Data to which no version refers yet. Its shards are durable on the drives, or are held in memory to be sent inline.
/// </summary>
/// <remarks>
/// Ownership: either commit it with a RegisterDraft that refers to it, or pass it to DataStore.DiscardAsync.
/// </remarks>
internal sealed record StagedData
{
    public required DataPiece Piece { get; init; }

    /// <summary>Digests of the bytes.</summary>
    public required BodyDigest Digest { get; init; }

    /// <summary>
    /// For small data, its shards by position, to be sent inside the accept. Otherwise null.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>>? InlineShards { get; init; }

    /// <summary>The partition as it was when the data was staged. The layout may have changed since.</summary>
    public required Partition Partition { get; init; }

    /// <summary>The number of drives that must accept the data before it is acknowledged.</summary>
    public int LeastHolders => Math.Max(Partition.Layout.LeastHolders, Piece.Code.DataShards);

    /// <summary>For large data, bit i is set if the drive at position i holds its shard durably.</summary>
    public uint SealedPositions { get; init; }

    /// <summary>The further shards that are still being written. Their drives are asked to accept once they have them.</summary>
    public LateShards? Late { get; init; }

    /// <summary>The piece may have more parity than its storage class, because drives were missing.</summary>
    public bool HasExtraParity { get; init; }
}

using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Gives small pieces fewer data shards where a wide code keeps several shards on each node.</summary>
/// <remarks>
/// Purpose: a read of 12+4 needs five records but twelve shards. With five data shards, the same five calls bring the
/// data, and most of them stay on the reading node. The price is the space of the additional parity.
/// Invariants: a piece keeps its number of shards and never loses parity, so it survives at least the same failures.
/// See: docs/performance.md.
/// </remarks>
internal static class SmallPieces
{
    /// <summary>The largest stored size of a small piece. Above it, the bytes cost more than the calls.</summary>
    public const int MaxBytes = 16 * 1024;

    /// <summary>With fewer data shards, the saved calls are not worth the space.</summary>
    private const int MinWideDataShards = 8;

    /// <summary>A small piece occupies at most this multiple of its size.</summary>
    private const int MaxSpaceFactor = 4;

    /// <summary>A drive keeps shards of this size in packs, where they are cheaper to read than in its index.</summary>
    private const int PackedShardBytes = 1024;

    /// <summary>Returns the code for a piece that would otherwise get the given code.</summary>
    public static ErasureCode GetCode(StoreLayout layout, ErasureCode code, long sizeBytes)
    {
        int dataShards = GetDataShards(layout);
        if (sizeBytes > MaxBytes || code.Total != layout.Width || dataShards == layout.Standard.DataShards)
        {
            return code;
        }

        int packedShards = (int)(sizeBytes / PackedShardBytes);
        if (packedShards >= GetFewestDataShards(layout))
        {
            dataShards = Math.Min(dataShards, packedShards);
        }

        return dataShards < code.DataShards ? new ErasureCode((byte)dataShards, (byte)(code.Total - dataShards)) : code;
    }

    /// <summary>Returns whether a piece with the first code is as it would be written with the second one.</summary>
    public static bool HasCode(StoreLayout layout, ErasureCode present, ErasureCode code, long sizeBytes) =>
        present == code || present == GetCode(layout, code, sizeBytes);

    /// <summary>Returns the most data shards of a small piece of the class STANDARD.</summary>
    public static int GetDataShards(StoreLayout layout)
    {
        bool sharesNodes = layout.NodeCount >= WidthTable.MinNodesAsDomains && layout.NodeCount < layout.Width;
        if (!sharesNodes || layout.Standard.DataShards < MinWideDataShards)
        {
            return layout.Standard.DataShards;
        }

        return Math.Max(layout.ReadQuorum, GetFewestDataShards(layout));
    }

    private static int GetFewestDataShards(StoreLayout layout) => (layout.Width + MaxSpaceFactor - 1) / MaxSpaceFactor;
}

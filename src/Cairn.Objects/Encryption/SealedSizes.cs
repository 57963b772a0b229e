using Cairn.Objects.Layout;

namespace Cairn.Objects.Encryption;

/// <summary>How long encrypted bytes are. Part of the disk format.</summary>
/// <remarks>
/// The content is cut into blocks that are as long as a chunk of a stripe once their tag is behind them: so a range within a block is
/// read from one drive. The last block is shorter than all others, and may hold nothing: so a cut is noticed.
/// </remarks>
internal static class SealedSizes
{
    public const int Tag = 16;

    /// <summary>A block with its tag.</summary>
    public const int Block = StripeGeometry.ChunkSize;

    /// <summary>The content of a block.</summary>
    public const int Content = Block - Tag;

    public static long OfContent(long content) => content + (Tag * ((content / Content) + 1));

    /// <exception cref="RecordFormatException">No content has that size.</exception>
    public static long ContentOf(long size)
    {
        long last = size % Block;
        return last >= Tag
            ? size - (Tag * ((size / Block) + 1))
            : throw RecordFormatException.Malformed($"{size} bytes is not a valid size for encrypted data");
    }
}

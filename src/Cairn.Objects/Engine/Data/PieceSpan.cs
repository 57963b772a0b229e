using Cairn.Objects.Encryption;

namespace Cairn.Objects.Engine.Data;

/// <summary>The part of a byte range of a version that lies in one of its pieces.</summary>
/// <param name="Index">The number of the piece.</param>
/// <param name="Within">The start of the part in the piece's content.</param>
/// <param name="Count">The length of the part.</param>
/// <param name="Rest">The length of the range behind this piece.</param>
/// <param name="Offset">The start of the stored bytes that contain the part. It differs from Within if they are encrypted.</param>
/// <param name="End">The end of those stored bytes.</param>
internal readonly record struct PieceSpan(int Index, long Within, long Count, long Rest, long Offset, long End)
{
    /// <summary>Returns the first part of a range, or null if the range is empty.</summary>
    /// <param name="pieces">The pieces of the version.</param>
    /// <param name="isSealed">The pieces are encrypted.</param>
    /// <param name="index">The piece from whose start the offset counts.</param>
    /// <param name="offset">The start of the range.</param>
    /// <param name="length">The length of the range.</param>
    public static PieceSpan? Find(IReadOnlyList<DataPiece> pieces, bool isSealed, int index, long offset, long length)
    {
        for (; index < pieces.Count && length > 0; index++)
        {
            long stored = pieces[index].Size;
            long content = isSealed ? SealedSizes.ContentOf(stored) : stored;
            if (offset >= content)
            {
                offset -= content;
                continue;
            }

            long count = Math.Min(length, content - offset);
            long end = offset + count;
            if (!isSealed)
            {
                return new PieceSpan(index, offset, count, length - count, offset, end);
            }

            // A range that reaches the end includes the last block even if that block is empty, because the block proves
            // that the data was not truncated.
            long blocks = (end + SealedSizes.Content - 1) / SealedSizes.Content;
            long storedEnd = end == content ? stored : Math.Min(stored, blocks * SealedSizes.Block);
            return new PieceSpan(index, offset, count, length - count, offset / SealedSizes.Content * SealedSizes.Block, storedEnd);
        }

        return null;
    }
}

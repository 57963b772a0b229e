using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>A run of the stored bytes of a write.</summary>
/// <param name="Birth">Of the write.</param>
/// <param name="Piece">Index of the part; 0 for a single put.</param>
/// <param name="Offset">Bytes, within the part.</param>
/// <param name="Count">Bytes.</param>
public readonly record struct PieceRange(Ballot Birth, int Piece, long Offset, int Count)
{
    /// <summary>Crosses a line of 1 Mbit/s well before a link counts as silent.</summary>
    public const int MostBytes = 512 << 10;
}

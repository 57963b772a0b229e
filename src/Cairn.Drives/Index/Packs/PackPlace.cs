using System.Buffers.Binary;

namespace Cairn.Drives.Index.Packs;

/// <summary>The location of a value that is stored in a pack instead of in its row.</summary>
/// <param name="Pack">The number of the pack file.</param>
/// <param name="Offset">The value's offset in the pack, in bytes.</param>
/// <param name="Length">The value's length in bytes.</param>
internal readonly record struct PackPlace(long Pack, long Offset, int Length)
{
    // No ordinary row begins with this byte, because rows begin with the version of their layout.
    private const byte Mark = 0x80;
    private const int OffsetStart = 9;
    private const int LengthStart = 17;
    private const int Size = 21;

    /// <returns>False if the row holds a value and not a location.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> row, out PackPlace place)
    {
        bool isPlace = row.Length == Size && row[0] == Mark;
        place = !isPlace ? default : new PackPlace(
            BinaryPrimitives.ReadInt64LittleEndian(row[1..]),
            BinaryPrimitives.ReadInt64LittleEndian(row[OffsetStart..]),
            BinaryPrimitives.ReadInt32LittleEndian(row[LengthStart..]));
        return isPlace;
    }

    public byte[] Encode()
    {
        byte[] row = new byte[Size];
        row[0] = Mark;
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(1), Pack);
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(OffsetStart), Offset);
        BinaryPrimitives.WriteInt32LittleEndian(row.AsSpan(LengthStart), Length);
        return row;
    }
}

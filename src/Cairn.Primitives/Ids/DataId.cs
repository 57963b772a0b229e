using System.Buffers.Binary;

namespace Cairn.Primitives.Ids;

/// <summary>Names one piece of erasure-coded data (an object's body or one part); its shards share the name on all drives.</summary>
/// <remarks>
/// Time first, then chance: ids that are made together lie together in the index, and nobody can guess one. Never
/// derived from user input.
/// </remarks>
public readonly record struct DataId(ulong Clock, ulong Random)
{
    /// <summary>Encoded size in bytes.</summary>
    public const int Size = 16;

    // The clock has 16 bits below the milliseconds, so a period lasts about eight seconds.
    private const int PeriodBits = 16 + 13;

    // Multiplying by the golden ratio spreads the periods evenly, even if uploads come at regular intervals.
    private const ulong GoldenRatio = 0x9e3779b97f4a7c15;

    /// <summary>Returns an ID whose lowest byte is shared by the IDs of the same few seconds.</summary>
    /// <remarks>
    /// That byte selects the directory of a shard file, and file systems keep the files of a directory together.
    /// </remarks>
    public DataId GroupByTime() =>
        this with { Random = (Random & ~0xffUL) | (unchecked((Clock >> PeriodBits) * GoldenRatio) >> 56) };

    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, Clock);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], Random);
    }

    public static DataId Read(ReadOnlySpan<byte> source) => new(
        BinaryPrimitives.ReadUInt64BigEndian(source),
        BinaryPrimitives.ReadUInt64BigEndian(source[8..]));

    public override string ToString() => $"{Clock:x16}{Random:x16}";
}

namespace Cairn.Drives;

/// <summary>Says which of a piece's shards some bytes are. All shards of a piece have the same data ID.</summary>
/// <remarks>The number of parity shards is not part of the label, because no shard depends on it.</remarks>
/// <param name="Position">The index of the shard in the erasure code.</param>
/// <param name="DataShards">The number of data shards (k), or 0 if the drive was not told.</param>
public readonly record struct ShardLabel(byte Position, byte DataShards)
{
    /// <summary>The encoded size in bytes.</summary>
    public const int Size = 2;

    /// <summary>Stands for a shard that has outlived its entries, and with them the record of its position.</summary>
    public static ShardLabel Unknown => new(byte.MaxValue - 1, 0);

    /// <summary>Reads a label. Zeros, which older releases write, mean that there is none.</summary>
    public static ShardLabel? Read(ReadOnlySpan<byte> source) =>
        source[0] == 0 ? null : new ShardLabel((byte)(source[0] - 1), source[1]);

    public static void Write(ShardLabel? label, Span<byte> target)
    {
        target[0] = (byte)((label?.Position + 1) ?? 0);
        target[1] = label?.DataShards ?? 0;
    }
}

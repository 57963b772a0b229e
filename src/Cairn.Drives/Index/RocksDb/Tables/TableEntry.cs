namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>A row or a deletion in a table file, or the start of a range of keys that cannot be read.</summary>
/// <param name="Key">The row's key, or the first key of the range.</param>
/// <param name="Sequence">Orders the changes of a key. A compaction into the last level sets it to zero.</param>
/// <param name="Value">Null for a deletion.</param>
internal readonly record struct TableEntry(byte[] Key, long Sequence, byte[]? Value)
{
    /// <summary>The key after the unreadable range, or null if this is a row or a deletion.</summary>
    public byte[]? GapEnd { get; private init; }

    public static TableEntry Gap(byte[] lower, byte[] upper) => new(lower, 0, null) { GapEnd = upper };
}

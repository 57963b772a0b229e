namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>What a MANIFEST says about a table file.</summary>
/// <param name="Number">The number in the file's name.</param>
/// <param name="Length">The file's length in bytes.</param>
/// <param name="Lower">The first key.</param>
/// <param name="Upper">The key after the last one.</param>
/// <param name="MaxSequence">The highest sequence number of its entries.</param>
internal sealed record ListedTable(long Number, long Length, byte[] Lower, byte[] Upper, long MaxSequence)
{
    public IndexFamily Family { get; init; }

    /// <summary>See <see cref="TableProperties.Session"/>. Null if the MANIFEST does not record it.</summary>
    public ulong? Session { get; init; }

    /// <summary>Whether a file is this table, and not another one under its name.</summary>
    public bool Describes(TableProperties file, long length) =>
        Session is { } session ? file.Session == session && file.Number == Number : length == Length;
}

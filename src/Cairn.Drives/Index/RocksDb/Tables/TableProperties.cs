using System.Text;
using Cairn.Drives.Os;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>What the footer and the meta blocks of a table file say about it.</summary>
/// <param name="Family">The family of its rows.</param>
/// <param name="Database">The ID of the database that wrote it.</param>
/// <param name="Session">The part of its unique ID that names the opening that wrote it.</param>
/// <param name="Number">The number under which it was written.</param>
internal sealed record TableProperties(IndexFamily Family, string Database, ulong Session, long Number)
{
    // The type of checksum (1), two places with padding (40), the format (4), and a magic number (8).
    private const int FooterSize = 53;
    private const int SessionDigits = 20;
    private const int LowSessionDigits = 12;

    public BlockPlace Index { get; private init; }

    public BlockPlace? Filter { get; private init; }

    /// <summary>Whether the keys of the block index lack the suffix that the keys of rows have.</summary>
    public bool HasPlainIndexKeys { get; private init; }

    /// <returns>Null if the end of the file is damaged or missing.</returns>
    /// <exception cref="DriveIoException">The file cannot be opened.</exception>
    public static TableProperties? TryRead(string path, long length)
    {
        // The footer has no checksum, but the blocks that it leads to have.
        ByteReader footer = new(DamagedFile.Read(path, Math.Max(0, length - FooterSize)).AsSpan(), createException: null);
        footer.Byte();
        Dictionary<string, byte[]> meta = ReadMap(path, BlockPlace.Read(ref footer));
        BlockPlace index = BlockPlace.Read(ref footer);
        Dictionary<string, byte[]> values = FindPlace(meta, "rocksdb.properties") is { } place ? ReadMap(path, place) : [];
        if (!values.TryGetValue("rocksdb.column.family.id", out byte[]? family) || family is not [<= (byte)IndexFamily.Journal])
        {
            return null;
        }

        return new TableProperties(
            (IndexFamily)family[0],
            Encoding.ASCII.GetString(Find("rocksdb.creating.db.identity")),
            DecodeSession(Find("rocksdb.creating.session.identity")),
            new ByteReader(Find("rocksdb.original.file.number"), createException: null).Number())
        {
            Index = index,
            Filter = FindPlace(meta, "fullfilter."),
            HasPlainIndexKeys = Find("rocksdb.index.key.is.user.key") is [1],
        };

        ReadOnlySpan<byte> Find(string name) => values.GetValueOrDefault(name);
    }

    private static Dictionary<string, byte[]> ReadMap(string path, BlockPlace place) =>
        (TableBlock.DecodeEntries(place.TryRead(path), out _) ?? [])
        .ToDictionary(entry => Encoding.Latin1.GetString(entry.Key), entry => entry.Value);

    private static BlockPlace? FindPlace(Dictionary<string, byte[]> meta, string prefix)
    {
        byte[]? value = meta.FirstOrDefault(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal)).Value;
        ByteReader reader = new(value.AsSpan(), createException: null);
        BlockPlace place = BlockPlace.Read(ref reader);
        return reader.HasFailed ? null : place;
    }

    // The text holds two numbers in base 36. See DecodeSessionId in RocksDB's unique_id.cc.
    private static ulong DecodeSession(ReadOnlySpan<byte> text) => text.Length != SessionDigits
        ? 0
        : (ParseBase36(text[..^LowSessionDigits]) << 62) | (ParseBase36(text[^LowSessionDigits..]) & (ulong.MaxValue >> 2));

    private static ulong ParseBase36(ReadOnlySpan<byte> digits)
    {
        ulong number = 0;
        foreach (byte digit in digits)
        {
            number = unchecked((number * 36) + (ulong)(digit <= '9' ? digit - '0' : digit - 'A' + 10));
        }

        return number;
    }
}

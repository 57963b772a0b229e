using System.Globalization;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Reads the intact blocks of one table file, and names the ranges of keys in the others.</summary>
/// <remarks>
/// Concurrency: any number of readers. No descriptor stays open, because a drive may have thousands of tables.
/// Failure: the methods throw DriveIoException if the file cannot be opened.
/// </remarks>
internal sealed class TableFile
{
    private const string Extension = ".sst";

    private readonly string _path;
    private readonly Lazy<BlockIndex> _blocks;
    private readonly Lazy<(byte[] Lower, byte[] Upper)> _range;
    private readonly Lazy<bool> _hasFilter;

    /// <param name="path">The file, which is not opened if the length is zero.</param>
    /// <param name="number">The number in its name.</param>
    /// <param name="length">Its length in bytes.</param>
    /// <param name="properties">Null if they are unreadable.</param>
    /// <param name="listed">Null if no MANIFEST lists the table.</param>
    public TableFile(string path, long number, long length, TableProperties? properties, ListedTable? listed)
    {
        _path = path;
        Number = number;
        Length = length;
        Listed = listed;
        _blocks = new(() => length == 0
            ? new BlockIndex()
            : (properties is null ? null : BlockIndex.TryRead(path, properties)) ?? BlockIndex.Walk(path));
        _range = new(() => listed is null
            ? (ReadFirstBlock()?[0].Key ?? [], _blocks.Value.IsComplete ? _blocks.Value.Upper : KeyOrder.End)
            : (listed.Lower, listed.Upper));
        _hasFilter = new(() => properties?.Filter?.TryRead(path) is not null && properties.Index.TryRead(path) is not null);
        Family = listed?.Family ?? properties?.Family ?? GuessFamily();
    }

    public long Number { get; }

    public long Length { get; }

    public ListedTable? Listed { get; }

    /// <summary>Null if nothing shows it.</summary>
    public IndexFamily? Family { get; }

    /// <summary>No key of the table is below this one.</summary>
    public byte[] Lower => _range.Value.Lower;

    /// <summary>All keys of the table are below this one.</summary>
    public byte[] Upper => _range.Value.Upper;

    /// <summary>Whether the file is known to contain its last block of rows.</summary>
    public bool IsComplete => _blocks.Value.IsComplete;

    /// <summary>Whether RocksDB can still rule out that a damaged block held a certain key.</summary>
    public bool HasFilter => _hasFilter.Value;

    /// <summary>Creates a table whose whole content is lost.</summary>
    /// <param name="listed">Null if even its family and its range of keys are unknown.</param>
    public static TableFile CreateLost(ListedTable? listed) => new("", listed?.Number ?? 0, length: 0, properties: null, listed);

    /// <summary>The numbers of the table files in a folder, in order.</summary>
    public static long[] List(string folder) => OsFault.Guard<long[]>(() =>
        [.. Directory.EnumerateFiles(folder, "*" + Extension).Select(ParseNumber).OfType<long>().Order()]);

    public static string NameOf(long number) => number.ToString("D6", CultureInfo.InvariantCulture) + Extension;

    /// <returns>Null if the path does not lead to a table file.</returns>
    public static long? ParseNumber(string path) =>
        long.TryParse(Path.GetFileNameWithoutExtension(path), NumberStyles.None, null, out long number)
        && Path.GetFileName(path) == NameOf(number)
            ? number
            : null;

    public bool Overlaps(byte[] lower, byte[] upper) => KeyOrder.IsBelow(Lower, upper) && KeyOrder.IsBelow(lower, Upper);

    /// <summary>Whether a readable row or deletion has a certain sequence number.</summary>
    public bool HasSequence(Func<long, bool> matches) =>
        Read([], KeyOrder.End).Any(entry => entry.GapEnd is null && matches(entry.Sequence));

    /// <summary>Lists the newest entry of each key in a range, and the gaps that overlap the range, in order.</summary>
    public IEnumerable<TableEntry> Read(byte[] lower, byte[] upper)
    {
        byte[]? previous = null;
        foreach ((byte[] first, byte[] end, BlockPlace? place) in _blocks.Value.ListFrom(lower))
        {
            if (!KeyOrder.IsBelow(first, upper))
            {
                yield break;
            }

            foreach (TableEntry entry in TableBlock.DecodeRows(place?.TryRead(_path), out _) ?? [CreateGap(first, end)])
            {
                bool isRepeated = entry.GapEnd is null && previous is not null && KeyOrder.Compare(entry.Key, previous) == 0;
                bool isBefore = entry.GapEnd is null && KeyOrder.IsBelow(entry.Key, lower);
                previous = entry.GapEnd is null ? entry.Key : previous;
                if (!isRepeated && !isBefore && KeyOrder.IsBelow(entry.Key, upper))
                {
                    yield return entry;
                }
            }
        }

        if (!_blocks.Value.IsComplete && KeyOrder.IsBelow(_blocks.Value.Upper, Upper) && KeyOrder.IsBelow(_blocks.Value.Upper, upper))
        {
            yield return CreateGap(_blocks.Value.Upper, Upper);
        }
    }

    private TableEntry CreateGap(byte[] lower, byte[] upper) => TableEntry.Gap(KeyOrder.IsBelow(lower, Lower) ? Lower : lower, upper);

    private List<TableEntry>? ReadFirstBlock() =>
        TableBlock.DecodeRows(_blocks.Value.ListFrom([]).FirstOrDefault().Place?.TryRead(_path), out _);

    // The checksum of a row covers its family.
    private IndexFamily? GuessFamily() => (
        from entry in ReadFirstBlock() ?? []
        from family in Enum.GetValues<IndexFamily>()
        where RowSeal.IsIntact(family, entry.Key, entry.Value) || (family == IndexFamily.Shards && IsPlace(entry.Value))
        select (IndexFamily?)family).FirstOrDefault();

    private static bool IsPlace(byte[]? value) => PackPlace.TryDecode(value, out _);
}

using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Cairn.Drives.Records;

namespace Cairn.Drives.Salvage;

/// <summary>Reads whatever is intact in the tables, packs and log of an index. It changes nothing.</summary>
/// <remarks>
/// Purpose: RocksDB needs an intact MANIFEST, and stops at the first damaged block. The scan needs no particular file,
/// continues after damage, and records what it has lost.
/// Memory: the log, and a small part of each table's block index. Concurrency: any number of readers, whose threads
/// wait for the device. Failure: damage is never thrown. A file that cannot be opened throws DriveIoException.
/// See: docs/design/index-repair.md.
/// </remarks>
internal sealed class IndexScan : IDisposable
{
    private readonly TableFilters _filters;
    private readonly RowMerge _merge;
    private readonly LoggedRows _log = new();
    private readonly CopiedHeads _copies;

    /// <param name="settings">The location of the index and of its log.</param>
    /// <param name="isLogMissing">True if the log is known to be elsewhere, and was not found.</param>
    public IndexScan(RocksDbSettings settings, bool isLogMissing)
    {
        string logFolder = settings.WalDirectory ?? settings.Path;
        NumberedFiles? files = PathStatus.IsFolder(logFolder) ? new(logFolder, IndexLog.FilePrefix) : null;
        TableInventory inventory = TableInventory.Read(settings.Path, files);
        _filters = new TableFilters(settings with { Mode = RocksDbMode.ReadOnly });
        _merge = new RowMerge(inventory, _filters, range => Lose(range.Family, range.Lower, range.Upper));
        _copies = new CopiedHeads(ReadStored);
        Packs = new PackScan(settings.Path);
        HasAllTables = inventory.IsCertain;
        try
        {
            if (files is not null)
            {
                LastLogFile = files.List().LastOrDefault();
                _log = LoggedRows.Read(files, SelectLog(files, isExternal: settings.WalDirectory is not null));
            }

            bool hasLostEarlier = isLogMissing || LossMark.IsAt(settings.Path);
            LostRecords = hasLostEarlier && _log.Lost.Count == 0 ? [default] : _log.Lost;
            LogGap = hasLostEarlier ? null : _log.Gap;
            LogGapKeys = hasLostEarlier ? null : _log.GapKeys;
            IsEmpty = _log.IsEmpty && inventory.Tables.All(table => table.Length == 0);

            // The copies may make up for what their choice finds lost.
            LostRanges known = Lost;
            Lost = new LostRanges();
            _copies.Choose(Lost);
            Lost = known;
        }
        catch
        {
            _filters.Dispose();
            throw;
        }
    }

    /// <summary>Raised for each lost range that a read meets, possibly more than once.</summary>
    public event Action? RangeLost;

    public PackScan Packs { get; }

    /// <summary>The ranges that the reads so far have found lost.</summary>
    public LostRanges Lost { get; private set; } = new();

    public IReadOnlyList<LostRecords> LostRecords { get; }

    /// <inheritdoc cref="IndexLosses.LogGap"/>
    public BallotWindow? LogGap { get; }

    /// <inheritdoc cref="LoggedRows.GapKeys"/>
    public IndexKey[]? LogGapKeys { get; }

    /// <summary>False if the MANIFEST is damaged, so that a table may be missing without a lost range.</summary>
    public bool HasAllTables { get; }

    /// <summary>Whether there is neither a table nor a log record.</summary>
    public bool IsEmpty { get; }

    /// <summary>The highest number of a log file, or zero.</summary>
    public long LastLogFile { get; }

    public ScannedRow Find(IndexFamily family, ReadOnlySpan<byte> key) =>
        ReadAll(family, key.ToArray(), KeyOrder.After(key)).FirstOrDefault(new ScannedRow(key.ToArray(), null, RowDoubt.None));

    /// <summary>Lists the rows of a range. The rows of Shards may hold locations in <see cref="Packs"/>.</summary>
    public IEnumerable<ScannedRow> Read(IndexFamily family, byte[] lower, byte[] upper) =>
        ReadAll(family, lower, upper).Where(row => row.Value is not null);

    public IEnumerable<ScannedRow> Read(IndexFamily family) => Read(family, [], KeyOrder.End);

    public void Dispose() => _filters.Dispose();

    private IEnumerable<ScannedRow> ReadAll(IndexFamily family, byte[] lower, byte[] upper) =>
        family == IndexFamily.Heads ? _copies.Read(lower, upper) : ReadStored(family, lower, upper);

    private IEnumerable<ScannedRow> ReadStored(IndexFamily family, byte[] lower, byte[] upper)
    {
        foreach (ScannedRow row in _merge.Read(family, lower, upper, _log.List(family, lower, upper)))
        {
            // A row can have been damaged in memory, before its block got a checksum.
            if (family is IndexFamily.Heads or IndexFamily.Versions
                && row.Value is not null
                && !RowSeal.IsIntact(family, row.Key, row.Value))
            {
                Lose(family, row.Key, KeyOrder.After(row.Key));
                yield return new ScannedRow(row.Key, null, RowDoubt.Possible);
            }
            else
            {
                yield return row;
            }
        }
    }

    private LogSelection SelectLog(NumberedFiles files, bool isExternal)
    {
        return Find(IndexFamily.System, LogCheckpoint.Key).Doubt == RowDoubt.None
            ? LogSelection.Read(files, FindCertain, isExternal)
            : LogSelection.Guess(files, FindCertain);

        byte[]? FindCertain(IndexKey key) => Find(key.Family, key.Bytes.Span) is { Doubt: RowDoubt.None } row ? row.Value : null;
    }

    private void Lose(IndexFamily family, ReadOnlyMemory<byte> lower, ReadOnlyMemory<byte> upper)
    {
        foreach (IndexRange range in _copies.FindLost(new IndexRange(family, lower, upper)))
        {
            Lost.Add(family, range.Lower, range.Upper);
            RangeLost?.Invoke();
        }
    }
}

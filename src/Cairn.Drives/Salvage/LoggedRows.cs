using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Cairn.Drives.Records;

namespace Cairn.Drives.Salvage;

/// <summary>The last change of each key in the intact records of a log. It takes about as much memory as the log's files.</summary>
internal sealed class LoggedRows
{
    private Dictionary<IndexFamily, TableEntry[]> _families = [];

    public IReadOnlyList<LostRecords> Lost { get; private set; } = [];

    /// <inheritdoc cref="IndexLosses.LogGap"/>
    public BallotWindow? Gap { get; private init; }

    /// <summary>The rows of heads and versions whose last change is in a gap, or null if they are unknown.</summary>
    public IndexKey[]? GapKeys { get; private init; }

    public bool IsEmpty => _families.Count == 0;

    /// <exception cref="DriveIoException">A file cannot be opened.</exception>
    public static LoggedRows Read(NumberedFiles files, LogSelection selection)
    {
        Dictionary<IndexKey, byte[]?> rows = [];
        LogGapBounds bounds = new();
        LogGapKeys keys = new();
        LogReader reader = new(files, skipsBadSectors: true);
        LogEnd end = reader.Run(selection, (record, size) =>
        {
            using (record)
            {
                _ = LogRecord.TryReadHeader(record.Span[..size], out LogRecord header);
                keys.BeginRecord(header.Sequence, reader.LossCount);
                foreach (IndexChange change in LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size]))
                {
                    IndexKey key = new(change.Family, change.Key.ToArray());
                    rows[key] = change.IsDelete ? null : change.Value.ToArray();
                    keys.Add(key, change.Value);
                    bounds.Add(change, reader.LossCount);
                }
            }
        });
        bool hasOnlyGaps = end.IsLossy && !selection.IsLossy && selection.Unrelated.Length == 0;
        return new LoggedRows
        {
            Lost = (selection.IsLossy || selection.Unrelated.Length > 0) && !end.IsLossy ? [default] : end.Lost,
            Gap = hasOnlyGaps ? bounds.GetWindow(reader.LossCount) : null,
            GapKeys = hasOnlyGaps ? keys.Finish(reader.LossCount, selection.Synced) : null,
            _families = rows
                .GroupBy(row => row.Key.Family, row => new TableEntry(row.Key.Bytes.ToArray(), long.MaxValue, row.Value))
                .ToDictionary(family => family.Key, family => family.OrderBy(entry => entry.Key, KeyOrder.Comparer).ToArray()),
        };
    }

    public IEnumerable<TableEntry> List(IndexFamily family, byte[] lower, byte[] upper)
    {
        TableEntry[] entries = _families.GetValueOrDefault(family, []);
        int first = KeyOrder.FindFirst(entries, static entry => entry.Key, lower);
        return entries.Skip(first).TakeWhile(entry => KeyOrder.IsBelow(entry.Key, upper));
    }
}

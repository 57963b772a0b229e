using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb.Tables;

namespace Cairn.Drives.Salvage;

/// <summary>Merges the tables of an index and its log into the newest readable state of each key.</summary>
/// <remarks>
/// Invariants: a row that is older than an unreadable part of a table in whose range it lies is marked with a doubt.
/// Memory: one block for each table of the family. Concurrency: any number of readers.
/// </remarks>
/// <param name="inventory">The tables.</param>
/// <param name="filters">The filters of the same tables.</param>
/// <param name="onLoss">Called for each unreadable range that a read meets, possibly more than once.</param>
internal sealed class RowMerge(TableInventory inventory, TableFilters filters, Action<IndexRange> onLoss)
{
    private readonly CompactedTables _compacted = new(inventory);

    /// <summary>Lists the rows and deletions of a range, and the first key of each gap that has no row.</summary>
    /// <param name="family">The family to read.</param>
    /// <param name="lower">The first key.</param>
    /// <param name="upper">The key after the range.</param>
    /// <param name="log">The log's changes in the range, which are newer than all tables.</param>
    public IEnumerable<ScannedRow> Read(IndexFamily family, byte[] lower, byte[] upper, IEnumerable<TableEntry> log)
    {
        PriorityQueue<(TableFile? Table, IEnumerator<TableEntry> Entries), byte[]> queue = new(KeyOrder.Comparer);
        Advance(null, log.GetEnumerator());
        foreach (TableFile table in inventory.Tables.Where(table => (table.Family ?? family) == family && table.Overlaps(lower, upper)))
        {
            Advance(table, table.Read(lower, upper).GetEnumerator());
        }

        List<(TableFile Table, byte[] End)> gaps = [];
        List<(TableFile? Table, TableEntry Entry)> entries = [];
        while (queue.TryPeek(out _, out byte[]? key))
        {
            entries.Clear();
            while (queue.TryPeek(out _, out byte[]? next) && KeyOrder.Compare(next, key) == 0)
            {
                (TableFile? table, IEnumerator<TableEntry> source) = queue.Dequeue();
                if (source.Current.GapEnd is { } end)
                {
                    gaps.Add((table!, end));
                    onLoss(new IndexRange(family, source.Current.Key, end));
                }
                else
                {
                    entries.Add((table, source.Current));
                }

                Advance(table, source);
            }

            gaps.RemoveAll(gap => !KeyOrder.IsBelow(key, gap.End));
            yield return entries.Count == 0 ? new ScannedRow(key, null, RowDoubt.Possible) : Choose(family, entries, gaps);
        }

        void Advance(TableFile? table, IEnumerator<TableEntry> source)
        {
            if (source.MoveNext())
            {
                queue.Enqueue((table, source), KeyOrder.IsBelow(source.Current.Key, lower) ? lower : source.Current.Key);
            }
        }
    }

    private ScannedRow Choose(
        IndexFamily family, List<(TableFile? Table, TableEntry Entry)> entries, List<(TableFile Table, byte[] End)> gaps)
    {
        (TableFile? table, TableEntry entry) = entries.MaxBy(found => (found.Entry.Sequence, found.Table?.Number));
        while (table is not null && _compacted.FindOutput(table) is { } output)
        {
            entries.RemoveAll(found => found.Table!.Number < output.Number);
            if (entries.Count == 0)
            {
                return new ScannedRow(entry.Key, null, gaps.Count == 0 ? RowDoubt.None : RowDoubt.Possible);
            }

            (table, entry) = entries.MaxBy(found => (found.Entry.Sequence, found.Table?.Number));
        }

        return new ScannedRow(entry.Key, entry.Value, table is null ? RowDoubt.None : Judge(family, table, entry, gaps));
    }

    private RowDoubt Judge(IndexFamily family, TableFile table, TableEntry entry, List<(TableFile Table, byte[] End)> gaps)
    {
        if (_compacted.IsDoubtful(table))
        {
            onLoss(new IndexRange(family, table.Lower, table.Upper));
            return RowDoubt.Possible;
        }

        if (gaps.Count == 0)
        {
            return RowDoubt.None;
        }

        // The changes of one key can continue in the next block, so a table can hide its own newest one.
        TableFile[] newer =
            [.. gaps.Select(gap => gap.Table).Where(other => other == table || !(other.Listed?.MaxSequence <= entry.Sequence))];
        if (newer.Length == 0)
        {
            return RowDoubt.None;
        }

        bool hasFilters = inventory.IsCertain && Array.TrueForAll(newer, other => other.HasFilter);
        return (hasFilters ? filters.MayBeReplaced(family, entry) : null) switch
        {
            false => RowDoubt.None,
            true => RowDoubt.Likely,
            null => RowDoubt.Possible,
        };
    }
}

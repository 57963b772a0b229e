using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Records;

namespace Cairn.Drives.Salvage;

/// <summary>Recognizes by their rows the tables that were compacted into a later one, if no MANIFEST says so.</summary>
/// <remarks>
/// Purpose: a crash or a second copy can leave the input of a compaction. The output has dropped its deleted rows and
/// may have reset its sequence numbers, so the input would revive old rows.
/// Rules: a table was an input of a later table if none of its rows is newer than that table's, and (1) both have the
/// same change, or (2) the later table has reset its sequence numbers, and holds an equal or a provably newer row.
/// The output replaces the input only in a small family, whose compactions have one output and no level in between.
/// Elsewhere, the compaction may be unfinished, or a replayed log may explain equal rows. The input is then in doubt.
/// Not recognized: an input that shares no key with an output.
/// </remarks>
internal sealed class CompactedTables
{
    // RocksDB adds a level at this size, and ends a table only at a multiple of the other one.
    private const long SmallFamilyBytes = 256L << 20;
    private const long SmallTableBytes = 4L << 20;

    // This bounds the work for each pair of tables to milliseconds.
    private const int SampleRows = 512;

    private readonly Dictionary<TableFile, TableFile> _outputs = [];
    private readonly HashSet<TableFile> _doubtful = [];

    /// <param name="inventory">The tables of the index.</param>
    public CompactedTables(TableInventory inventory)
    {
        IEnumerable<TableFile> present = inventory.Tables.Where(table => table.Length > 0);
        foreach (IGrouping<IndexFamily?, TableFile> family in present.GroupBy(table => table.Family))
        {
            bool isSmall = family.Sum(table => table.Length) < SmallFamilyBytes;
            foreach (TableFile input in family)
            {
                TableFile? output = family
                    .Where(later => later.Number > input.Number && (later.Listed is null || input.Listed is null))
                    .OrderBy(later => later.Number)
                    .FirstOrDefault(later => later.Overlaps(input.Lower, input.Upper) && IsInput(input, later));
                if (output is { Length: < SmallTableBytes } && isSmall)
                {
                    _outputs[input] = output;
                }
                else if (output is not null)
                {
                    _doubtful.Add(input);
                }
            }
        }
    }

    /// <summary>Returns the table that replaces this one and all older rows of its keys, or null.</summary>
    public TableFile? FindOutput(TableFile table) => _outputs.GetValueOrDefault(table);

    /// <summary>Whether the table seems to be obsolete, although its rows may still be needed.</summary>
    public bool IsDoubtful(TableFile table) => _doubtful.Contains(table);

    private static bool IsInput(TableFile input, TableFile later)
    {
        bool hasSign = false;
        foreach (TableEntry entry in input.Read(later.Lower, later.Upper).Where(entry => entry.GapEnd is null).Take(SampleRows))
        {
            if (later.Read(entry.Key, KeyOrder.After(entry.Key)).ToArray() is not [{ GapEnd: null } other])
            {
                continue;
            }

            if (other.Sequence != 0 && entry.Sequence > other.Sequence)
            {
                return false;
            }

            int age = other.Sequence == 0 ? CompareAge(input.Family, entry, other) : 0;
            if (age > 0)
            {
                return false;
            }

            hasSign |= entry.Sequence == other.Sequence // (1)
                || (other.Sequence == 0 && (age < 0 || entry.Value.AsSpan().SequenceEqual(other.Value))); // (2)
        }

        return hasSign;
    }

    /// <returns>Above zero if the first row is provably newer, and below zero if it is provably older.</returns>
    private static int CompareAge(IndexFamily? family, TableEntry first, TableEntry second)
    {
        byte[] key = first.Key;
        if (family is not { } known || !RowSeal.IsIntact(known, key, first.Value) || !RowSeal.IsIntact(known, key, second.Value))
        {
            return 0;
        }

        return known switch
        {
            IndexFamily.Heads => RegisterHead.Decode(key, first.Value).Promised.CompareTo(RegisterHead.Decode(key, second.Value).Promised),
            IndexFamily.System when key.AsSpan().SequenceEqual(SystemRow.HighestKey) =>
                SystemRow.DecodeBallot(key, first.Value).CompareTo(SystemRow.DecodeBallot(key, second.Value)),
            IndexFamily.System when key.AsSpan().SequenceEqual(LogCheckpoint.Key) =>
                OrderOf(LogCheckpoint.Decode(first.Value!)).CompareTo(OrderOf(LogCheckpoint.Decode(second.Value!))),
            _ => 0,
        };

        // A closing names the file that the next opening begins.
        static (long, bool) OrderOf(LogCheckpoint checkpoint) => (checkpoint.FirstFile, checkpoint.NeedsFile);
    }
}

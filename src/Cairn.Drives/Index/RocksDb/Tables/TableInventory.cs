using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>Decides which table files make up an index, with as much of a MANIFEST as is readable.</summary>
/// <remarks>
/// Rules: (1) a listed table that is missing, or is another file under its name, is lost.
/// (2) Unlisted tables are used only if the MANIFEST has lost records: it is damaged, a listed table is missing, or an
/// unlisted one has newer rows. Even then, a table is left out if the readable records show that it is obsolete.
/// (3) A missing table is not lost if the lost records describe its compaction into later tables.
/// (4) The tables and the MANIFEST of another database are left out.
/// (5) If the log is intact since the listed checkpoint, the unlisted tables come from a crash. They are left out, unless
/// they are complete and may hold the rows of a missing table, or the new places of a missing pack's values. The log does
/// not record the moves between packs.
/// Failure: the methods throw DriveIoException if a file cannot be opened.
/// See: docs/design/index-repair.md.
/// </remarks>
/// <param name="Tables">The tables, including the lost ones.</param>
/// <param name="IsCertain">Whether an intact MANIFEST lists exactly these tables.</param>
/// <param name="HasUnlistedRows">Whether a table has rows that are newer than the MANIFEST.</param>
internal sealed record TableInventory(IReadOnlyList<TableFile> Tables, bool IsCertain, bool HasUnlistedRows)
{
    // This bounds the work for each pair of tables to milliseconds.
    private const int SampleRows = 512;

    /// <param name="folder">The folder of the index.</param>
    /// <param name="log">The files of its log, or null to ignore rule (5).</param>
    public static TableInventory Read(string folder, NumberedFiles? log = null)
    {
        bool exists = PathStatus.IsFolder(folder);
        Dictionary<long, Found> files =
            (exists ? TableFile.List(folder) : []).ToDictionary(number => number, number => Find(folder, number));
        (Manifest? manifest, bool isRolledBack) = exists ? ChooseManifest(folder, files) : default;
        HashSet<long> foreign = FindForeign(files.Values);
        if (manifest is null)
        {
            // The file of another database has probably replaced one of this database.
            List<TableFile> all =
                [.. files.Values.Where(file => file.Length > 0 && !foreign.Contains(file.Number)).Select(file => file.Open())];
            return new TableInventory(all.Count == 0 || foreign.Count > 0 ? [.. all, TableFile.CreateLost(null)] : all, false, false);
        }

        List<TableFile> tables = [];
        List<ListedTable> missing = [];
        foreach (ListedTable listed in manifest.Tables.Values)
        {
            if (!files.TryGetValue(listed.Number, out Found? file))
            {
                missing.Add(listed);
                continue;
            }

            tables.Add(file.Matches(listed) == false ? TableFile.CreateLost(listed) : file.Open(listed)); // (1)
        }

        List<TableFile> unlisted =
        [
            .. from file in files.Values
               where !isRolledBack && file.Length > 0 && !foreign.Contains(file.Number)
               where manifest.MayOmit(file.Number, file.Properties?.Family)
               select file.Open(),
        ];
        bool mayHaveWholeOutputs = !files.Values.Any(file => file.Properties is null && manifest.MayOmit(file.Number, null));
        if (log is not null && unlisted.Count > 0 && manifest.IsPrefix && CheckpointSearch.HasWholeLog(tables, log))
        {
            bool lacksPack = LacksPack(folder, tables);
            unlisted.RemoveAll(
                table => !table.IsComplete || (missing.Count == 0 && !(lacksPack && table.Family == IndexFamily.Shards))); // (5)
        }

        bool hasNewer = unlisted.Exists(
            table => table.Family is { } family && table.HasSequence(found => found > manifest.GetMaxSequence(family)));
        if (!hasNewer && !manifest.IsDamaged && missing.Count == 0)
        {
            unlisted.Clear(); // (2)
        }

        tables.AddRange(unlisted);
        List<TableFile> outputs = !mayHaveWholeOutputs ? [] : manifest.IsPrefix ? unlisted : tables;
        TableFile[] lost =
            [.. missing.Where(input => !outputs.Exists(output => Replaces(output, input, tables))).Select(TableFile.CreateLost)];
        return new TableInventory([.. tables, .. lost], !manifest.IsDamaged && unlisted.Count == 0, hasNewer);
    }

    private static bool LacksPack(string folder, List<TableFile> tables) => (
        from table in tables
        where table.Family == IndexFamily.Shards
        from entry in table.Read(PackRow.Lower, PackRow.Upper)
        where entry.GapEnd is null && PackRow.IsKey(entry.Key)
        group entry by PackRow.PackOf(entry.Key) into changes
        where changes.MaxBy(change => change.Sequence).Value is not null
        select changes.Key).Except(new NumberedFiles(folder, PackStore.Prefix).List()).Any();

    // (3) The rows of a flush are newer than those of all earlier tables. A compaction deletes its inputs only after the
    // MANIFEST has recorded it, so one whose inputs still exist explains no missing table. An output lacks the deleted keys,
    // so it need not cover its inputs.
    private static bool Replaces(TableFile output, ListedTable input, List<TableFile> tables)
    {
        if (output.Family != input.Family || output.Number <= input.Number)
        {
            return false;
        }

        List<TableFile> earlier = tables.FindAll(table => table.Family == input.Family && table.Number < output.Number);
        return (earlier.Count == 0 || output.Overlaps(input.Lower, input.Upper))
            && output.HasSequence(found => found <= input.MaxSequence)
            && !earlier.Exists(table => table.Listed is not null && SharesChange(table, output));
    }

    // A compaction into the last level resets the sequence numbers.
    private static bool SharesChange(TableFile table, TableFile output) => (
        from entry in output.Read(table.Lower, table.Upper).Where(entry => entry.GapEnd is null).Take(SampleRows)
        from other in table.Read(entry.Key, KeyOrder.After(entry.Key))
        where other.GapEnd is null && (entry.Sequence == 0 || entry.Sequence == other.Sequence)
        select entry.Value.AsSpan().SequenceEqual(other.Value)).Contains(true);

    private static Found Find(string folder, long number)
    {
        string path = Path.Combine(folder, TableFile.NameOf(number));
        long length = OsFault.Guard(() => new FileInfo(path).Length);
        return new Found(path, number, length, TableProperties.TryRead(path, length));
    }

    /// <returns>The MANIFEST, and whether it belongs to an older copy that was written over a newer one.</returns>
    private static (Manifest? Manifest, bool IsRolledBack) ChooseManifest(string folder, Dictionary<long, Found> files)
    {
        string[] names = Manifest.List(folder);
        string? current = Manifest.ReadCurrentName(folder);
        if (names.Contains(current) && current != names[^1]
            && Manifest.Read(Path.Combine(folder, current!)) is { IsDamaged: false } older
            && older.Tables.Keys.All(files.ContainsKey))
        {
            return (older, true);
        }

        if (names.Length == 0)
        {
            return default;
        }

        Manifest newest = Manifest.Read(Path.Combine(folder, names[^1]));
        bool?[] matches = [.. newest.Tables.Values.Select(listed => files.GetValueOrDefault(listed.Number)?.Matches(listed))];
        int own = matches.Count(match => match == true);
        int others = matches.Count(match => match == false);
        bool isUnrelated = own == 0 && matches.Length > 0 && files.Values.Any(file => file.Properties is not null);
        return (isUnrelated || others > own ? null : newest, false); // (4)
    }

    // (4) RocksDB chooses a new ID if its file IDENTITY is lost. The tables of the two IDs then follow one another.
    private static HashSet<long> FindForeign(IEnumerable<Found> files)
    {
        Found[][] databases =
        [
            .. from file in files
               where file.Properties is not null
               group file by file.Properties!.Database into database
               orderby database.Count() descending
               select database.ToArray(),
        ];
        return
        [
            .. from database in databases
               let isMixedIn = database != databases[0]
                   && (database.Length == 1
                       || (database[0].Number < databases[0][^1].Number && databases[0][0].Number < database[^1].Number))
               from file in database
               where isMixedIn || (file.Properties!.Number != 0 && file.Properties.Number != file.Number)
               select file.Number,
        ];
    }

    private sealed record Found(string FilePath, long Number, long Length, TableProperties? Properties)
    {
        /// <returns>Null if the file is too damaged to say.</returns>
        public bool? Matches(ListedTable listed) => Properties is null ? null : listed.Describes(Properties, Length);

        public TableFile Open(ListedTable? listed = null) => new(FilePath, Number, Length, Properties, listed);
    }
}

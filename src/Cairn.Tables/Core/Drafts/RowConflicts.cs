using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// Decides whether new files still apply to a table that others have changed since the files were planned.
/// </summary>
/// <remarks>
/// Purpose: writers conflict only if they delete the same row or add the same key. A query is needed only if both have
/// deleted from one file, or if both have added rows to a table with a primary key.
/// </remarks>
internal static class RowConflicts
{
    /// <param name="core">The committed tables.</param>
    /// <param name="planned">The committed state from which the files were computed.</param>
    /// <param name="written">The state with whose columns the files were written.</param>
    /// <param name="files">The new data files and delete files.</param>
    /// <param name="newest">The state to which they are to be added.</param>
    /// <param name="cancellationToken">Stops the check.</param>
    /// <returns>The cause of a conflict, or null if there is none.</returns>
    public static async Task<string?> FindAsync(
        TableCore core, TableState planned, TableState written, IReadOnlyList<DataFile> files, TableState newest,
        CancellationToken cancellationToken)
    {
        if (files.Count == 0 || planned.Metadata.Current?.Id == newest.Metadata.Current?.Id)
        {
            return null;
        }

        Dictionary<string, ScanFile> before = [];
        foreach (ScanFile scan in (await core.ReadFilesAsync(planned, cancellationToken)).Scans)
        {
            before[scan.File.Path] = scan;
        }

        IReadOnlyList<ScanFile> merged = (await core.ReadFilesAsync(newest, cancellationToken)).With(files).Scans;
        HashSet<string> own = [.. files.Select(file => file.Path)];
        HashSet<string> touched =
            [.. files.Select(file => file.ReferencedPath).OfType<string>().Where(before.ContainsKey)];
        ScanFile[] remaining = [.. merged.Where(scan =>
            touched.Contains(scan.File.Path) && scan.File.Identity == before[scan.File.Path].File.Identity)];
        if (remaining.Length != touched.Count)
        {
            return "the rows were compacted or removed";
        }

        ScanFile[] contested = [.. remaining.Where(scan => !PathsOf(scan.Deletes).Except(own).Order()
            .SequenceEqual(PathsOf(before[scan.File.Path].Deletes).Order()))];
        if (contested.Length > 0 && !await AreDeletesDisjointAsync(core, written, contested, before, cancellationToken))
        {
            return "the same rows were updated or deleted";
        }

        // A restore adds rows by taking their delete files away.
        ScanFile[] added = [.. merged.Where(scan =>
            !before.TryGetValue(scan.File.Path, out ScanFile? earlier) || HasLostDeletes(earlier, scan))];
        bool haveBothAdded = added.DistinctBy(scan => own.Contains(scan.File.Path)).Count() == 2;
        if (haveBothAdded && written.Settings.HasUniqueIds)
        {
            IReadOnlyList<string> key = written.Outline.PrimaryKey;
            string values = SqlText.List(KeyColumns.Of(written.Metadata.Columns).Select(SqlText.KeyValue));
            string repeated = $"(SELECT 1 FROM {SqlText.Table(written.Name)} GROUP BY {values} HAVING count(*) > 1)";
            if (await RowCount.ReadAsync(core, written, repeated, key, added, cancellationToken) > 0)
            {
                return "a row with the same key was added";
            }
        }

        return null;
    }

    private static IEnumerable<string> PathsOf(IEnumerable<DataFile> files) => files.Select(file => file.Path);

    private static bool HasLostDeletes(ScanFile earlier, ScanFile later) =>
        PathsOf(earlier.Deletes).Except(PathsOf(later.Deletes)).Any();

    /// <summary>The deletes are disjoint if each of their positions removes one more row.</summary>
    private static async Task<bool> AreDeletesDisjointAsync(
        TableCore core, TableState table, ScanFile[] contested, Dictionary<string, ScanFile> before,
        CancellationToken cancellationToken)
    {
        // Only a delete file that belongs to one data file tells how many of its rows it removes. A restore can also
        // take delete files away.
        bool isCountable = contested.All(scan =>
            scan.Deletes.All(file => file.IsPositionDeletes && file.ReferencedPath is not null)
            && !HasLostDeletes(before[scan.File.Path], scan));
        long expected = contested.Sum(scan => scan.File.Rows - scan.Deletes.Sum(file => file.Rows));
        return isCountable && expected
            == await RowCount.ReadAsync(core, table, SqlText.Table(table.Name), [], contested, cancellationToken);
    }
}

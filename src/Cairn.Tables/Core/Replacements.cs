using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Core;

/// <summary>In a table with unique IDs, deletes the stored rows that new data files replace.</summary>
/// <param name="core">Has the key index and the engine.</param>
/// <param name="log">The log objects from which the new files were written, if there are any.</param>
internal sealed class Replacements(TableCore core, IReadOnlyList<LogObject>? log = null)
{
    /// <summary>Writes the deletes for the rows that new data files replace in older ones.</summary>
    public Task<IReadOnlyList<DataFile>> DeleteAsync(
        TableState state, IEnumerable<DataFile> written, IReadOnlyList<ScanFile> older, CancellationToken cancellationToken)
    {
        TableScan stored = new(state.Id, state.Metadata.Columns, older, [], HasUniqueIds: false);

        // The files lack the keys of deletions.
        TableScan keys = log?.Any(item => item.Header.Deletions > 0) == true
            ? stored with { Files = [], Log = [.. log.Select(item => item.NamedAsIn(state.Metadata))] }
            : stored with { Files = [.. written.Select(file => new ScanFile(file, []))] };
        return core.Keys.DeleteReplacedAsync(new DeleteJob(stored, state.Target, keys), cancellationToken);
    }

    /// <summary>Adapts a change to the commits since it was planned. It keeps the data files, and redoes some deletes.</summary>
    /// <remarks>It searches the files that are new, that have regained rows, or in which another commit has deleted rows too.</remarks>
    public async Task<FileChange?> RebaseAsync(
        FileChange change, SnapshotFiles planned, SnapshotFiles now, TableState newest, CancellationToken cancellationToken)
    {
        Dictionary<string, ScanFile> before = planned.Scans.DistinctBy(scan => scan.File.Identity).ToDictionary(scan => scan.File.Identity);
        HashSet<string?> targets = [.. change.Added.Select(file => file.ReferencedPath)];
        ILookup<bool, ScanFile> isChanged = now.Scans.ToLookup(scan => !before.TryGetValue(scan.File.Identity, out ScanFile? earlier)
            || earlier.HasDeletesBeyond(scan) || (targets.Contains(scan.File.Path) && scan.HasDeletesBeyond(earlier)));
        DataFile[] data = [.. change.Added.Where(file => !file.IsDeletes)];
        HashSet<string> settled = [.. isChanged[false].Select(scan => scan.File.Path), .. data.Select(file => file.Path)];
        return FileChange.Of(
        [
            .. change.Added.Where(file => !file.IsDeletes || settled.Contains(file.ReferencedPath!)),
            .. await DeleteAsync(newest, data, [.. isChanged[true]], cancellationToken),
        ]) with
        {
            IsFlush = change.IsFlush,
        };
    }
}

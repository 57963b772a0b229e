using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <summary>The local files of one statement.</summary>
internal sealed class FileLease(FileCache cache, IReadOnlyList<string>? names) : IDisposable
{
    private readonly Dictionary<(string Path, long SnapshotId), CachedFile> _files = [];
    private readonly Dictionary<string, CachedFile> _objects = [];

    public CachedFile Take(DataFile file) =>
        _files.GetValueOrDefault((file.Path, file.SnapshotId)) ?? (_files[(file.Path, file.SnapshotId)] = cache.Use(file));

    public CachedFile Take(SourceObject source) =>
        _objects.GetValueOrDefault(source.Identity) ?? (_objects[source.Identity] = cache.Use(source));

    /// <summary>The columns that a view may name. If all files are small it has all, so that a message can suggest the right one.</summary>
    public IReadOnlyList<Column> ColumnsOf(TableScan scan)
    {
        if (scan.ReadsOnlyIds)
        {
            return [.. scan.Columns.Where(KeyColumns.Includes)];
        }

        if (names is null || scan.Files.All(rows => rows.File.SizeBytes <= CachedFile.WholeBytes))
        {
            return scan.Columns;
        }

        Column[] named = [.. scan.Columns.Where(column =>
            names.Contains(column.Name.ToLowerInvariant()) || (scan.HasUniqueIds && KeyColumns.Includes(column)))];
        // A view needs a column, and timestamps take little room.
        return named.Length > 0 ? named : [scan.Columns.FirstOrDefault(column => column == FixedColumns.Timestamp) ?? scan.Columns[0]];
    }

    /// <summary>Fetches what the views of these scans read: their data files and delete files.</summary>
    public Task FetchAsync(IReadOnlyList<TableScan> scans, CancellationToken cancellationToken)
    {
        List<FileNeed> needs = [];
        foreach (TableScan scan in scans)
        {
            IReadOnlyList<Column>? columns = names is null && !scan.ReadsOnlyIds ? null : ColumnsOf(scan);
            needs.AddRange(scan.Files.Select(rows =>
            {
                IReadOnlyList<Column>? read = rows.OnlyColumns is null ? columns : rows.Restrict(scan.Columns);
                return new FileNeed(Take(rows.File), read is null ? null : rows.WithKeyColumns(read), rows.Span);
            }));
            needs.AddRange(scan.Files.SelectMany(rows => rows.Deletes).DistinctBy(file => file.Path)
                .Select(file => new FileNeed(Take(file), null, null)));
        }

        return cache.FetchAsync(needs, cancellationToken);
    }

    public void Dispose()
    {
        cache.Release(_files.Values.Concat(_objects.Values));
        _files.Clear();
        _objects.Clear();
    }
}

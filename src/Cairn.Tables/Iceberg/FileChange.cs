namespace Cairn.Tables.Iceberg;

/// <summary>What one snapshot adds and removes.</summary>
/// <param name="Operation">Iceberg's word: append, overwrite, delete or replace.</param>
/// <param name="Added">Data files and delete files.</param>
/// <param name="Removed">Data files. Their delete files go with them.</param>
internal sealed record FileChange(string Operation, IReadOnlyList<DataFile> Added, IReadOnlyList<ScanFile> Removed)
{
    /// <summary>The added rows come from the log.</summary>
    public bool IsFlush { get; init; }

    /// <summary>Is asked before each attempt to commit, after the root was read. If it returns false, the change is void.</summary>
    public Func<CancellationToken, Task<bool>> IsValidAsync { get; init; } = static _ => Task.FromResult(true);

    /// <summary>Delete files that an added one replaces.</summary>
    public IReadOnlyList<DataFile> RemovedDeletes { get; init; } = [];

    /// <summary>The snapshot keeps no entry of a removed file and no unused delete file, because both hold values.</summary>
    public bool DropsRemnants { get; init; }

    /// <summary>Adds rows, deletes rows, or both, as the files say.</summary>
    public static FileChange Of(IReadOnlyList<DataFile> added) => new(
        !added.Any(file => file.IsDeletes) ? "append" : added.All(file => file.IsDeletes) ? "delete" : "overwrite", added, []);

    /// <summary>
    /// Whether every file that this change removes or deletes from is still as it was planned. Otherwise a row that was deleted in
    /// the meantime would come back, or one that was moved would escape its delete.
    /// </summary>
    public bool CanApply(SnapshotFiles planned, SnapshotFiles now)
    {
        HashSet<string?> touched = [.. Removed.Select(scan => scan.File.Path), .. Added.Select(file => file.ReferencedPath)];
        IEnumerable<(string, string)> Pairs(SnapshotFiles files) => files.Scans.Where(scan => touched.Contains(scan.File.Path))
            .SelectMany(scan => scan.Deletes.Append(scan.File).Select(file => (scan.File.Path, file.Identity)));
        return Pairs(planned).ToHashSet().SetEquals(Pairs(now));
    }
}

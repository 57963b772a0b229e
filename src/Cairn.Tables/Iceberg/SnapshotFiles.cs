namespace Cairn.Tables.Iceberg;

/// <summary>The files of one snapshot.</summary>
internal sealed class SnapshotFiles
{
    public SnapshotFiles(
        IReadOnlyList<(Manifest Manifest, IReadOnlyList<ManifestEntry> Entries)> manifests, Func<int, SchemaField?> findField)
    {
        Manifests = manifests;
        Live = [.. manifests.SelectMany(manifest => manifest.Entries).Where(entry => entry.Status != EntryStatus.Deleted)];
        DataFile[] files = [.. Live.Select(entry => entry.File)];
        DeleteIndex deletes = new(files, findField);
        Scans = [.. files.Where(file => !file.IsDeletes).OrderBy(file => file.SequenceNumber).Select(deletes.Attach)];
    }

    private SnapshotFiles(SnapshotFiles committed, IReadOnlyList<DataFile> added)
    {
        ILookup<string?, DataFile> deletes = added.ToLookup(file => file.ReferencedPath);
        Manifests = committed.Manifests;
        Live = [.. committed.Live, .. added.Select(file => new ManifestEntry(EntryStatus.Added, 0, 0, 0, file))];
        Scans =
        [
            .. committed.Scans
                .Concat(deletes[null].Select(file => new ScanFile(file, [])))
                .Select(scan => scan with { Deletes = [.. scan.Deletes, .. deletes[scan.File.Path]] }),
        ];
    }

    public static SnapshotFiles None { get; } = new([], static _ => null);

    public IReadOnlyList<(Manifest Manifest, IReadOnlyList<ManifestEntry> Entries)> Manifests { get; }

    /// <summary>Data files and delete files.</summary>
    public IReadOnlyList<ManifestEntry> Live { get; }

    /// <summary>Data files, the oldest first, each with the delete files that apply to it.</summary>
    public IReadOnlyList<ScanFile> Scans { get; }

    /// <summary>
    /// Returns the files that a reader would see after a commit of these files, which Cairn has written.
    /// </summary>
    public SnapshotFiles With(IReadOnlyList<DataFile> added) => added.Count == 0 ? this : new(this, added);
}

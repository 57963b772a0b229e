namespace Cairn.Tables.Iceberg;

/// <summary>The files of one snapshot.</summary>
internal sealed class SnapshotFiles
{
    public SnapshotFiles(IReadOnlyList<(Manifest Manifest, IReadOnlyList<ManifestEntry> Entries)> manifests)
    {
        Manifests = manifests;
        Live = [.. manifests.SelectMany(manifest => manifest.Entries).Where(entry => entry.Status != EntryStatus.Deleted)];
        ILookup<string?, ManifestEntry> deletes = Live.Where(entry => entry.File.IsDeletes).ToLookup(entry => entry.File.ReferencedPath);
        Scans = [.. Live.Where(entry => !entry.File.IsDeletes).OrderBy(entry => entry.SequenceNumber).Select(rows => new ScanFile(
            rows.File,
            [.. deletes[rows.File.Path].Concat(deletes[null].Where(delete => delete.File.Day == rows.File.Day))
                .Where(delete => delete.SequenceNumber >= rows.SequenceNumber)
                .Select(delete => delete.File)]))];
    }

    public static SnapshotFiles None { get; } = new([]);

    public IReadOnlyList<(Manifest Manifest, IReadOnlyList<ManifestEntry> Entries)> Manifests { get; }

    /// <summary>Data files and delete files.</summary>
    public IReadOnlyList<ManifestEntry> Live { get; }

    /// <summary>Data files, the oldest first, each with the delete files that apply to it.</summary>
    public IReadOnlyList<ScanFile> Scans { get; }
}

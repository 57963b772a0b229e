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

    public static SnapshotFiles None { get; } = new([], static _ => null);

    public IReadOnlyList<(Manifest Manifest, IReadOnlyList<ManifestEntry> Entries)> Manifests { get; }

    /// <summary>Data files and delete files.</summary>
    public IReadOnlyList<ManifestEntry> Live { get; }

    /// <summary>Data files, the oldest first, each with the delete files that apply to it.</summary>
    public IReadOnlyList<ScanFile> Scans { get; }
}

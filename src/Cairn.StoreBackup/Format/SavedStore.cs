using System.Text.Json;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Objects.Backups;

namespace Cairn.StoreBackup.Format;

/// <summary>Reads the state of a whole store at one restore point.</summary>
public sealed class SavedStore(BucketArchive archive, BackupRun run, RestorePoint point)
{
    public BackupRun Run => run;

    public RestorePoint Point => point;

    /// <summary>Opens the latest restore point whose run had ended at a time. Without a time, opens the latest of all.</summary>
    public static async Task<SavedStore> OpenAsync(BucketArchive archive, DateTimeOffset? time, CancellationToken cancellationToken)
    {
        BackupRun run = await archive.FindNewestRunAsync(cancellationToken) ?? BackupRun.None;
        RestorePoint[] points = await RestorePoint.ListAsync(archive, run, cancellationToken).ToArrayAsync(cancellationToken);
        if (points.Length == 0)
        {
            throw new BackupException("This location does not exist, or has no finished backup of a whole store. Check its spelling, "
                + "and list it with 'cairn backup list'. To restore a backup of single buckets, use 'cairn backup restore'.");
        }

        RestorePoint point = (time is { } wanted ? RestorePoint.FindAt(points, wanted) : points[^1])
            ?? throw new BackupException(
                $"The earliest restore point is {points.MinBy(one => one.Ended)!.Name}. Choose that time or a later one.");
        return new SavedStore(archive, run, point);
    }

    public async Task<StoreManifest> ReadManifestAsync(CancellationToken cancellationToken)
    {
        (_, SavedVersion entry) = await ListAsync(CatalogKeys.Manifest, cancellationToken).SingleAsync(cancellationToken);
        byte[] json;
        try
        {
            json = await ReadBlockAsync(entry, 0, cancellationToken);
        }
        catch (BackupException lost) when (lost.IsContentLost)
        {
            throw new BackupException($"{lost.Message} It holds the store's keys and has no intact copy, so the restore point "
                + $"{point.Name} cannot be restored. Replace the file with an intact one.");
        }

        StoreManifest manifest = JsonSerializer.Deserialize(json, RecoveryJson.Default.StoreManifest)!;
        return manifest.Format <= StoreManifest.CurrentFormat && manifest.LeastVersion <= ExactCopies.NewestVersion
            ? manifest
            : throw new BackupException("A newer release of Cairn wrote this backup. Restore it with that release or a later one.");
    }

    /// <summary>Lists the entries whose keys have a prefix. An entry's name is the rest of its key.</summary>
    internal IAsyncEnumerable<(string Name, SavedVersion Entry)> ListAsync(string prefix, CancellationToken cancellationToken) =>
        new Catalogue(archive, run.Layers).ReadAsync(prefix, cancellationToken).SelectMany(history =>
            history.Versions.Where(entry => entry.IsThereAt(point.Time)).Select(entry => (history.Key[prefix.Length..], entry)));

    internal Task<byte[]> ReadBlockAsync(SavedVersion entry, int index, CancellationToken cancellationToken) =>
        archive.ReadBlockAsync(entry.Blocks[index], cancellationToken);
}

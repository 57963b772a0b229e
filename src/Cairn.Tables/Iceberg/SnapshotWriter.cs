using System.Text.Json.Nodes;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Iceberg;

/// <summary>Writes the manifests and the manifest list of a new snapshot, all under new names.</summary>
internal sealed class SnapshotWriter(TableEnvironment parts)
{
    // A reader opens every manifest, and a commit should rewrite little: small manifests are merged once there are this many.
    private const int SmallManifestsKept = 16;
    private const int SmallManifestFiles = 1_000;

    // JSON readers in JavaScript and elsewhere hold whole numbers only up to 2^53.
    private const ulong SnapshotIds = (1UL << 53) - 1;

    /// <summary>Adds a snapshot to the edit, and makes it the current one.</summary>
    public async Task AddAsync(
        MetadataEdit edit, TableMetadata table, SnapshotFiles before, FileChange change, CancellationToken cancellationToken)
    {
        await StoreCalls.MapAsync(change.Added, file => DemandStoredAsync(file, cancellationToken));
        long id = (long)(parts.Entropy.NextUInt64() % SnapshotIds) + 1, number = table.LastSequenceNumber + 1;
        HashSet<string> removed = FindRemoved(before, change);
        bool merges = before.Manifests.Count(old => old.Entries.Count < SmallManifestFiles) >= SmallManifestsKept;
        List<ManifestEntry> entries = [.. change.Added.Select(file => new ManifestEntry(EntryStatus.Added, id, number, number, file))];
        List<Manifest> kept = [];
        foreach ((Manifest manifest, IReadOnlyList<ManifestEntry> all) in before.Manifests)
        {
            ManifestEntry[] live = [.. all.Where(entry => entry.Status != EntryStatus.Deleted)];
            if ((merges && all.Count < SmallManifestFiles) || live.Any(entry => removed.Contains(entry.File.Path))
                || (change.DropsRemnants && live.Length < all.Count))
            {
                entries.AddRange(live.Where(entry => !change.DropsRemnants || !removed.Contains(entry.File.Path))
                    .Select(entry => removed.Contains(entry.File.Path)
                        ? entry with { Status = EntryStatus.Deleted, SnapshotId = id }
                        : entry with { Status = EntryStatus.Existing }));
            }
            else if (live.Length > 0)
            {
                kept.Add(manifest.SequenceNumber == 0 ? manifest.WithCounts(all) : manifest);
            }
        }

        List<Manifest> written = await StoreCalls.MapAsync(
            entries.GroupBy(entry => (entry.File.IsDeletes, entry.SpecId)),
            kind => WriteManifestAsync(table, [.. kind], id, cancellationToken));
        string list = $"{table.Location}/metadata/snap-{id}-{parts.NewId()}.avro";
        byte[] content = ManifestListCodec.Encode([.. written, .. kept], id, number);
        await parts.PutPatientlyAsync(StoreKeys.KeyOf(list), content, PutCondition.None, cancellationToken);
        JsonObject snapshot = new()
        {
            ["snapshot-id"] = id,
            ["sequence-number"] = number,
            ["timestamp-ms"] = edit.NowMs,
            ["schema-id"] = table.SchemaId,
            ["manifest-list"] = list,
            ["summary"] = Summarize(change, before.Live.Select(entry => entry.File).ToLookup(file => removed.Contains(file.Path))),
        };
        if (table.Current is { } parent)
        {
            snapshot["parent-snapshot-id"] = parent.Id;
        }

        edit.AdvanceSerials(change.Added);
        edit.AddSnapshot(snapshot);
        edit.SetRef(TableMetadata.MainBranch, id);
    }

    /// <summary>A restore of the bucket by an older release removes the files that a writer has not committed yet.</summary>
    private async Task<DataFile> DemandStoredAsync(DataFile file, CancellationToken cancellationToken)
    {
        if ((await parts.Store.ListAsync(file.Key, "", cancellationToken)).Objects.Count == 0)
        {
            throw new TableException(
                TableError.Conflict,
                $"The new file {file.Key} was removed before its commit, for example by a restore of the bucket. "
                + "No rows were changed; try again.")
            {
                Condition = SqlCondition.SerializationFailure,
            };
        }

        return file;
    }

    /// <summary>The data files that go, and the delete files that apply to no other.</summary>
    private static HashSet<string> FindRemoved(SnapshotFiles before, FileChange change)
    {
        HashSet<string> rows = [.. change.Removed.Select(scan => scan.File.Path)];
        IEnumerable<DataFile> needed = before.Scans.Where(scan => !rows.Contains(scan.File.Path)).SelectMany(scan => scan.Deletes);
        IEnumerable<DataFile> doubtful = change.DropsRemnants
            ? before.Live.Select(entry => entry.File).Where(file => file.IsDeletes)
            : change.Removed.SelectMany(scan => scan.Deletes);
        return [.. rows, .. doubtful.Select(PathOf).Except(needed.Select(PathOf)), .. change.RemovedDeletes.Select(PathOf)];

        static string PathOf(DataFile file) => file.Path;
    }

    /// <summary>Some engines refuse to append to a snapshot without the totals.</summary>
    private static JsonObject Summarize(FileChange change, ILookup<bool, DataFile> byRemoval)
    {
        DataFile[] all = [.. byRemoval[false], .. change.Added];
        JsonObject summary = new() { ["operation"] = change.Operation };
        void Count(string prefix, string otherPrefix, IEnumerable<DataFile> files)
        {
            summary[$"{prefix}-data-files"] = $"{files.Count(file => !file.IsDeletes)}";
            summary[$"{prefix}-records"] = $"{files.Where(file => !file.IsDeletes).Sum(file => file.Rows)}";
            summary[$"{otherPrefix}-delete-files"] = $"{files.Count(file => file.IsDeletes)}";
            summary[$"{otherPrefix}-position-deletes"] = $"{files.Where(file => file.IsPositionDeletes).Sum(file => file.Rows)}";
            summary[$"{otherPrefix}-equality-deletes"] = $"{files.Where(file => file.IsEqualityDeletes).Sum(file => file.Rows)}";
            summary[$"{otherPrefix}-files-size"] = $"{files.Sum(file => file.SizeBytes)}";
        }

        Count("total", "total", all);
        Count("added", "added", change.Added);
        Count("deleted", "removed", byRemoval[true]);
        if (change.IsFlush)
        {
            summary[Snapshot.FlushField] = "true";
        }

        return summary;
    }

    private async Task<Manifest> WriteManifestAsync(
        TableMetadata table, ManifestEntry[] entries, long snapshotId, CancellationToken cancellationToken)
    {
        string path = $"{table.Location}/metadata/{parts.NewId()}-m.avro";
        byte[] content = ManifestCodec.Encode(table, entries);
        await parts.PutPatientlyAsync(StoreKeys.KeyOf(path), content, PutCondition.None, cancellationToken);
        long number = table.LastSequenceNumber + 1;
        int[] days = [.. entries.Select(entry => entry.File.Day).OfType<int>()];
        return new Manifest(path, content.Length, entries[0].SpecId, entries[0].File.IsDeletes, number, snapshotId)
        {
            LeastSequenceNumber = entries.Min(entry => entry.Status == EntryStatus.Deleted ? number : entry.SequenceNumber),
            Summaries = days.Length == entries.Length
                ? [new PartitionSummary(false, false, BitConverter.GetBytes(days.Min()), BitConverter.GetBytes(days.Max()))]
                : [],
        }.WithCounts(entries);
    }
}

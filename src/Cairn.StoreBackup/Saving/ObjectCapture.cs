using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Objects.Backups;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Data;
using Cairn.StoreBackup.Format;

namespace Cairn.StoreBackup.Saving;

/// <summary>Saves the objects of one bucket.</summary>
/// <remarks>Failure: an unreadable version is recorded with its problem, so that a restore cannot silently omit it.</remarks>
internal sealed class ObjectCapture(ExactCopies store, BucketDescription bucket, CatalogUpdate update, BackupProgress progress)
{
    /// <summary>A key is listed again if one of its versions disappears, because a newer version may have taken its place.</summary>
    private const int MaxListings = 4;

    private readonly string _prefix = CatalogKeys.ObjectsOf(bucket.Name);

    /// <summary>Saves the keys from a first one (inclusive) to an end (exclusive), or to the end of the bucket.</summary>
    public Task SaveRangeAsync(string first, string? end, CancellationToken cancellationToken) => update.SyncAsync(
        _prefix + first,
        end is null ? CatalogKeys.EndOf(_prefix) : _prefix + end,
        store.ListAsync(bucket.Id, first, cancellationToken)
            .Select(listed => new LiveKey(_prefix + listed.Key, (saved, token) => SaveKeyAsync(listed.Key, listed.Versions, saved, token))),
        cancellationToken);

    private async Task<SavedVersion[]> SaveKeyAsync(string key, ExactVersion[] listed, SavedVersion[] saved, CancellationToken token)
    {
        if (await store.IsDamagedAsync(bucket.Id, key))
        {
            progress.Fail($"{bucket.Name}/{key}", "Its record is damaged. The backup has only what earlier runs saved.");
            return saved;
        }

        for (int listing = 1; ; listing++)
        {
            Dictionary<string, SavedVersion> known = saved.Where(entry => entry.Problem is null).ToDictionary(entry => entry.Id);
            List<SavedVersion?> entries = [];
            foreach (ExactVersion version in listed.DistinctBy(version => version.Id))
            {
                entries.Add(known.GetValueOrDefault($"{version.Id}") is { } old && old.ETag == version.ContentId
                    ? Amend(old, version)
                    : await SaveVersionAsync(key, version, token));
            }

            saved = [.. entries.OfType<SavedVersion>()];
            if (saved.Length == entries.Count || listing == MaxListings)
            {
                if (saved.Length == 0 && entries.Count > 0)
                {
                    progress.Fail($"{bucket.Name}/{key}", "The object changed too quickly to be saved. The next run tries again.");
                }

                return saved;
            }

            (string Key, ExactVersion[] Versions) next = await store.ListAsync(bucket.Id, key, token).FirstOrDefaultAsync(token);
            listed = next.Key == key ? next.Versions : [];
        }
    }

    private SavedVersion Amend(SavedVersion old, ExactVersion version)
    {
        SavedVersion amended = VersionEntryCodec.Encode(version, update.Time, old.Blocks);
        return old.HasHeaders(amended.Headers) || VersionEntryCodec.Decode(old).HasSameRecord(version) ? old : amended;
    }

    /// <summary>Returns null if the version has been removed since it was listed.</summary>
    private async Task<SavedVersion?> SaveVersionAsync(string key, ExactVersion listed, CancellationToken token)
    {
        List<BlockAddress> blocks = [];
        try
        {
            ExactVersion? read = await store.ReadAsync(
                bucket.Id, key, listed.Id, async block => blocks.Add(await update.AddBlockAsync(_prefix + key, block, token)), token);
            if (read is null)
            {
                return null;
            }

            progress.AddVersion();
            return VersionEntryCodec.Encode(read, update.Time, [.. blocks]);
        }
        catch (DataUnavailableException unreadable)
        {
            progress.Fail($"{bucket.Name}/{key} (version {listed.Id})", unreadable.Message);
            return VersionEntryCodec.Encode(listed, update.Time, []) with { Problem = unreadable.Message };
        }
    }
}

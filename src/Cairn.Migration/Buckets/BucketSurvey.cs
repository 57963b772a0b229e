using Cairn.Client.Admin;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration.Buckets;

/// <summary>
/// Finds out during planning whether a migration filled the target's bucket, and whether clients have used it.
/// </summary>
/// <remarks>
/// The digest of the last run's listing reveals every write and deletion since then. The dates cover what it cannot: a
/// write during that run, a run that was interrupted, and a bucket whose lifecycle rules delete versions too.
/// </remarks>
internal sealed class BucketSurvey(TargetBucket target, MigrationRecord record)
{
    /// <summary>Bounds the requests that search for a copy among the objects of an unrelated bucket.</summary>
    private const int MaxProbes = 1_000;

    private readonly ListingDigest _listing = new();
    private int _probes;
    private bool _hasVersions;
    private bool _hasCopies;
    private string? _writtenKey;
    private string? _markedKey;
    private string? _erasedKey;
    private string? _undeletedKey;

    /// <summary>Whether the bucket has versions, although no migration or import has ever worked on it.</summary>
    public bool IsNamesake => record.Created is null && _hasVersions && !_hasCopies;

    /// <summary>The date of the source's newest version.</summary>
    public DateTimeOffset? Newest { get; private set; }

    public async Task ObserveAsync(KeyPair pair, KeyPlan plan, CancellationToken cancellationToken)
    {
        string key = pair.Source.Key;
        _listing.Add(pair.Target);
        _hasVersions |= pair.Target.Versions.Count > 0;
        _hasCopies |= plan.Missing.Count < plan.Versions.Count;
        foreach (SourceVersion version in pair.Source.Versions)
        {
            Newest = Newest > version.Modified ? Newest : version.Modified;
        }

        foreach (VersionPlan version in plan.Missing.Where(version => version.Source.Modified <= record.CopiedUntil))
        {
            if (plan.FindListed(version) is null)
            {
                _erasedKey ??= key;
                _undeletedKey ??= ListingDigest.IsNullMarker(version.Source) ? key : null;
            }
        }

        IEnumerable<SourceVersion> different = plan.Missing.Select(plan.FindListed).OfType<SourceVersion>();
        foreach (SourceVersion version in plan.Extra.Concat(different))
        {
            await ClassifyAsync(key, version, cancellationToken);
        }
    }

    /// <summary>
    /// Returns a clause that says how the versions were changed in Cairn, or null if nothing shows a change.
    /// </summary>
    public string? FindChange(bool hasLifecycle)
    {
        if ((_writtenKey ?? (hasLifecycle ? null : _markedKey)) is { } written)
        {
            return $"a client has changed {target.Name}/{written}";
        }

        bool isSame = record.Listing == _listing.ToString();
        if ((isSame ? _undeletedKey : _erasedKey) is { } erased)
        {
            return $"a version of {target.Name}/{erased} was deleted";
        }

        return isSame || hasLifecycle || record.Listing is null
            ? null
            : $"objects in the bucket {target.Name} were written or deleted";
    }

    private async Task ClassifyAsync(string key, SourceVersion version, CancellationToken cancellationToken)
    {
        if (VersionPlan.IsUuid(version.Id))
        {
            _hasCopies = true;
            return;
        }

        // What the bucket held before the first run says nothing about the switch.
        if (ListingDigest.IsNullMarker(version) || version.Modified < record.Created)
        {
            return;
        }

        if (version.IsDeleteMarker)
        {
            _markedKey ??= key;
        }
        else if (version.Id != SourceVersion.NullId)
        {
            _writtenKey ??= key;
        }
        else if (_writtenKey is null || (IsNamesake && ++_probes <= MaxProbes))
        {
            TargetVersion? found = await target.FindAsync(key, version.Id, cancellationToken);
            _hasCopies |= found?.Mark is not null;
            _writtenKey ??= found is { Mark: null } ? key : null;
        }
    }
}

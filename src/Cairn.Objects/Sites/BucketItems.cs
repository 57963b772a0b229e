using System.Text.Json;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;

namespace Cairn.Objects.Sites;

/// <summary>The buckets of a site as items: that a bucket exists, and below that name each of its settings.</summary>
/// <remarks>
/// Purpose: each setting travels alone, so a policy that is set at one site and tags that are set at another both count.
/// Invariants: the name has the owner, so the settings of one account's bucket never reach another account's. Versioning and object
/// lock are never taken away, and a bucket that holds something is never deleted: such changes are refused.
/// </remarks>
internal sealed class BucketItems(
    StoreEngine engine,
    SiteRecords records,
    BucketCatalog catalog,
    BucketSettingsCatalog settings,
    BucketWrites buckets,
    BucketRemoval removal) : ISharedItems
{
    private const string Versioning = "versioning";
    private const string ObjectLock = "lock";
    private const string Tags = "tags";
    private const string Setting = "setting-";

    /// <summary>Rules name the targets of one site, and would send everything several times. The last is a local date.</summary>
    private static readonly string[] LocalSettings = ["notification", "replication", BucketSettingsCatalog.LifecycleSince];

    private HashSet<string> _unparsable = [];

    public string Prefix => ReplicaCatalog.BucketItemPrefix;

    public IItemFields? FindFields(string name) =>
        name.EndsWith($"/{Setting}policy", StringComparison.Ordinal) ? PolicyFields.Instance : null;

    public bool IsUnknown(string name) =>
        _unparsable.Count > 0 && _unparsable.Contains(name[Prefix.Length..].Split('@')[0]);

    public async ValueTask<IReadOnlyDictionary<string, SharedItem>> ReadAsync(CancellationToken cancellationToken)
    {
        SiteIdentity site = await records.DemandAsync(cancellationToken);
        List<(BucketDescription Bucket, BucketSettings Settings)> read = [];
        foreach (BucketDescription bucket in (await catalog.ListAllAsync(cancellationToken)).Demand())
        {
            read.Add((bucket, (await settings.ReadAsync(bucket, cancellationToken)).Demand()));
        }

        // Asked afterwards: a bucket that is ending loses its settings first, which must not pass for a change of them.
        IReadOnlyList<BucketEntry> later = await new BucketWalk(engine).TryListAsync(cancellationToken)
            ?? throw new IOException("Cannot list the buckets: too few drives are responding.");

        // Other sites hear that such a bucket is gone. If its deletion was broken off, it would be listed here until the next start.
        foreach (BucketEntry ending in later.Where(entry => entry.Record?.State == BucketState.Ending))
        {
            await removal.SettleAsync(ending.Name, cancellationToken);
        }

        _unparsable =
        [
            .. read.Where(one => one.Bucket.IsUnparsable).Select(one => one.Bucket.Name),
            .. later.Where(entry => entry.Record is null).Select(entry => entry.Name),
        ];
        var living = later.Where(entry => !_unparsable.Contains(entry.Name)).Select(entry => entry.Demand())
            .Where(record => record.State != BucketState.Ending).ToLookup(record => record.Id);
        Dictionary<string, SharedItem> items = new(StringComparer.Ordinal);
        foreach ((BucketDescription bucket, BucketSettings texts) in read.Where(one => living.Contains(one.Bucket.Id)))
        {
            IEnumerable<(string Part, string? Content)> parts = ((string[])[Versioning, ObjectLock, Tags])
                .Select(part => ("/" + part, ContentOf(bucket, part)))
                .Concat(texts.Texts.Where(text => !LocalSettings.Contains(text.Key))
                    .Select(text => ($"/{Setting}{text.Key}", (string?)text.Value)))
                .Append(("", ""));
            foreach ((string part, string? content) in parts.Where(part => part.Content is not null && site.Shares(bucket.Name)))
            {
                items[$"{Prefix}{bucket.Name}@{bucket.Owner}{part}"] = SharedItem.Of(content!) with
                {
                    Instance = part.Length == 0 ? bucket.Id.Value : null,
                };
            }
        }

        return items;
    }

    public async ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
        string name, string? content, string? seen, CancellationToken cancellationToken)
    {
        string[] parts = name[Prefix.Length..].Split('/', 2);
        if (parts[0].Split('@') is not [string bucket, string owner] || string.CompareOrdinal(bucket, BucketCatalog.SitesBucket) <= 0)
        {
            throw new InvalidDataException($"Another site sent an item with an invalid bucket name: {name}.");
        }

        ObjectResult<BucketDescription> found = await catalog.FindAsync(bucket, cancellationToken);
        bool isThere = found.Error != ObjectError.NoSuchBucket && found.Demand().Owner == owner;
        ObjectError error = (isThere, parts.Length, content) switch
        {
            (false, _, null) or (true, 1, not null) => ObjectError.None,
            (false, 1, _) => (await buckets.CreateAsync(new NewBucket(bucket) { Owner = owner }, cancellationToken)).Error,
            (false, _, _) => ObjectError.NoSuchBucket,
            (true, 1, _) => await removal.DeleteAsync(bucket, cancellationToken),
            _ when parts[1].StartsWith(Setting, StringComparison.Ordinal) =>
                await PutSettingAsync(bucket, parts[1][Setting.Length..], content, seen, cancellationToken),
            _ => await PutPartAsync(bucket, parts[1], content, seen, cancellationToken),
        };
        return error switch
        {
            ObjectError.None => (ItemOutcome.Done, SharedItem.Of(content)?.Fingerprint),
            ObjectError.BucketNotEmpty or ObjectError.VersioningRequired => (ItemOutcome.Refused, null),
            ObjectError.NoSuchBucket or ObjectError.BucketAlreadyExists or ObjectError.Conflict => (ItemOutcome.Postponed, null),
            _ => throw new IOException($"The store returned {error}."),
        };
    }

    private static string? ContentOf(BucketDescription bucket, string part) => part switch
    {
        Versioning when bucket.Versioning != BucketVersioning.Off => bucket.Versioning.ToString(),
        ObjectLock when bucket.Lock is { } locked => JsonSerializer.Serialize(locked, ReplicaJson.Default.BucketLock),
        Tags when bucket.Tags.Count > 0 => JsonSerializer.Serialize(bucket.Tags, ReplicaJson.Default.Pairs),
        _ => null,
    };

    private static bool IsAsSeen(string? present, string? content, string? seen) =>
        present == content || SharedItem.Of(present)?.Fingerprint == seen;

    private async ValueTask<ObjectError> PutSettingAsync(
        string bucket, string name, string? content, string? seen, CancellationToken cancellationToken)
    {
        bool isAsSeen = true;
        DocumentResult changed = await settings.UpdateAsync(
            bucket,
            present => (isAsSeen = IsAsSeen(present.Find(name), content, seen)) ? present.With(name, content) : present,
            cancellationToken);
        return changed.IsOk && !isAsSeen ? ObjectError.Conflict : changed.Error;
    }

    private async ValueTask<ObjectError> PutPartAsync(
        string bucket, string part, string? content, string? seen, CancellationToken cancellationToken)
    {
        bool isAsSeen = true;
        ObjectResult<BucketDescription> changed = await buckets.UpdateAsync(
            bucket,
            present => (isAsSeen = IsAsSeen(ContentOf(present, part), content, seen)) ? With(present, part, content) : present,
            cancellationToken);
        return !changed.IsOk ? changed.Error
            : !isAsSeen ? ObjectError.Conflict
            : ContentOf(changed.Value, part) == content ? ObjectError.None
            : ObjectError.VersioningRequired;
    }

    private static BucketDescription With(BucketDescription bucket, string part, string? content) => (part, content) switch
    {
        (Tags, _) => bucket with { Tags = JsonSerializer.Deserialize(content ?? "[]", ReplicaJson.Default.Pairs)! },
        (Versioning, not null) => bucket with { Versioning = Enum.Parse<BucketVersioning>(content) },
        (ObjectLock, not null) => bucket with
        {
            Lock = JsonSerializer.Deserialize(content, ReplicaJson.Default.BucketLock), Versioning = BucketVersioning.Enabled,
        },
        _ => bucket,
    };
}

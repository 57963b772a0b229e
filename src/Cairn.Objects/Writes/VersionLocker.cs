using Cairn.Objects.Buckets;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>Changes how the versions of a bucket with object lock are protected.</summary>
/// <remarks>
/// Invariants: whether a change is allowed is decided together with it, on the lock that it replaces. The null version is never
/// locked: a write that began before the bucket had versioning would replace it without a look at its record.
/// </remarks>
internal sealed class VersionLocker(BucketWrites buckets, VersionChanger changer, TimeProvider time)
{
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The object.</param>
    /// <param name="version">Null: the current version.</param>
    /// <param name="retention">Null: none.</param>
    /// <param name="bypassesGovernance">As for Retention.AllowsChange.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public ValueTask<ObjectResult<ObjectDescription>> SetRetentionAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        Retention? retention,
        bool bypassesGovernance,
        CancellationToken cancellationToken) =>
        ChangeAsync(
            bucket,
            key,
            version,
            fields => fields.Retention is { } present && !present.AllowsChange(retention, time.GetExpiryTime(), bypassesGovernance)
                ? ObjectError.VersionLocked
                : fields.WithRetention(retention),
            cancellationToken);

    public ValueTask<ObjectResult<ObjectDescription>> SetLegalHoldAsync(
        BucketRef bucket, string key, VersionId? version, bool isHeld, CancellationToken cancellationToken) =>
        ChangeAsync(bucket, key, version, fields => fields.WithLegalHold(isHeld), cancellationToken);

    private async ValueTask<ObjectResult<ObjectDescription>> ChangeAsync(
        BucketRef name,
        string key,
        VersionId? version,
        Func<RecordFields, ObjectResult<RecordFields>> change,
        CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(name, cancellationToken);
        return !bucket.IsOk ? bucket.Error
            : bucket.Value.Lock is null ? ObjectError.NoObjectLock
            : await changer.ChangeAsync(bucket.Value, key, version, found => Apply(found, change), cancellationToken);
    }

    private static ObjectResult<VersionRecord> Apply(FoundVersion found, Func<RecordFields, ObjectResult<RecordFields>> change)
    {
        if (found.Value.Slot.IsNull)
        {
            return ObjectError.NullVersion;
        }

        ObjectResult<RecordFields> fields = change(found.Record.Fields);
        return fields.IsOk ? found.Record with { Fields = fields.Value } : fields.Error;
    }
}

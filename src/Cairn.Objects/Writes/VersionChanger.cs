using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>Changes what the record of a version says beside its data: a new value, under the same birth and over the same data.</summary>
internal sealed class VersionChanger(ObjectWrites writes, BucketWrites buckets)
{
    /// <param name="bucketRef">The bucket.</param>
    /// <param name="key">The object.</param>
    /// <param name="version">Null: the current version.</param>
    /// <param name="change">Pure; may be called again. An error is the answer, and nothing changes.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public async ValueTask<ObjectResult<ObjectDescription>> ChangeAsync(
        BucketRef bucketRef,
        string key,
        VersionId? version,
        Func<VersionRecord, ObjectResult<VersionRecord>> change,
        CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        return bucket.IsOk
            ? await ChangeAsync(bucket.Value, key, version, found => change(found.Record), cancellationToken)
            : bucket.Error;
    }

    /// <summary>The same for one life of a bucket, with a change that also sees which version it is.</summary>
    public ValueTask<ObjectResult<ObjectDescription>> ChangeAsync(
        BucketDescription bucket,
        string key,
        VersionId? version,
        Func<FoundVersion, ObjectResult<VersionRecord>> change,
        CancellationToken cancellationToken) =>
        WriteAsync(bucket, key, version, change, VersionDrafts.Change, cancellationToken);

    /// <summary>The same for a change that the store makes by itself.</summary>
    public ValueTask<ObjectResult<ObjectDescription>> RewriteAsync(
        BucketDescription bucket,
        string key,
        VersionId version,
        Func<FoundVersion, ObjectResult<VersionRecord>> change,
        CancellationToken cancellationToken) =>
        WriteAsync(bucket, key, version, change, VersionDrafts.Rewrite, cancellationToken);

    private async ValueTask<ObjectResult<ObjectDescription>> WriteAsync(
        BucketDescription bucket,
        string key,
        VersionId? version,
        Func<FoundVersion, ObjectResult<VersionRecord>> change,
        Func<RegisterValue, VersionRecord, RegisterDraft> toDraft,
        CancellationToken cancellationToken)
    {
        ObjectDescription? inTheWay = null;
        bool isVersioned = bucket.ShowsVersions();
        ObjectResult<RegisterValue?> written = await writes.MutateAsync(
            bucket,
            key,
            version,
            condition: null,
            state =>
            {
                RegisterValue? target = version is null ? state.Current : state.Slot;
                if (target is null)
                {
                    return MutationDecision.Stop(version is null ? ObjectError.NoSuchKey : ObjectError.NoSuchVersion);
                }

                VersionRecord record = VersionRecordCodec.Decode(target, withParts: true);
                if (!record.IsDeleteMarker)
                {
                    ObjectResult<VersionRecord> changed = change(new FoundVersion(target, record));
                    return changed.IsOk
                        ? MutationDecision.Accept(toDraft(target, changed.Value) with { IsRepeatable = true })
                        : MutationDecision.Stop(changed.Error);
                }

                inTheWay = Descriptions.Of(key, target, record, isVersioned);
                return MutationDecision.Stop(
                    version is null ? ObjectError.NoSuchKey : ObjectError.VersionIsDeleteMarker);
            },
            cancellationToken);
        if (written.Error != ObjectError.None)
        {
            ObjectError error = await buckets.ExplainAsync(bucket, written.Error, cancellationToken);
            return new ObjectResult<ObjectDescription>(error, inTheWay);
        }

        Check.Invariant(written.Value is not null);
        return Descriptions.Of(
            key, written.Value, VersionRecordCodec.Decode(written.Value, withParts: false), isVersioned);
    }
}

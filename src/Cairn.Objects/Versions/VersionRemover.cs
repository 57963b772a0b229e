using Cairn.Objects.Buckets;
using Cairn.Objects.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Replicas;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>Deletes: removes versions, and puts delete markers.</summary>
/// <remarks>
/// Invariant: a locked version is removed nowhere else, and here only after a look at its lock in the same step. The blind removal
/// of the null version needs none: it is never locked (VersionLocker).
/// </remarks>
internal sealed class VersionRemover(ObjectWrites writes, BucketWrites buckets, TimeProvider time)
{
    private static readonly RegisterDraft RemoveNull = new() { Slot = VersionId.Null, IsRemoval = true };

    public async ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        string bucketName,
        string key,
        VersionId? version,
        WriteCondition? condition,
        bool bypassesGovernance,
        CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> found = await buckets.FindAsync(bucketName, cancellationToken);
        if (!found.IsOk)
        {
            return found.Error;
        }

        BucketDescription bucket = found.Value;
        ObjectResult<DeleteReceipt> deleted = version is { } id
            ? await RemoveVersionAsync(bucket, key, id, condition, bypassesGovernance, cancellationToken)
            : await DeleteCurrentAsync(bucket, key, condition, cancellationToken);
        return deleted.Error == ObjectError.NoSuchBucket
            ? await buckets.ExplainAsync(bucket, deleted.Error, cancellationToken)
            : deleted;
    }

    private async ValueTask<ObjectResult<DeleteReceipt>> DeleteCurrentAsync(
        BucketDescription bucket, string key, WriteCondition? condition, CancellationToken cancellationToken)
    {
        bool isMarker = bucket.Versioning != BucketVersioning.Off;
        RegisterDraft draft = !isMarker
            ? RemoveNull
            : new RegisterDraft
            {
                Slot = bucket.NewSlot(),
                Body = VersionRecordCodec.Encode(VersionRecord.DeleteMarker),
            };
        ObjectError error;
        RegisterValue? made;
        if (condition is null)
        {
            ObjectResult<RegisterValue> written = await writes.WriteAsync(
                bucket, key, RegisterNames.OfObject(bucket.Id, key), draft, cancellationToken);
            (error, made) = (written.Error, written.Value);
        }
        else
        {
            ObjectResult<RegisterValue?> written = await writes.MutateAsync(
                bucket,
                key,
                slot: null,
                condition,
                state => Decide(condition, state.Current, draft),
                cancellationToken);
            (error, made) = (written.Error, written.Value);
        }

        if (error != ObjectError.None)
        {
            return error;
        }

        Check.Invariant(!isMarker || made is not null);
        return new DeleteReceipt(isMarker ? made!.Slot : VersionId.Null, isMarker, isMarker);
    }

    private async ValueTask<ObjectResult<DeleteReceipt>> RemoveVersionAsync(
        BucketDescription bucket,
        string key,
        VersionId version,
        WriteCondition? condition,
        bool bypassesGovernance,
        CancellationToken cancellationToken)
    {
        RegisterDraft draft = version.IsNull ? RemoveNull : new RegisterDraft { Slot = version, IsRemoval = true };
        bool wasMarker = false;
        ObjectResult<RegisterValue?> removed = await writes.MutateAsync(
            bucket,
            key,
            version,
            condition,
            state =>
            {
                wasMarker = state.Slot is not null && VersionRecordCodec.DecodeHead(state.Slot.Body.Span).IsDeleteMarker;
                return state.Slot is null && condition is null ? MutationDecision.Nothing
                    : IsLocked(state.Slot, bypassesGovernance) ? MutationDecision.Stop(ObjectError.VersionLocked)
                    : Decide(condition, state.Slot, draft);
            },
            cancellationToken);
        return removed.Error != ObjectError.None
            ? removed.Error
            : new DeleteReceipt(version, wasMarker, bucket.ShowsVersions());
    }

    // By the wall clock: the hybrid one follows the fastest clock of all nodes, and would set versions free too early.
    private bool IsLocked(RegisterValue? version, bool bypassesGovernance) => version is not null
        && !VersionRecordCodec.DecodeFields(version.Body.Span).AllowRemoval(time.GetUtcNow(), bypassesGovernance);

    private static MutationDecision Decide(WriteCondition? condition, RegisterValue? target, RegisterDraft draft)
    {
        ObjectError error = Conditions.Evaluate(condition, target);
        return error != ObjectError.None ? MutationDecision.Stop(error) : MutationDecision.Accept(draft);
    }
}

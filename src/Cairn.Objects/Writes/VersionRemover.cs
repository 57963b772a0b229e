using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>Deletes: removes versions, and puts delete markers.</summary>
/// <remarks>
/// Invariant: a locked version is removed nowhere else, and here only after a look at its lock in the same step. The blind removal
/// of the null version needs none: it is never locked (VersionLocker).
/// </remarks>
internal sealed class VersionRemover(ObjectWrites writes, BucketWrites buckets, TimeProvider time)
{
    private const int MaxRepeats = 4;

    private static readonly RegisterDraft RemoveNull = new() { Slot = VersionId.Null, IsRemoval = true };

    public async ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        BucketRef bucketRef,
        string key,
        VersionId? version,
        WriteCondition? condition,
        bool bypassesGovernance,
        CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> found = await buckets.FindAsync(bucketRef, cancellationToken);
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
            DateTimeOffset began = time.GetUtcNow();
            ObjectResult<RegisterValue> written = await writes.WriteAsync(
                bucket, key, RegisterNames.OfObject(bucket.Id, key), draft, cancellationToken);
            (error, made) = (written.Error, written.Value);
            if (error == ObjectError.OutcomeUnknown && !isMarker)
            {
                error = await FinishRemovalAsync(bucket, key, began, cancellationToken);
            }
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
        RegisterValue? target = null;
        ObjectError error = (await writes.MutateAsync(bucket, key, version, condition, Remove, cancellationToken)).Error;

        // With versioning, the removal could uncover an older version in the place of a lost one.
        if (error == ObjectError.RecordDamaged && version.IsNull && condition is null && bucket.Versioning == BucketVersioning.Off)
        {
            error = (await writes.WriteAsync(bucket, key, RegisterNames.OfObject(bucket.Id, key), draft, cancellationToken)).Error;
        }

        if (error == ObjectError.OutcomeUnknown && condition is null)
        {
            for (int repeat = 0; repeat < MaxRepeats && error == ObjectError.OutcomeUnknown; repeat++)
            {
                error = (await writes.MutateAsync(bucket, key, version, condition, Repeat, cancellationToken)).Error;
            }

            error = error == ObjectError.None ? error : ObjectError.OutcomeUnknown;
        }

        return error != ObjectError.None ? error : new DeleteReceipt(version, wasMarker, bucket.ShowsVersions());

        MutationDecision Remove(ResolvedRegister state)
        {
            target = state.Slot;
            wasMarker = state.Slot is not null && VersionRecordCodec.DecodeHead(state.Slot.Body.Span).IsDeleteMarker;
            return state.Slot is null && condition is null ? MutationDecision.Nothing
                : IsLocked(state.Slot, bypassesGovernance) ? MutationDecision.Stop(ObjectError.VersionLocked)
                : Decide(condition, state.Slot, draft);
        }

        // A version that was removed and then written again has new data IDs, and must not be removed a second time.
        MutationDecision Repeat(ResolvedRegister state)
        {
            if (state.Slot is not { } present)
            {
                return MutationDecision.Nothing;
            }

            bool wasNeverRemoved = target is { Data.Count: > 0 } && present.Data.SequenceEqual(target.Data);
            return wasNeverRemoved ? Remove(state) : MutationDecision.Stop(ObjectError.Conflict);
        }
    }

    /// <summary>Settles a removal whose outcome is unknown. Without a condition, it is enough that the version is gone.</summary>
    /// <remarks>Healing and moves finish removals that they meet, and the drives then forget whose removal it was.</remarks>
    private async ValueTask<ObjectError> FinishRemovalAsync(
        BucketDescription bucket, string key, DateTimeOffset began, CancellationToken cancellationToken)
    {
        ObjectError error = ObjectError.OutcomeUnknown;
        for (int repeat = 0; repeat < MaxRepeats && error == ObjectError.OutcomeUnknown; repeat++)
        {
            error = (await writes.MutateAsync(bucket, key, VersionId.Null, condition: null, Repeat, cancellationToken)).Error;
        }

        return error == ObjectError.None ? error : ObjectError.OutcomeUnknown;

        // Whatever this store wrote after the removal was born later, so an older version was never removed.
        MutationDecision Repeat(ResolvedRegister state) =>
            state.Slot is not { } present ? MutationDecision.Nothing
            : present.Birth.Time.ToUnixTimeMilliseconds() < began.ToUnixTimeMilliseconds()
                && VersionRecordCodec.DecodeFields(present.Body.Span) is { Origin: null, Lineage.Site: 0 }
                ? MutationDecision.Accept(RemoveNull)
                : MutationDecision.Stop(ObjectError.Conflict);
    }

    // By the wall clock: the hybrid one follows the fastest clock of all nodes, and would set versions free too early.
    private bool IsLocked(RegisterValue? version, bool bypassesGovernance) => version is not null
        && !VersionRecordCodec.DecodeFields(version.Body.Span).AllowRemoval(time.GetExpiryTime(), bypassesGovernance);

    private static MutationDecision Decide(WriteCondition? condition, RegisterValue? target, RegisterDraft draft)
    {
        ObjectError error = Conditions.Evaluate(condition, target);
        return error != ObjectError.None ? MutationDecision.Stop(error) : MutationDecision.Accept(draft);
    }
}

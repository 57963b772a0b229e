using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>Turns the parts of an upload into a version.</summary>
/// <remarks>
/// Three kinds of registers take part: the upload's (U), its parts' and the object's (O). Nothing changes two of them
/// at once, so the protocol makes U the judge of who may write O, and lets O tell what happened.
///
/// Protocol: (1) read U; (2) read the parts and plan the version; (3) read O: a condition that fails now ends here, and
/// the clock learns every version that was acknowledged before; (4) U: Open -> Completing, with a new attempt (a fresh
/// ballot), referring to the data of all parts of the plan; (5) O: a mutation that, with O promised to it, reads U
/// again and goes on only if U still is Completing in this attempt; it evaluates the condition and accepts the version,
/// which refers to the same data; (6) remove U; (7) answer, and remove the parts. The reads of (1) to (3) are sent together: if
/// one of them is outdated by then, (4) or (5) fails.
/// A completion or abort that finds U in Completing or Withdrawing first makes that attempt's outcome certain
/// (UploadWithdrawal) and then either answers with the version or goes on as if U had always been open.
///
/// One outcome: only the coordinator of an attempt writes O under it, and only while U names the attempt. To abort, or
/// to begin another attempt, U must first be moved on; the withdrawal then writes to O above every ballot that the old
/// attempt could have got its permission under. So either the old attempt has taken root, which the withdrawal sees, or
/// it never will.
///
/// No data is lost. A drive drops data when no register on it refers to it, and refuses a value whose data it lacks.
/// From (4) on the plan's data is referred to by U on a write quorum, so a part that is replaced meanwhile takes
/// nothing with it; if it was replaced before, (4) is refused and the parts are read again. From (5) on O refers to it,
/// on every drive that counts for O's quorum, so (6) drops only parts that the plan does not name. An attempt that
/// failed leaves the parts' own references untouched.
///
/// While the erasure code changes, the parts are re-encoded one after another, and every plan could be outdated by (4).
/// Parts are re-encoded only while U is Open. So (4) first moves U to Completing without any data, then plans again,
/// and only then makes U refer to the data.
///
/// Failure: after a crash behind (4) U is found Completing; behind (5) the withdrawal finds the version by its upload
/// id; behind the removal of U, a repeated completion finds it among the versions of the key, and parts that were left
/// have no upload, which is how UploadSweep knows them.
/// </remarks>
internal sealed class UploadCompletion(
    ObjectWrites writes,
    HybridClock clock,
    OriginWriter origins,
    BucketWrites buckets,
    UploadCatalog uploads,
    UploadWithdrawal withdrawal,
    UploadRemover remover,
    QuotaGuard quotas)
{
    /// <summary>Attempts that may be lost to other coordinators, or to parts that change, before giving up.</summary>
    private const int MostAttempts = 8;

    /// <summary>Bytes that every part but the last must have.</summary>
    public required long SmallestPart { get; init; }

    /// <summary>Returns whether the erasure code is changing, so that parts may get other pieces at any time.</summary>
    public required Func<bool> IsCodeChanging { get; init; }

    /// <summary>Re-encodes those parts of a plan that too few drives hold for the quorum of a changing code.</summary>
    public required Func<HeldUpload, VersionRecord, CancellationToken, ValueTask> RecodeParts { get; init; }

    public async ValueTask<ObjectResult<PutReceipt>> CompleteAsync(
        CompleteRequest request, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(request.Bucket, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        if (!UploadAssembly.IsAscending(request.Parts))
        {
            return ObjectError.InvalidPartOrder;
        }

        for (int attempt = 0; attempt < MostAttempts; attempt++)
        {
            ObjectResult<CompletionInputs> inputs = // (1)
                attempt == 0 && request.Found is { Inputs: { } known } && request.Found.Is(bucket.Value.Id, request.Key, request.UploadId)
                    ? known
                    : await uploads.ReadInputsAsync(bucket.Value.Id, request.Key, request.UploadId, cancellationToken);
            if (inputs.Error == ObjectError.NoSuchUpload)
            {
                return await RepeatAsync(request, await withdrawal.FindFinishedAsync(bucket.Value, request, cancellationToken));
            }

            if (!inputs.IsOk)
            {
                return inputs.Error;
            }

            HeldUpload upload = inputs.Value.Upload;
            ObjectResult<PutReceipt> outcome = upload.Record.State == UploadState.Open
                ? await TryCompleteAsync(bucket.Value, inputs.Value, request, cancellationToken)
                : await WithdrawAsync(bucket.Value, upload, request);
            if (outcome.Error != ObjectError.Conflict)
            {
                // Again after the commit, as for a put.
                await uploads.KeepKeyAsync(upload);
                return outcome.IsOk
                    ? outcome
                    : await buckets.ExplainAsync(bucket.Value, outcome.Error, cancellationToken);
            }
        }

        return ObjectError.Conflict;
    }

    private async ValueTask<ObjectResult<PutReceipt>> TryCompleteAsync(
        BucketDescription bucket, CompletionInputs inputs, CompleteRequest request, CancellationToken cancellationToken)
    {
        (HeldUpload upload, ObjectResult<List<HeldPart>> parts, _) = inputs; // (2)
        if (!parts.IsOk)
        {
            return parts.Error;
        }

        ObjectResult<VersionRecord> planned = UploadAssembly.Plan(
            upload, parts.Value, request, SmallestPart, out CompletionFault? fault);
        if (!planned.IsOk)
        {
            // Parts of an upload that has ended meanwhile are missing because it has ended.
            bool isMissing = planned.Error == ObjectError.InvalidPart;
            if (isMissing && !await IsUnchangedAsync(upload, cancellationToken))
            {
                return ObjectError.Conflict;
            }

            Check.Invariant(fault is not null);
            request.Refused?.Invoke(fault);
            return planned.Error;
        }

        if (IsCodeChanging())
        {
            await RecodeParts(upload, planned.Value, cancellationToken);
        }

        ObjectResult<RegisterValue?> before = // (3)
            await writes.CheckAsync(bucket, upload.Key, request.Condition, inputs.Object, cancellationToken);
        ObjectError error = before.IsOk ? await uploads.KeepKeyAsync(upload) : before.Error;
        if (error != ObjectError.None)
        {
            return error;
        }

        if (before.Value is { } current)
        {
            clock.Observe(current.Birth);
        }

        VersionOrigin? origin = OriginOf(upload, request);
        if (origin is not null)
        {
            ObjectResult<VersionOrigin> placed = await origins.PlaceAsync(origin, before.Value, cancellationToken);
            if (!placed.IsOk)
            {
                return placed.Error;
            }

            origin = placed.Value;
        }

        return await (request.Quota.IsSet ? quotas.WriteAsync(bucket, request.Key, planned.Value.Size, request.Quota, Commit) : Commit());

        ValueTask<ObjectResult<PutReceipt>> Commit() => CommitAsync(bucket, upload, planned.Value, origin, request, cancellationToken);
    }

    private async ValueTask<ObjectResult<PutReceipt>> CommitAsync(
        BucketDescription bucket,
        HeldUpload upload,
        VersionRecord plan,
        VersionOrigin? origin,
        CompleteRequest request,
        CancellationToken cancellationToken)
    {
        // A repeated completion looks only among the versions that are younger than the upload.
        clock.Observe(upload.Value.Birth);
        Ballot version = clock.Next();
        bool isVersioned = origin is null ? bucket.Versioning == BucketVersioning.Enabled : !origin.IsNullVersion;
        UploadRecord begun = upload.Record.Begin(version, isVersioned, plan.Pieces, origin?.Birth);
        ObjectResult<Attempt> attempt; // (4)
        if (IsCodeChanging())
        {
            attempt = await BeginWithoutDataAsync(upload, begun, plan, request, cancellationToken);
        }
        else
        {
            attempt = await ReferAsync(upload, begun, plan, cancellationToken);
        }

        if (!attempt.IsOk)
        {
            return attempt.Error;
        }

        plan = attempt.Value.Plan;
        RecordFields fields = plan.Fields.WithDefault(origin is null ? bucket.Lock : null, clock.GetRetentionStart(version));
        plan = plan with { Fields = origin?.RecordedDate is { } date ? fields.WithDate(RecordFields.CreatedNumber, date) : fields };
        return await WriteObjectAsync(bucket, attempt.Value.Upload, plan, request);
    }

    /// <returns>The attempt; Conflict if the completion must start again; or a quorum error.</returns>
    private async ValueTask<ObjectResult<Attempt>> BeginWithoutDataAsync(
        HeldUpload upload,
        UploadRecord begun,
        VersionRecord plan,
        CompleteRequest request,
        CancellationToken cancellationToken)
    {
        ObjectResult<HeldUpload> moved = await uploads.MoveAsync(upload, begun with { Pieces = [] }, cancellationToken);
        if (!moved.IsOk)
        {
            return moved.Error == ObjectError.NoSuchUpload ? ObjectError.Conflict : moved.Error;
        }

        // A swap that saw the upload open may still take effect, but no further swap begins.
        for (int turn = 0; turn < MostAttempts; turn++)
        {
            ObjectResult<List<HeldPart>> parts = await uploads.ReadPartsAsync(
                upload, after: 0, int.MaxValue, cancellationToken);
            if (!parts.IsOk)
            {
                return parts.Error;
            }

            // The quota was checked for the size of the first plan.
            ObjectResult<VersionRecord> planned = UploadAssembly.Plan(
                upload, parts.Value, request, SmallestPart, out _);
            if (!planned.IsOk || planned.Value.Size != plan.Size)
            {
                break;
            }

            ObjectResult<Attempt> attempt = await ReferAsync(moved.Value, begun, planned.Value, cancellationToken);
            if (attempt.Error != ObjectError.Conflict || !await IsUnchangedAsync(moved.Value, cancellationToken))
            {
                return attempt;
            }
        }

        return ObjectError.Conflict;
    }

    /// <summary>Makes the upload refer to the data of the plan.</summary>
    /// <returns>The attempt; Conflict if the upload or a part of the plan has changed; or a quorum error.</returns>
    private async ValueTask<ObjectResult<Attempt>> ReferAsync(
        HeldUpload upload, UploadRecord begun, VersionRecord plan, CancellationToken cancellationToken)
    {
        ObjectResult<HeldUpload> moved = await uploads.MoveAsync(
            upload, begun with { Pieces = plan.Pieces }, cancellationToken);
        if (moved.IsOk)
        {
            return new Attempt(moved.Value, plan);
        }

        // Drives refuse data that is gone: too few of them may be there, or a part of the plan was replaced. If only
        // some of them have dropped the part yet, the outcome may be unknown. The next attempt settles it.
        bool isRefused = moved.Error is ObjectError.WriteQuorumLost or ObjectError.OutcomeUnknown;
        bool isStale = moved.Error == ObjectError.NoSuchUpload
            || (isRefused && await IsReplacedAsync(upload, plan, cancellationToken));
        return isStale ? ObjectError.Conflict : moved.Error;
    }

    // Whoever does not say when the other store made the version gets one of today.
    private VersionOrigin? OriginOf(HeldUpload upload, CompleteRequest request) => upload.Record.Fields.Origin is not { } id ? null
        : request.Origin is { } named ? named with { Id = id }
        : new VersionOrigin(id, clock.DateOf(clock.Next()));

    private async ValueTask<bool> IsUnchangedAsync(HeldUpload upload, CancellationToken cancellationToken)
    {
        ObjectResult<HeldUpload> again = await uploads.ReadAsync(
            upload.Bucket, upload.Key, upload.UploadId, cancellationToken);
        return again.IsOk && again.Value.Record.IsSameStep(upload.Record);
    }

    private async ValueTask<bool> IsReplacedAsync(
        HeldUpload upload, VersionRecord plan, CancellationToken cancellationToken)
    {
        ObjectResult<List<HeldPart>> parts = await uploads.ReadPartsAsync(
            upload, after: 0, int.MaxValue, cancellationToken);
        if (!parts.IsOk)
        {
            return false;
        }

        HashSet<DataId> held = [.. parts.Value.Select(part => part.Record.Piece.Id)];
        return plan.Pieces.Any(piece => !held.Contains(piece.Id));
    }

    // From here on nothing is cancelled: a caller who hangs up would only leave the upload for somebody else to settle.
    private async ValueTask<ObjectResult<PutReceipt>> WriteObjectAsync(
        BucketDescription bucket, HeldUpload upload, VersionRecord plan, CompleteRequest request)
    {
        RegisterDraft draft = new()
        {
            Slot = upload.Record.Target,
            OwnBirth = upload.Record.Fields.Birth,
            Body = VersionRecordCodec.Encode(plan),
            Data = [.. plan.Pieces.Select(piece => piece.Id)],
            DataShards = VersionDrafts.MostDataShards(plan.Pieces),
        };
        ObjectResult<RegisterValue?> written = await writes.MutateAsync( // (5)
            bucket,
            upload.Key,
            upload.Record.Target,
            request.Condition,
            async (state, token) =>
            {
                ObjectResult<HeldUpload> judge = await uploads.ReadAsync(
                    upload.Bucket, upload.Key, upload.UploadId, token);
                if (!judge.IsOk || !judge.Value.Record.IsSameStep(upload.Record))
                {
                    return MutationDecision.Stop(
                        judge.IsOk || judge.Error == ObjectError.NoSuchUpload ? ObjectError.Conflict : judge.Error);
                }

                // The attempt's version id is as old as the attempt. Below a younger version it would be acknowledged and
                // never be current, although nothing was written after it: a new attempt gets a younger id.
                bool isOvertaken = upload.Record.Target is { IsNull: false } target && state.Current?.Birth > target.Birth;
                ObjectError error = draft.OwnBirth is { } birth ? OriginWriter.Judge(state.Slot, upload.Record.Target, birth)
                    : isOvertaken ? ObjectError.Conflict
                    : ObjectError.None;
                error = error != ObjectError.None ? error : Conditions.Evaluate(request.Condition, state.Current);
                return error != ObjectError.None ? MutationDecision.Stop(error) : MutationDecision.Accept(draft);
            },
            CancellationToken.None);
        if (written.Error == ObjectError.None)
        {
            Check.Invariant(written.Value is not null);
            await remover.EndAsync(upload, awaitsParts: request.Quota.CountsParts); // (6)
            return Descriptions.Receipt(written.Value, plan, bucket.ShowsVersions()); // (7)
        }

        if (written.Error is not (ObjectError.PreconditionFailed or ObjectError.NoSuchKey))
        {
            return written.Error;
        }

        ObjectResult<PutReceipt> withdrawn = await WithdrawAsync(bucket, upload, request);
        return withdrawn.Error == ObjectError.Conflict ? written.Error : withdrawn;
    }

    /// <returns>The receipt, when the upload's attempt had become a version; Conflict: the upload is open again.</returns>
    private async ValueTask<ObjectResult<PutReceipt>> WithdrawAsync(
        BucketDescription bucket, HeldUpload upload, CompleteRequest request)
    {
        ObjectResult<RegisterValue?> found = await withdrawal.WithdrawAsync(upload);
        return found.Error != ObjectError.None ? found.Error
            : found.Value is null ? ObjectError.Conflict
            : await RepeatAsync(request, UploadWithdrawal.Answer(bucket, found.Value, request));
    }

    // The first answer may have been that other sites did not confirm the version.
    private async ValueTask<ObjectResult<PutReceipt>> RepeatAsync(CompleteRequest request, ObjectResult<PutReceipt> done) =>
        !done.IsOk
        || await writes.TryConfirmAsync(new SlotName(request.Bucket.Name, request.Key, done.Value.Version), CancellationToken.None)
            ? done
            : ObjectError.OutcomeUnknown;

    /// <summary>An upload in the state Completing, and the version that it is to become.</summary>
    private sealed record Attempt(HeldUpload Upload, VersionRecord Plan);
}

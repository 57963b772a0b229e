using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Healing;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Passes;

/// <summary>Encrypts the data keys of versions and uploads with another master key, and leaves their data as it is.</summary>
/// <remarks>
/// Invariants: a visit that is repeated finds nothing to do. Keys of clients (SSE-C) are none of its business.
/// Failure: an object whose present master key is missing here stays as it is and is named; others go on.
/// </remarks>
internal sealed class RotationVisitor(
    RegisterQuorum registers, ObjectKeys keys, VersionChanger changer, UploadCatalog uploads, ClockGuard clock)
    : IPassVisitor
{
    public const string PassName = "rotate-keys";

    public string Name => PassName;

    public string? Obstacle => clock.FindProblem();

    /// <summary>An upload that ends meanwhile becomes a version, which is younger than the pass.</summary>
    public bool SeesYounger => true;

    public ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription bucket, CancellationToken cancellationToken) =>
        new(true);

    public async ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken)
    {
        RotationPlan plan = RotationPlan.Parse(run);
        ObjectError prepared = await keys.PrepareAsync(plan.Target, cancellationToken);
        if (prepared != ObjectError.None)
        {
            return prepared;
        }

        RegisterKey register = RegisterNames.OfObject(passed.Bucket.Id, passed.Key);
        int changed = 0;
        foreach (RegisterValue version in passed.Versions)
        {
            VersionRecord record = VersionRecordCodec.Decode(version, withParts: false);
            if (!record.IsDeleteMarker && IsMeant(plan, register, record.Fields))
            {
                ObjectError error = await ChangeAsync(plan, passed, version.Slot, cancellationToken);
                if (error is not (ObjectError.None or ObjectError.NoSuchVersion or ObjectError.VersionIsDeleteMarker
                    or ObjectError.NoSuchBucket or ObjectError.PreconditionFailed))
                {
                    return new ObjectResult<int>(error, changed);
                }

                changed += error == ObjectError.None ? 1 : 0;
            }
        }

        return changed;
    }

    public async ValueTask<ObjectResult<int>> VisitAsync(
        string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken)
    {
        RotationPlan plan = RotationPlan.Parse(run);
        if (!IsMeant(plan, upload.Object, upload.Record.Fields))
        {
            return 0;
        }

        ObjectError prepared = await keys.PrepareAsync(plan.Target, cancellationToken);
        if (prepared != ObjectError.None)
        {
            return prepared;
        }

        // As it is now: this may be a repeated visit.
        ObjectResult<HeldUpload> present = await uploads.ReadAsync(bucket.Id, upload.Key, upload.UploadId, cancellationToken);
        if (!present.IsOk || !IsMeant(plan, upload.Object, present.Value.Record.Fields))
        {
            return present.Error is ObjectError.None or ObjectError.NoSuchUpload ? 0 : present.Error;
        }

        UploadRecord record = present.Value.Record;
        RecordFields fields = Rewrap(plan, upload.Object, record.Fields);
        ObjectResult<HeldUpload> moved = await uploads.MoveAsync(present.Value, record with { Fields = fields }, cancellationToken);
        return moved.Error switch
        {
            ObjectError.None => 1,
            ObjectError.NoSuchUpload => 0,
            _ => moved.Error,
        };
    }

    public async ValueTask<bool> TryVisitFallbacksAsync(
        string run, BucketDescription bucket, PartitionFilter? partitions, CancellationToken cancellationToken)
    {
        ListRequest request = new()
        {
            Space = RegisterSpace.Fallbacks,
            Bucket = bucket.Id,
            AllVersions = true,
            ShowsUndecided = true,
            Limit = ListLimits.WalkEntries,
        };
        string? failed = null;
        while (await registers.ListAsync(request, cancellationToken) is { IsOk: true, Value: { } page })
        {
            foreach (RegisterRow row in page.Rows)
            {
                RegisterKey register = RegisterKey.Of(RegisterSpace.Objects, bucket.Id, row.Name.Span);
                foreach (RegisterValue kept in partitions?.Contains(register.Encoded.Span) == false ? [] : row.Values)
                {
                    bool isDone = await TryRewrapAsync(RotationPlan.Parse(run), register, kept, cancellationToken);
                    failed = isDone ? failed : Encoding.UTF8.GetString(row.Name.Span);
                }

                request = row is { IsCut: true, Values: [.., var last] }
                    ? request with { From = row.Name, OlderThan = last.Birth }
                    : request with { From = RegisterNames.After(row.Name.Span), OlderThan = null };
            }

            if (page.IsEnd || page.Rows.Count == 0)
            {
                return failed is null
                    ? true
                    : throw new IOException($"The last readable state of {failed} still needs its former master key.");
            }
        }

        return false;
    }

    // The data key stays bound to the object's own register, to which a revert returns the value.
    private async ValueTask<bool> TryRewrapAsync(
        RotationPlan plan, RegisterKey register, RegisterValue kept, CancellationToken cancellationToken)
    {
        return !NeedsChange(kept)
            || (await keys.PrepareAsync(plan.Target, cancellationToken) == ObjectError.None
                && (await registers.MutateAsync(Fallbacks.KeyOf(register), kept.Slot, Decide, cancellationToken)).IsOk);

        bool NeedsChange(RegisterValue value) =>
            IsMeant(plan, register, VersionRecordCodec.DecodeFields(value.Body.Span));

        MutationDecision Decide(ResolvedRegister state)
        {
            if (state.Slot is not { } value || !NeedsChange(value))
            {
                return MutationDecision.Nothing;
            }

            VersionRecord record = VersionRecordCodec.Decode(value, withParts: true);
            record = record with { Fields = Rewrap(plan, register, record.Fields) };
            return MutationDecision.Accept(VersionDrafts.Change(value, record) with { IsRepeatable = true });
        }
    }

    private bool IsMeant(RotationPlan plan, RegisterKey register, RecordFields fields)
    {
        if (fields.Encryption is not { Kind: not EncryptionKind.SseC } present)
        {
            return false;
        }

        // Another site may have a different key with the target's name.
        string name = present.Wrapped.MasterKey;
        return plan.Replaces(name) || (plan.ReplacesNamesake(name) && !keys.MatchesName(register, present));
    }

    private async ValueTask<ObjectError> ChangeAsync(
        RotationPlan plan, PassedObject passed, VersionId version, CancellationToken cancellationToken)
    {
        RegisterKey register = RegisterNames.OfObject(passed.Bucket.Id, passed.Key);
        ObjectResult<ObjectDescription> changed = await changer.RewriteAsync(
            passed.Bucket,
            passed.Key,
            version,
            found => IsMeant(plan, register, found.Record.Fields)
                ? found.Record with { Fields = Rewrap(plan, register, found.Record.Fields) }
                : ObjectError.PreconditionFailed,
            cancellationToken);
        return changed.Error;
    }

    /// <exception cref="IOException">This node lacks a master key. Nothing is gained by trying again at once.</exception>
    private RecordFields Rewrap(RotationPlan plan, RegisterKey register, RecordFields fields) =>
        fields.WithEncryption(keys.Rewrap(register, fields.Encryption!, plan.Target));
}

using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Swaps;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Primitives;
using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Writes;

/// <summary>Puts new versions.</summary>
/// <remarks>
/// Without a condition a put is one blind write; with one it is a read-modify-write that decides on the state it
/// replaces, and so is a version that another store hands over (OriginWriter). The bytes are staged before either, so that
/// the register is not held up by a slow sender.
/// Failure: staged bytes become a version or are discarded. So nothing is cancelled once they are there: a caller who
/// hangs up would leave bytes that no version names.
/// </remarks>
internal sealed class VersionWriter(
    ObjectWrites writes,
    DataStore data,
    BucketWrites buckets,
    ObjectKeys keys,
    OriginWriter origins,
    VersionRequirement requirement,
    QuotaGuard quotas,
    HybridClock clock)
{
    private readonly RefusedConditions _refused = new();

    public required ExtraParity Parity { get; init; }

    public async ValueTask<ObjectResult<PutReceipt>> PutAsync(
        PutRequest request, IObjectBody body, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(request.Bucket, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        if (!request.IsAllowedIn(bucket.Value))
        {
            return ObjectError.NoObjectLock;
        }

        if (await requirement.AdmitFieldsAsync(request, cancellationToken) is not { } admitted)
        {
            return ObjectError.NodesOutdated;
        }

        request = admitted;
        RegisterKey register = RegisterNames.OfObject(bucket.Value.Id, request.Key);
        ObjectError early = await CheckEarlyAsync(bucket.Value, register, request, body.Length, cancellationToken);
        if (early != ObjectError.None)
        {
            return early;
        }

        ObjectEncryption? encryption = null;
        if (request.Encryption is not null)
        {
            ObjectResult<ObjectEncryption> made = await keys.CreateAsync(register, request.Encryption, cancellationToken);
            if (!made.IsOk)
            {
                return made.Error;
            }

            encryption = made.Value;
        }

        ObjectResult<StagedData> staged = await data.StageAsync(
            register, request.DataClass, encryption?.SealOf(partNumber: 0), body, cancellationToken);
        if (!staged.IsOk)
        {
            return staged.Error;
        }

        // Versioning may have been enabled while the body came in: the null version is to be kept since. If the bucket was
        // deleted and made again, the write fails at the latest on the drives, because it is to the old one's register.
        bucket = await buckets.FindAsync(request.Bucket, CancellationToken.None);
        ObjectError kept = await keys.KeepAsync(register, encryption?.Sealed);
        ObjectResult<PutReceipt> put = !bucket.IsOk ? bucket.Error
            : kept != ObjectError.None ? kept
            : request.Quota.IsSet ? await PutWithinQuotaAsync(bucket.Value, register, request, encryption, staged.Value)
            : await PutAsync(bucket.Value, register, request, encryption, staged.Value);

        // With an unknown outcome a version may refer to the data. If none does, the drives free it later.
        if (put.Error is not (ObjectError.None or ObjectError.OutcomeUnknown))
        {
            await data.DiscardAsync(staged.Value);
        }
        else
        {
            // The commit may have waited for a slow drive, and a whole rotation may have called the key unused meanwhile.
            await keys.KeepAsync(register, encryption?.Sealed);
        }

        return put;
    }

    private static long SizeOf(StagedData bytes, ObjectEncryption? encryption) =>
        encryption is null ? bytes.Piece.Size : SealedSizes.ContentOf(bytes.Piece.Size);

    // The answer is decided again with the write; here it saves reading a body that cannot be stored.
    private async ValueTask<ObjectError> CheckEarlyAsync(
        BucketDescription bucket, RegisterKey register, PutRequest request, long? size, CancellationToken cancellationToken)
    {
        // A failed condition takes precedence over an exceeded quota.
        bool isCheap = request is { Condition: not null, Quota.IsSet: false }
            && data.IsCheaperThanRead(register, size)
            && !_refused.IsRefusalLikely(register);
        ObjectError error = request.Origin is not null ? await origins.CheckPutAsync(bucket, request, cancellationToken)
            : request.Condition is null || isCheap ? ObjectError.None
            : (await writes.CheckAsync(bucket, request.Key, request.Condition, cancellationToken)).Error;
        return error == ObjectError.None && request.Quota.IsSet ? await quotas.CheckAsync(bucket, size ?? 0, request.Quota) : error;
    }

    // A method of its own, so that puts without a quota allocate no closure.
    private ValueTask<ObjectResult<PutReceipt>> PutWithinQuotaAsync(
        BucketDescription bucket, RegisterKey register, PutRequest request, ObjectEncryption? encryption, StagedData bytes) =>
        quotas.WriteAsync(
            bucket,
            request.Key,
            SizeOf(bytes, encryption),
            request.Quota,
            () => PutAsync(bucket, register, request, encryption, bytes));

    /// <summary>Commits staged bytes as a new version.</summary>
    private async ValueTask<ObjectResult<PutReceipt>> PutAsync(
        BucketDescription bucket, RegisterKey register, PutRequest request, ObjectEncryption? encryption, StagedData bytes)
    {
        RecordFields fields = request.ToFields();
        if (encryption is not null)
        {
            fields = fields.WithEncryption(encryption.Sealed);
        }

        ReadOnlySpan<byte> md5 = bytes.Digest.Md5.Span;
        VersionRecord record = new()
        {
            Size = SizeOf(bytes, encryption),
            StorageClass = request.DataClass,
            ETag = ETag.TryParse(request.Origin?.ETag, partCount: 0) ?? encryption?.ETagOf(md5) ?? ETag.Of(md5, partCount: 0),
            Checksum = bytes.Digest.Checksum,
            Pieces = [bytes.Piece],
            Metadata = request.Metadata,
            Tags = request.Tags,
            Fields = bucket.Lock is null || request.Origin is not null
                ? fields
                : fields.WithDefault(bucket.Lock, clock.GetRetentionStart(clock.Next())),
        };
        RegisterDraft draft = new()
        {
            Slot = bucket.NewSlot(),
            Body = VersionRecordCodec.Encode(record),
            Staged = bytes,
            AddsParity = true,
        };
        ObjectResult<RegisterValue> written = await CommitAsync(bucket, register, draft, request);
        if (written.Error == ObjectError.NoSuchBucket
            && await buckets.ExplainAsync(bucket, written.Error, CancellationToken.None) == ObjectError.Conflict)
        {
            // A deletion of the bucket was in the way and has given up. The body is staged; one more try is cheap.
            written = await CommitAsync(bucket, register, draft, request);
        }

        written = await Parity.EnsureAsync(register, written, isEncrypted: encryption is not null);
        return written.IsOk
            ? Descriptions.Receipt(written.Value, record, bucket.ShowsVersions())
            : await buckets.ExplainAsync(bucket, written.Error, CancellationToken.None);
    }

    private async ValueTask<ObjectResult<RegisterValue>> CommitAsync(
        BucketDescription bucket, RegisterKey register, RegisterDraft draft, PutRequest request)
    {
        if (request.Origin is not null)
        {
            return await origins.WriteAsync(bucket, request.Key, draft, request.Origin);
        }

        if (request.Condition is not { } condition)
        {
            return await writes.WriteAsync(bucket, request.Key, register, draft, CancellationToken.None);
        }

        ObjectResult<RegisterValue?> written = await writes.MutateAsync(
            bucket,
            request.Key,
            slot: null,
            condition,
            state => Conditions.Evaluate(condition, state.Current) is var error && error != ObjectError.None
                ? MutationDecision.Stop(error)
                : MutationDecision.Accept(draft),
            CancellationToken.None);
        _refused.Note(register, written.Error);
        Check.Invariant(written.Error != ObjectError.None || written.Value is not null);
        return new ObjectResult<RegisterValue>(written.Error, written.Value);
    }
}

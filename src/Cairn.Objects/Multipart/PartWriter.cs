using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Objects.Swaps;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>Stores parts.</summary>
/// <remarks>
/// A part's register knows nothing of its upload's, so an upload may end while a part of it is being written. The part
/// looks again after it was written: an upload that is gone stays gone, so either the end of the upload has seen the
/// part and dropped it, or the part sees the end and drops itself. Should this process die in between, the next start
/// drops it (UploadSweep). Nothing is cancelled once the part's bytes are staged: a caller who hangs up would leave them
/// behind without a part.
/// </remarks>
internal sealed class PartWriter(
    RegisterQuorum registers, DataStore data, BucketWrites buckets, UploadCatalog uploads, ObjectKeys keys, QuotaGuard quotas)
{
    public required ExtraParity Parity { get; init; }

    public async ValueTask<ObjectResult<ObjectPart>> PutAsync(
        PartRequest request, IObjectBody body, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(request.Bucket, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        BucketId id = bucket.Value.Id;
        (string key, string uploadId, int partNumber) = (request.Key, request.UploadId, request.Number);
        ObjectResult<HeldUpload> upload = request.Found is { } found && found.Is(id, key, uploadId)
            ? found.Held
            : await uploads.ReadAsync(id, key, uploadId, cancellationToken);
        if (!upload.IsOk)
        {
            return upload.Error;
        }

        ObjectEncryption? encryption = keys.Find(upload.Value.Object, upload.Value.Record.Fields);
        ObjectError locked = ObjectEncryption.Open(encryption, request.CustomerKey);
        if (locked != ObjectError.None)
        {
            return locked;
        }

        if (request.Quota.IsSet
            && await quotas.CheckPartAsync(bucket.Value, body.Length ?? 0, request.Quota) is not ObjectError.None and var refused)
        {
            return refused;
        }

        RegisterKey register = RegisterNames.OfPart(id, key, uploadId, partNumber);

        // No shard is left behind. A drive that still lacked it at the completion would lose its shards of all parts.
        ObjectResult<StagedData> staged = await data.StageAsync(
            register, upload.Value.Record.StorageClass, encryption?.SealOf(partNumber), body, mayInline: true, cancellationToken);
        if (staged.Error != ObjectError.None)
        {
            return staged.Error;
        }

        ObjectResult<HeldPart> written = await quotas.WritePartAsync(
            bucket.Value, staged.Value!.Piece.Size, request.Quota, () => CommitAsync(register, partNumber, encryption, staged.Value));
        if (!written.IsOk)
        {
            if (written.Error != ObjectError.OutcomeUnknown)
            {
                await data.DiscardAsync(staged.Value);
            }

            return await buckets.ExplainAsync(bucket.Value, written.Error, CancellationToken.None);
        }

        ObjectResult<HeldUpload> again = await uploads.ReadAsync(id, key, uploadId, CancellationToken.None);
        if (again.Error == ObjectError.NoSuchUpload)
        {
            await registers.WriteAsync(register, UploadRemover.Removal, CancellationToken.None);
            return ObjectError.NoSuchUpload;
        }

        return uploads.DescribePart(written.Value);
    }

    private async ValueTask<ObjectResult<HeldPart>> CommitAsync(
        RegisterKey register, int partNumber, ObjectEncryption? encryption, StagedData staged)
    {
        ReadOnlySpan<byte> md5 = staged.Digest.Md5.Span;
        PartRecord record = new(
            encryption?.ETagOf(md5) ?? ETag.Of(md5, partCount: 0), staged.Piece, staged.Digest.Checksum);
        RegisterDraft draft = new()
        {
            Slot = VersionId.Null,
            Body = PartRecordCodec.Encode(record),
            Staged = staged,
            AddsParity = true,
        };
        ObjectResult<RegisterValue> written = await registers.WriteAsync(register, draft, CancellationToken.None);
        written = await Parity.EnsureAsync(register, written, isEncrypted: encryption is not null);
        if (written.Error == ObjectError.None)
        {
            return HeldPart.Of(partNumber, written.Value!.Birth, record, isSealed: encryption is not null);
        }

        return written.Error;
    }
}

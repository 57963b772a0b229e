using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>Reads the register of an upload, and changes it by compare-and-set.</summary>
internal sealed class UploadRegisters(RegisterQuorum registers)
{
    /// <summary>The upload as it is on the drives.</summary>
    public async ValueTask<ObjectResult<HeldUpload>> ReadAsync(
        BucketId bucket, string key, string uploadId, CancellationToken cancellationToken)
    {
        if (!VersionId.TryParse(uploadId, out VersionId start) || start.IsNull)
        {
            return ObjectError.NoSuchUpload;
        }

        ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
            RegisterNames.OfUpload(bucket, key, uploadId), VersionId.Null, withInline: false, cancellationToken);
        return read.Error != ObjectError.None ? read.Error
            : read.Value!.Slot is not { } value ? ObjectError.NoSuchUpload
            : new HeldUpload(bucket, key, uploadId, start.Birth, value, UploadRecordCodec.Decode(value));
    }

    /// <summary>Moves an upload to another state, if it still is in the state in which it was read.</summary>
    /// <param name="upload">As it was read.</param>
    /// <param name="next">The record to be.</param>
    /// <param name="cancellationToken">The move may or may not take effect.</param>
    /// <returns>The upload as moved; NoSuchUpload: it is gone; Conflict: it is in another state.</returns>
    public async ValueTask<ObjectResult<HeldUpload>> MoveAsync(
        HeldUpload upload, UploadRecord next, CancellationToken cancellationToken)
    {
        RegisterDraft draft = new()
        {
            Slot = VersionId.Null,
            KeepsBirth = true,
            Body = UploadRecordCodec.Encode(next),
            Data = [.. next.Pieces.Select(piece => piece.Id)],
            DataShards = VersionDrafts.MostDataShards(next.Pieces),
        };
        ObjectResult<RegisterValue?> moved = await ChangeAsync(upload, draft, cancellationToken);
        if (moved.Error == ObjectError.OutcomeUnknown && next.State == UploadState.Completing)
        {
            // A reader, such as the re-encoding, may have settled the value under its own ballot. The record names the
            // attempt, so finding the same record shows that the attempt has taken this step.
            ObjectResult<HeldUpload> found =
                await ReadAsync(upload.Bucket, upload.Key, upload.UploadId, cancellationToken);
            if (found.IsOk
                && found.Value.Value.Body.Span.SequenceEqual(draft.Body.Span)
                && found.Value.Value.Data.SequenceEqual(draft.Data))
            {
                return upload with { Value = found.Value.Value, Record = next };
            }
        }

        return moved.Error == ObjectError.None ? upload with { Value = moved.Value!, Record = next } : moved.Error;
    }

    /// <summary>Removes an upload, if it still is in the state in which it was read.</summary>
    /// <returns>As MoveAsync.</returns>
    public async ValueTask<ObjectError> RemoveAsync(HeldUpload upload, CancellationToken cancellationToken)
    {
        ObjectResult<RegisterValue?> removed = await ChangeAsync(upload, UploadRemover.Removal, cancellationToken);
        return removed.Error;
    }

    private ValueTask<ObjectResult<RegisterValue?>> ChangeAsync(
        HeldUpload upload, RegisterDraft draft, CancellationToken cancellationToken) => registers.MutateAsync(
        upload.Register,
        VersionId.Null,
        state => state.Slot is not { } value ? MutationDecision.Stop(ObjectError.NoSuchUpload)
            : UploadRecordCodec.Decode(value).IsSameStep(upload.Record) ? MutationDecision.Accept(draft)
            : MutationDecision.Stop(ObjectError.Conflict),
        cancellationToken);
}

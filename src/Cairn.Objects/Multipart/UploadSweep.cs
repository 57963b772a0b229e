using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>Drops parts whose upload has ended, as a crash between the two leaves them.</summary>
/// <remarks>
/// Invariants: an upload is made before its first part and an upload id is never used twice, so a part without an
/// upload will never belong to one again.
/// </remarks>
internal sealed class UploadSweep(RegisterQuorum registers, UploadCatalog uploads, UploadRemover remover)
{
    /// <returns>False when too few drives answered to see all of it.</returns>
    public async ValueTask<bool> TryRunAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        // Parts and uploads have the same order, so two listings side by side find the parts that may have no upload.
        RegisterCursor parts = OpenCursor(RegisterSpace.Parts, bucket);
        RegisterCursor open = OpenCursor(RegisterSpace.Uploads, bucket);
        byte[]? from = [];
        while (from is not null)
        {
            ObjectResult<RegisterRow?> part = await parts.FindAsync(from, cancellationToken);
            if (part.Value is null)
            {
                return part.Error == ObjectError.None;
            }

            ReadOnlyMemory<byte> upload = part.Value.Name[..^RegisterNames.PartNumberSize];
            ObjectResult<RegisterRow?> listed = await open.FindAsync(upload, cancellationToken);
            if (listed.Error != ObjectError.None)
            {
                return false;
            }

            if (listed.Value is null || !listed.Value.Name.Span.SequenceEqual(upload.Span))
            {
                await RemoveIfEndedAsync(bucket, upload, cancellationToken);
            }

            from = RegisterNames.Behind(upload.Span);
        }

        return true;
    }

    private RegisterCursor OpenCursor(RegisterSpace space, BucketId bucket) =>
        new(registers, new ListRequest { Space = space, Bucket = bucket, Limit = RegisterCursor.RowsPerStep });

    // The upload may have begun after the uploads were listed and before its part was, so only a read can decide.
    private async ValueTask RemoveIfEndedAsync(
        BucketId bucket, ReadOnlyMemory<byte> upload, CancellationToken cancellationToken)
    {
        (string key, string uploadId) = RegisterNames.ParseUpload(upload.Span);
        ObjectResult<HeldUpload> held = await uploads.ReadAsync(bucket, key, uploadId, cancellationToken);
        if (held.Error == ObjectError.NoSuchUpload)
        {
            await remover.RemovePartsAsync(bucket, upload, cancellationToken);
        }
    }
}

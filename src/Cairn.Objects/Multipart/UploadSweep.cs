using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;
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
        // One row of each upload's parts is enough to ask for the upload.
        byte[]? from = [];
        while (from is not null)
        {
            ListRequest request = new()
            {
                Space = RegisterSpace.Parts,
                Bucket = bucket,
                From = from,
                Limit = 1,
            };
            ObjectResult<RegisterPage> rows = await registers.ListAsync(request, cancellationToken);
            if (!rows.IsOk || rows.Value.Rows.Count == 0)
            {
                return rows.IsOk;
            }

            ReadOnlyMemory<byte> upload = rows.Value.Rows[0].Name[..^RegisterNames.PartNumberSize];
            (string key, string uploadId) = RegisterNames.ParseUpload(upload.Span);
            ObjectResult<HeldUpload> held = await uploads.ReadAsync(bucket, key, uploadId, cancellationToken);
            if (held.Error == ObjectError.NoSuchUpload)
            {
                await remover.RemovePartsAsync(bucket, upload, cancellationToken);
            }

            from = RegisterNames.Behind(upload.Span);
        }

        return true;
    }
}

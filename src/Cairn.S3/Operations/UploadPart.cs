using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.S3.Encryption;
using Cairn.S3.Multipart;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class UploadPart
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        BodyClaims? claims = null;
        CustomerKey? customerKey = null;
        S3Error? error = UploadAddress.ReadPartNumber(call, out int number)
            ?? BodyClaims.TryParse(call, BodyClaims.MaxSize, out claims)
            ?? CustomerKeyHeaders.TryRead(call, out customerKey);
        if (error is not null)
        {
            return error;
        }

        string uploadId = UploadAddress.IdOf(call);
        ObjectResult<FoundUpload> upload = await call.Store.GetUploadAsync(
            call.BucketRef, call.Key, uploadId, call.Cancellation);
        if (!upload.IsOk)
        {
            return UploadAddress.ToError(call, upload.Error);
        }

        if (UploadChecksum.CheckPart(upload.Value.Description, claims!.Checksum) is { } mismatch)
        {
            return mismatch;
        }

        using RequestBody body = RequestBody.Open(call, claims, UploadChecksum.KeptBy(upload.Value.Description));
        ObjectResult<ObjectPart> result = await call.Store.PutPartAsync(
            new PartRequest(call.BucketRef, call.Key, uploadId, number)
            {
                CustomerKey = customerKey,
                Quota = call.Quota,
                Found = upload.Value,
            },
            body,
            call.Cancellation);
        if (!result.IsOk)
        {
            return UploadAddress.ToError(call, result.Error);
        }

        call.Response.Headers.ETag = ObjectHeaders.Quote(result.Value.ETag);
        if ((body.Claimed ?? result.Value.Checksum) is { } checksum)
        {
            call.Response.Headers[ChecksumKind.Of(checksum.Algorithm).Header] =
                Convert.ToBase64String(checksum.Value.Span);
        }

        EncryptionHeaders.Write(call, upload.Value.Description.Encryption);
        call.Response.ContentLength = 0;
        return null;
    }
}

using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.S3.Encryption;
using Cairn.S3.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class PutObject
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        BodyClaims? claims = null;
        PutRequest? request = null;
        S3Error? error = ObjectWrite.TryParse(call, out request)
            ?? BodyClaims.TryParse(call, BodyClaims.MaxSize, out claims);
        if (error is not null)
        {
            return error;
        }

        using RequestBody body = RequestBody.Open(call, claims!, kept: null);
        ObjectResult<PutReceipt> result = await call.Store.PutAsync(request!, body, call.Cancellation);
        if (!result.IsOk)
        {
            return await ObjectWrite.ToErrorAsync(call, request!, result.Error);
        }

        PutReceipt receipt = result.Value;
        call.Response.Headers.ETag = ObjectHeaders.Quote(receipt.ETag);
        ObjectHeaders.WriteVersion(call.Response, receipt);
        ObjectHeaders.WriteChecksum(call.Response, receipt.Checksum, partCount: 0);
        EncryptionHeaders.Write(call, receipt.Encryption);
        ExpiryHeader.Write(call, receipt);
        call.Response.ContentLength = 0;
        return null;
    }
}

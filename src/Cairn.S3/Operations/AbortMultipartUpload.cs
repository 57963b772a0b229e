using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.S3.Multipart;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class AbortMultipartUpload
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        string id = UploadAddress.IdOf(call);
        ObjectError error = await call.Store.AbortUploadAsync(call.BucketRef, call.Key, id, call.Quota, call.Cancellation);
        if (error == ObjectError.NoSuchUpload && await UnreadableKey.FindAsync(call, id) is { } key)
        {
            error = await call.Store.AbortUploadAsync(call.BucketRef, key, id, call.Quota, call.Cancellation);
        }

        if (error != ObjectError.None)
        {
            return UploadAddress.ToError(call, error);
        }

        call.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}

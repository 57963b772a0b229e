using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.S3.Objects;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class DeleteBucket
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (ForcedDelete.TryParse(call, isSelective: false, out bool isForced) is { } headerError)
        {
            return headerError;
        }

        if (isForced)
        {
            if (await ForcedDelete.EmptyBucketAsync(call) is { } leftError)
            {
                return leftError;
            }
        }

        ObjectError error = await call.Store.DeleteBucketAsync(call.BucketRef, call.Cancellation);
        if (error != ObjectError.None)
        {
            return error.ToS3();
        }

        call.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}
